package fit

import (
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

func isText(t arrow.DataType) bool {
	return t.ID() == arrow.STRING || t.ID() == arrow.LARGE_STRING || t.ID() == arrow.STRING_VIEW
}

// holdsBytes reports whether the values of a kind are stored as byte strings.
func holdsBytes(k record.Kind) bool {
	switch k {
	case record.String, record.Bytes, record.BinaryVector, record.Float16Vector, record.BFloat16Vector:
		return true
	}
	return false
}

// toBytes converts to STRING, BYTES and vectors of bytes. Only STRING also takes values other than texts and bytes.
func toBytes(from arrow.DataType, t record.Type) (Converter, error) {
	want := t.Arrow()
	wantsText := t.Kind == record.String
	id := from.ID()
	hasBytes := arrow.IsBaseBinary(id) || id == arrow.STRING_VIEW || id == arrow.BINARY_VIEW || id == arrow.FIXED_SIZE_BINARY
	switch {
	case id == arrow.STRING && !wantsText:
		return retyped(want), nil
	case !hasBytes && wantsText:
		return toText(from)
	case !hasBytes:
		return nil, errNoConversion
	}
	return func(values arrow.Array, reject Reject) (arrow.Array, error) {
		bytesAt := byteStrings(values)
		copied := build(values, record.Of(record.Bytes), func(b array.Builder, row int) {
			b.(*array.BinaryBuilder).Append(bytesAt(row))
		})
		defer copied.Release()
		if wantsText {
			rejectInvalidUTF8(copied, func(row int) { reject(row, errNotText) })
		}
		return relabel(copied.Data(), want), nil
	}, nil
}

var errNotText = advice.AddColumnType(advice.Errorf("the value is not text in UTF-8"),
	"%s", advice.ChangeType("bytes").Worded("declare the column as bytes in schema"))

// checkText rejects texts that are not in UTF-8.
func checkText(values arrow.Array, reject Reject) (arrow.Array, error) {
	if !allUTF8(values.(*array.String)) {
		rejectInvalidUTF8(values, func(row int) { reject(row, errNotText) })
	}
	return unchanged(values, reject)
}

// allUTF8 checks the bytes of all values at once, which is much faster than one by one. Those can be valid although a character is
// split between two values, so each value must also begin with a character.
func allUTF8(texts *array.String) bool {
	data := texts.ValueBytes()
	if len(data) == 0 { // such an array may have no offsets
		return true
	}
	if !utf8.Valid(data) {
		return false
	}
	offsets := texts.ValueOffsets()
	for _, offset := range offsets {
		start := int(offset - offsets[0])
		if start < len(data) && !utf8.RuneStart(data[start]) {
			return false
		}
	}
	return true
}
