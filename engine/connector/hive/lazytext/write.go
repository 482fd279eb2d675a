package lazytext

import (
	"bytes"
	"encoding/base64"
	"io"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/format/delimited"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Writing returns the encoder of a table. It is a plugin.RowChecker that rejects values which Hive would read back differently.
func (d Dialect) Writing(schema *record.Schema) (plugin.FileWriting, error) {
	w := &writing{Dialect: d}
	if d.HeaderLines > 0 {
		w.header = []byte(strings.Join(schema.Names(), string(d.Delimiters[:1])) + strings.Repeat("\n", d.HeaderLines-1))
	}
	return w, d.checkDepth(schema)
}

type writing struct {
	Dialect
	header []byte
}

var _ plugin.RowChecker = (*writing)(nil)

func (*writing) Extension() string { return ".txt" }

func (w *writing) Create(out io.Writer) (plugin.FileEncoder, error) {
	return delimited.NewEncoder(out, nil, "\n", w.header, func(b *record.Batch) delimited.RowPrinter {
		p := &printer{Dialect: w.Dialect}
		parts := make([]delimited.Part, len(b.Schema.Columns))
		for i, c := range b.Schema.Columns {
			parts[i] = p.column(c.Type, b.Data.Column(i))
		}
		return delimited.Join(parts, string(w.Delimiters[:1]))
	}), nil
}

func (w *writing) Check(b *record.Batch) (rejected map[int]error, losses []report.Difference) {
	rejected = map[int]error{}
	var text []byte
	for i, c := range b.Schema.Columns {
		values := b.Data.Column(i)
		if w.isPlain(c.Type, values) {
			continue
		}
		p := &printer{Dialect: w.Dialect}
		format := p.value(c.Type, values, 1, w.reserved())
		for row := range b.Rows() {
			text = format(text[:0], row)
			if p.problem != nil {
				rejected[row] = advice.Errorf("column %s: %.60q %w", advice.Column(c.Name), advice.Value(text), p.problem)
				p.problem = nil
			}
		}
		if p.emptied > 0 {
			losses = append(losses, report.Difference{Code: report.ValuesNulled, Column: c.Name, Count: p.emptied,
				Cause:  "empty values become null, because the table's " + NullKey + " is empty",
				Remedy: "give the table another " + NullKey + `, such as \N`})
		}
	}
	return rejected, losses
}

// reserved returns the bytes that no value may have unescaped.
func (d Dialect) reserved() []byte {
	if d.Escape != 0 {
		return []byte{'\n', '\r', d.Delimiters[0], d.Escape}
	}
	return []byte{'\n', '\r', d.Delimiters[0]}
}

// scalarAlphabet has the characters of numbers, truth values, dates and times.
const scalarAlphabet = "0123456789+-.: EINaefilnrstuy"

// isPlain is a fast test that no value of a column needs escapes or looks like null.
func (d Dialect) isPlain(t record.Type, values arrow.Array) bool {
	texts, ok := values.(*array.String)
	if !ok {
		return t.Kind != record.Bytes && t.Kind < record.Array && !bytes.ContainsAny(d.reserved(), scalarAlphabet) && (d.Null == "" || strings.Trim(d.Null, scalarAlphabet) != "")
	}
	data := texts.ValueBytes()
	return !bytes.Contains(data, []byte(d.Null)) && !slices.ContainsFunc(d.reserved(), func(c byte) bool { return bytes.IndexByte(data, c) >= 0 })
}

var (
	errDelimiter = advice.Errorf("contains a delimiter or a line break; " +
		"set escape.delim and serialization.escape.crlf on the table, or store it as Parquet or ORC")
	errAmbiguous = advice.Errorf("would be read as null or as empty in a text table; store the table as Parquet or ORC")
)

// printer binds columns to functions that print them, and records the values that these cannot preserve.
type printer struct {
	Dialect
	problem error
	emptied int64
}

func (p *printer) column(t record.Type, values arrow.Array) delimited.Part {
	if !p.isPlain(t, values) {
		return delimited.Part{Print: p.value(t, values, 1, p.reserved())}
	}
	if texts, ok := values.(*array.String); ok && texts.NullN() == 0 {
		return delimited.Part{Texts: texts}
	}
	return delimited.Part{Print: p.nullable(values, bindScalar(t, values))}
}

func bindScalar(t record.Type, values arrow.Array) delimited.RowPrinter {
	if binary, ok := values.(*array.Binary); ok {
		return func(dst []byte, row int) []byte { return base64.StdEncoding.AppendEncode(dst, binary.Value(row)) }
	}
	return textvalue.Bind(t, textvalue.Options{DateTime: textvalue.DateTimeDashShort}, values)
}

func (p *printer) nullable(values arrow.Array, format delimited.RowPrinter) delimited.RowPrinter {
	if values.NullN() == 0 {
		return format
	}
	return func(dst []byte, row int) []byte {
		if values.IsNull(row) {
			return append(dst, p.Null...)
		}
		return format(dst, row)
	}
}

// value binds values whose parts are separated by the delimiter of a level. reserved includes the delimiters around them.
func (p *printer) value(t record.Type, values arrow.Array, level int, reserved []byte) delimited.RowPrinter {
	var format delimited.RowPrinter
	if t.Kind >= record.Array {
		format = p.nested(t, values, level, reserved)
	} else {
		format = p.escaping(bindScalar(t, values), reserved)
	}
	return p.nullable(values, func(dst []byte, row int) []byte {
		from := len(dst)
		dst = format(dst, row)
		if string(dst[from:]) == p.Null {
			if p.Null == "" {
				p.emptied++
			} else {
				p.problem = errAmbiguous
			}
		}
		return dst
	})
}

func (p *printer) nested(t record.Type, values arrow.Array, level int, outer []byte) delimited.RowPrinter {
	reserved := append(slices.Clip(outer), p.delimiter(level))
	var element delimited.RowPrinter
	switch v := values.(type) {
	case *array.Struct:
		fields := make([]delimited.RowPrinter, len(t.Fields))
		for i, f := range t.Fields {
			fields[i] = p.value(f.Type, v.Field(i), level+1, reserved)
		}
		return p.joined(level, outer, fields...)
	case *array.Map:
		element = p.joined(level+1, reserved, p.value(*t.Key, v.Keys(), level+2, append(slices.Clip(reserved), p.delimiter(level+1))), p.value(*t.Elem, v.Items(), level+2, reserved))
	case *array.List:
		element = p.value(*t.Elem, v.ListValues(), level+1, reserved)
	}
	return func(dst []byte, row int) []byte {
		from := len(dst)
		start, end := values.(array.ListLike).ValueOffsets(row)
		for i := start; i < end; i++ {
			if i > start {
				dst = p.separate(dst, level, outer)
			}
			dst = element(dst, int(i))
		}
		if end > start && len(dst) == from {
			p.problem = errAmbiguous
		}
		return dst
	}
}

func (p *printer) joined(level int, outer []byte, parts ...delimited.RowPrinter) delimited.RowPrinter {
	return func(dst []byte, row int) []byte {
		dst = parts[0](dst, row)
		for _, part := range parts[1:] {
			dst = part(p.separate(dst, level, outer), row)
		}
		return dst
	}
}

// separate appends a delimiter. A table may have declared the same one for an outer level.
func (p *printer) separate(dst []byte, level int, outer []byte) []byte {
	if slices.Contains(outer, p.delimiter(level)) {
		p.problem = errDelimiter
	}
	return append(dst, p.delimiter(level))
}

func (p *printer) escaping(format delimited.RowPrinter, reserved []byte) delimited.RowPrinter {
	var isReserved [256]bool
	for _, c := range reserved {
		isReserved[c] = true
	}
	var text []byte
	return func(dst []byte, row int) []byte {
		text = format(text[:0], row)
		for _, c := range text {
			switch {
			case !isReserved[c]:
				dst = append(dst, c)
			case p.Escape == 0, !p.EscapesBreaks && (c == '\n' || c == '\r'):
				dst, p.problem = append(dst, c), errDelimiter
			case c == '\n':
				dst = append(dst, p.Escape, 'n')
			case c == '\r':
				dst = append(dst, p.Escape, 'r')
			default:
				dst = append(dst, p.Escape, c)
			}
		}
		return dst
	}
}
