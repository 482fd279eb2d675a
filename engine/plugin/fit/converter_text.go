package fit

import (
	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/extensions"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// toText converts values of any type to STRING, in the form that they have in text files.
func toText(from arrow.DataType) (Converter, error) {
	print, values, err := printer(from)
	if err != nil {
		return nil, err
	}
	return func(arr arrow.Array, reject Reject) (arrow.Array, error) {
		arr, err := values(arr, reject)
		if err != nil {
			return nil, err
		}
		defer arr.Release()
		b := array.NewStringBuilder(memory.DefaultAllocator)
		defer b.Release()
		b.Reserve(arr.Len())
		var text []byte
		for i := range arr.Len() {
			if arr.IsNull(i) {
				b.AppendNull()
				continue
			}
			text = print(text[:0], arr, i)
			b.BinaryBuilder.Append(text)
		}
		return b.NewArray(), nil
	}, nil
}

// printer returns how to print values, and the conversion that is needed before.
func printer(from arrow.DataType) (textvalue.Print, Converter, error) {
	switch f := from.(type) {
	case *extensions.UUIDType:
		return func(dst []byte, arr arrow.Array, i int) []byte {
			return append(dst, arr.(*extensions.UUIDArray).Value(i).String()...)
		}, unchanged, nil
	case *arrow.Decimal256Type:
		return func(dst []byte, arr arrow.Array, i int) []byte {
			return append(dst, arr.(*array.Decimal256).Value(i).ToString(f.Scale)...)
		}, unchanged, nil
	}
	natural, err := TypeOf(from)
	if err != nil {
		return nil, nil, err
	}
	values, err := newConverter(from, natural)
	return textvalue.Printer(natural, textvalue.Options{}), values, err
}

// fromText parses the values of a STRING column.
func fromText(t record.Type) Converter {
	parse := textvalue.Appender(t, textvalue.Options{})
	return func(arr arrow.Array, reject Reject) (arrow.Array, error) {
		get := byteStrings(arr)
		b := array.NewBuilder(memory.DefaultAllocator, t.Arrow())
		defer b.Release()
		b.Reserve(arr.Len())
		for i := range arr.Len() {
			if arr.IsNull(i) {
				b.AppendNull()
			} else if err := parse(b, get(i)); err != nil {
				reject(i, err)
			}
		}
		return b.NewArray(), nil
	}
}

// chain converts with a, then with b.
func chain(a, b Converter) Converter {
	return func(arr arrow.Array, reject Reject) (arrow.Array, error) {
		between, err := a(arr, reject)
		if err != nil {
			return nil, err
		}
		defer between.Release()
		return b(between, reject)
	}
}
