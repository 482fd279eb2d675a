package expr

import (
	"bytes"
	"slices"
	"strings"

	"seikan/engine/record"
	"seikan/engine/transform/expr/syntax"
)

// in compiles [NOT] IN (list). The result is null if the left side is null, or if nothing is equal and the list has a
// null, which may be the value.
func (c *compiler) in(x *syntax.In) (*node, error) {
	n, err := c.expr(x.X)
	if err != nil {
		return nil, err
	}
	n, again := c.once(c.local(x.X, n))
	args := []*node{n}
	var tests []*node // one "=" for each element that is not in the set
	set := &valueSet{}
	for _, e := range x.List {
		item, err := c.expr(e)
		if err != nil {
			return nil, err
		}
		if item.constant() && item.isNull() {
			set.null = true
			continue
		}
		args = append(args, item)
		equal := &syntax.Binary{Pos: syntax.Pos(e.At()), Op: "=", L: x.X, R: e}
		l, r, err := c.alike(equal, "=", n, item)
		if err != nil {
			return nil, err
		}
		if set.add(l, r) {
			continue
		}
		test, err := c.compare(equal, "=", again, item)
		if err != nil {
			return nil, err
		}
		tests = append(tests, test)
	}
	left := n
	if set.left != nil {
		left = set.left
	}
	return c.node(x, record.Of(record.Boolean), args, func(f *frame, out *vec) {
		in := left.run(f)
		set.mark(in, out.b)
		unknown := set.null
		for _, t := range tests {
			v := t.run(f)
			for i := range out.b {
				if v.isNull(i) && !out.b[i] {
					out.setNull(i, f.n)
				}
				out.b[i] = out.b[i] || v.isTrue(i)
			}
		}
		for i, hit := range out.b {
			switch {
			case in.isNull(i), !hit && unknown:
				out.setNull(i, f.n)
			case hit && out.null != nil:
				out.null[i] = false
			}
			out.b[i] = hit != x.Not
		}
	}), nil
}

// few is the number of constants up to which they are compared one after the other.
const few = 8

// valueSet has the constants of an IN list, in the type of the left side.
type valueSet struct {
	left  *node // the left side as they are compared with it
	ints  lookup[int64]
	reals lookup[float64]
	nums  lookup[num]
	texts map[string]bool
	list  [][]byte // also the texts, if there are few
	null  bool     // the list contains a null constant
}

// lookup finds a value in a short list or a map.
type lookup[T comparable] struct {
	list []T
	all  map[T]bool
}

func (l *lookup[T]) add(v T) {
	if l.all == nil {
		l.all = map[T]bool{}
	}
	l.all[v] = true
	l.list = append(l.list, v)
}

func (l *lookup[T]) has(v T) bool {
	if len(l.list) <= few {
		return slices.Contains(l.list, v)
	}
	return l.all[v]
}

func (l *lookup[T]) mark(values []T, mask int, dst []bool) {
	for i := range dst {
		dst[i] = l.has(values[i&mask])
	}
}

// add adds the constant r, which is alike to l. It reports false if the set cannot have it.
func (s *valueSet) add(l, r *node) bool {
	fam := familyOf(l.typ.Kind)
	if !r.constant() || (s.left != nil && s.left != l) || l.constant() {
		return false
	}
	switch {
	case (fam == famInt && familyOf(r.typ.Kind) == famDecimal) || (fam == famDecimal && r.typ.Scale != l.typ.Scale):
		s.left = l // the column cannot have such a value
		return true
	case fam != familyOf(r.typ.Kind):
		return false
	case fam == famInt:
		s.ints.add(r.value.i[0])
	case fam == famFloat:
		s.reals.add(r.value.f[0])
	case fam == famDecimal:
		s.nums.add(r.value.d[0])
	case fam == famText:
		if s.texts == nil {
			s.texts = map[string]bool{}
		}
		text := strings.Clone(r.value.str(0))
		s.texts[text] = true
		s.list = append(s.list, []byte(text))
	default:
		return false
	}
	s.left = l
	return true
}

func (s *valueSet) mark(left *vec, dst []bool) {
	switch {
	case len(s.ints.list) > 0:
		s.ints.mark(left.i, left.mask, dst)
	case len(s.reals.list) > 0:
		s.reals.mark(left.f, left.mask, dst)
	case len(s.nums.list) > 0:
		s.nums.mark(left.d, left.mask, dst)
	case len(s.list) > few:
		for i := range dst {
			dst[i] = s.texts[left.str(i)]
		}
	case len(s.list) > 0:
		for i := range dst {
			text := left.text(i)
			dst[i] = slices.ContainsFunc(s.list, func(x []byte) bool { return bytes.Equal(text, x) })
		}
	default:
		clear(dst)
	}
}
