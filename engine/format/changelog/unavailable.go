package changelog

import (
	"bytes"

	"seikan/engine/foundation/advice"
	"seikan/engine/record/textvalue"
)

// Debezium writes this instead of large values of PostgreSQL and Oracle that an update has not changed, for binary columns in Base64.
var (
	unavailable       = []byte("__debezium_unavailable_value")
	unavailableBase64 = []byte("X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ==")
)

func isUnavailable(text []byte) bool {
	return bytes.Contains(text, unavailable) || bytes.Contains(text, unavailableBase64)
}

// restore takes the values that are unavailable in after from before. Those in before itself are left out.
func restore(before, after []byte, v *values) (old, row []byte, err error) {
	known := map[string][]byte{}
	old, err = replace(before, func(name string, value []byte) ([]byte, error) {
		if isUnavailable(value) {
			return nil, nil
		}
		known[name] = value
		return value, nil
	})
	if err != nil {
		return nil, nil, err
	}
	row, err = replace(after, func(name string, value []byte) ([]byte, error) {
		if !isUnavailable(value) {
			return value, nil
		}
		if known[name] == nil && v.has(name) {
			return nil, advice.Errorf("column %q: the message does not have the value, because the update did not change it; "+
				"for PostgreSQL, set REPLICA IDENTITY FULL for the table", advice.Column(name))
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
