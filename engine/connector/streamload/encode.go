package streamload

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/framework/warehouse"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

type printer = func(dst []byte, row int) []byte

var formats = textvalue.Options{DateTime: textvalue.DateTimeDashShort}

// encode writes rows as JSON: a line for each for Doris, and an array for StarRocks. marked adds the delete marker.
func (p *product) encode(w io.Writer, l warehouse.Load, marked bool, stored storedSequences) error {
	const chunk = 32 << 10
	start := ""
	between := "\n"
	end := ""
	if p == starRocks {
		start = "["
		between = ","
		end = "]"
	}
	out, separator := append(make([]byte, 0, 2*chunk), start...), ""
	var columns []*fit.Column
	var names [][]byte
	opening := "{"
	for _, name := range l.Rows[0].Schema.Names() {
		columns = append(columns, l.Table.Find(name))
		names = append(names, append(textvalue.AppendJSONString([]byte(opening), name), ':'))
		opening = ","
	}
	endInsert, endDelete := "}", `,"`+p.deleteMarker+`":1}`
	if marked {
		endInsert = `,"` + p.deleteMarker + `":0}`
	}
	printers := make([]printer, len(columns))
	for batch, b := range l.Rows {
		if b.Rows() == 0 {
			continue
		}
		values := b.Data.Columns()
		for i, c := range columns {
			printers[i] = p.printer(c, b.Schema.Columns[i].Type, values[i])
		}
		for row := range b.Rows() {
			out, separator = append(out, separator...), between
			deleted := b.Kind(row) == record.Delete
			for i, c := range columns {
				out = append(out, names[i]...)
				if values[i].IsNull(row) || (deleted && c.Accepts != nil && !c.Accepts(values[i], row)) {
					out = append(out, cmp.Or(stored[cell{batch, row, i}], absent(c))...)
				} else {
					out = printers[i](out, row)
				}
			}
			if deleted {
				out = append(out, endDelete...)
			} else {
				out = append(out, endInsert...)
			}
			if len(out) >= chunk {
				if _, err := w.Write(out); err != nil {
					return err
				}
				out = out[:0]
			}
		}
	}
	_, err := w.Write(append(out, end...))
	return err
}

// absent returns null, or a filler for a delete that has only its key: the server checks NOT NULL even then.
func absent(c *fit.Column) string {
	switch kind := c.Type.Kind; {
	case !c.NotNull:
		return "null"
	case kind.Temporal():
		return `"1970-01-01"`
	case kind == record.Array:
		return "[]"
	case kind > record.Array:
		return "{}"
	}
	return `"0"`
}

var stringOrNumber = lazyregexp.New(`"(?:[^"\\]|\\.)*"|-?\d[-+.\dE]*`)

// printer is for values that are not null. Decimals are strings, because the server reads a JSON number as a double.
func (p *product) printer(c *fit.Column, t record.Type, values arrow.Array) printer {
	switch {
	case t.Kind.Integer(), t.Kind == record.Double, p == starRocks && strings.EqualFold(c.Declared, "json"):
		return textvalue.Bind(t, formats, values)
	case t.Kind == record.String:
		texts := values.(*array.String)
		return func(dst []byte, row int) []byte { return textvalue.AppendJSONString(dst, texts.Value(row)) }
	case t.Kind == record.Decimal, t.Kind.Temporal():
		plain := textvalue.Bind(t, formats, values)
		return func(dst []byte, row int) []byte { return append(plain(append(dst, '"'), row), '"') }
	case hasDecimal(*c):
		return func(dst []byte, row int) []byte {
			return append(dst, stringOrNumber.ReplaceAllFunc(textvalue.AppendJSONAs(nil, t, values, row, formats), func(token []byte) []byte {
				if token[0] == '"' {
					return token
				}
				return textvalue.AppendJSONString(nil, string(token))
			})...)
		}
	}
	return func(dst []byte, row int) []byte { return textvalue.AppendJSONAs(dst, t, values, row, formats) }
}

func hasDecimal(c fit.Column) bool {
	return c.Type.Kind == record.Decimal || slices.ContainsFunc(c.Children, hasDecimal)
}
