package dialect

import (
	"bytes"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/foundation/report"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// NestedParser is a dialect that makes nested values from JSON.
type NestedParser interface {
	// MisreadsEscapes reports whether the server may change or null a value for a stored column if its JSON has escape sequences.
	MisreadsEscapes(stored record.Column) bool
}

// ReportEscapes reports the written values of a nested column whose JSON has escape sequences. Doris parses these in a way
// that varies between releases, and counts a changed or nulled value as loaded.
func ReportEscapes(b *record.Batch, column int, to report.Reporter) {
	if b.Rows() == 0 || !mayNeedEscapes(b.Data.Column(column).Data()) {
		return
	}
	c, values := b.Schema.Columns[column], b.Data.Column(column)
	var text []byte
	var count int64
	for row := range b.Rows() {
		if values.IsNull(row) || b.Kind(row) == record.Delete || b.Kind(row) == record.UpdateBefore {
			continue
		}
		text = textvalue.AppendJSONAs(text[:0], c.Type, values, row, textvalue.Options{})
		if bytes.IndexByte(text, '\\') >= 0 {
			count++
		}
	}
	if count > 0 {
		to(report.Difference{Code: report.ValuesChanged, Table: b.Schema.Table(), Column: c.Name, Count: count,
			Cause:  "Doris may change or null an ARRAY, MAP or STRUCT that has a text with a quote, backslash or control character",
			Remedy: "create the table with the type JSON for this column"})
	}
}

// mayNeedEscapes scans the buffers of all texts in an array, which may have those of other rows, too.
func mayNeedEscapes(data arrow.ArrayData) bool {
	if data.DataType().ID() != arrow.STRING {
		return slices.ContainsFunc(data.Children(), mayNeedEscapes)
	}
	texts := data.Buffers()[2]
	return texts != nil && textvalue.NeedsJSONEscape(texts.Bytes())
}
