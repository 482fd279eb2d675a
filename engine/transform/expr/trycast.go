package expr

import (
	"seikan/engine/record"
	"seikan/engine/transform/expr/syntax"
)

// tryCast compiles TRY_CAST, which is null where CAST fails. A row for which n itself cannot be computed fails
// nevertheless.
func (c *compiler) tryCast(x *syntax.Cast, n *node, t record.Type) (*node, error) {
	out, err := c.cast(x, n.trying(false), t)
	if err != nil {
		return nil, err
	}
	return out.trying(true), nil
}

// trying returns n, computed with frame.trying set.
func (n *node) trying(on bool) *node {
	out := *n
	if n.eval != nil {
		out.eval = func(f *frame) *vec {
			before := f.trying
			f.trying = on
			v := n.run(f)
			f.trying = before
			return v
		}
	}
	switch {
	case n.quotient != nil: // which would also fail where the type of CAST is too small
		out.inner = n.quotient(decimalOf(n.typ.Precision-n.typ.Scale, 18)).trying(on)
		out.quotient = nil
	case n.inner != nil:
		out.inner = n.inner.trying(on)
	}
	return &out
}
