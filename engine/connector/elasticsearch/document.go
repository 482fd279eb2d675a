package elasticsearch

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/scan"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// idField is the column for the ID of a document.
const idField = "_id"

// normalizer rewrites a document so that it has the shape of its columns. Elasticsearch accepts a value in place of an array,
// dotted names in place of objects, and dates in many forms.
type normalizer struct {
	complete bool     // a field without a column is an error
	declared bool     // the job has chosen the types
	json     []string // see meta.JSON
	// fraction is called for a field that holds a fraction although its column is an integer.
	fraction func(path string)
	// array is called for a field that holds an array although its column is not an ARRAY.
	array func(path string)
}

// leaves returns the members of an object by path. It descends into an object if a column has a path inside it.
func leaves(into map[string][]byte, prefix string, raw []byte, columns []record.Field) error {
	_, err := textvalue.JSONMembers(raw, 0, func(name, value []byte) error {
		path := prefix + string(name)
		if value[0] != '{' && value[0] != '[' || !slices.ContainsFunc(columns, func(c record.Field) bool { return strings.HasPrefix(c.Name, path+".") }) {
			into[path] = value
			return nil
		}
		if value[0] == '[' {
			return fmt.Errorf("field %s is an array, so it can only be read as a whole", path)
		}
		if slices.ContainsFunc(columns, func(c record.Field) bool { return c.Name == path }) {
			into[path] = value
		}
		return leaves(into, path+".", value, columns)
	})
	return err
}

// nest moves members such as "a.b" into the object "a", if a is a column.
func nest(members map[string][]byte, columns []record.Field) error {
	for path, value := range members {
		head, rest, dotted := strings.Cut(path, ".")
		if !dotted || slices.ContainsFunc(columns, func(c record.Field) bool { return c.Name == path }) || !slices.ContainsFunc(columns, func(c record.Field) bool { return c.Name == head }) {
			continue
		}
		inner := map[string]json.RawMessage{rest: value}
		if members[head] != nil && (members[head][0] != '{' || json.Unmarshal(members[head], &inner) != nil) {
			return fmt.Errorf("the document has both %s and %s", head, path)
		}
		members[head], _ = json.Marshal(inner) // its values have been checked
		delete(members, path)
	}
	return nil
}

func (n normalizer) object(dst []byte, members map[string][]byte, raw []byte, columns []record.Field, f field, prefix string) (_ []byte, err error) {
	if err := cmp.Or(leaves(members, "", raw, columns), nest(members, columns)); err != nil {
		return nil, err
	}
	dst = append(dst, '{')
	for i, c := range columns {
		if i > 0 {
			dst = append(dst, ',')
		}
		if c.Name == scan.OtherFields {
			delete(members, idField)
			members[c.Name] = scan.NamesOf(members)
		}
		child, _ := f.find(c.Name)
		if dst, err = n.value(append(textvalue.AppendJSONString(dst, c.Name), ':'), members[c.Name], c.Type, child, prefix+c.Name); err != nil {
			return nil, err
		}
		delete(members, c.Name)
	}
	for name, value := range members {
		if n.complete && name != idField && !slices.Contains([]string{"null", "[]", "{}"}, string(value)) {
			return nil, fmt.Errorf("field %s%s is not in the mapping; choose the columns with source or schema", prefix, name)
		}
	}
	return append(dst, '}'), nil
}

func (n normalizer) value(dst, raw []byte, t record.Type, f field, path string) (_ []byte, err error) {
	switch {
	case raw == nil || raw[0] == 'n':
		return append(dst, "null"...), nil
	case t.Kind == record.String && slices.Contains(n.json, path):
		text, escaped := unescape(raw)
		if !escaped {
			text = string(raw)
		}
		return textvalue.AppendJSONString(dst, text), nil
	case t.Kind.Integer() && !n.declared && hasFraction(raw):
		n.fraction(path)
		return nil, advice.Add(fmt.Errorf("field %s is searched as an integer, but holds %s", path, raw),
			`read it with array_column { "%s" = double }`, path)
	case t.Kind == record.Array && raw[0] != '[':
		dst, err = n.value(append(dst, '['), raw, *t.Elem, f, path)
		return append(dst, ']'), err
	case t.Kind == record.Array:
		dst = append(dst, '[')
		err = textvalue.JSONElements(raw, func(element []byte) (err error) {
			dst, err = n.value(dst, element, *t.Elem, f, path)
			dst = append(dst, ',')
			return err
		})
		return append(bytes.TrimSuffix(dst, []byte(",")), ']'), err
	case t.Kind == record.FloatVector: // the index has 32-bit floats, whatever digits _source has
		var vector []float32
		err = json.Unmarshal(raw, &vector)
		raw, _ = json.Marshal(vector)
	case raw[0] == '[' && (t.Kind != record.String || !f.opaque()):
		n.array(path)
		if t.Kind != record.String {
			return nil, fmt.Errorf("field %s holds an array; declare its type in array_column", path)
		}
	case t.Kind == record.Row && raw[0] == '{':
		return n.object(dst, map[string][]byte{}, raw, t.Fields, f, path+".")
	case t.Kind == record.Timestamp || t.Kind == record.TimestampTZ:
		at, ok := parseDate(bytes.Trim(raw, `"`), f.Format)
		if !ok {
			return nil, fmt.Errorf("field %s: cannot read the date %s; declare the field as string in array_column or schema", path, raw)
		}
		return append(textvalue.AppendDateTime(append(dst, '"'), at, textvalue.DateTimeISO), '"'), nil
	}
	return append(dst, raw...), err
}

// hasFraction reports whether a value is a number, or the text of one, that is not whole.
func hasFraction(raw []byte) bool {
	if bytes.IndexByte(raw, '.') < 0 {
		return false
	}
	number, ok := textvalue.ParseDouble(bytes.Trim(raw, `"`))
	return ok && number != math.Trunc(number)
}

// parseDate tries the formats of a mapping in order. It knows epochs, and the formats that have year, month and day in this order.
func parseDate(text []byte, formats string) (textvalue.Instant, bool) {
	number, isNumber := textvalue.ParseInt(text)
	for format := range strings.SplitSeq(cmp.Or(formats, "date_optional_time||epoch_millis"), "||") {
		switch compact := strings.Contains(format, "MMdd") || format == "basic_date"; {
		case isNumber && format == "epoch_second":
			return textvalue.Instant{Seconds: number}, true
		case isNumber && format == "epoch_millis":
			at := time.UnixMilli(number)
			return textvalue.Instant{Seconds: at.Unix(), Nanos: int32(at.Nanosecond())}, true
		case isNumber && len(text) == 4 && number >= 0 && strings.Contains(format, "date_optional_time"):
			return textvalue.Instant{Seconds: time.Date(int(number), 1, 1, 0, 0, 0, 0, time.UTC).Unix()}, true
		case isNumber != compact || strings.Index(format, "dd") < strings.Index(format, "MM"):
		default:
			if days, ok := textvalue.ParseDate(text); ok {
				return textvalue.Instant{Seconds: int64(days) * 86400}, true
			}
			if at, ok := textvalue.ParseInstant(text); ok {
				return at, true
			}
		}
	}
	return textvalue.Instant{}, false
}
