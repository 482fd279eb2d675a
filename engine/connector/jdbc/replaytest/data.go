package replaytest

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// Path returns that of TABLE or SCHEMA.TABLE.
func Path(name string) record.TablePath {
	if schema, table, qualified := strings.Cut(name, "."); qualified {
		return record.TablePath{Schema: schema, Table: table}
	}
	return record.TablePath{Table: name}
}

// Paths returns the Path of each name.
func Paths(names ...string) (paths []record.TablePath) {
	for _, name := range names {
		paths = append(paths, Path(name))
	}
	return paths
}

// Column returns the column c for a text of the form TYPE, TYPE/SOURCE or TYPE/SOURCE/JSON, where the JSON has further fields
// without braces: string/varchar(9)/"Length":9.
func Column(t *testing.T, text string) record.Column {
	t.Helper()
	parts := append(strings.SplitN(text, "/", 3), "", "")
	var c record.Column
	fields := json.NewDecoder(strings.NewReader("{" + parts[2] + "}"))
	fields.DisallowUnknownFields()
	must(t, fields.Decode(&c))
	typ, err := record.ParseType(parts[0])
	must(t, err)
	c.Name = "c"
	c.Type = typ
	c.Source = parts[1]
	return c
}

// Values returns an array for the elements of a JSON list. Bytes are in Base64.
func Values(t *testing.T, typ record.Type, elements string) arrow.Array {
	t.Helper()
	values, _, err := array.FromJSON(memory.DefaultAllocator, typ.Arrow(), strings.NewReader("["+elements+"]"))
	must(t, err)
	return values
}

// Pieces returns rows that have the Values of one text in each column.
func Pieces(t *testing.T, schema *record.Schema, columns ...string) []dialect.Piece {
	t.Helper()
	var arrays []arrow.Array
	for i, elements := range columns {
		arrays = append(arrays, Values(t, schema.Columns[i].Type, elements))
	}
	return whole(record.NewBatch(schema, array.NewRecordBatch(schema.Arrow(), arrays, int64(arrays[0].Len()))))
}

func whole(b *record.Batch) []dialect.Piece {
	rows := make([]int, b.Rows())
	for i := range rows {
		rows[i] = i
	}
	return []dialect.Piece{{Batch: b, Rows: rows}}
}

// Bound returns what a binder makes of each value, or its error.
func Bound(bind func(arrow.Array) dialect.Cell, values arrow.Array) (out []any) {
	cell := bind(values)
	for i := range values.Len() {
		value, err := cell(i)
		if err != nil {
			value = err
		}
		out = append(out, value)
	}
	return out
}
