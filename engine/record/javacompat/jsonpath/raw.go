package jsonpath

import (
	"bytes"
	"fmt"

	"seikan/engine/record/textvalue"
)

// These functions work on JSON text directly: parts of a document are slices of it.

// Check returns the single JSON value in a document. A document that is nearly JSON is rewritten.
func Check(doc []byte) ([]byte, error) {
	value, err := strict(doc)
	if err == nil {
		return value, nil
	}
	if value, loosely := loose(doc); loosely == nil {
		return value, nil
	}
	return nil, err
}

func strict(doc []byte) ([]byte, error) {
	start := textvalue.SkipSpace(doc, 0)
	end, err := textvalue.ScanJSON(doc, start)
	if err != nil {
		return nil, fmt.Errorf("it is not JSON: %w", err)
	}
	if textvalue.SkipSpace(doc, end) < len(doc) {
		return nil, fmt.Errorf("it is not JSON: something follows the value at column %d", end+1)
	}
	return doc[start:end], nil
}

// is reports whether a quoted key equals name.
func is(key []byte, name string) bool {
	if bytes.IndexByte(key, '\\') < 0 {
		return string(key[1:len(key)-1]) == name
	}
	return text(key) == name
}

// member returns the last member of v called name, or nil.
func member(v []byte, name string) (found []byte) {
	if v[0] == '{' {
		members(v, func(key, part []byte) bool {
			if is(key, name) {
				found = part
			}
			return true
		})
	}
	return found
}

func items(v []byte) (out [][]byte) {
	elements(v, func(e []byte) bool {
		out = append(out, e)
		return true
	})
	return out
}

// children calls f for each member or element of v until it returns false.
func children(v []byte, f func([]byte) bool) {
	switch v[0] {
	case '{':
		members(v, func(_, part []byte) bool { return f(part) })
	case '[':
		elements(v, f)
	}
}

// members calls f for each member of a checked object, with the quoted key and the value, until it returns false.
func members(v []byte, f func(key, part []byte) bool) {
	for i := textvalue.SkipSpace(v, 1); i < len(v) && v[i] == '"'; {
		end, err := textvalue.ScanString(v, i)
		if err != nil {
			return
		}
		key := v[i:end]
		from := textvalue.SkipSpace(v, textvalue.SkipSpace(v, end)+1) // after the colon
		if end, err = textvalue.ScanJSON(v, from); err != nil || !f(key, v[from:end]) {
			return
		}
		i = textvalue.SkipSpace(v, end)
		if i < len(v) && v[i] == ',' {
			i = textvalue.SkipSpace(v, i+1)
		}
	}
}

// elements calls f for each element of a checked array until it returns false.
func elements(v []byte, f func([]byte) bool) {
	for i := textvalue.SkipSpace(v, 1); i < len(v) && v[i] != ']'; {
		end, err := textvalue.ScanJSON(v, i)
		if err != nil || !f(v[i:end]) {
			return
		}
		i = textvalue.SkipSpace(v, end)
		if i < len(v) && v[i] == ',' {
			i = textvalue.SkipSpace(v, i+1)
		}
	}
}

// list returns values as a JSON array.
func list(values [][]byte) []byte {
	out := []byte{'['}
	for i, v := range values {
		if i > 0 {
			out = append(out, ',')
		}
		out = append(out, v...)
	}
	return append(out, ']')
}
