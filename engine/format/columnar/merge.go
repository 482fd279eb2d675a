package columnar

import (
	"strings"

	"seikan/engine/record"
)

// merge returns a type that holds the values of both types without loss. ok is false if there is none.
func merge(a, b record.Type) (t record.Type, ok bool) {
	switch {
	case a.Equal(b), b.Kind == record.Null:
		return a, true
	case a.Kind == record.Null:
		return b, true
	case a.Kind.Numeric() && b.Kind.Numeric():
		return mergeNumbers(a, b)
	case a.Kind != b.Kind:
		if a.Kind > b.Kind {
			a, b = b, a
		}
		if a.Kind == record.String && b.Kind == record.Bytes { // some writers do not mark texts as such
			return a, true
		}
		return b, a.Kind == record.Date && b.Kind == record.Timestamp
	}
	switch a.Kind {
	case record.Time, record.Timestamp, record.TimestampTZ:
		a.Scale = max(a.Scale, b.Scale)
		return a, true
	case record.Array:
		elem, ok := merge(*a.Elem, *b.Elem)
		return record.ArrayOf(elem), ok
	case record.Map:
		key, same := merge(*a.Key, *b.Key)
		elem, ok := merge(*a.Elem, *b.Elem)
		return record.MapOf(key, elem), same && ok
	case record.Row:
		return mergeRows(a, b)
	}
	return a, false
}

// mergeContents returns the content on which two files agree. A file without values in the column declares nothing.
func mergeContents(a, b record.Column) record.Content {
	switch {
	case a.Type.Kind == record.Null:
		return b.Content
	case b.Type.Kind == record.Null, a.Content == b.Content:
		return a.Content
	}
	return ""
}

// mergeNumbers does not merge BIGINT and DECIMAL with DOUBLE, which holds just 15 digits exactly.
func mergeNumbers(a, b record.Type) (record.Type, bool) {
	if a.Kind > b.Kind {
		a, b = b, a
	}
	switch {
	case b.Kind.Integer():
		return b, true
	case b.Kind == record.Float, b.Kind == record.Double:
		return record.Of(record.Double), a.Kind != record.BigInt
	case a.Kind.Integer():
		a = record.DecimalOf(a.Kind.Digits(), 0)
	case a.Kind != record.Decimal:
		return b, false
	}
	scale := max(a.Scale, b.Scale)
	precision := max(a.Precision-a.Scale, b.Precision-b.Scale) + scale
	return record.DecimalOf(precision, scale), precision <= 38
}

// mergeRows returns a ROW with the fields of both.
func mergeRows(a, b record.Type) (record.Type, bool) {
	fields := append([]record.Field{}, a.Fields...)
next:
	for _, f := range b.Fields {
		for i, have := range fields {
			if !strings.EqualFold(have.Name, f.Name) {
				continue
			}
			t, ok := merge(have.Type, f.Type)
			if !ok {
				return a, false
			}
			fields[i].Type = t
			continue next
		}
		fields = append(fields, f)
	}
	return record.RowOf(fields...), true
}

// known replaces NULL, the type of columns that have no value in any file, with STRING, at any depth, because most sinks
// cannot create a column of type NULL.
func known(t record.Type) record.Type {
	switch t.Kind {
	case record.Null:
		return record.Of(record.String)
	case record.Array:
		return record.ArrayOf(known(*t.Elem))
	case record.Map:
		return record.MapOf(known(*t.Key), known(*t.Elem))
	case record.Row:
		fields := make([]record.Field, len(t.Fields))
		for i, f := range t.Fields {
			fields[i] = record.Field{Name: f.Name, Type: known(f.Type)}
		}
		return record.RowOf(fields...)
	}
	return t
}
