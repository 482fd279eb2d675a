package excel

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// appender returns what appends the text of a cell to a column.
func (r *reading) appender(t record.Type, values textvalue.Options) textvalue.Append {
	add := textvalue.Appender(t, values)
	switch t.Kind {
	case record.Bytes:
		return func(b array.Builder, text []byte) error { return add(b, bytesOf(text)) }
	case record.Row:
		return r.rowAppender(t, add, values)
	}
	return add
}

// rowAppender reads a ROW as JSON or as its fields with field_delimiter between them.
func (r *reading) rowAppender(t record.Type, object textvalue.Append, values textvalue.Options) textvalue.Append {
	delimiter := []byte(r.delimiter)
	if len(delimiter) == 0 {
		delimiter = []byte{1}
	}
	fields := make([]textvalue.Append, len(t.Fields))
	for i, f := range t.Fields {
		fields[i] = textvalue.Appender(f.Type, values)
	}
	return func(b array.Builder, text []byte) error {
		if bytes.HasPrefix(bytes.TrimLeft(text, " \t\r\n"), []byte("{")) && json.Valid(text) {
			return object(b, text)
		}
		parts := bytes.Split(text, delimiter)
		if len(parts) != len(fields) {
			b.AppendNull()
			return advice.Errorf("%q has %d fields where %s has %d; is field_delimiter right?",
				advice.Value(text), len(parts), advice.Plain(t), len(fields))
		}
		row := b.(*array.StructBuilder)
		row.Append(true)
		var wrong error
		for i, part := range parts {
			if textvalue.Blank(part) {
				row.FieldBuilder(i).AppendNull()
			} else if err := fields[i](row.FieldBuilder(i), part); err != nil && wrong == nil {
				wrong = advice.Errorf("field %q: %w", advice.Field(t.Fields[i].Name), err)
			}
		}
		return wrong
	}
}

// rowPrinter prints a ROW as its fields with delimiter between them. Nested ones are JSON.
func rowPrinter(t record.Type, col *array.Struct, delimiter string) func(dst []byte, row int) ([]byte, error) {
	fields := make([]textvalue.Print, len(t.Fields))
	for i, f := range t.Fields {
		fields[i] = textvalue.Printer(f.Type, textvalue.Options{DateTime: textvalue.DateTimeDashShort})
	}
	return func(dst []byte, row int) ([]byte, error) {
		for i, print := range fields {
			if i > 0 {
				dst = append(dst, delimiter...)
			}
			from := len(dst)
			dst = print(dst, col.Field(i), row)
			if strings.Contains(string(dst[from:]), delimiter) {
				return dst, advice.Errorf("field %q has the field_delimiter %q in its value %q; choose another one",
					advice.Field(t.Fields[i].Name), advice.Plain(delimiter), advice.Value(dst[from:]))
			}
		}
		return dst, nil
	}
}

// bytesOf parses the list of numbers that sinks write for BYTES. Any other text is returned unchanged.
func bytesOf(text []byte) []byte {
	if len(text) < 2 || text[0] != '[' || text[len(text)-1] != ']' {
		return text
	}
	out := []byte{}
	inner := text[1 : len(text)-1]
	for len(inner) > 0 {
		end := slices.Index(inner, ',')
		if end < 0 {
			end = len(inner)
		}
		n, ok := textvalue.ParseInt(inner[:end])
		if !ok || n < -128 || n > 127 {
			return text
		}
		out = append(out, byte(n))
		if end == len(inner) {
			break
		}
		inner = inner[end+1:]
		if len(inner) < 2 || inner[0] != ' ' {
			return text
		}
		inner = inner[1:]
	}
	return out
}
