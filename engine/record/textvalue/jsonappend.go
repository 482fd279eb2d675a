package textvalue

import (
	"bytes"
	"errors"
	"math"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// JSONAppender returns the Append for type t that parses a whole JSON value, optionally surrounded by white space.
// JSON null is null. A row can be an object or an array of its values. In an object, fields are matched by name:
// unknown ones are ignored, missing ones are null, and the last one wins if a name is repeated. The Options say how JSON
// strings write dates, numbers and truth values.
func JSONAppender(t record.Type, o Options) Append {
	add := JSONPart(t, o)
	return func(b array.Builder, text []byte) error {
		start := SkipSpace(text, 0)
		end, err := ScanJSON(text, start)
		if err == nil {
			if rest := SkipSpace(text, end); rest < len(text) {
				end = rest
				err = Unexpected(text, rest, "the end of the JSON value")
			}
		}
		if err != nil {
			b.AppendEmptyValue()
			return advice.Errorf("%w (character %d)", err, end+1)
		}
		return add(b, text[start:end])
	}
}

// JSONPart is JSONAppender for a value that is already checked and has no surrounding white space.
func JSONPart(t record.Type, o Options) Append {
	add := jsonValueAppender(t, o)
	return func(b array.Builder, raw []byte) error {
		if raw[0] == 'n' {
			b.AppendNull()
			return nil
		}
		return add(b, raw)
	}
}

func jsonValueAppender(t record.Type, o Options) Append {
	switch t.Kind {
	case record.Row:
		return jsonRowAppender(t, o)
	case record.Array, record.FloatVector:
		elem := JSONPart(elemType(t), o)
		return func(b array.Builder, raw []byte) error {
			if raw[0] != '[' {
				b.AppendEmptyValue()
				return Wrong(raw, t, "a JSON array")
			}
			list := b.(*array.ListBuilder)
			list.Append(true)
			return JSONElements(raw, func(v []byte) error { return elem(list.ValueBuilder(), v) })
		}
	case record.Map, record.SparseFloatVector:
		return jsonMapAppender(t, o)
	}
	var scratch []byte
	o.Base64 = true
	inText := Appender(t, o)
	scalar := inText
	if k := t.Kind; k.Numeric() || k.Temporal() || k == record.String || k == record.Boolean {
		inText = formAppender(t, o, Text)
		scalar = formAppender(t, o, Typed)
	}
	return func(b array.Builder, raw []byte) (err error) {
		if scratch, err = JSONScalar(scratch[:0], raw, t); err != nil {
			b.AppendEmptyValue()
			return err
		}
		if raw[0] == '"' {
			return inText(b, scratch)
		}
		return scalar(b, scratch)
	}
}

// JSONScalar appends the text of a checked JSON value for conversion to the scalar type t. Strings are unescaped. For
// STRING, nested values are compact JSON. For integers, whole numbers such as 1.0 and 1e3 become 1 and 1000.
func JSONScalar(dst, raw []byte, t record.Type) ([]byte, error) {
	switch c := raw[0]; {
	case c == '"':
		return UnescapeJSON(dst, raw[1:len(raw)-1])
	case c == '{' || c == '[':
		if t.Kind != record.String {
			return dst, Wrong(raw, t, Expected(t)+", not a nested value")
		}
		return CompactJSON(dst, raw), nil
	case t.Kind.Integer():
		if n, ok := ParseJSONInt(raw); ok {
			return AppendInt(dst, n), nil
		}
	}
	return append(dst, raw...), nil
}

// ParseJSONInt parses a whole number that may have a zero fraction or an exponent.
func ParseJSONInt(s []byte) (int64, bool) {
	if n, ok := ParseInt(s); ok {
		return n, true
	}
	d, ok := ParseDecimal(s, 19, 0)
	n := int64(d.LowBits())
	return n, ok && d.HighBits() == n>>63
}

func jsonRowAppender(t record.Type, o Options) Append {
	fields := make([]Append, len(t.Fields))
	index := make(map[string]int, len(t.Fields))
	for i, f := range t.Fields {
		fields[i] = JSONPart(f.Type, o.Field(f.Name))
		index[f.Name] = i
	}
	found := make([][]byte, len(fields))
	return func(b array.Builder, raw []byte) error {
		clear(found)
		var err error
		switch {
		case raw[0] == '{':
			err = members(raw, func(key, v []byte) error {
				switch i, ok := index[string(key)]; {
				case o.Strictness != Lenient && (!ok || found[i] != nil):
					return UnknownField(string(key), ok)
				case ok:
					found[i] = v
				}
				return nil
			})
		case raw[0] == '[' && o.Strictness == Lenient:
			n := 0
			err = JSONElements(raw, func(v []byte) error {
				if n < len(found) {
					found[n] = v
				}
				n++
				return nil
			})
		default:
			err = Wrong(raw, t, "a JSON object")
		}
		if err != nil {
			b.AppendEmptyValue()
			return err
		}
		row := b.(*array.StructBuilder)
		row.Append(true)
		for i, v := range found {
			if v == nil {
				row.FieldBuilder(i).AppendNull()
			} else if ferr := fields[i](row.FieldBuilder(i), v); ferr != nil {
				err = errors.Join(err, advice.Errorf("field %q: %w", advice.Field(t.Fields[i].Name), ferr))
			}
		}
		return err
	}
}

func jsonMapAppender(t record.Type, o Options) Append {
	key := Appender(keyType(t), Options{Base64: true})
	elem := JSONPart(elemType(t), o)
	type entry struct{ key, value []byte }
	var entries []entry
	return func(b array.Builder, raw []byte) error {
		if raw[0] != '{' {
			b.AppendEmptyValue()
			return Wrong(raw, t, "a JSON object")
		}
		entries = entries[:0]
		at := map[string]int{}
		err := members(raw, func(k, v []byte) error {
			if i, twice := at[string(k)]; twice {
				entries[i].value = v
				return nil
			}
			at[string(k)] = len(entries)
			entries = append(entries, entry{bytes.Clone(k), v})
			return nil
		})
		if err == nil && len(entries) > math.MaxInt32 {
			err = Wrong(raw, t, "fewer entries")
		}
		m := b.(*array.MapBuilder)
		m.Append(true)
		for _, e := range entries {
			if kerr := key(m.KeyBuilder(), e.key); err == nil {
				err = kerr
			}
			if verr := elem(m.ItemBuilder(), e.value); err == nil {
				err = verr
			}
		}
		return err
	}
}

// JSONElements calls f for each element of a checked JSON array.
func JSONElements(raw []byte, f func(v []byte) error) error {
	i := SkipSpace(raw, 1)
	for i < len(raw) && raw[i] != ']' {
		end, err := ScanJSON(raw, i)
		if err != nil {
			return err
		}
		if err := f(raw[i:end]); err != nil {
			return err
		}
		i = SkipSpace(raw, end)
		if i < len(raw) && raw[i] == ',' {
			i = SkipSpace(raw, i+1)
		}
	}
	return nil
}

// members calls f for each member of a checked JSON object. See JSONMembers.
func members(raw []byte, f func(key, v []byte) error) error {
	_, err := JSONMembers(raw, 0, f)
	return err
}

// JSONMembers checks the JSON object at data[i] and calls f for each member with its unescaped name and its value. The name is only
// valid during the call. It returns the index after the object or, with an error, the index of the mistake.
func JSONMembers(data []byte, i int, f func(name, value []byte) error) (int, error) {
	if i >= len(data) || data[i] != '{' {
		return i, Unexpected(data, i, "a JSON object")
	}
	i = SkipSpace(data, i+1)
	if i < len(data) && data[i] == '}' {
		return i + 1, nil
	}
	var scratch []byte
	for {
		at, err := ScanKey(data, i)
		if err != nil {
			return at, err
		}
		last := at - 2 // the closing quote, unless there are spaces around the colon
		for data[last] != '"' {
			last--
		}
		name := data[i+1 : last]
		if bytes.IndexByte(name, '\\') >= 0 {
			if scratch, err = UnescapeJSON(scratch[:0], name); err != nil {
				return i, err
			}
			name = scratch
		}
		end, err := ScanJSON(data, at)
		if err != nil {
			return end, err
		}
		if err := f(name, data[at:end]); err != nil {
			return at, err
		}
		i = SkipSpace(data, end)
		if i >= len(data) {
			return i, ErrJSONEnd
		}
		switch data[i] {
		case '}':
			return i + 1, nil
		case ',':
			i = SkipSpace(data, i+1)
		default:
			return i, Unexpected(data, i, "a comma or }")
		}
	}
}
