package elasticsearch

import (
	"bytes"
	"cmp"
	"encoding/json"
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
	// array is called for a field that holds an array although its column is not an ARRAY.
	array func(path string)
}

// leaves returns the members of an object by path. It descends into an object if a column has a path inside it.
func leaves(into map[string][]byte, prefix string, raw []byte, columns []record.Field) error {
	_, err := textvalue.JSONMembers(raw, 0, func(name, value []byte) error {
		path := prefix + string(name)
		if (value[0] != '{' && value[0] != '[') || !slices.ContainsFunc(columns, func(c record.Field) bool { return strings.HasPrefix(c.Name, path+".") }) {
			into[path] = value
			return nil
		}
		if value[0] == '[' {
			return advice.Errorf("field %s is an array, so it can only be read as a whole", advice.Field(path))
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
			return advice.Errorf("the document has both %s and %s", advice.Value(head), advice.Value(path))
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
	for _, c := range columns {
		if c.Name == scan.OtherFields {
			delete(members, idField)
			members[c.Name] = scan.NamesOf(members)
		}
		if members[c.Name] == nil {
			continue
		}
		child, _ := f.find(c.Name)
		if dst, err = n.value(append(textvalue.AppendJSONString(dst, c.Name), ':'), members[c.Name], c.Type, child, prefix+c.Name); err != nil {
			return nil, err
		}
		dst = append(dst, ',')
		delete(members, c.Name)
	}
	for name, value := range members {
		if n.complete && name != idField && !slices.Contains([]string{"null", "[]", "{}"}, string(value)) {
			return nil, advice.Errorf("field %s%s is not in the mapping; choose the columns with source or schema",
				advice.Plain(prefix), advice.Value(name))
		}
	}
	return append(bytes.TrimSuffix(dst, []byte(",")), '}'), nil
}

func (n normalizer) value(dst, raw []byte, t record.Type, f field, path string) (_ []byte, err error) {
	switch {
	case raw[0] == 'n':
		return append(dst, "null"...), nil
	case t.Kind == record.String && slices.Contains(n.json, path):
		text, escaped := unescape(raw)
		if !escaped {
			text = string(raw)
		}
		return textvalue.AppendJSONString(dst, text), nil
	case t.Kind.Integer() && !n.declared && hasFraction(raw):
		return nil, advice.Add(advice.Errorf("field %s is searched as an integer, but holds %s", advice.Field(path), advice.Value(raw)),
			"%s", readAsDouble(path))
	case t.Kind.Numeric() && raw[0] == '"' && scalars[f.Type].Kind.Numeric():
		return appendCoerced(dst, raw), nil
	case t.Kind == record.Boolean && f.Type == "boolean" && string(raw) == `""`: // as the server takes it
		return append(dst, "false"...), nil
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
			return nil, advice.Errorf("field %s holds an array; declare its type in array_column", advice.Field(path))
		}
	case t.Kind == record.Row && raw[0] == '{':
		return n.object(dst, map[string][]byte{}, raw, t.Fields, f, path+".")
	case isTime(t):
		return appendTime(dst, raw, t, f, path)
	}
	return append(dst, raw...), err
}

// appendTime appends a date or time in ISO 8601.
func appendTime(dst, raw []byte, t record.Type, f field, path string) ([]byte, error) {
	text, err := textvalue.JSONScalar(nil, raw, t)
	if err != nil {
		return nil, advice.Errorf("field %s: %w", advice.Field(path), err)
	}
	if _, isPlain := textvalue.ParseDate(text); isPlain && t.Kind == record.Date && !f.isDate() { // such as 20241231 in a keyword
		return append(dst, raw...), nil
	}
	at, ok := f.dateFormat().read(text)
	switch {
	case !ok:
		return nil, advice.Errorf("field %s: cannot read the date %s; declare the field as string in array_column or schema",
			advice.Field(path), advice.Value(raw))
	case t.Kind == record.Date && at.Equal(at.Truncate(24*time.Hour)):
		return at.AppendFormat(dst, `"`+time.DateOnly+`"`), nil
	}
	return append(iso{}.append(append(dst, '"'), at), '"'), nil
}

func readAsDouble(path string) *advice.Message {
	const inSource = `read it with array_column { "%s" = double } in the source`
	name := advice.Plain(path)
	return advice.Set("array_column."+path, "double").
		Worded(inSource, name)
}
