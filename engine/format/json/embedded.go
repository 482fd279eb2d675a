package json

import (
	stdjson "encoding/json"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/format/delimited"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// NativeWriting is Writing, but embeds the values of the columns whose Content is JSON.
func (f Format) NativeWriting(opts *option.Values, schema *record.Schema) (plugin.FileWriting, error) {
	e := &embedding{embedded: make([]bool, len(schema.Columns))}
	for i, c := range schema.Columns {
		e.embedded[i] = c.Content == record.JSON
	}
	var err error
	if e.Writing, err = f.writing(opts, schema, e.embedded); err != nil {
		return nil, err
	}
	e.Reject = delimited.RejectMalformed(schema)
	return e, nil
}

// embedding writes files with embedded values.
type embedding struct {
	*delimited.Writing
	embedded []bool // for each column
}

// Check implements plugin.RowChecker.
func (e *embedding) Check(b *record.Batch) (map[int]error, []report.Difference) {
	rejected, losses := e.Writing.Check(b)
	for i, embedded := range e.embedded {
		if !embedded {
			continue
		}
		texts := b.Data.Column(i).(*array.String)
		nulls := delimited.CountValues(texts, func(row int) bool { return strings.TrimSpace(texts.Value(row)) == "null" })
		if nulls > 0 {
			losses = append(losses, report.Difference{Code: report.ValuesNulled, Column: b.Schema.Columns[i].Name, Count: nulls,
				Cause:  "a JSON file cannot tell the JSON value null from a null in the column",
				Remedy: writeParquetOrText})
		}
	}
	return rejected, losses
}

// embeddedPrinter prints valid JSON texts on one line.
func embeddedPrinter(texts *array.String) delimited.RowPrinter {
	data, offsets := texts.ValueBytes(), texts.ValueOffsets()
	return func(dst []byte, row int) []byte {
		if texts.IsNull(row) {
			return append(dst, "null"...)
		}
		start := len(dst)
		dst = textvalue.CompactJSON(dst, data[offsets[row]-offsets[0]:offsets[row+1]-offsets[0]])
		if isAmbiguous(dst[start:]) {
			return slices.Insert(dst, start, embeddedMark)
		}
		return dst
	}
}

// embeddedMark precedes an embedded string that looks like the JSON text of a value. To readers, the mark is white space.
const embeddedMark = '\t'

// isAmbiguous reports whether a compact JSON value is a string that contains a JSON text, such as "123".
func isAmbiguous(value []byte) bool {
	if len(value) == 0 || value[0] != '"' {
		return false
	}
	var inner string
	return stdjson.Unmarshal(value, &inner) == nil && stdjson.Valid([]byte(inner))
}

// EmbeddedMark returns the bytes that show that the strings of a column in a file are embedded values, and not JSON texts.
func EmbeddedMark(column string) []byte {
	return append(textvalue.AppendJSONString(nil, column), ':', embeddedMark, '"')
}

var writeParquetOrText = advice.Define("write parquet files, or cast the column to string %s", fit.InTransform)
