package expr

import (
	"math"
	"strconv"
	"strings"

	"seikan/engine/record"
	"seikan/engine/transform/expr/syntax"
)

// written marks a constant that is in the query as such.
func written(n *node) *node {
	if n != nil {
		n.literal = true
	}
	return n
}

func (c *compiler) boolean(e syntax.Expr, b bool) *node {
	return written(c.constant(e, record.Of(record.Boolean), func(v *vec) { v.b[0] = b }))
}

func (c *compiler) textOf(e syntax.Expr, text string) *node {
	return written(c.constant(e, record.Of(record.String), func(v *vec) {
		v.data = append(v.data, text...)
		v.endText()
	}))
}

// number returns the constant of a numeric literal: INT or BIGINT if it fits, otherwise DECIMAL. With a decimal point
// it is a DOUBLE that keeps its digits, with an exponent just a DOUBLE.
func (c *compiler) number(e syntax.Expr, text string) (*node, error) {
	whole := !strings.ContainsAny(text, ".eE")
	if whole {
		if v, err := strconv.ParseInt(text, 10, 64); err == nil {
			return c.integer(e, v), nil
		}
	}
	exact := c.digitsOf(e, text)
	if whole {
		if exact == nil {
			return nil, at(e, "the number %s has more than %d digits", text, maxPrecision)
		}
		return exact, nil
	}
	v, err := strconv.ParseFloat(text, 64)
	if err != nil {
		return nil, at(e, "the number %s is out of range for DOUBLE", text)
	}
	n := written(c.constant(e, record.Of(record.Double), func(out *vec) { out.f[0] = v }))
	n.inner = exact
	return n, nil
}

func (c *compiler) integer(e syntax.Expr, v int64) *node {
	t := record.Of(record.BigInt)
	if v >= math.MinInt32 && v <= math.MaxInt32 {
		t = record.Of(record.Int)
	}
	return written(c.constant(e, t, func(out *vec) { out.i[0] = v }))
}

// digitsOf returns the DECIMAL of a number without an exponent, or nil if it has too many digits.
func (c *compiler) digitsOf(e syntax.Expr, text string) *node {
	if strings.ContainsAny(text, "eE") || len(strings.Trim(strings.Replace(text, ".", "", 1), "+-0")) > maxPrecision {
		return nil
	}
	n, scale, err := decimalOfText(text)
	if err != nil || scale > maxPrecision || !fits(n, maxPrecision) {
		return nil
	}
	return written(c.constant(e, record.DecimalOf(max(digits(n), scale, 1), scale), func(out *vec) { out.d[0] = n }))
}

// read returns n, a constant as written in the query, as a value of type t, which is the type of what is beside it. It
// fails if that would change the value.
func (c *compiler) read(e syntax.Expr, n *node, t record.Type) (*node, error) {
	src := n.src
	fail := func() (*node, error) { return nil, at(src, "%s is not a valid %s", src, typeName(t)) }
	if n.isNull() {
		return c.nullOf(n.at, t), nil
	}
	from := n.typ.Kind
	switch {
	case n.typ.Equal(t) && t.Kind != record.Double:
		return n, nil
	case t.Kind == record.String:
		return c.toText(e, n), nil
	case from == record.String && t.Kind == record.Bytes:
		return c.textAs(e, n, record.Bytes), nil
	case from == record.String && t.Kind.Temporal():
		return c.sqlMoment(e, n, t)
	case from == record.Date && t.Kind == record.Timestamp:
		return c.toTemporal(e, n, t), nil
	case from == record.String && t.Kind == record.Boolean:
		b, err := parseBoolean(n.value.str(0))
		if err != nil {
			return fail()
		}
		return c.boolean(e, b), nil
	case from == record.Int && t.Kind == record.Boolean && n.value.i[0]&^1 == 0:
		return c.boolean(e, n.value.i[0] == 1), nil
	case from == record.String && t.Kind.Numeric():
		n = c.numberIn(e, n.value.str(0))
		if n == nil {
			break
		}
		fallthrough
	case from.Numeric() && t.Kind.Numeric():
		if out := c.exactly(e, n, t); out != nil {
			return out, nil
		}
	}
	return fail()
}

// numberIn reads a text as a number, with spaces around it and a sign; nil if it is none.
func (c *compiler) numberIn(e syntax.Expr, text string) *node {
	text = strings.TrimSpace(text)
	if v, err := strconv.ParseInt(text, 10, 64); err == nil {
		return c.integer(e, v)
	}
	if n := c.digitsOf(e, text); n != nil {
		return n
	}
	v, err := parseDouble(text, record.Double)
	if err != nil {
		return nil
	}
	return written(c.constant(e, record.Of(record.Double), func(out *vec) { out.f[0] = v }))
}

// exactly returns the constant number n in type t, or nil if t cannot hold it.
func (c *compiler) exactly(e syntax.Expr, n *node, t record.Type) *node {
	if familyOf(t.Kind) == famFloat {
		return written(c.toNumber(e, n, t))
	}
	v, scale, err := numberAt(n.full().value, 0)
	if err != nil {
		return nil
	}
	to, err := rescale(v, scale, t.Scale, halfUp)
	if err != nil || compareDecimal(to, t.Scale, v, scale) != 0 {
		return nil
	}
	if t.Kind == record.Decimal {
		if !fits(to, t.Precision) {
			return nil
		}
		return written(c.constant(e, t, func(out *vec) { out.d[0] = to }))
	}
	i, ok := small(to)
	if !ok || wrap(i, t.Kind) != i {
		return nil
	}
	return written(c.constant(e, t, func(out *vec) { out.i[0] = i }))
}
