package fit

import (
	"math"
	"math/big"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// notAValue returns the function that rejects a number of values which t cannot hold.
func notAValue(values arrow.Array, t record.Type, reject Reject) func(row int) {
	return func(row int) {
		reject(row, advice.Errorf("%s is not a value of %s", advice.Value(values.ValueStr(row)), advice.Plain(t)))
	}
}

// toInteger converts whole numbers. Writers such as pandas turn integers into floats when some are null.
func toInteger(from arrow.DataType, t record.Type) (Converter, error) {
	if id := from.ID(); !arrow.IsInteger(id) && !arrow.IsDecimal(id) && id != arrow.FLOAT32 && id != arrow.FLOAT64 {
		return nil, errNoConversion
	}
	return func(values arrow.Array, reject Reject) (arrow.Array, error) {
		return toIntegers(values, wholeNumbers(values), t, notAValue(values, t, reject)), nil
	}, nil
}

// scaleOf returns the scale of a decimal type, and 0 for other types.
func scaleOf(t arrow.DataType) int {
	if decimal, ok := t.(arrow.DecimalType); ok {
		return int(decimal.GetScale())
	}
	return 0
}

// unscaledNumbers returns the accessor of an array of decimals or integers. It ignores the decimal point.
func unscaledNumbers(values arrow.Array) func(row int) *big.Int {
	switch a := values.(type) {
	case *array.Decimal32:
		return func(row int) *big.Int { return big.NewInt(int64(a.Value(row))) }
	case *array.Decimal64:
		return func(row int) *big.Int { return big.NewInt(int64(a.Value(row))) }
	case *array.Decimal128:
		return func(row int) *big.Int { return a.Value(row).BigInt() }
	case *array.Decimal256:
		return func(row int) *big.Int { return a.Value(row).BigInt() }
	case *array.Uint64:
		return func(row int) *big.Int { return new(big.Int).SetUint64(a.Value(row)) }
	}
	if !arrow.IsInteger(values.DataType().ID()) {
		panic("fit: " + values.DataType().String() + " has no exact numbers")
	}
	read := wholeNumbers(values)
	return func(row int) *big.Int {
		v, _ := read(row)
		return big.NewInt(v)
	}
}

// rescale changes the scale of a decimal, and may overwrite v. It returns false if digits are lost.
func rescale(v *big.Int, from, to int) (*big.Int, bool) {
	if from <= to {
		return v.Mul(v, pow10(to-from)), true
	}
	quotient, remainder := new(big.Int).QuoRem(v, pow10(from-to), new(big.Int))
	return quotient, remainder.Sign() == 0
}

func pow10(n int) *big.Int { return new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(n)), nil) }

func toDecimal(from arrow.DataType, t record.Type) (Converter, error) {
	if arrow.IsFloating(from.ID()) {
		text, err := toText(from)
		return chain(text, fromText(t)), err
	}
	if !arrow.IsDecimal(from.ID()) && !arrow.IsInteger(from.ID()) {
		return nil, errNoConversion
	}
	want := t.Arrow()
	scale := scaleOf(from)
	limit := pow10(t.Precision)
	return func(values arrow.Array, reject Reject) (arrow.Array, error) {
		unscaledAt := unscaledNumbers(values)
		return mapValues(values, want, notAValue(values, t, reject), func(row int) (decimal128.Num, bool) {
			v, exact := rescale(unscaledAt(row), scale, t.Scale)
			if !exact || v.CmpAbs(limit) >= 0 {
				return decimal128.Num{}, false
			}
			return decimal128.FromBigInt(v), true
		}), nil
	}, nil
}

// toFloat rounds to the nearest FLOAT or DOUBLE. It rejects only finite numbers that would become infinite.
func toFloat(from arrow.DataType, t record.Type) (Converter, error) {
	if id := from.ID(); !arrow.IsFloating(id) && !arrow.IsInteger(id) && !arrow.IsDecimal(id) {
		return nil, errNoConversion
	}
	want := t.Arrow()
	return func(values arrow.Array, reject Reject) (arrow.Array, error) {
		floatAt := floats(values, from)
		rejectRow := notAValue(values, t, reject)
		if t.Kind == record.Double {
			return mapValues(values, want, rejectRow, func(row int) (float64, bool) { return floatAt(row), true }), nil
		}
		return mapValues(values, want, rejectRow, func(row int) (float32, bool) {
			v := floatAt(row)
			narrow := float32(v)
			return narrow, !math.IsInf(float64(narrow), 0) || math.IsInf(v, 0)
		}), nil
	}, nil
}

// floats returns an accessor that rounds the numbers of an array to the nearest float64.
func floats(values arrow.Array, from arrow.DataType) func(row int) float64 {
	switch a := values.(type) {
	case *array.Float16:
		return func(row int) float64 { return float64(a.Value(row).Float32()) }
	case *array.Float32:
		return func(row int) float64 { return float64(a.Value(row)) }
	case *array.Float64:
		return a.Value
	case *array.Uint64:
		return func(row int) float64 { return float64(a.Value(row)) }
	}
	if arrow.IsInteger(from.ID()) {
		read := wholeNumbers(values)
		return func(row int) float64 {
			v, _ := read(row)
			return float64(v)
		}
	}
	unscaledAt := unscaledNumbers(values)
	unit := new(big.Rat).SetInt(pow10(scaleOf(from)))
	return func(row int) float64 {
		exact := new(big.Rat).SetInt(unscaledAt(row))
		v, _ := exact.Quo(exact, unit).Float64()
		return v
	}
}
