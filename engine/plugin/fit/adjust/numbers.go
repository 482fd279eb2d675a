package adjust

import (
	"cmp"
	"math"
	"math/big"
	"strconv"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// numbers has the limits of a column for numbers. Values that fit are recognized without big.Rat.
type numbers struct {
	Policy
	precision       fit.Precision
	exact           fit.ValueTest // nil if no value is rounded
	least, greatest *big.Rat      // nil without a limit
	infinite, nan   bool          // the target has such values
}

// numberScanner returns the scanner for a numeric column or a record.Numeral, or nil if all values are left alone.
func numberScanner(p Policy, in record.Column, l fit.Limits) scanner {
	n := &numbers{Policy: p, precision: l.Precision, infinite: l.Infinite, nan: l.Infinite && !l.NoNaN}
	if l.Precision.Kind == record.Decimal {
		n.exact = l.Precision.Test(in.Type)
	}
	if l.Precision.Kind == record.Decimal || l.Precision.Kind == record.Null {
		n.setRange(l)
	}
	rounds := p.Rounding != LeaveDigits && n.exact != nil
	hasSentinels := p.Sentinels && in.Type.Kind == record.Decimal
	if p.Range == Reject && !rounds && !hasSentinels {
		return nil
	}
	switch in.Type.Kind {
	case record.TinyInt:
		return fixedWidth(integerJudge[int8](n, math.MaxInt8))
	case record.SmallInt:
		return fixedWidth(integerJudge[int16](n, math.MaxInt16))
	case record.Int:
		return fixedWidth(integerJudge[int32](n, math.MaxInt32))
	case record.BigInt:
		return fixedWidth(integerJudge[int64](n, math.MaxInt64))
	case record.Float:
		return fixedWidth(floatJudge(n, 32, math.MaxFloat32, math.Nextafter32))
	case record.Double:
		return fixedWidth(floatJudge(n, 64, math.MaxFloat64, math.Nextafter))
	case record.Decimal:
		return fixedWidth(decimalJudge(n, in))
	}
	return texts(numeralJudge(n))
}

func (n *numbers) setRange(l fit.Limits) {
	if l.Precision.Bits == 32 {
		largest := strconv.FormatFloat(math.MaxFloat32, 'e', -1, 64)
		l.Min = cmp.Or(l.Min, "-"+largest)
		l.Max = cmp.Or(l.Max, largest)
	}
	n.least = parseNumber(l.Min)
	n.greatest = parseNumber(l.Max)
}

// parseNumber returns nil if a text is no finite number.
func parseNumber(text string) *big.Rat {
	x, _ := new(big.Rat).SetString(text)
	return x
}

// within returns the limits of the target, narrowed to those of the input's type.
func (n *numbers) within(least, greatest *big.Rat) (*big.Rat, *big.Rat) {
	if n.least != nil && n.least.Cmp(least) > 0 {
		least = n.least
	}
	if n.greatest != nil && n.greatest.Cmp(greatest) < 0 {
		greatest = n.greatest
	}
	return least, greatest
}

// round returns the closest number that the target keeps, whatever its range.
func (n *numbers) round(x *big.Rat) *big.Rat {
	p := n.precision
	if p.Fixed {
		unit := powerOfTen(p.Scale)
		x = new(big.Rat).Quo(new(big.Rat).SetInt(nearest(new(big.Rat).Mul(x, unit))), unit)
	}
	if p.Bits == 0 {
		return x
	}
	f, _ := x.Float64() // that it is inexact is known
	if p.Bits == 32 {
		f = float64(float32(f))
	}
	return cmp.Or(fromFloat(f, p.Bits), x)
}

// ordered is what a judge must know about a type T.
type ordered[T any] struct {
	least, greatest T // of the target
	compare         func(a, b T) int
	round           func(T) T
}

// judge judges a finite value. Its range is that of the rounded value, as in a database.
func (o *ordered[T]) judge(n *numbers, value T, values arrow.Array, at int) (T, verdict) {
	inside := o.compare(value, o.least) >= 0 && o.compare(value, o.greatest) <= 0
	v := fits
	if n.exact != nil && (n.Rounding != LeaveDigits || !inside) && !n.exact(values, at) {
		value = o.round(value)
		v = inexact
	}
	switch {
	case n.Range == Reject && (v == fits || n.Rounding == LeaveDigits):
		return value, fits
	case o.compare(value, o.least) < 0:
		return o.least, beyond
	case o.compare(value, o.greatest) > 0:
		return o.greatest, beyond
	}
	return value, v
}

func integerJudge[T int8 | int16 | int32 | int64](n *numbers, largest int64) judge[T] {
	least, greatest := n.within(big.NewRat(-largest-1, 1), big.NewRat(largest, 1))
	o := &ordered[T]{least: T(whole(least).Int64()), greatest: T(whole(greatest).Int64()), compare: cmp.Compare[T]}
	o.round = func(value T) T {
		rounded := whole(n.round(big.NewRat(int64(value), 1)))
		if !rounded.IsInt64() || int64(T(rounded.Int64())) != rounded.Int64() {
			return value // the input's type lacks the result, so the writer decides
		}
		return T(rounded.Int64())
	}
	return func(value T, values arrow.Array, at int) (T, verdict) { return o.judge(n, value, values, at) }
}

func floatJudge[T float32 | float64](n *numbers, bits int, largest T, next func(x, toward T) T) judge[T] {
	toFloat := func(x *big.Rat) T {
		f, _ := x.Float64() // the nearest is wanted
		return T(f)
	}
	inward := func(limit *big.Rat) T {
		f := max(min(toFloat(limit), largest), -largest)
		for f != 0 && fromFloat(float64(f), bits).Cmp(limit) == limit.Sign() {
			f = next(f, 0)
		}
		return f
	}
	least, greatest := n.within(fromFloat(float64(-largest), bits), fromFloat(float64(largest), bits))
	o := &ordered[T]{least: inward(least), greatest: inward(greatest), compare: cmp.Compare[T]}
	o.round = func(value T) T { return toFloat(n.round(fromFloat(float64(value), bits))) }
	return func(value T, values arrow.Array, at int) (T, verdict) {
		switch {
		case value >= -largest && value <= largest:
			return o.judge(n, value, values, at)
		case n.Range == Reject, n.nan, n.infinite && !math.IsNaN(float64(value)):
			return value, fits
		case value > 0:
			return o.greatest, beyond
		case value < 0:
			return o.least, beyond
		}
		return value, unordered
	}
}

func decimalJudge(n *numbers, in record.Column) judge[decimal128.Num] {
	unit := powerOfTen(in.Type.Scale)
	toRat := func(value decimal128.Num) *big.Rat {
		return new(big.Rat).Quo(new(big.Rat).SetInt(value.BigInt()), unit)
	}
	toDecimal := func(x *big.Rat) decimal128.Num { return decimal128.FromBigInt(whole(new(big.Rat).Mul(x, unit))) }
	largest := toRat(decimal128.GetMaxValue(int32(in.Type.Precision)))
	lowest, highest := n.within(new(big.Rat).Neg(largest), largest) // for infinity
	carried := new(big.Rat).Add(largest, new(big.Rat).Inv(unit))    // 9.99 may be rounded to 10.00
	least, greatest := n.within(new(big.Rat).Neg(carried), carried)
	o := &ordered[decimal128.Num]{least: toDecimal(least), greatest: toDecimal(greatest), compare: decimal128.Num.Cmp}
	step := smallStep(n.precision, in.Type)
	o.round = func(value decimal128.Num) decimal128.Num {
		if small := int64(value.LowBits()); step > 0 && value == decimal128.FromI64(small) && max(small, -small) < 1<<62 {
			return decimal128.FromI64((small + int64(value.Sign())*step/2) / step * step)
		}
		return toDecimal(n.round(toRat(value)))
	}
	return func(value decimal128.Num, values arrow.Array, at int) (decimal128.Num, verdict) {
		switch high := value.HighBits(); {
		case high != math.MaxInt64 && high != math.MinInt64: // no sentinel
			return o.judge(n, value, values, at)
		case in.Verbatim:
			return value, fits
		case value == record.NaN.Decimal():
			return value, unordered
		case high > 0:
			return toDecimal(highest), beyond
		}
		return toDecimal(lowest), beyond
	}
}

// smallStep returns the distance of the target's numbers in units of a decimal type, or 0 if an int64 cannot say.
func smallStep(p fit.Precision, t record.Type) int64 {
	dropped := t.Scale - p.Scale
	if !p.Fixed || p.Bits != 0 || dropped < 1 || dropped > 18 {
		return 0
	}
	return int64(math.Pow10(dropped))
}

// numeralJudge judges the texts of numbers. A non-numeric target keeps all of them.
func numeralJudge(n *numbers) judge[string] {
	return func(text string, values arrow.Array, at int) (string, verdict) {
		if n.precision.Kind != record.Decimal && n.greatest == nil {
			return text, fits
		}
		x := parseNumber(text)
		v := fits
		if x != nil && n.exact != nil && !n.exact(values, at) {
			x = n.round(x)
			text = format(x)
			v = inexact
		}
		negative := strings.HasPrefix(text, "-")
		limit := n.greatest
		if negative {
			limit = n.least
		}
		switch {
		case n.Range == Reject, x == nil && n.infinite:
		case x == nil && (text == "NaN" || limit == nil):
			return text, unordered
		case x == nil, limit != nil && x.Sign() != 0 && x.Cmp(limit) == x.Sign():
			return format(limit), beyond
		}
		return text, v
	}
}

// format returns all digits of a number that has a finite decimal form.
func format(x *big.Rat) string {
	digits, _ := x.FloatPrec()
	return x.FloatString(digits)
}

// fromFloat returns the number that a floating-point number prints as, so that 0.15 is a tie. It is nil unless f is finite.
func fromFloat(f float64, bits int) *big.Rat {
	return parseNumber(strconv.FormatFloat(f, 'e', -1, bits))
}

func powerOfTen(exponent int) *big.Rat { return parseNumber("1e" + strconv.Itoa(exponent)) }

// whole rounds toward zero.
func whole(x *big.Rat) *big.Int { return new(big.Int).Quo(x.Num(), x.Denom()) }

// nearest rounds half away from zero.
func nearest(x *big.Rat) *big.Int { return whole(new(big.Rat).Add(x, big.NewRat(int64(x.Sign()), 2))) }
