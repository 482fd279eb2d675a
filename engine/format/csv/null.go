package csv

import (
	"strings"
	"unicode"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/format/delimited"
	"seikan/engine/jobfile/option"
)

// NullMarker is the sink's text for null. Its key differs from the source's null_format, which sinks have always ignored:
// an existing job that has that key must keep writing empty fields.
var NullMarker = option.Option{Key: "null_marker", Since: "0.4.0", Type: option.String, Example: "NULL",
	Doc: "csv: text that is written for null, without quotes. A value with the same text is quoted. " +
		"By default, null is an empty field."}

// chooseNull reads NullMarker. Every character set has ASCII.
func (q *quoting) chooseNull(opts *option.Values) error {
	q.null = opts.String(NullMarker.Key)
	unwritable := strings.ContainsFunc(q.null, func(r rune) bool { return r < ' ' || r > unicode.MaxASCII || q.is[r] })
	if unwritable || strings.TrimSpace(q.null) != q.null {
		return opts.Problem(NullMarker.Key, "ASCII text without quotes, delimiters or outer spaces", "%q cannot stand for null", q.null)
	}
	return nil
}

// isMarker reports whether a reader would take a field for the marker of null.
func (q *quoting) isMarker(field []byte) bool {
	return q.null != "" && string(field) == q.null
}

// markNulls extends the printer of a column by the marker of null.
func (q *quoting) markNulls(col arrow.Array, print delimited.RowPrinter) delimited.RowPrinter {
	if q.null == "" {
		return print
	}
	allNull := col.DataType().ID() == arrow.NULL
	return func(dst []byte, row int) []byte {
		if allNull || col.IsNull(row) {
			return append(dst, q.null...)
		}
		start := len(dst)
		dst = print(dst, row)
		if q.isMarker(dst[start:]) {
			return quoted(dst[:start], q.null)
		}
		return dst
	}
}
