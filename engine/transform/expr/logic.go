package expr

import (
	"seikan/engine/record"
	"seikan/engine/transform/expr/syntax"
)

// condition compiles an operand of AND, OR, NOT or WHEN.
func (c *compiler) condition(e syntax.Expr) (*node, error) {
	n, err := c.expr(e)
	if err != nil {
		return nil, err
	}
	switch n.typ.Kind {
	case record.Boolean:
		return n, nil
	case record.Null:
		return c.nullOf(n.at, record.Of(record.Boolean)), nil
	}
	return nil, at(e, "a condition must be BOOLEAN; %s is %s", e, typeName(n.typ))
}

// connect compiles AND and OR.
func (c *compiler) connect(x *syntax.Binary) (*node, error) {
	l, err := c.condition(x.L)
	if err != nil {
		return nil, err
	}
	r, err := c.condition(x.R)
	if err != nil {
		return nil, err
	}
	return c.both(x, x.Op == "AND", l, r), nil
}

// both joins two conditions by AND or OR. The right side is only computed for rows that the left side does not decide,
// so it cannot fail for the others.
func (c *compiler) both(e syntax.Expr, and bool, l, r *node) *node {
	open := c.slot()
	return c.node(e, record.Of(record.Boolean), []*node{l, r}, func(f *frame, out *vec) {
		a := l.run(f)
		saved := f.live
		live := f.mask(open)
		for i := range live {
			live[i] = f.wanted(i) && (a.isNull(i) || a.b[i&a.mask] == and)
		}
		f.live = live
		b := r.run(f)
		f.live = saved
		for i := range out.b {
			p, q := a.isTrue(i), b.isTrue(i)
			if and {
				out.b[i] = p && q
			} else {
				out.b[i] = p || q
			}
		}
		if a.null == nil && b.null == nil {
			return
		}
		for i := range out.b {
			x, y := a.isNull(i), b.isNull(i)
			leftMakesNull := x && (y || b.b[i&b.mask] == and)
			rightMakesNull := !x && y && live[i]
			if leftMakesNull || rightMakesNull {
				out.setNull(i, f.n)
			}
		}
	})
}

// mask returns memory for one flag per row.
func (f *frame) mask(slot int) []bool {
	v := &f.slots[slot]
	v.b = grow(v.b, f.n)
	return v.b
}

// not compiles NOT x.
func (c *compiler) not(e syntax.Expr, n *node) (*node, error) {
	if n.typ.Kind == record.Null {
		n = c.nullOf(n.at, record.Of(record.Boolean))
	}
	if n.typ.Kind != record.Boolean {
		return nil, at(e, "NOT needs a condition; this is %s", typeName(n.typ))
	}
	return c.node(e, record.Of(record.Boolean), []*node{n}, func(f *frame, out *vec) {
		in := n.run(f)
		for i := range out.b {
			out.b[i] = !in.isTrue(i)
		}
		out.strictNulls(f.n, in)
	}), nil
}

func (c *compiler) nullTest(x *syntax.IsNull) (*node, error) {
	n, err := c.expr(x.X)
	if err != nil {
		return nil, err
	}
	return c.node(x, record.Of(record.Boolean), []*node{n}, func(f *frame, out *vec) {
		in := n.run(f)
		for i := range out.b {
			out.b[i] = in.isNull(i) != x.Not
		}
	}), nil
}

func (c *compiler) truthTest(x *syntax.IsTrue) (*node, error) {
	n, err := c.condition(x.X)
	if err != nil {
		return nil, err
	}
	return c.node(x, record.Of(record.Boolean), []*node{n}, func(f *frame, out *vec) {
		in := n.run(f)
		for i := range out.b {
			out.b[i] = (!in.isNull(i) && in.b[i&in.mask] == x.Value) != x.Not
		}
	}), nil
}

func (c *compiler) between(x *syntax.Between) (*node, error) {
	n, err := c.expr(x.X)
	if err != nil {
		return nil, err
	}
	n, again := c.once(n)
	compareWith := func(value *node, operator string, limit syntax.Expr) (*node, error) {
		compiled, err := c.expr(limit)
		if err != nil {
			return nil, err
		}
		return c.compare(x, operator, value, compiled)
	}
	lower, err := compareWith(n, ">=", x.Lo)
	if err != nil {
		return nil, err
	}
	upper, err := compareWith(again, "<=", x.Hi)
	if err != nil {
		return nil, err
	}
	out := c.both(x, true, lower, upper)
	if x.Not {
		return c.not(x, out)
	}
	return out, nil
}
