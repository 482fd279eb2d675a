package fit

import (
	"errors"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/record"
)

// toBytes converts texts and bytes to STRING, BYTES and vectors of bytes.
func toBytes(from arrow.DataType, t record.Type) (Converter, error) {
	want := t.Arrow()
	text := t.Kind == record.String
	switch id := from.ID(); {
	case id == arrow.STRING && !text:
		return retyped(want), nil
	case arrow.IsBaseBinary(id), id == arrow.STRING_VIEW, id == arrow.BINARY_VIEW, id == arrow.FIXED_SIZE_BINARY:
	case text:
		return toText(from)
	default:
		return nil, errNoConversion
	}
	return func(arr arrow.Array, reject Reject) (arrow.Array, error) {
		get := byteStrings(arr)
		b := array.NewBinaryBuilder(memory.DefaultAllocator, arrow.BinaryTypes.Binary)
		defer b.Release()
		b.Reserve(arr.Len())
		for i := range arr.Len() {
			if arr.IsNull(i) {
				b.AppendNull()
				continue
			}
			v := get(i)
			if text && !utf8.Valid(v) {
				reject(i, errNotText)
			}
			b.Append(v)
		}
		out := b.NewBinaryArray()
		defer out.Release()
		return retyped(want)(out, reject)
	}, nil
}

var errNotText = errors.New("the value is not text in UTF-8; declare the column as bytes in schema")

// checkText rejects texts that are not in UTF-8. It checks all values at once, which is much faster than one by one.
func checkText(arr arrow.Array, reject Reject) (arrow.Array, error) {
	texts := arr.(*array.String)
	if !utf8.Valid(texts.ValueBytes()) {
		for i := range texts.Len() {
			if texts.IsValid(i) && !utf8.ValidString(texts.Value(i)) {
				reject(i, errNotText)
			}
		}
	}
	return unchanged(arr, reject)
}

func byteStrings(arr arrow.Array) func(int) []byte {
	switch a := arr.(type) {
	case *array.Binary:
		return a.Value
	case *array.LargeBinary:
		return a.Value
	case *array.BinaryView:
		return a.Value
	case *array.FixedSizeBinary:
		return a.Value
	case array.StringLike:
		return func(i int) []byte { return []byte(a.Value(i)) }
	}
	panic("columnar: " + arr.DataType().String() + " has no bytes")
}

// retyped keeps the buffers and changes the type to one with the same memory layout.
func retyped(want arrow.DataType) Converter {
	return func(arr arrow.Array, _ Reject) (arrow.Array, error) {
		d := arr.Data()
		out := array.NewData(want, d.Len(), d.Buffers(), d.Children(), d.NullN(), d.Offset())
		defer out.Release()
		return array.MakeFromData(out), nil
	}
}
