package fit

import (
	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// toText converts values of any type to STRING, in the form that they have in text files.
func toText(from arrow.DataType) (Converter, error) {
	if from.ID() == arrow.TIME32 || from.ID() == arrow.TIME64 {
		return clockToText(from.(arrow.TemporalWithUnit)), nil
	}
	format, prepare, err := printer(from)
	if err != nil {
		return nil, err
	}
	return chain(prepare, func(values arrow.Array, _ Reject) (arrow.Array, error) {
		var text []byte
		return build(values, record.Of(record.String), func(b array.Builder, row int) {
			text = format(text[:0], values, row)
			b.(*array.StringBuilder).BinaryBuilder.Append(text)
		}), nil
	}), nil
}

// printer returns how to print values, and the conversion that is needed before.
func printer(from arrow.DataType) (textvalue.Print, Converter, error) {
	if isUUID(from) {
		return func(dst []byte, values arrow.Array, row int) []byte {
			return append(dst, values.ValueStr(row)...)
		}, unchanged, nil
	}
	if wide, ok := from.(*arrow.Decimal256Type); ok {
		return func(dst []byte, values arrow.Array, row int) []byte {
			return append(dst, values.(*array.Decimal256).Value(row).ToString(wide.Scale)...)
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
	return func(values arrow.Array, reject Reject) (arrow.Array, error) {
		textAt := byteStrings(values)
		return build(values, t, func(b array.Builder, row int) {
			if err := parse(b, textAt(row)); err != nil {
				reject(row, err)
			}
		}), nil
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
