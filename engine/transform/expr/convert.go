package expr

import (
	"fmt"
	"math"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/transform/expr/syntax"
)

// convert converts a node to another type as operators and branches do implicitly. For explicit conversions, see cast.
func (c *compiler) convert(e syntax.Expr, n *node, t record.Type) (*node, error) {
	from := n.typ
	switch {
	case from.Equal(t):
		return n, nil
	case from.Kind == record.Null:
		return c.nullOf(n.at, t), nil
	case t.Kind == record.String && familyOf(from.Kind) != famArray:
		return c.toText(e, n), nil
	case from.Kind.Numeric() && t.Kind.Numeric():
		return c.toNumber(e, n, t), nil
	case from.Kind == record.TimestampTZ && t.Kind == record.Timestamp:
		return c.convert(e, c.local(e, n), t)
	case from.Kind == record.Date && t.Kind == record.Timestamp, from.Kind == t.Kind && t.Kind.Temporal():
		return c.toTemporal(e, n, t), nil
	}
	return nil, at(e, "%s is %s; expected %s", e, typeName(from), typeName(t))
}

// typeName returns a type for a message, as CAST takes it.
func typeName(t record.Type) string {
	if t.Kind == record.Decimal {
		return fmt.Sprintf("DECIMAL(%d,%d)", t.Precision, t.Scale)
	}
	return t.String()
}

// rows returns a node whose value set computes row by row, where no argument is null. set returns an error for a row
// that cannot be computed, and appends a text to out.data.
func (c *compiler) rows(e syntax.Expr, t record.Type, args []*node, set func(r *row) error) *node {
	return c.node(e, t, args, func(f *frame, out *vec) { runRows(f, out, args, true, set) })
}

// row is a function's view of one row. Its methods read argument k and set the result.
type row struct {
	f    *frame
	a    []*vec
	i    int
	out  *vec
	null bool // set to make the result null
}

func (r *row) isNull(k int) bool { return r.a[k].isNull(r.i) }
func (r *row) text(k int) []byte { return r.a[k].text(r.i) }
func (r *row) str(k int) string  { return r.a[k].str(r.i) }
func (r *row) int(k int) int64 {
	a := r.a[k]
	return a.i[r.i&a.mask]
}
func (r *row) float(k int) float64 {
	a := r.a[k]
	return a.f[r.i&a.mask]
}
func (r *row) dec(k int) num {
	a := r.a[k]
	return a.d[r.i&a.mask]
}
func (r *row) setInt(v int64)     { r.out.i[r.i] = v }
func (r *row) setFloat(v float64) { r.out.f[r.i] = v }
func (r *row) setBool(v bool)     { r.out.b[r.i] = v }
func (r *row) append(b ...byte)   { r.out.data = append(r.out.data, b...) }

func runRows(f *frame, out *vec, args []*node, strict bool, set func(r *row) error) {
	var few [6]*vec
	vecs := few[:0]
	for _, a := range args {
		vecs = append(vecs, a.run(f))
	}
	runVecs(f, out, vecs, strict, set)
}

// runVecs is runRows for arguments that are already computed.
func runVecs(f *frame, out *vec, vecs []*vec, strict bool, set func(r *row) error) {
	if strict {
		out.strictNulls(f.n, vecs...)
	}
	text := familyOf(out.typ.Kind) == famText
	r := &row{f: f, a: vecs, out: out}
	for i := range f.n {
		if i&15 == 0 && f.fatal == nil {
			f.fatal = f.ctx.Err()
		}
		if (out.null != nil && out.null[i]) || f.fatal != nil || !f.wanted(i) {
			if text {
				out.endText()
			}
			continue
		}
		r.i, r.null = i, false
		start := len(out.data)
		err := set(r)
		if err == nil && text && len(out.data) > maxColumn {
			err = advice.Errorf("the column's values take more than %d bytes in one batch", maxColumn)
		}
		if err != nil {
			f.fail(i, err)
		}
		if err != nil || r.null {
			out.setNull(i, f.n)
			out.data = out.data[:start]
		}
		if text {
			out.endText()
		}
	}
}

func (c *compiler) toText(e syntax.Expr, n *node) *node {
	if n.typ.Kind == record.String {
		return n
	}
	n = c.local(e, n)
	return c.textAs(e, n, record.String)
}

// textAs returns the text of n as STRING or BYTES.
func (c *compiler) textAs(e syntax.Expr, n *node, kind record.Kind) *node {
	return c.rows(e, record.Of(kind), []*node{n}, func(r *row) error {
		r.out.data = appendText(r.out.data, r.a[0], r.i)
		return nil
	})
}

// toDouble returns a number as DOUBLE.
func (c *compiler) toDouble(e syntax.Expr, n *node) *node {
	if n.typ.Kind == record.Double {
		return n
	}
	if n.quotient != nil {
		return c.toNumber(e, n.quotient(decimalOf(n.typ.Precision-n.typ.Scale, 18)), record.Of(record.Double))
	}
	return c.toNumber(e, n.full(), record.Of(record.Double))
}

// toNumber converts between numeric types, rounding to the nearest. A value that does not fit is an error.
func (c *compiler) toNumber(e syntax.Expr, n *node, t record.Type) *node {
	switch {
	case n.typ.Equal(t):
		return n
	case t.Kind == record.Decimal:
		return c.toDecimal(e, n, t)
	case familyOf(t.Kind) == famFloat:
		return c.toFloating(e, n, t)
	}
	return c.rows(e, t, []*node{n}, func(r *row) error {
		v, err := integerAt(r.a[0], r.i)
		if err == nil && wrap(v, t.Kind) != v {
			err = advice.Errorf("%d is out of range for %s", advice.Value(v), advice.Plain(t))
		}
		r.setInt(v)
		return err
	})
}

func (c *compiler) toFloating(e syntax.Expr, n *node, t record.Type) *node {
	return c.node(e, t, []*node{n}, func(f *frame, out *vec) {
		in := n.run(f)
		out.strictNulls(f.n, in)
		switch familyOf(n.typ.Kind) {
		case famInt:
			for i := range out.f {
				out.f[i] = float64(in.i[i&in.mask])
			}
		case famFloat:
			for i := range out.f {
				out.f[i] = in.f[i&in.mask]
			}
		case famDecimal:
			for i := range out.f {
				out.f[i] = toFloat(in.d[i&in.mask], n.typ.Scale)
			}
		}
		if t.Kind == record.Float {
			for i, x := range out.f {
				out.f[i] = float64(float32(x))
			}
		}
	})
}

func (c *compiler) toDecimal(e syntax.Expr, n *node, t record.Type) *node {
	if familyOf(n.typ.Kind) == famFloat {
		return c.rows(e, t, []*node{n}, func(r *row) error {
			v, scale, err := numberAt(r.a[0], r.i)
			if err == nil {
				v, err = fitted(v, scale, t)
			}
			r.out.d[r.i] = v
			return err
		})
	}
	from := n.typ.Scale
	return c.node(e, t, []*node{n}, func(f *frame, out *vec) {
		in := n.run(f)
		out.strictNulls(f.n, in)
		x := exactsOf(in)
		for i := range out.d {
			if (out.null != nil && out.null[i]) || !f.wanted(i) {
				out.d[i] = num{}
				continue
			}
			v, err := fitted(x.at(i), from, t)
			if err != nil {
				f.fail(i, err)
				out.setNull(i, f.n)
			}
			out.d[i] = v
		}
	})
}

// fitted rounds a number to the scale of a DECIMAL. It fails if it has too many digits before the point.
func fitted(v num, scale int, t record.Type) (num, error) {
	out, err := rescale(v, scale, t.Scale, halfUp)
	if err != nil || !fits(out, t.Precision) {
		return num{}, misfit(v, scale, t)
	}
	return out, nil
}

// numberAt returns value i of a numeric column as a decimal.
func numberAt(v *vec, i int) (num, int, error) {
	k := i & v.mask
	switch familyOf(v.typ.Kind) {
	case famInt:
		return fromInt(v.i[k]), 0, nil
	case famFloat:
		return decimalOfFloat(v.f[k])
	}
	return v.d[k], v.typ.Scale, nil
}

// integerAt returns value i of a numeric column as the nearest integer, ties away from zero.
func integerAt(v *vec, i int) (int64, error) {
	k := i & v.mask
	switch familyOf(v.typ.Kind) {
	case famInt:
		return v.i[k], nil
	case famFloat:
		x := math.Round(v.f[k])
		if !(x >= -1<<63 && x < 1<<63) {
			return 0, advice.Errorf("%g is out of range for BIGINT", advice.Value(v.f[k]))
		}
		return int64(x), nil
	}
	whole, err := rescale(v.d[k], v.typ.Scale, 0, halfUp)
	out, ok := small(whole)
	if !ok && err == nil {
		err = advice.Errorf("%s is out of range for BIGINT", advice.Value(whole.BigInt()))
	}
	return out, err
}

// wrap truncates v to the bits of an integer type.
func wrap(v int64, k record.Kind) int64 {
	switch k {
	case record.TinyInt:
		return int64(int8(v))
	case record.SmallInt:
		return int64(int16(v))
	case record.Int:
		return int64(int32(v))
	}
	return v
}

func misfit(v num, scale int, t record.Type) error {
	return advice.Errorf("%s does not fit into %s", advice.Value(appendDecimal(nil, v, scale)), advice.Plain(typeName(t)))
}

func (c *compiler) toTemporal(e syntax.Expr, n *node, t record.Type) *node {
	return c.rows(e, t, []*node{n}, func(r *row) error {
		return r.out.setTime(r.i, r.a[0].time(r.i))
	})
}
