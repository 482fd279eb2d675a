package fit

import (
	"bytes"
	"strings"

	"seikan/engine/record"
)

// CompactTimestamp is the layout of MySQL's timestamps without punctuation, which applications also store as text.
const CompactTimestamp = "20060102150405"

// PadsBytes reports whether a column fills its values with zero bytes, as BINARY(n) does.
func PadsBytes(c record.Column) bool {
	return c.Type.Kind == record.Bytes && strings.HasPrefix(c.Source, "binary(")
}

// TextOfBytes returns the text that a value of a binary column holds. The padding is not part of it.
func TextOfBytes(c record.Column, value []byte) []byte {
	if PadsBytes(c) {
		return bytes.TrimRight(value, "\x00")
	}
	return value
}
