package expr

import (
	"maps"
	"slices"
	"strings"

	"seikan/engine/record"
	"seikan/engine/transform/expr/syntax"
)

// CompileOldTypes works like Compile, but casts the result to the type that the release of format 1 gave to the column. Jobs that
// began there continue writing files and tables with those types.
func CompileOldTypes(e syntax.Expr, schema *record.Schema, mode Mode) (*Program, error) {
	c := &compiler{schema: schema, mode: mode, columns: map[int]*node{}}
	n, err := c.expr(e)
	if err != nil {
		return nil, err
	}
	t, err := oldTypes{schema, mode == ANSI}.of(e)
	if err != nil {
		return nil, err
	}
	if t.Kind != record.Null && !t.Equal(n.typ) {
		if n, err = c.cast(e, n, t); err != nil {
			return nil, err
		}
	}
	return &Program{root: n, slots: c.slots, columns: slices.Sorted(maps.Keys(c.columns)), env: Env{}.filled()}, nil
}

// oldTypes has the rules for types of the release of format 1, which had two dialects.
type oldTypes struct {
	schema *record.Schema
	ansi   bool
}

// of returns the type of e in that release. What has not changed since is asked of the compiler.
func (o oldTypes) of(e syntax.Expr) (record.Type, error) {
	switch x := e.(type) {
	case *syntax.Paren:
		return o.of(x.X)
	case *syntax.Number:
		if o.ansi && strings.Contains(x.Text, ".") {
			if n := (&compiler{}).digitsOf(x, x.Text); n != nil {
				return n.typ, nil
			}
		}
	case *syntax.Unary:
		t, err := o.of(x.X)
		if keep := t.Kind == record.Int || t.Kind == record.BigInt; !o.ansi && !keep && t.Kind.Numeric() && x.Op == "-" {
			t = record.Of(record.Double)
		}
		return t, err
	case *syntax.Binary:
		if len(x.Op) == 1 && strings.Contains("+-*/%", x.Op) {
			return o.arith(x.Op[0], x.L, x.R)
		}
	case *syntax.Case:
		var branches []syntax.Expr
		for _, w := range x.Whens {
			branches = append(branches, w.Then)
		}
		if x.Else != nil {
			branches = append(branches, x.Else)
		}
		return o.common(branches)
	case *syntax.Call:
		if t, err := o.call(strings.ToUpper(x.Name), x.Args); err != nil || t.Kind != record.Null {
			return t, err
		}
	}
	n, err := (&compiler{schema: o.schema, columns: map[int]*node{}}).expr(e)
	if err != nil {
		return record.Type{}, err
	}
	return n.typ, nil
}

func (o oldTypes) arith(op byte, left, right syntax.Expr) (record.Type, error) {
	l, err := o.of(left)
	if err != nil {
		return l, err
	}
	r, err := o.of(right)
	if err != nil {
		return r, err
	}
	if l.Kind == record.Null {
		l = r
	}
	if r.Kind == record.Null {
		r = l
	}
	float := familyOf(l.Kind) == famFloat || familyOf(r.Kind) == famFloat
	decimal := l.Kind == record.Decimal || r.Kind == record.Decimal
	switch {
	case decimal && !o.ansi:
		return record.DecimalOf(max(l.Precision, r.Precision), max(l.Scale, r.Scale)), nil
	case float:
		return record.Of(record.Double), nil
	case decimal:
		l, r = decimalType(l), decimalType(r)
		whole, scale := resultDigits(op, l, r)
		if op == '/' {
			scale = max(6, l.Scale+r.Precision+1)
		}
		return decimalOf(whole, scale), nil
	case l.Kind == record.Null:
		return l, nil
	}
	return record.Of(max(l.Kind, r.Kind, record.Int)), nil
}

// common returns the type of CASE.
func (o oldTypes) common(branches []syntax.Expr) (out record.Type, err error) {
	for _, b := range branches {
		t, err := o.of(b)
		switch {
		case err != nil:
			return t, err
		case t.Kind == record.Null:
		case out.Kind == record.Null || !out.Kind.Numeric() || !t.Kind.Numeric():
			out = t
		case out.Kind == record.Decimal || t.Kind == record.Decimal:
			if o.ansi {
				out = wider(out, t)
			} else {
				out = record.DecimalOf(max(out.Precision, t.Precision), max(out.Scale, t.Scale))
			}
		default:
			out.Kind = max(out.Kind, t.Kind)
		}
	}
	return out, nil
}

// call returns the type of a function call, or none if it has not changed.
func (o oldTypes) call(name string, args []syntax.Expr) (record.Type, error) {
	if len(args) == 0 {
		return record.Type{}, nil
	}
	switch name {
	case "ABS", "ROUND", "NULLIF", "DATEADD", "TIMESTAMPADD":
		return o.of(args[0])
	case "TRUNC", "TRUNCATE":
		if !o.ansi {
			return record.Of(record.Double), nil
		}
		return o.of(args[0])
	case "CEIL", "CEILING", "FLOOR":
		if !o.ansi {
			return record.Of(record.Int), nil
		}
		t, err := o.of(args[0])
		if t.Kind == record.Decimal {
			t = record.DecimalOf(min(t.Precision-t.Scale+1, maxPrecision), 0)
		}
		return t, err
	case "MOD":
		if len(args) == 2 && o.ansi {
			return o.arith('%', args[0], args[1])
		}
		return o.of(args[len(args)-1])
	case "PARSEDATETIME", "TO_DATE":
		if pattern, ok := args[len(args)-1].(*syntax.Text); ok && strings.Contains(pattern.Value, "yy") && !strings.Contains(pattern.Value, "mm") {
			return record.Of(record.Date), nil // whatever it says of the hour
		}
	case "DATE_TRUNC":
		return record.Of(record.Timestamp), nil
	case "COALESCE", "IFNULL":
		if o.ansi {
			return o.common(args)
		}
		for _, a := range args {
			if t, err := o.of(a); err != nil || t.Kind != record.Null {
				return t, err
			}
		}
	}
	return record.Type{}, nil
}
