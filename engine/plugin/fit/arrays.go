package fit

import (
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/bitutil"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/record"
)

// relabel returns data as an array of another type with the same layout. It shares the buffers.
func relabel(d arrow.ArrayData, t arrow.DataType, children ...arrow.ArrayData) arrow.Array {
	data := array.NewData(t, d.Len(), d.Buffers(), children, d.NullN(), d.Offset())
	defer data.Release()
	return array.MakeFromData(data)
}

// build returns an array of type to with the nulls of values. For each other row it calls add, which must append
// exactly one entry, even if the value does not fit.
func build(values arrow.Array, to record.Type, add func(b array.Builder, row int)) arrow.Array {
	b := array.NewBuilder(memory.DefaultAllocator, to.Arrow())
	defer b.Release()
	b.Reserve(values.Len())
	allNull := values.DataType().ID() == arrow.NULL // Arrow calls these rows valid
	for row := range values.Len() {
		if allNull || values.IsNull(row) {
			b.AppendNull()
		} else {
			add(b, row)
		}
	}
	return b.NewArray()
}

// mapValues is a faster build for fixed-width types. A row for which convert returns false is rejected and becomes 0.
func mapValues[T arrow.FixedWidthType](
	values arrow.Array, to arrow.DataType, reject func(row int), convert func(row int) (T, bool),
) arrow.Array {
	out := make([]T, values.Len())
	for row := range out {
		if values.IsNull(row) {
			continue
		}
		v, fits := convert(row)
		if !fits {
			reject(row)
			continue
		}
		out[row] = v
	}
	return assemble(values, to, nil, memory.NewBufferBytes(arrow.GetBytes(out)))
}

// assemble returns an array of type to with the nulls of values. buffers are those after the validity bitmap.
func assemble(values arrow.Array, to arrow.DataType, children []arrow.ArrayData, buffers ...*memory.Buffer) arrow.Array {
	buffers = append([]*memory.Buffer{validity(values)}, buffers...)
	data := array.NewData(to, values.Len(), buffers, children, values.NullN(), 0)
	defer data.Release()
	return array.MakeFromData(data)
}

// validity returns the validity bitmap of values, adjusted to offset 0, or nil if there are no nulls.
func validity(values arrow.Array) *memory.Buffer {
	if values.NullN() == 0 {
		return nil
	}
	bits := make([]byte, (values.Len()+7)/8)
	for row := range values.Len() {
		if values.IsValid(row) {
			bitutil.SetBit(bits, row)
		}
	}
	return memory.NewBufferBytes(bits)
}

// byteStrings returns the accessor of an array of texts or bytes. The caller must not change the bytes.
func byteStrings(values arrow.Array) func(row int) []byte {
	switch a := values.(type) {
	case *array.Binary:
		return a.Value
	case *array.LargeBinary:
		return a.Value
	case *array.BinaryView:
		return a.Value
	case *array.FixedSizeBinary:
		return a.Value
	case array.StringLike:
		return func(row int) []byte { return []byte(a.Value(row)) }
	}
	panic("fit: " + values.DataType().String() + " has no bytes")
}

// rejectInvalidUTF8 rejects the texts or bytes that a STRING cannot hold.
func rejectInvalidUTF8(values arrow.Array, reject func(row int)) {
	bytesAt := byteStrings(values)
	for row := range values.Len() {
		if values.IsValid(row) && !utf8.Valid(bytesAt(row)) {
			reject(row)
		}
	}
}
