package expr

import (
	"math/bits"

	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/transform/expr/syntax"
)

// Arithmetic, numeric functions and comparisons hand every digit on to each other. A value gets the digits of its type
// only where it leaves them. So such a node may have an inner one, whose DECIMAL has more digits than the type shows:
//
//	1.5, 3 * 0.1    shown as DOUBLE, inside a DECIMAL of the digits as written
//	price / 3       shown with the scale of price, inside with 6 more

// full returns the node that has every digit of n.
func (n *node) full() *node {
	if n.inner != nil {
		return n.inner
	}
	return n
}

// shown returns n, which has all digits, as a value of type t, rounded once.
func (c *compiler) shown(e syntax.Expr, n *node, t record.Type) *node {
	if n.typ.Equal(t) {
		return n
	}
	out := c.toNumber(e, n, t)
	out.inner = n
	return out
}

// carried is how many digits a quotient has inside an expression beyond those of its type.
const carried = 6

// exactArith compiles arithmetic of exact numbers, of which at least one has a scale. It returns nil where the result
// has to be computed as DOUBLE: there is no DECIMAL, only numbers with a point, and it is a quotient or too long.
func (c *compiler) exactArith(e syntax.Expr, op byte, l, r *node) *node {
	x, y := l.full(), r.full()
	whole, scale := resultDigits(op, decimalType(x.typ), decimalType(y.typ))
	if l.typ.Kind != record.Decimal && r.typ.Kind != record.Decimal {
		if op == '/' || whole+scale > maxPrecision {
			return nil
		}
		return c.shown(e, c.decimalArith(e, op, decimalOf(whole, scale), x, y), record.Of(record.Double))
	}
	t := decimalOf(resultDigits(op, shownDigits(l), shownDigits(r)))
	if op == '/' {
		scale = t.Scale + carried
	}
	inner := decimalOf(whole, scale)
	if inner.Scale <= t.Scale {
		return c.decimalArith(e, op, t, x, y)
	}
	all := c.decimalArith(e, op, inner, x, y)
	if op != '/' {
		return c.shown(e, all, t)
	}
	quotient := func(t record.Type) *node { return c.decimalArith(e, op, t, x, y) }
	out := quotient(t) // not by way of all, which is rounded
	out.inner, out.quotient = all, quotient
	return out
}

// shownDigits returns the DECIMAL type that n counts as in the type of a result.
func shownDigits(n *node) record.Type {
	if n.typ.Kind == record.Double { // a number with a point
		return n.inner.typ
	}
	return decimalType(n.typ)
}

// decimalType returns the DECIMAL that can hold every value of an exact numeric type.
func decimalType(t record.Type) record.Type {
	switch t.Kind {
	case record.TinyInt:
		return record.DecimalOf(3, 0)
	case record.SmallInt:
		return record.DecimalOf(5, 0)
	case record.Int:
		return record.DecimalOf(10, 0)
	case record.BigInt:
		return record.DecimalOf(19, 0)
	}
	return t
}

// resultDigits returns how many digits a result has before and after the point.
func resultDigits(op byte, l, r record.Type) (whole, scale int) {
	lw, rw := l.Precision-l.Scale, r.Precision-r.Scale
	scale = max(l.Scale, r.Scale)
	switch op {
	case '*':
		return lw + rw, l.Scale + r.Scale
	case '/':
		if scale == 0 {
			scale = 6
		}
		return lw + r.Scale, scale
	case '%':
		return min(lw, rw), scale
	}
	return max(lw, rw) + 1, scale
}

// decimalOf returns the DECIMAL with these digits before and after the point. Beyond 38, those after the point give
// way, but for the first 6.
func decimalOf(whole, scale int) record.Type {
	if whole+scale > maxPrecision {
		scale = max(maxPrecision-whole, min(scale, 6))
	}
	return record.DecimalOf(min(max(whole+scale, 1), maxPrecision), scale)
}

// decimalArith computes l op r, which are integers or DECIMAL, as a DECIMAL of type t.
func (c *compiler) decimalArith(e syntax.Expr, op byte, t record.Type, l, r *node) *node {
	k := decimalKernel{op: op, sl: l.typ.Scale, sr: r.typ.Scale, so: t.Scale}
	whole, _ := resultDigits(op, decimalType(l.typ), decimalType(r.typ))
	k.prepare(whole+t.Scale > t.Precision)
	return c.node(e, t, []*node{l, r}, func(f *frame, out *vec) {
		a, b := l.run(f), r.run(f)
		out.strictNulls(f.n, a, b)
		x, y := exactsOf(a), exactsOf(b)
		for i := range out.d {
			if (out.null != nil && out.null[i]) || !f.wanted(i) {
				out.d[i] = num{}
				continue
			}
			p, q := x.at(i), y.at(i)
			v, ok := k.fast(p, q)
			var err error
			if !ok {
				v, err = decimalOp(op, p, k.sl, q, k.sr, k.so, halfUp)
			}
			if k.tight && err == nil && !fits(v, t.Precision) {
				err = errTooLarge
			}
			if err != nil {
				f.fail(i, calculation(err, op, p, k.sl, q, k.sr, t))
				out.setNull(i, f.n)
			}
			out.d[i] = v
		}
	})
}

// calculation returns the error of a row, with both numbers and the type.
func calculation(err error, op byte, p num, sl int, q num, sr int, t record.Type) error {
	if err == errDivideByZero {
		return err
	}
	return advice.Errorf("%s %c %s does not fit into %s; CAST an operand to a smaller DECIMAL",
		advice.Value(appendDecimal(nil, p, sl)), advice.Plain(op), advice.Value(appendDecimal(nil, q, sr)), advice.Plain(typeName(t)))
}

// exacts reads integers and decimals as decimals.
type exacts struct {
	i    []int64
	d    []num
	mask int
}

func exactsOf(v *vec) exacts {
	if familyOf(v.typ.Kind) == famInt {
		return exacts{i: v.i, mask: v.mask}
	}
	return exacts{d: v.d, mask: v.mask}
}

func (x *exacts) at(i int) num {
	if x.i != nil {
		return fromInt(x.i[i&x.mask])
	}
	return x.d[i&x.mask]
}

// decimalKernel computes with operands of 64 bits, which most are.
type decimalKernel struct {
	op         byte
	sl, sr, so int   // scales of the operands and of the result
	ml, mr     int64 // factors that bring the operands to the scale of the result; 0 if there is no fast way
	tight      bool  // the result may have more digits than its type
}

func (k *decimalKernel) prepare(tight bool) {
	k.tight = tight
	power := func(by int) int64 {
		if by < 0 || by >= len(tenTo) {
			return 0
		}
		return tenTo[by]
	}
	switch k.op {
	case '+', '-':
		k.ml, k.mr = power(k.so-k.sl), power(k.so-k.sr)
	case '*':
		k.ml = power(k.so - k.sl - k.sr)
	case '/':
		k.ml = power(k.so - k.sl + k.sr)
	}
}

func (k *decimalKernel) fast(p, q num) (num, bool) {
	a, okA := small(p)
	b, okB := small(q)
	if !okA || !okB || k.ml == 0 {
		return num{}, false
	}
	switch k.op {
	case '+':
		if k.mr != 0 {
			return times(a, k.ml).Add(times(b, k.mr)), true
		}
	case '-':
		if k.mr != 0 {
			return times(a, k.ml).Sub(times(b, k.mr)), true
		}
	case '*':
		if k.ml == 1 {
			return times(a, b), true
		}
	case '/':
		if b != 0 {
			return quotient(times(a, k.ml), b), true
		}
	}
	return num{}, false
}

// times returns a × b, which always fits.
func times(a, b int64) num {
	hi, lo := bits.Mul64(uint64(a), uint64(b))
	return decimal128.New(int64(hi)-a>>63&b-b>>63&a, lo)
}

// quotient returns n / y rounded to the nearest, ties away from zero; y is not zero.
func quotient(n num, y int64) num {
	negative := (n.Sign() < 0) != (y < 0)
	n = n.Abs()
	by := absU(y)
	hi := uint64(n.HighBits())
	q, rest := bits.Div64(hi%by, n.LowBits(), by)
	out := decimal128.New(int64(hi/by), q)
	if rest >= by-rest {
		out = out.Add(fromInt(1))
	}
	if negative {
		return out.Negate()
	}
	return out
}
