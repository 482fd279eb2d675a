// Package limit compares the values of columns with limits from job files. Start with Of.
//
// A Check only finds rows; the caller decides what happens to them. Integers and decimals are never compared as floats.
package limit

import (
	"fmt"
	"math"
	"math/big"
	"strconv"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Bound is the least value of a column, or the greatest one.
type Bound struct {
	Text  string // as in the job file
	Upper bool
	Open  bool // the bound itself is not allowed
}

// Check returns the first row in [from, to) whose value breaks a rule, or -1. A check of a Bound may or may not return
// a row that is null.
type Check func(col arrow.Array, from, to int) int

// Of returns a check for columns of type t, which must be a number, a date or a time. Whole numbers and decimals are compared
// exactly.
func Of(t record.Type, b Bound) (Check, error) {
	if t.Kind.Temporal() {
		return temporalCheck(t, b)
	}
	if !t.Kind.Numeric() {
		return nil, fmt.Errorf("values of type %s have no limits", t)
	}
	text := strings.TrimSpace(b.Text)
	number, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsNaN(number) || math.IsInf(number, 0) {
		return nil, fmt.Errorf("%q is not a number", b.Text)
	}
	switch t.Kind {
	case record.Float:
		return floatCheck[float32](number, b), nil
	case record.Double:
		return floatCheck[float64](number, b), nil
	}
	n := b.round(text, number, t.Scale)
	switch {
	case t.Kind == record.Decimal && n.BitLen() < 128:
		return decimalCheck(decimal128.FromBigInt(n), b.Upper), nil
	case t.Kind == record.Decimal, !n.IsInt64(): // no value of the type reaches the limit
		negative := n.Sign() < 0
		excludesAll := negative == b.Upper
		return func(_ arrow.Array, from, to int) int {
			if excludesAll && from < to {
				return from
			}
			return -1
		}, nil
	}
	return integerCheck(t.Kind, n.Int64(), b.Upper), nil
}

// round returns the last value inside the bound, as a multiple of 10^-scale. number is the value of text as a float.
func (b Bound) round(text string, number float64, scale int) *big.Int {
	exact, ok := new(big.Rat).SetString(text)
	if !ok { // an exponent that is too small to be written out
		exact = new(big.Rat).SetFloat64(number)
	}
	unitsInOne := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(scale)), nil)
	exact.Mul(exact, new(big.Rat).SetInt(unitsInOne))
	n, rest := new(big.Int).DivMod(exact.Num(), exact.Denom(), new(big.Int)) // rounds down
	switch {
	case b.Upper && b.Open && rest.Sign() == 0:
		n.Sub(n, big.NewInt(1))
	case !b.Upper && (b.Open || rest.Sign() != 0):
		n.Add(n, big.NewInt(1))
	}
	return n
}

// temporalCheck returns a check for dates and times. The bound is written as in a schema's default values.
func temporalCheck(t record.Type, b Bound) (Check, error) {
	builder := array.NewBuilder(memory.DefaultAllocator, t.Arrow())
	defer builder.Release()
	if err := textvalue.Appender(t, textvalue.Options{})(builder, []byte(b.Text)); err != nil {
		return nil, err
	}
	one := builder.NewArray()
	defer one.Release()
	if one.IsNull(0) {
		return nil, fmt.Errorf("%q is not a %s", b.Text, t)
	}
	var n int64
	switch one := one.(type) {
	case *array.Date32:
		n = int64(one.Value(0))
	case *array.Time64:
		n = int64(one.Value(0))
	case *array.Timestamp:
		n = int64(one.Value(0))
	}
	if b.Open && b.Upper {
		n--
	} else if b.Open {
		n++
	}
	return integerCheck(t.Kind, n, b.Upper), nil
}

func integerCheck(kind record.Kind, n int64, upper bool) Check {
	switch kind {
	case record.TinyInt:
		return integerCheckOf[int8](n, upper)
	case record.SmallInt:
		return integerCheckOf[int16](n, upper)
	case record.Int:
		return integerCheckOf[int32](n, upper)
	case record.Date:
		return integerCheckOf[arrow.Date32](n, upper)
	case record.Time:
		return integerCheckOf[arrow.Time64](n, upper)
	case record.Timestamp, record.TimestampTZ:
		return integerCheckOf[arrow.Timestamp](n, upper)
	}
	return integerCheckOf[int64](n, upper)
}

func integerCheckOf[T ~int8 | ~int16 | ~int32 | ~int64](n int64, upper bool) Check {
	return func(col arrow.Array, from, to int) int {
		for i, v := range col.(interface{ Values() []T }).Values()[from:to] {
			if v := int64(v); (v < n && !upper) || (v > n && upper) {
				return from + i
			}
		}
		return -1
	}
}

func floatCheck[T float32 | float64](n float64, b Bound) Check {
	return func(col arrow.Array, from, to int) int {
		for i, v := range col.(interface{ Values() []T }).Values()[from:to] {
			v := float64(v)
			inside := (b.Upper && v < n) || (!b.Upper && v > n) // false for NaN
			onClosedBound := !b.Open && v == n
			if !inside && !onClosedBound {
				return from + i
			}
		}
		return -1
	}
}

func decimalCheck(n decimal128.Num, upper bool) Check {
	return func(col arrow.Array, from, to int) int {
		for i, v := range col.(*array.Decimal128).Values()[from:to] {
			if order := v.Cmp(n); (order < 0 && !upper) || (order > 0 && upper) {
				return from + i
			}
		}
		return -1
	}
}
