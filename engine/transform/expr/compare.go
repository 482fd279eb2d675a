package expr

import (
	"bytes"
	"fmt"

	"seikan/engine/record"
	"seikan/engine/transform/expr/syntax"
)

// compare compiles = <> != < <= > >=. A comparison with null is null. In ZETA mode, a <> b is true if just one side is
// null, and false if both are.
func (c *compiler) compare(e syntax.Expr, op string, l, r *node) (*node, error) {
	if op == "!=" {
		op = "<>"
	}
	return c.comparison(e, op, l, r, op == "<>" && c.mode == ZETA)
}

// comparison is compare. If nullDiffers, the operator is <>, for which null is a value like others.
func (c *compiler) comparison(e syntax.Expr, op string, l, r *node, nullDiffers bool) (*node, error) {
	l, r, err := c.alike(e, op, l, r)
	if err != nil {
		return nil, err
	}
	fill := kernel(l.typ, r.typ, op)
	return c.node(e, record.Of(record.Boolean), []*node{l, r}, func(f *frame, out *vec) {
		a, b := l.run(f), r.run(f)
		fill(a, b, out.b)
		if !nullDiffers {
			out.strictNulls(f.n, a, b)
			return
		}
		if a.null == nil && b.null == nil {
			return
		}
		for i := range out.b {
			if x, y := a.isNull(i), b.isNull(i); x || y {
				out.b[i] = x != y
			}
		}
	}), nil
}

// alike converts both sides of a comparison to types that can be compared. A constant is read as the type beside it.
func (c *compiler) alike(e syntax.Expr, op string, l, r *node) (*node, *node, error) {
	l, r = c.local(e, l), c.local(e, r)
	lk, rk := l.typ.Kind, r.typ.Kind
	switch {
	case lk == record.Null && rk == record.Null:
		text := record.Of(record.String)
		return c.nullOf(l.at, text), c.nullOf(r.at, text), nil
	case familyOf(lk) == famArray || familyOf(rk) == famArray:
		if familyOf(lk) != famArray {
			l = r
		}
		return nil, nil, at(e, "%s: values of type %s cannot be compared; CAST them to STRING", e, l.typ)
	case lk == record.Null:
		return c.nullOf(l.at, r.typ), r, nil
	case rk == record.Null:
		return l, c.nullOf(r.at, l.typ), nil
	case lk.Numeric() && rk.Numeric():
		l, r = c.alikeNumbers(e, l, r)
		return l, r, nil
	case lk.Temporal() && rk.Temporal():
		return c.alikeTimes(e, l, r)
	case lk == rk:
		return l, r, nil
	case r.literal && rk == record.String, r.literal && !l.literal && lk != record.String:
		r, err := c.beside(e, r, l)
		if err != nil {
			return nil, nil, err
		}
		return c.alike(e, op, l, r)
	case l.literal && lk == record.String, l.literal && !r.literal && rk != record.String:
		l, err := c.beside(e, l, r)
		if err != nil {
			return nil, nil, err
		}
		return c.alike(e, op, l, r)
	case op == "=" || op == "<>":
		if (l.literal && rk == record.String) || (r.literal && lk == record.String) {
			return c.toText(e, l), c.toText(e, r), nil
		}
	}
	return nil, nil, c.unlike(e, l, r)
}

// beside returns the constant n as a value to compare with other.
func (c *compiler) beside(e syntax.Expr, n, other *node) (*node, error) {
	if n.typ.Kind == record.String && other.typ.Kind.Numeric() {
		if out := c.numberIn(e, n.value.str(0)); out != nil {
			return out, nil
		}
	}
	out, err := c.read(e, n, other.typ)
	if err != nil && n.typ.Kind == record.String && other.typ.Kind == record.Date { // a time on that day
		if stamp, err := c.read(e, n, record.Of(record.Timestamp)); err == nil {
			return stamp, nil
		}
	}
	if err != nil {
		return nil, at(n.src, "%s compares %s, which is %s, with %s, which is not a valid %s", e, other.src, typeName(other.typ), n.src, typeName(other.typ))
	}
	return out, nil
}

// unlike is the error of a comparison that can never work. It says which CAST makes it one that does.
func (c *compiler) unlike(e syntax.Expr, l, r *node) error {
	hint := "CAST both to STRING"
	for _, p := range [][2]*node{{l, r}, {r, l}} {
		from, to := p[0].typ.Kind, p[1].typ.Kind
		switch {
		case from == record.String && to != record.Bytes, from == record.Bytes, from == record.Boolean && to.Numeric(),
			from == record.Int && to == record.Date, from.Temporal() && to == record.Time:
			hint = fmt.Sprintf("CAST one side, as in CAST(%s AS %s)", p[0].src, typeName(p[1].typ))
		}
	}
	return at(e, "%s compares two types, %s and %s; %s", e, typeName(l.typ), typeName(r.typ), hint)
}

func (c *compiler) alikeTimes(e syntax.Expr, l, r *node) (*node, *node, error) {
	lk, rk := l.typ.Kind, r.typ.Kind
	if lk == rk && l.typ.Nanos() == r.typ.Nanos() {
		return l, r, nil
	}
	if lk != rk && (lk == record.Time || rk == record.Time) {
		return nil, nil, c.unlike(e, l, r)
	}
	t := record.Type{Kind: max(lk, rk)} // a DATE beside a TIMESTAMP is its midnight
	if l.typ.Nanos() || r.typ.Nanos() {
		t.Scale = 9
	}
	l, err := c.convert(e, l, t)
	if err != nil {
		return nil, nil, err
	}
	r, err = c.convert(e, r, t)
	return l, r, err
}

// alikeNumbers makes both sides DOUBLE if one of them is; otherwise they are compared exactly.
func (c *compiler) alikeNumbers(e syntax.Expr, l, r *node) (*node, *node) {
	x, y := l.full(), r.full()
	if familyOf(x.typ.Kind) == famFloat || familyOf(y.typ.Kind) == famFloat {
		switch {
		case x.typ.Kind == record.Float && r.literal:
			return l, c.toNumber(e, r, l.typ)
		case y.typ.Kind == record.Float && l.literal:
			return c.toNumber(e, l, r.typ), r
		}
		return c.toDouble(e, l), c.toDouble(e, r)
	}
	if short(x, y) || short(y, x) {
		return c.toDouble(e, x), c.toDouble(e, y)
	}
	return c.scaled(e, x, y), c.scaled(e, y, x)
}

// short reports whether n is an INT and other a constant with few digits. As doubles, they compare the same.
func short(n, other *node) bool {
	return n.typ.Kind <= record.Int && other.constant() && other.typ.Kind == record.Decimal && other.typ.Precision <= 15
}

// scaled gives the constant n the scale of other, if it has no more digits than that.
func (c *compiler) scaled(e syntax.Expr, n, other *node) *node {
	if !n.constant() || n.isNull() || (n.typ.Scale == other.typ.Scale && familyOf(n.typ.Kind) == familyOf(other.typ.Kind)) {
		return n
	}
	v, scale, err := numberAt(n.value, 0)
	if err != nil {
		return n
	}
	to, err := rescale(v, scale, other.typ.Scale, halfUp)
	if err != nil || compareDecimal(to, other.typ.Scale, v, scale) != 0 {
		return n
	}
	if i, ok := small(to); ok && other.typ.Kind.Integer() {
		return c.constant(e, record.Of(record.BigInt), func(out *vec) { out.i[0] = i })
	}
	return c.constant(e, record.DecimalOf(maxPrecision, other.typ.Scale), func(out *vec) { out.d[0] = to })
}

// sqlMoment parses a constant text as a date or time.
func (c *compiler) sqlMoment(e syntax.Expr, n *node, t record.Type) (*node, error) {
	moment, err := parseMoment(t.Kind, n.value.str(0))
	if err != nil {
		return nil, at(e, "%s", err)
	}
	out := c.constant(e, t, func(v *vec) { err = v.setTime(0, moment) })
	if err != nil {
		return nil, at(e, "%s", err)
	}
	return written(out), nil
}

// kernel returns the function that compares values of two types that are alike.
func kernel(l, r record.Type, op string) func(a, b *vec, dst []bool) {
	fam := familyOf(l.Kind)
	if fam != familyOf(r.Kind) {
		fam = famDecimal
	}
	switch fam {
	case famInt:
		return func(a, b *vec, dst []bool) { ordered(op, a.i, a.mask, b.i, b.mask, dst) }
	case famFloat:
		return func(a, b *vec, dst []bool) { ordered(op, a.f, a.mask, b.f, b.mask, dst) }
	case famDecimal:
		return func(a, b *vec, dst []bool) {
			x, y := exactsOf(a), exactsOf(b)
			if l.Scale == r.Scale {
				orderedDecimals(op, x, y, dst)
				return
			}
			for i := range dst {
				dst[i] = holds(op, compareDecimal(x.at(i), l.Scale, y.at(i), r.Scale))
			}
		}
	case famBool:
		number := func(b bool) int {
			if b {
				return 1
			}
			return 0
		}
		return func(a, b *vec, dst []bool) {
			for i := range dst {
				dst[i] = holds(op, number(a.b[i&a.mask])-number(b.b[i&b.mask]))
			}
		}
	}
	return func(a, b *vec, dst []bool) {
		switch op {
		case "=":
			for i := range dst {
				dst[i] = bytes.Equal(a.text(i), b.text(i))
			}
		case "<>":
			for i := range dst {
				dst[i] = !bytes.Equal(a.text(i), b.text(i))
			}
		default:
			for i := range dst {
				dst[i] = holds(op, bytes.Compare(a.text(i), b.text(i)))
			}
		}
	}
}

// orderedDecimals compares decimals of the same scale.
func orderedDecimals(op string, x, y exacts, dst []bool) {
	if op == "=" || op == "<>" {
		for i := range dst {
			dst[i] = (x.at(i) == y.at(i)) == (op == "=")
		}
		return
	}
	if op == ">" || op == "<=" { // x > y is y < x
		x, y = y, x
	}
	not := op == "<=" || op == ">="
	for i := range dst {
		p, q := x.at(i), y.at(i)
		less := p.HighBits() < q.HighBits() || (p.HighBits() == q.HighBits() && p.LowBits() < q.LowBits())
		dst[i] = less != not
	}
}

func ordered[T int64 | float64](op string, a []T, am int, b []T, bm int, dst []bool) {
	switch op {
	case "=":
		for i := range dst {
			dst[i] = a[i&am] == b[i&bm]
		}
	case "<>":
		for i := range dst {
			dst[i] = a[i&am] != b[i&bm]
		}
	case "<":
		for i := range dst {
			dst[i] = a[i&am] < b[i&bm]
		}
	case "<=":
		for i := range dst {
			dst[i] = a[i&am] <= b[i&bm]
		}
	case ">":
		for i := range dst {
			dst[i] = a[i&am] > b[i&bm]
		}
	case ">=":
		for i := range dst {
			dst[i] = a[i&am] >= b[i&bm]
		}
	}
}

func holds(op string, order int) bool {
	switch op {
	case "=":
		return order == 0
	case "<>":
		return order != 0
	case "<":
		return order < 0
	case "<=":
		return order <= 0
	case ">":
		return order > 0
	}
	return order >= 0
}
