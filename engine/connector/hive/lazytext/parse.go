package lazytext

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

var errExtraFields = advice.Errorf("there are more fields than the table declares; a value may contain the delimiter")

// cut splits a text at the first delimiter that is not escaped. rest is nil if there is none, and both are nil for a nil text.
func (d *Dialect) cut(text []byte, delimiter byte) (field, rest []byte) {
	field, rest, _ = bytes.Cut(text, []byte{delimiter})
	if d.Escape == 0 || len(field) == 0 || field[len(field)-1] != d.Escape {
		return field, rest
	}
	for i := 0; i < len(text); i++ {
		if text[i] == delimiter {
			return text[:i], text[i+1:]
		} else if text[i] == d.Escape {
			i++
		}
	}
	return text, nil
}

func (d *Dialect) unescape(text []byte) []byte {
	if d.Escape == 0 || bytes.IndexByte(text, d.Escape) < 0 {
		return text
	}
	plain := make([]byte, 0, len(text))
	for i := 0; i < len(text); i++ {
		c := text[i]
		if c == d.Escape && i+1 < len(text) {
			i++
			c = text[i]
			switch c {
			case 'n':
				c = '\n'
			case 'r':
				c = '\r'
			}
		}
		plain = append(plain, c)
	}
	return plain
}

// parsing makes the parsers of a column.
type parsing struct {
	*Dialect
	// lose is called for each value that becomes null or is rounded by the rules of Hive. If lose is nil, such texts are rejected.
	lose func(result outcome, text []byte)
}

// parser returns the parser of a type. A nil text is a missing field, which is null.
func (d parsing) parser(t record.Type, level int) textvalue.Append {
	var parse textvalue.Append
	switch t.Kind {
	case record.Array:
		parse = d.arrayParser(t, level)
	case record.Map:
		parse = d.mapParser(t, level)
	case record.Row:
		parse = d.structParser(t, level)
	default:
		parse = d.scalarParser(t)
	}
	return func(b array.Builder, text []byte) error {
		if d.isNull(t.Kind, text) {
			b.AppendNull()
			return nil
		}
		return parse(b, text)
	}
}

func (d *Dialect) isNull(k record.Kind, text []byte) bool {
	if text == nil || string(text) == d.Null {
		return true
	}
	return len(text) == 0 && k != record.String && k != record.Bytes && k < record.Array
}

func (d parsing) scalarParser(t record.Type) textvalue.Append {
	parse := textvalue.Appender(t, textvalue.Options{})
	if d.lose != nil && t.Kind != record.String && t.Kind != record.Bytes {
		parse = d.asInHive(t, parse)
	}
	return func(b array.Builder, text []byte) error {
		text = d.unescape(text)
		switch t.Kind {
		case record.String:
			b.(*array.StringBuilder).BinaryBuilder.Append(text)
			if !utf8.Valid(text) {
				return advice.Errorf("the text is not UTF-8")
			}
			return nil
		case record.Bytes:
			if decoded, err := base64.RawStdEncoding.AppendDecode(nil, bytes.TrimRight(text, "=")); err == nil { // Hive takes other texts as they are
				text = decoded
			}
			b.(*array.BinaryBuilder).Append(text)
			return nil
		case record.Timestamp:
			if !t.Nanos() && textvalue.HasNanos(text) && !d.nulls(t, text) {
				b.AppendNull()
				return advice.AddColumnType(advice.Errorf("the value has nanoseconds"), "%s",
					advice.ChangeType("timestamp(9)").Worded(`declare the column as "timestamp(9)" in schema`))
			}
		}
		return parse(b, text)
	}
}

// nulls reports whether Hive's rules apply and make a text null.
func (d parsing) nulls(t record.Type, text []byte) bool {
	_, result := d.Literals.respell(t, string(text))
	return d.lose != nil && result == nulled
}

// asInHive extends the parser of a scalar type by Hive's rules for other texts.
func (d parsing) asInHive(t record.Type, strict textvalue.Append) textvalue.Append {
	try := attemptOf(t)
	return func(b array.Builder, text []byte) error {
		if try(b, text) {
			return nil
		}
		usual, result := d.Literals.respell(t, string(text))
		if result == nulled {
			b.AppendNull()
		} else if result == unknown || !try(b, []byte(usual)) {
			return strict(b, text)
		}
		if result != same {
			d.lose(result, text)
		}
		return nil
	}
}

// elements calls parse for the parts of a collection, up to the first error.
func (d *Dialect) elements(text []byte, level int, parse func(element []byte) error) (err error) {
	for more := len(text) > 0; more && err == nil; more = text != nil {
		var element []byte
		element, text = d.cut(text, d.delimiter(level))
		err = parse(element)
	}
	return err
}

func (d parsing) arrayParser(t record.Type, level int) textvalue.Append {
	parse := d.parser(*t.Elem, level+1)
	return func(b array.Builder, text []byte) error {
		list := b.(*array.ListBuilder)
		list.Append(true)
		return d.elements(text, level, func(element []byte) error { return parse(list.ValueBuilder(), element) })
	}
}

func (d parsing) mapParser(t record.Type, level int) textvalue.Append {
	parseKey := parsing{Dialect: d.Dialect}.parser(*t.Key, level+2) // a null or rounded key would lose its entry
	parseValue := d.parser(*t.Elem, level+2)
	trial := array.NewBuilder(memory.DefaultAllocator, t.Key.Arrow()) // an invalid key would be null, which Arrow does not allow
	seen := map[string]bool{}
	return func(b array.Builder, text []byte) error {
		entries := b.(*array.MapBuilder)
		entries.Append(true)
		clear(seen)
		if trial.Len() > 1000 {
			trial.NewArray().Release()
		}
		return d.elements(text, level, func(entry []byte) error {
			key, value := d.cut(entry, d.delimiter(level+1))
			if d.isNull(t.Key.Kind, key) || seen[string(key)] {
				return advice.Errorf("a key of the map is null or repeated")
			}
			seen[string(key)] = true
			if err := parseKey(trial, key); err != nil {
				return err
			}
			return cmp.Or(parseKey(entries.KeyBuilder(), key), parseValue(entries.ItemBuilder(), value))
		})
	}
}

func (d parsing) structParser(t record.Type, level int) textvalue.Append {
	parsers := make([]textvalue.Append, len(t.Fields))
	for i, f := range t.Fields {
		parsers[i] = d.parser(f.Type, level+1)
	}
	return func(b array.Builder, text []byte) (err error) {
		row := b.(*array.StructBuilder)
		row.Append(true)
		for i, parse := range parsers {
			var field []byte
			field, text = d.cut(text, d.delimiter(level))
			err = cmp.Or(err, parse(row.FieldBuilder(i), field))
		}
		if len(text) > 0 {
			return errExtraFields
		}
		return err
	}
}
