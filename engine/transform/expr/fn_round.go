package expr

import (
	"math"
	"strconv"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

var roundFunctions = []builtin{
	{name: "CEIL CEILING", params: "x:number", doc: "The least whole number not below x. Integers keep their type; a DECIMAL with more than 18 digits before the point stays one.", make: wholeBy(math.Ceil, ceiling)},
	{name: "FLOOR", params: "x:number", doc: "The greatest whole number not above x. Its type is that of CEIL.", make: wholeBy(math.Floor, floor)},
	{name: "ROUND", params: "x:number d:int?", doc: "Rounded to d decimal places, ties away from 0. A DECIMAL gets d as its scale, if d is a literal.", make: roundBy(halfUp)},
	{name: "TRUNC TRUNCATE", params: "x:number d:int?", doc: "Truncated to d decimal places. A DECIMAL gets d as its scale, if d is a literal.", make: roundBy(down)},
	{name: "TRIM_SCALE", params: "x:number", doc: "The number as a string without trailing zeros.", make: func(k *call) (*node, error) {
		x := k.args[0].full()
		return k.c.rows(k.e, record.Of(record.String), []*node{x}, func(r *row) error {
			v, scale, err := numberAt(r.a[0], r.i)
			if err != nil {
				return err
			}
			start := len(r.out.data)
			r.out.data = appendDecimal(r.out.data, v, scale)
			if scale > 0 {
				end := len(r.out.data)
				for r.out.data[end-1] == '0' {
					end--
				}
				if r.out.data[end-1] == '.' {
					end--
				}
				r.out.data = r.out.data[:max(end, start)]
			}
			return nil
		}), nil
	}},
}

// wholeBy makes CEIL and FLOOR.
func wholeBy(fn func(float64) float64, mode rounding) func(k *call) (*node, error) {
	return func(k *call) (*node, error) {
		arg, t := k.args[0], record.Of(record.BigInt)
		switch whole := arg.typ.Precision - arg.typ.Scale; {
		case arg.typ.Kind.Integer():
			return typed(arg), nil
		case arg.typ.Kind == record.Decimal && whole > 18:
			t = record.DecimalOf(min(whole+1, maxPrecision), 0)
		}
		x := arg.full()
		return k.c.rows(k.e, t, []*node{x}, func(r *row) error {
			if familyOf(x.typ.Kind) == famFloat {
				f := fn(r.float(0))
				if !(f >= -1<<63 && f < 1<<63) {
					return advice.Errorf("%s(%s) is out of range for BIGINT",
						advice.Plain(k.name), advice.Value(appendFloat(nil, r.float(0), 64)))
				}
				r.setInt(int64(f))
				return nil
			}
			v, err := rescale(r.dec(0), x.typ.Scale, 0, mode)
			if err != nil {
				return err
			}
			if t.Kind == record.Decimal {
				r.out.d[r.i] = v
				return nil
			}
			n, ok := small(v)
			if !ok {
				return misfit(v, 0, t)
			}
			r.setInt(n)
			return nil
		}), nil
	}
}

// maxPlaces is more digits than any number has, before or after the point.
const maxPlaces = 400

// roundBy makes ROUND and TRUNC.
func roundBy(mode rounding) func(k *call) (*node, error) {
	return func(k *call) (*node, error) {
		arg := k.args[0]
		places, fixed := 0, true
		if len(k.exprs) == 2 {
			places, fixed = writtenInt(k.exprs[1])
			places = min(max(places, -maxPlaces), maxPlaces)
		}
		x := arg.full()
		k.args[0] = x
		at := func(r *row) int { // how many places
			if fixed {
				return places
			}
			return int(min(max(r.int(1), -maxPlaces), maxPlaces))
		}
		switch familyOf(x.typ.Kind) {
		case famInt:
			return k.rows(x.typ.Kind, func(r *row) error {
				v := fromInt(r.int(0))
				if d := at(r); d < 0 {
					var err error
					if v, _, err = roundAt(v, 0, d, mode); err != nil {
						return err
					}
				}
				n, ok := small(v)
				if !ok || wrap(n, x.typ.Kind) != n {
					return misfit(v, 0, x.typ)
				}
				r.setInt(n)
				return nil
			})
		case famFloat:
			return k.rows(x.typ.Kind, func(r *row) error {
				r.setFloat(roundFloat(r.float(0), at(r), mode, x.typ.Kind))
				return nil
			})
		}
		t := roundedType(shownDigits(arg), places, fixed, mode)
		if arg.quotient != nil && fixed && places >= 0 && mode == halfUp {
			return arg.quotient(t), nil // not by way of its carried digits, which are rounded
		}
		n, err := k.typed(t, func(r *row) error {
			v, s := r.dec(0), x.typ.Scale
			if d := min(at(r), t.Scale); d < s {
				var err error
				if v, s, err = roundAt(v, s, d, mode); err != nil {
					return err
				}
			}
			v, err := fitted(v, s, t)
			r.out.d[r.i] = v
			return err
		})
		if err != nil || arg.typ.Kind == record.Decimal {
			return n, err
		}
		return k.c.shown(k.e, n, arg.typ), nil // a number with a point
	}
}

// roundedType returns the type of a DECIMAL t rounded to a number of places, which is its new scale if it is fixed.
// Rounding may need one digit more before the point.
func roundedType(t record.Type, places int, fixed bool, mode rounding) record.Type {
	whole, scale := t.Precision-t.Scale, t.Scale
	if fixed {
		scale = max(places, 0)
	}
	if mode == halfUp {
		return decimalOf(whole+1, scale)
	}
	return decimalOf(max(whole, t.Precision-scale), scale)
}

// roundAt rounds v, which has scale s, to d < s decimal places or, if d < 0, to a multiple of 10^-d. It returns the
// result and its scale.
func roundAt(v num, s, d int, mode rounding) (num, int, error) {
	cut, err := rescale(v, s, d, mode)
	if err == nil && d < 0 {
		cut, err = rescale(cut, 0, -d, down)
		d = 0
	}
	return cut, d, err
}

// roundFloat rounds the shortest decimal that denotes x, not its exact binary value.
func roundFloat(x float64, d int, mode rounding, kind record.Kind) float64 {
	if math.IsNaN(x) || math.IsInf(x, 0) || d > 308 {
		return x
	}
	if d >= 0 && d <= 15 {
		scaled := math.Abs(x) * tenFloat[d]
		whole := math.Floor(scaled)
		frac := scaled - whole
		// far enough from a tie and from the next number that the rounding error of the product does not matter
		if scaled < 1<<40 && frac > 1e-3 && frac < 1-1e-3 && math.Abs(frac-0.5) > 1e-3 {
			if mode == halfUp && frac > 0.5 {
				whole++
			}
			return math.Copysign(whole/tenFloat[d], x)
		}
	}
	bits := 64
	if kind == record.Float {
		bits = 32
	}
	v, s, err := decimalOfText(strconv.FormatFloat(x, 'e', -1, bits))
	if err != nil || d >= s {
		return x // more than 38 digits before the decimal point, or nothing to round
	}
	if v, s, err = roundAt(v, s, d, mode); err != nil {
		return x
	}
	return toFloat(v, s)
}
