package expr

import (
	"errors"
	"math"
	"strconv"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/transform/expr/syntax"
)

// castKinds are the type names that CAST knows.
var castKinds = map[string]record.Kind{
	"STRING": record.String, "VARCHAR": record.String, "CHAR": record.String, "TEXT": record.String,
	"BOOLEAN": record.Boolean, "TINYINT": record.TinyInt, "BYTE": record.TinyInt, "SMALLINT": record.SmallInt,
	"INT": record.Int, "INTEGER": record.Int, "BIGINT": record.BigInt, "LONG": record.BigInt,
	"FLOAT": record.Float, "REAL": record.Float, "DOUBLE": record.Double, "DECIMAL": record.Decimal, "NUMERIC": record.Decimal,
	"BYTES": record.Bytes, "BINARY": record.Bytes, "VARBINARY": record.Bytes,
	"DATE": record.Date, "TIME": record.Time, "TIMESTAMP": record.Timestamp, "DATETIME": record.Timestamp,
}

// castType resolves the type T of CAST(x AS T).
func (c *compiler) castType(t syntax.TypeName) (record.Type, error) {
	fail := func(format string, args ...any) (record.Type, error) {
		return record.Type{}, syntax.NewError(t.At(), format, args...)
	}
	kind, ok := castKinds[strings.ToUpper(t.Name)]
	if !ok {
		return fail("Unsupported CAST AS type: %s; expected one of STRING, BOOLEAN, TINYINT, SMALLINT, INT, BIGINT, FLOAT, DOUBLE, DECIMAL(p,s), BYTES, DATE, TIME, TIMESTAMP", t.Name)
	}
	if kind != record.Decimal {
		return record.Of(kind), nil
	}
	if len(t.Args) != 1 && len(t.Args) != 2 {
		return fail("CAST AS %s needs precision and scale, as in DECIMAL(10, 2)", t.Name)
	}
	p, err := strconv.Atoi(t.Args[0])
	s := 0
	if err == nil && len(t.Args) == 2 {
		s, err = strconv.Atoi(t.Args[1])
	}
	if err != nil || p < 1 || p > maxPrecision || s < 0 || s > p {
		return fail("%s: the precision must be 1 to %d, the scale 0 to the precision", t, maxPrecision)
	}
	return record.DecimalOf(p, s), nil
}

func (c *compiler) castTo(x *syntax.Cast) (*node, error) {
	n, err := c.expr(x.X)
	if err != nil {
		return nil, err
	}
	t, err := c.castType(x.Type)
	if err != nil {
		return nil, err
	}
	if x.Try {
		return c.tryCast(x, n, t)
	}
	return c.cast(x, n, t)
}

// cast compiles an explicit conversion.
func (c *compiler) cast(x syntax.Expr, n *node, t record.Type) (*node, error) {
	if n.typ.Kind == record.Null {
		return c.nullOf(n.at, t), nil
	}
	n = c.local(x, n)
	from := n.typ.Kind
	refused := func(accepted string) (*node, error) {
		return nil, at(x, "%s: %s cannot be cast to %s; CAST accepts %s", x, typeName(n.typ), typeName(t), accepted)
	}
	switch {
	case n.typ.Equal(t):
		return typed(n), nil
	case t.Kind == record.String:
		return typed(c.toText(x, n)), nil
	case t.Kind == record.Bytes:
		return c.textAs(x, n, record.Bytes), nil
	case t.Kind == record.Date || t.Kind == record.Time || t.Kind == record.Timestamp:
		return c.castTemporal(x, n, t)
	case t.Kind == record.Boolean:
		if from != record.String && !from.Numeric() {
			return refused("numbers and strings")
		}
		return c.castBoolean(x, n), nil
	case from == record.Boolean:
		n = c.rows(x, record.Of(record.Int), []*node{n}, func(r *row) error {
			r.setInt(0)
			if r.a[0].b[r.i&r.a[0].mask] {
				r.setInt(1)
			}
			return nil
		})
	case from != record.String && !from.Numeric():
		return refused("numbers and numeric strings")
	}
	return c.castNumber(x, n, t), nil
}

// typed returns n without the properties of a constant as written: a CAST fixes its type and its digits.
func typed(n *node) *node {
	if !n.literal && n.inner == nil {
		return n
	}
	out := *n
	out.literal = false
	out.inner = nil
	out.quotient = nil
	return &out
}

func (c *compiler) castNumber(x syntax.Expr, n *node, t record.Type) *node {
	if n.typ.Kind == record.String {
		return c.parseNumber(x, n, t)
	}
	switch {
	case t.Kind == record.Decimal && n.quotient != nil:
		return n.quotient(t)
	case t.Kind == record.Double:
		return typed(c.toDouble(x, n))
	case t.Kind == record.Decimal, t.Kind == record.Float:
		return typed(c.toNumber(x, n.full(), t))
	}
	return c.rows(x, t, []*node{n.full()}, func(r *row) error {
		v, err := integerAt(r.a[0], r.i)
		if err == nil && wrap(v, t.Kind) != v {
			err = advice.Errorf("%d is out of range for %s", advice.Value(v), advice.Plain(t))
		}
		r.setInt(v)
		return err
	})
}

func (c *compiler) parseNumber(x syntax.Expr, n *node, t record.Type) *node {
	return c.rows(x, t, []*node{n}, func(r *row) error {
		text := strings.TrimSpace(r.str(0))
		switch {
		case t.Kind == record.Decimal:
			v, scale, err := decimalOfText(text)
			if err == nil {
				v, err = fitted(v, scale, t)
			}
			r.out.d[r.i] = v
			return err
		case familyOf(t.Kind) == famFloat:
			v, err := parseDouble(text, t.Kind)
			r.setFloat(v)
			return err
		}
		v, err := strconv.ParseInt(text, 10, 64)
		if err != nil {
			return notWhole(r.str(0), t)
		}
		if wrap(v, t.Kind) != v {
			return advice.Errorf("%d is out of range for %s", advice.Value(v), advice.Plain(t))
		}
		r.setInt(v)
		return nil
	})
}

func notWhole(s string, t record.Type) error {
	if _, err := strconv.ParseFloat(s, 64); err == nil {
		return advice.Errorf("%s is not a whole number in the range of %s", advice.Value(quoted(s)), advice.Plain(t))
	}
	return advice.Errorf("%s is not a number; CAST AS %s needs one", advice.Value(quoted(s)), advice.Plain(t))
}

// parseDouble parses text like Java's Double.parseDouble.
func parseDouble(s string, kind record.Kind) (float64, error) {
	t := strings.Trim(s, " \t\r\n\f\v")
	body := strings.TrimLeft(t, "+-")
	switch {
	case body == "NaN" || body == "Infinity":
	case len(body) > 1 && strings.ContainsRune("dDfF", rune(body[len(body)-1])) && !strings.HasPrefix(body, "0x"):
		t = t[:len(t)-1]
		body = body[:len(body)-1]
	}
	bits := 64
	if kind == record.Float {
		bits = 32
	}
	x, err := strconv.ParseFloat(t, bits)
	named := body == "NaN" || body == "Infinity"
	isMalformed := err != nil && !errors.Is(err, strconv.ErrRange)
	isMisspelled := !named && (math.IsNaN(x) || body == "" || body[0]|0x20 == 'i')
	if isMalformed || isMisspelled {
		return 0, advice.Errorf("%s is not a number; CAST AS %s needs one", advice.Value(quoted(s)), advice.Plain(kind))
	}
	return x, nil
}

func (c *compiler) castBoolean(x syntax.Expr, n *node) *node {
	if n.typ.Kind != record.String {
		return c.rows(x, record.Of(record.Boolean), []*node{c.toDouble(x, n)}, func(r *row) error {
			r.setBool(r.float(0) != 0)
			return nil
		})
	}
	return c.rows(x, record.Of(record.Boolean), []*node{n}, func(r *row) error {
		v, err := parseBoolean(r.str(0))
		r.setBool(v)
		return err
	})
}

func parseBoolean(s string) (bool, error) {
	switch strings.ToLower(strings.TrimSpace(s)) {
	case "true", "t", "yes", "1":
		return true, nil
	case "false", "f", "no", "0":
		return false, nil
	}
	return false, advice.Errorf("%s is neither true nor false", advice.Value(quoted(s)))
}
