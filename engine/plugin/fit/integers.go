package fit

import (
	"math"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/record"
)

// integerReader returns the value of a row as an integer, or false if it has a fraction or exceeds 64 bits.
type integerReader func(row int) (int64, bool)

// storedIntegers returns the accessor of an array that is stored as signed integers, such as dates and timestamps.
func storedIntegers(values arrow.Array) func(row int) int64 {
	switch values.DataType().(arrow.FixedWidthDataType).BitWidth() {
	case 1:
		return func(row int) int64 {
			if values.(*array.Boolean).Value(row) {
				return 1
			}
			return 0
		}
	case 8:
		return accessor[int8](values)
	case 16:
		return accessor[int16](values)
	case 32:
		return accessor[int32](values)
	}
	return accessor[int64](values)
}

func accessor[T int8 | int16 | int32 | int64](values arrow.Array) func(row int) int64 {
	all := arrow.GetValues[T](values.Data(), 1)
	return func(row int) int64 { return int64(all[row]) }
}

// wholeNumbers returns the reader of an array of booleans, integers, floats of 32 or 64 bits, or decimals.
func wholeNumbers(values arrow.Array) integerReader {
	switch a := values.(type) {
	case *array.Boolean:
		at := storedIntegers(a)
		return func(row int) (int64, bool) { return at(row), true }
	case *array.Int8:
		return widening(a.Values())
	case *array.Int16:
		return widening(a.Values())
	case *array.Int32:
		return widening(a.Values())
	case *array.Int64:
		return widening(a.Values())
	case *array.Uint8:
		return widening(a.Values())
	case *array.Uint16:
		return widening(a.Values())
	case *array.Uint32:
		return widening(a.Values())
	case *array.Uint64:
		return func(row int) (int64, bool) { return int64(a.Value(row)), a.Value(row) <= math.MaxInt64 }
	case *array.Float32:
		return func(row int) (int64, bool) { return wholeFloat(float64(a.Value(row))) }
	case *array.Float64:
		return func(row int) (int64, bool) { return wholeFloat(a.Value(row)) }
	}
	unscaledAt := unscaledNumbers(values)
	scale := scaleOf(values.DataType())
	return func(row int) (int64, bool) {
		v, exact := rescale(unscaledAt(row), scale, 0)
		return v.Int64(), exact && v.IsInt64()
	}
}

func widening[T int8 | int16 | int32 | int64 | uint8 | uint16 | uint32](all []T) integerReader {
	return func(row int) (int64, bool) { return int64(all[row]), true }
}

func wholeFloat(f float64) (int64, bool) {
	if f != math.Trunc(f) || math.Abs(f) >= 1<<63 {
		return 0, false
	}
	return int64(f), true
}

// toIntegers returns what read finds in the rows of values as an array of an integer type, and rejects the numbers
// outside its range.
func toIntegers(values arrow.Array, read integerReader, to record.Type, reject func(row int)) arrow.Array {
	switch to.Kind {
	case record.TinyInt:
		return mapValues(values, to.Arrow(), reject, narrowing[int8](read))
	case record.SmallInt:
		return mapValues(values, to.Arrow(), reject, narrowing[int16](read))
	case record.Int:
		return mapValues(values, to.Arrow(), reject, narrowing[int32](read))
	}
	return mapValues[int64](values, to.Arrow(), reject, read)
}

func narrowing[T int8 | int16 | int32](read integerReader) func(row int) (T, bool) {
	return func(row int) (T, bool) {
		v, ok := read(row)
		return T(v), ok && int64(T(v)) == v
	}
}
