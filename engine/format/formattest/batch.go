package formattest

import (
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Schema returns a schema with the given columns, each written as "name type".
func Schema(t testing.TB, columns ...string) *record.Schema {
	t.Helper()
	s := &record.Schema{Path: record.TablePath{Table: "t"}}
	for _, c := range columns {
		name, typ, _ := strings.Cut(c, " ")
		parsed, err := record.ParseType(typ)
		if err != nil {
			t.Fatal(err)
		}
		s.Columns = append(s.Columns, record.Column{Name: name, Type: parsed})
	}
	return s.Freeze()
}

// Batch returns a batch with the given rows, whose values are separated by bars. ∅ is null.
func Batch(t testing.TB, schema *record.Schema, rows ...string) *record.Batch {
	t.Helper()
	b := array.NewRecordBuilder(memory.DefaultAllocator, schema.Arrow())
	defer b.Release()
	for _, row := range rows {
		for i, text := range strings.Split(row, "|") {
			if text == "∅" {
				b.Field(i).AppendNull()
			} else if err := textvalue.Appender(schema.Columns[i].Type, textvalue.Options{})(b.Field(i), []byte(text)); err != nil {
				t.Fatal(err)
			}
		}
	}
	return record.NewBatch(schema, b.NewRecordBatch())
}

// AppendRow appends a row of b as a JSON object.
func AppendRow(dst []byte, b *record.Batch, row int) []byte {
	dst = append(dst, '{')
	for i, c := range b.Schema.Columns {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = append(textvalue.AppendJSONString(dst, c.Name), ':')
		dst = textvalue.AppendJSON(dst, c.Type, b.Data.Column(i), row)
	}
	return append(dst, '}')
}
