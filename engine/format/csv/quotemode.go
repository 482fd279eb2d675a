package csv

import (
	"bytes"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/format/delimited"
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// The values of quoteMode.
const (
	quoteAll     = "ALL"
	quoteMinimal = "MINIMAL"
	quoteNone    = "NONE"
)

var quoteMode = option.Option{Key: "csv_string_quote_mode", Type: option.Enum, Default: quoteMinimal, Choices: []string{quoteAll, quoteMinimal, quoteNone},
	Doc: "csv: which strings are quoted: all, only those that need them, or none. With NONE, rows with a delimiter or line break in a text are rejected."}

// unquoted returns a function that prints a column as it is.
func unquoted(t record.Type, o textvalue.Options, col arrow.Array) delimited.RowPrinter {
	print := textvalue.Bind(t, o, col)
	return func(dst []byte, row int) []byte {
		if col.IsNull(row) {
			return dst
		}
		return print(dst, row)
	}
}

// allQuoted returns a function that prints a column of texts in quotes.
func allQuoted(col *array.String) delimited.RowPrinter {
	return func(dst []byte, row int) []byte {
		if col.IsNull(row) {
			return dst
		}
		return quoted(dst, col.Value(row))
	}
}

// unwritable returns an error for each row that cannot be written without quotes.
func (q *quoting) unwritable(b *record.Batch, o textvalue.Options) map[int]error {
	var bad map[int]error
	var buf []byte
	for i, c := range b.Schema.Columns {
		col := b.Data.Column(i)
		if q.null == "" && !q.mayCut(c.Type.Kind, col) {
			continue
		}
		print := unquoted(c.Type, o, col)
		for row := range col.Len() {
			buf = print(buf[:0], row)
			if bad[row] != nil || !(q.cut(buf) || q.isMarker(buf)) {
				continue
			}
			if bad == nil {
				bad = map[int]error{}
			}
			if q.isMarker(buf) {
				bad[row] = advice.Errorf("column %q: %.60q would be read as null; %s to another text",
					advice.Column(c.Name), advice.Value(string(buf)), advice.Set(NullMarker.Key, "").InSink())
				continue
			}
			bad[row] = advice.Errorf("column %q: %.60q has a delimiter or line break, which needs quotes; remove %s = %s",
				advice.Column(c.Name), advice.Value(buf), advice.Option(quoteMode.Key), advice.Plain(quoteNone))
		}
	}
	return bad
}

// mayCut reports whether cut may be true for a value of a column.
func (q *quoting) mayCut(kind record.Kind, col arrow.Array) bool {
	if texts, ok := col.(*array.String); ok {
		return q.cut(texts.ValueBytes())
	}
	return !kind.Numeric() && !kind.Temporal() && kind != record.Boolean && kind != record.Null
}

// cut reports whether readers that know no quotes would cut a text.
func (q *quoting) cut(text []byte) bool {
	return bytes.Contains(text, q.delim) || bytes.IndexByte(text, '\n') >= 0 || bytes.IndexByte(text, '\r') >= 0 || bytes.Contains(text, q.end)
}
