package expr

import (
	"fmt"
	"math"
	"math/bits"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/transform/expr/syntax"
)

func (c *compiler) unary(x *syntax.Unary) (*node, error) {
	n, err := c.expr(x.X)
	if err != nil {
		return nil, err
	}
	if x.Op == "NOT" {
		return c.not(x, n)
	}
	if n.typ.Kind == record.Null {
		return n, nil
	}
	if !n.typ.Kind.Numeric() {
		return nil, at(x, "%s: %s is %s; a sign needs a number", x, x.X, typeName(n.typ))
	}
	if x.Op == "+" {
		return n, nil
	}
	if n.literal {
		return c.negated(x, n), nil
	}
	in := n.full()
	t := in.typ
	out := c.rows(x, t, []*node{in}, func(r *row) error {
		switch familyOf(t.Kind) {
		case famFloat:
			r.setFloat(-r.float(0))
		case famDecimal:
			r.out.d[r.i] = r.dec(0).Negate()
		default:
			v := r.int(0)
			if v != 0 && wrap(-v, t.Kind) == v {
				return advice.Errorf("-(%d) is out of range for %s", advice.Value(v), advice.Plain(t))
			}
			r.setInt(-v)
		}
		return nil
	})
	return c.shown(x, out, n.typ), nil
}

// negated returns the constant -n.
func (c *compiler) negated(e syntax.Expr, n *node) *node {
	out := c.constant(e, n.typ, func(v *vec) {
		switch familyOf(n.typ.Kind) {
		case famFloat:
			v.f[0] = -n.value.f[0]
		case famDecimal:
			v.d[0] = n.value.d[0].Negate()
		default:
			v.i[0] = -n.value.i[0]
		}
	})
	out.literal = true
	if n.inner != nil {
		out.inner = c.negated(e, n.inner)
	}
	return out
}

func (c *compiler) binary(x *syntax.Binary) (*node, error) {
	switch x.Op {
	case "AND", "OR":
		return c.connect(x)
	case "||":
		return c.concatOp(x)
	}
	l, err := c.expr(x.L)
	if err != nil {
		return nil, err
	}
	r, err := c.expr(x.R)
	if err != nil {
		return nil, err
	}
	switch x.Op {
	case "+", "-", "*", "/", "%":
		return c.arith(x, x.Op[0], l, r)
	}
	if !strings.HasSuffix(x.Op, "DISTINCT FROM") {
		return c.compare(x, x.Op, l, r)
	}
	differ, err := c.comparison(x, "<>", l, r, true)
	if err == nil && strings.HasPrefix(x.Op, "IS NOT") {
		return c.not(x, differ)
	}
	return differ, err
}

// arith compiles + - * / %. The result is null if an operand is null. It is a DOUBLE if an operand is one, exact if
// there is a DECIMAL, and otherwise an integer. Numbers with a point are exact until they become a column, but their
// quotients are DOUBLE.
func (c *compiler) arith(e syntax.Expr, op byte, l, r *node) (*node, error) {
	null := l.typ.Kind == record.Null || r.typ.Kind == record.Null
	if l.typ.Kind == record.Null {
		l = r
	}
	if r.typ.Kind == record.Null {
		r = l
	}
	if l.typ.Kind == record.Null {
		return c.nullOf(e.At(), l.typ), nil
	}
	for _, n := range []*node{l, r} {
		if !n.typ.Kind.Numeric() {
			return nil, at(e, "%s: arithmetic needs numbers on both sides, and %s is %s%s", e, n.src, typeName(n.typ), numberHint(n))
		}
	}
	out := c.compute(e, op, l, r)
	if null {
		return c.nullOf(e.At(), out.typ), nil
	}
	return out, nil
}

func numberHint(n *node) string {
	if n.typ.Kind.Temporal() {
		return "; DATEADD and DATEDIFF compute with dates and times"
	}
	if n.typ.Kind != record.String && n.typ.Kind != record.Boolean {
		return ""
	}
	return fmt.Sprintf("; CAST it, as in CAST(%s AS INT)", n.src)
}

func (c *compiler) compute(e syntax.Expr, op byte, l, r *node) *node {
	x, y := l.full(), r.full()
	float := familyOf(x.typ.Kind) == famFloat || familyOf(y.typ.Kind) == famFloat
	if !float && (x.typ.Kind == record.Decimal || y.typ.Kind == record.Decimal) {
		if out := c.exactArith(e, op, l, r); out != nil {
			return out
		}
		float = true
	}
	switch {
	case float:
		return c.floatArith(e, op, c.toDouble(e, l), c.toDouble(e, r))
	case l.typ.Kind == record.BigInt || r.typ.Kind == record.BigInt:
		return c.intArith(e, op, record.Of(record.BigInt), l, r)
	}
	return c.intArith(e, op, record.Of(record.Int), l, r)
}

// floatArith follows IEEE 754: a division by zero gives Infinity or NaN.
func (c *compiler) floatArith(e syntax.Expr, op byte, l, r *node) *node {
	return c.node(e, record.Of(record.Double), []*node{l, r}, func(f *frame, out *vec) {
		a, b := l.run(f), r.run(f)
		out.strictNulls(f.n, a, b)
		am := a.mask
		bm := b.mask
		dst := out.f
		switch op {
		case '+':
			for i := range dst {
				dst[i] = a.f[i&am] + b.f[i&bm]
			}
		case '-':
			for i := range dst {
				dst[i] = a.f[i&am] - b.f[i&bm]
			}
		case '*':
			for i := range dst {
				dst[i] = a.f[i&am] * b.f[i&bm]
			}
		case '/':
			for i := range dst {
				dst[i] = a.f[i&am] / b.f[i&bm]
			}
		case '%':
			for i := range dst {
				dst[i] = math.Mod(a.f[i&am], b.f[i&bm])
			}
		}
	})
}

// intArith computes all rows first and looks for overflows only when some bits say that there may be one.
func (c *compiler) intArith(e syntax.Expr, op byte, t record.Type, l, r *node) *node {
	int32s := t.Kind == record.Int
	return c.node(e, t, []*node{l, r}, func(f *frame, out *vec) {
		a, b := l.run(f), r.run(f)
		out.strictNulls(f.n, a, b)
		var over bool // some results may be out of range
		switch {
		case op == '/' || op == '%':
			over = divideInts(f, op, a, b, out) || int32s
		case int32s:
			over = computeInts(op, a, b, out.i)
		default:
			over = computeBigInts(op, a, b, out.i)
		}
		if !over {
			return
		}
		for i, v := range out.i {
			if !out.isNull(i) && overflows(op, a.i[i&a.mask], b.i[i&b.mask], v, int32s) {
				f.fail(i, advice.Errorf("%d %c %d is out of range for %s",
					advice.Value(a.i[i&a.mask]), advice.Plain(op), advice.Value(b.i[i&b.mask]), advice.Plain(t)))
				out.setNull(i, f.n)
			}
		}
	})
}

// computeInts computes + - * of values of 32 bits and reports whether a result may need more.
func computeInts(op byte, a, b *vec, dst []int64) bool {
	am := a.mask
	bm := b.mask
	wide := uint64(0)
	switch op {
	case '+':
		for i := range dst {
			v := a.i[i&am] + b.i[i&bm]
			dst[i] = v
			wide |= uint64(v + 1<<31)
		}
	case '-':
		for i := range dst {
			v := a.i[i&am] - b.i[i&bm]
			dst[i] = v
			wide |= uint64(v + 1<<31)
		}
	default:
		for i := range dst {
			v := a.i[i&am] * b.i[i&bm]
			dst[i] = v
			wide |= uint64(v + 1<<31)
		}
	}
	return wide>>32 != 0
}

// computeBigInts computes + - * and reports whether a result may need more than 64 bits.
func computeBigInts(op byte, a, b *vec, dst []int64) bool {
	am := a.mask
	bm := b.mask
	over := int64(0) // over becomes negative
	switch op {
	case '+':
		for i := range dst {
			x, y := a.i[i&am], b.i[i&bm]
			v := x + y
			dst[i] = v
			over |= (x ^ v) & (y ^ v)
		}
	case '-':
		for i := range dst {
			x, y := a.i[i&am], b.i[i&bm]
			v := x - y
			dst[i] = v
			over |= (x ^ y) & (x ^ v)
		}
	default:
		for i := range dst {
			p := times(a.i[i&am], b.i[i&bm])
			v := int64(p.LowBits())
			dst[i] = v
			if p.HighBits() != v>>63 {
				over = -1
			}
		}
	}
	return over < 0
}

func divideInts(f *frame, op byte, a, b, out *vec) (over bool) {
	for i := range out.i {
		x, y := a.i[i&a.mask], b.i[i&b.mask]
		switch {
		case out.isNull(i):
			out.i[i] = 0
		case y == 0:
			f.fail(i, errDivideByZero)
			out.setNull(i, f.n)
			out.i[i] = 0
		case y == -1: // the machine cannot divide MinInt64 by it
			out.i[i] = 0
			if op == '/' {
				out.i[i] = -x
				over = over || x == math.MinInt64
			}
		case op == '/':
			out.i[i] = x / y
		default:
			out.i[i] = x % y
		}
	}
	return over
}

func overflows(op byte, a, b, result int64, int32s bool) bool {
	if int32s {
		return int64(int32(result)) != result
	}
	switch op {
	case '+':
		return (a^result)&(b^result) < 0
	case '-':
		return (a^b)&(a^result) < 0
	case '*':
		hi, lo := bits.Mul64(absU(a), absU(b))
		return hi != 0 || lo > 1<<63 || (lo == 1<<63 && (a < 0) == (b < 0))
	case '/':
		return a == math.MinInt64 && b == -1
	}
	return false
}
