package expr

import (
	"cmp"
	"slices"
	"strings"

	"seikan/engine/record"
	"seikan/engine/transform/expr/syntax"
)

// caseOf compiles CASE. Each condition is computed for the rows that no earlier one matched, each branch for the rows
// that take it.
func (c *compiler) caseOf(x *syntax.Case) (*node, error) {
	conds := make([]*node, len(x.Whens))
	values := make([]*node, 0, len(x.Whens)+1)
	var err error
	var operand *node
	if x.Operand != nil {
		if operand, err = c.expr(x.Operand); err != nil {
			return nil, err
		}
	}
	var again *node
	if operand != nil {
		operand, again = c.once(operand)
	}
	for i, w := range x.Whens {
		if operand == nil {
			conds[i], err = c.condition(w.Cond)
		} else if conds[i], err = c.expr(w.Cond); err == nil {
			conds[i], err = c.compare(&syntax.Binary{Pos: syntax.Pos(w.Cond.At()), Op: "=", L: x.Operand, R: w.Cond}, "=", operand, conds[i])
			operand = again
		}
		if err != nil {
			return nil, err
		}
		v, err := c.expr(w.Then)
		if err != nil {
			return nil, err
		}
		values = append(values, v)
	}
	if x.Else != nil {
		v, err := c.expr(x.Else)
		if err != nil {
			return nil, err
		}
		values = append(values, v)
	}
	if values, err = c.unify(x, values); err != nil {
		return nil, err
	}
	return c.choose(x, conds, values), nil
}

// unify converts the branches of e to their common type. A constant takes the type of the others if it has such a value.
func (c *compiler) unify(e syntax.Expr, values []*node) ([]*node, error) {
	var types []record.Type
	for _, v := range values {
		if !v.literal {
			types = append(types, v.typ)
		}
	}
	t, ok := common(types)
	open := t.Kind == record.Null // there are only constants
	out := slices.Clone(values)
	for i, v := range values {
		if !v.literal || !ok {
			continue
		}
		if !open {
			if n, err := c.read(e, v, t); err == nil {
				out[i] = n
				continue
			}
		}
		types = append(types, shownBeside(v, t))
	}
	if t, ok = common(types); !ok {
		return nil, c.noCommon(e, values)
	}
	for i, n := range out {
		var err error
		if n.literal && n.typ.Kind.Numeric() && t.Kind.Numeric() {
			n = n.full()
		}
		if out[i], err = c.convert(e, n, t); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// shownBeside returns the type that a constant has in a column that is a t otherwise.
func shownBeside(v *node, t record.Type) record.Type {
	if t.Kind == record.Decimal {
		return v.full().typ
	}
	return v.typ
}

func (c *compiler) noCommon(e syntax.Expr, values []*node) error {
	var names []string
	var first syntax.Expr
	for _, v := range values {
		if name := typeName(v.typ); v.typ.Kind != record.Null && !slices.Contains(names, name) {
			names = append(names, name)
			first = cmp.Or(first, v.src)
		}
	}
	return at(e, "%s gives values of different types, %s; CAST them to one type, as in CAST(%s AS STRING)", e, strings.Join(names, " and "), first)
}

// common returns the type that can hold the values of all types.
func common(types []record.Type) (record.Type, bool) {
	var out record.Type
	for _, t := range types {
		agreeOnDate := out.Kind == t.Kind || (out.Kind != record.Time && t.Kind != record.Time)
		switch {
		case t.Kind == record.Null, out.Equal(t):
		case out.Kind == record.Null:
			out = t
		case out.Kind.Numeric() && t.Kind.Numeric():
			out = wider(out, t)
		case out.Kind.Temporal() && t.Kind.Temporal() && agreeOnDate:
			kind := t.Kind
			if kind != out.Kind {
				kind = record.Timestamp
			}
			out = record.Type{Kind: kind, Scale: max(out.Scale, t.Scale)}
		case (out.Kind == record.String || t.Kind == record.String) && familyOf(out.Kind) != famArray && familyOf(t.Kind) != famArray:
			out = record.Of(record.String) // text with anything else is text
		default:
			return out, false
		}
	}
	return out, true
}

// wider returns the numeric type that has room for the values of both: DOUBLE if one is FLOAT or DOUBLE.
func wider(a, b record.Type) record.Type {
	switch {
	case familyOf(a.Kind) == famFloat || familyOf(b.Kind) == famFloat:
		return record.Of(record.Double)
	case a.Kind == record.Decimal || b.Kind == record.Decimal:
		a, b = decimalType(a), decimalType(b)
		return decimalOf(max(a.Precision-a.Scale, b.Precision-b.Scale), max(a.Scale, b.Scale))
	}
	return record.Of(max(a.Kind, b.Kind))
}

// choose returns values[k] for the first k where conds[k] is true. If none is true, it is the value after the last
// condition, or null.
func (c *compiler) choose(e syntax.Expr, conds, values []*node) *node {
	args := append(append([]*node{}, conds...), values...)
	open := c.slot()
	mine := c.slot()
	choices := c.slot()
	return c.node(e, values[0].typ, args, func(f *frame, out *vec) {
		saved := f.live
		live := f.mask(open)
		for i := range live {
			live[i] = f.wanted(i)
		}
		store := &f.slots[choices]
		store.off = grow(store.off, f.n)
		choice := store.off // -1: none
		for i := range choice {
			choice[i] = -1
		}
		take := func(k int, cond *vec) (any bool) {
			for i := range live {
				if live[i] && (cond == nil || cond.isTrue(i)) {
					choice[i] = int32(k)
					live[i] = false
					any = true
				}
			}
			return any
		}
		used := make([]*vec, len(values))
		want := f.mask(mine)
		for k := range values {
			var cond *vec
			f.live = live
			if k < len(conds) {
				cond = conds[k].run(f)
			}
			if take(k, cond) {
				for i := range want {
					want[i] = choice[i] == int32(k)
				}
				f.live = want
				used[k] = values[k].run(f)
			}
		}
		f.live = saved
		merge(f, out, used, choice)
	})
}

// merge fills out with the chosen values.
func merge(f *frame, out *vec, values []*vec, choice []int32) {
	if familyOf(out.typ.Kind) == famArray {
		mergeArrays(f, out, values, choice)
		return
	}
	text := familyOf(out.typ.Kind) == famText
	for i, k := range choice {
		if k < 0 || values[k].isNull(i) {
			out.setNull(i, f.n)
			if text {
				out.endText()
			}
			continue
		}
		out.copyValue(i, values[k], i)
	}
}
