package changelog

import (
	"bytes"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/record/textvalue"
)

// Placeholder is what Debezium writes instead of a large value of PostgreSQL or Oracle that an update has not changed.
const Placeholder = "__debezium_unavailable_value"

// placeholders are its forms in texts, in bytes by each binary.handling.mode, and in arrays of UUIDs and of integers.
var placeholders = [][]byte{
	[]byte(Placeholder),
	[]byte("X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ"),
	[]byte("5f5f646562657a69756d5f756e617661696c61626c655f76616c7565"),
	[]byte("b68a35a7-17ad-35b3-af2a-ae46edb4545a"),
	[]byte("[95,95,100,101,98,101,122,105,117,109,95,117,110,97,118,97,105,108,97,98,108,101,95,118,97,108,117,101]"),
	[]byte("[95, 95, 100, 101, 98, 101, 122, 105, 117, 109, 95, 117, 110, 97, 118, 97, 105, 108, 97, 98, 108, 101, 95, 118, 97, 108, 117, 101]"),
}

// HasPlaceholder reports whether a text has a form of Placeholder.
func HasPlaceholder(text []byte) bool {
	return slices.ContainsFunc(placeholders, func(p []byte) bool { return bytes.Contains(text, p) })
}

// UnavailableError returns the error for a column that has the Placeholder.
func UnavailableError(column string) error {
	return advice.Errorf("column %q: the message does not have the value, because the update did not change it; "+
		"for PostgreSQL, set REPLICA IDENTITY FULL for the table", advice.Column(column))
}

// restore takes the values that are unavailable in after from before. Those in before itself are left out.
func restore(before, after []byte, v *values) (old, row []byte, err error) {
	known := map[string][]byte{}
	old, err = replace(before, func(name string, value []byte) ([]byte, error) {
		if HasPlaceholder(value) {
			return nil, nil
		}
		known[name] = value
		return value, nil
	})
	if err != nil {
		return nil, nil, err
	}
	row, err = replace(after, func(name string, value []byte) ([]byte, error) {
		if !HasPlaceholder(value) {
			return value, nil
		}
		if known[name] == nil && v.has(name) {
			return nil, UnavailableError(name)
		}
		return known[name], nil
	})
	return old, row, err
}

// replace returns a row with other values. Those that are nil are left out.
func replace(row []byte, by func(name string, value []byte) ([]byte, error)) ([]byte, error) {
	if isNull(row) {
		return row, nil
	}
	out := []byte{'{'}
	_, err := textvalue.JSONMembers(row, 0, func(name, value []byte) error {
		value, err := by(string(name), value)
		if err != nil || value == nil {
			return err
		}
		if len(out) > 1 {
			out = append(out, ',')
		}
		out = append(append(textvalue.AppendJSONString(out, string(name)), ':'), value...)
		return nil
	})
	return append(out, '}'), err
}
