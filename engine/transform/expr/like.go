package expr

import (
	"bytes"
	"errors"
	"slices"
	"unicode/utf8"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/transform/expr/syntax"
)

// like compiles [NOT] LIKE. The result is null if a side is null.
func (c *compiler) like(x *syntax.Like) (*node, error) {
	n, err := c.expr(x.X)
	if err != nil {
		return nil, err
	}
	pattern, err := c.expr(x.Pattern)
	if err != nil {
		return nil, err
	}
	text := record.Of(record.String)
	if n, err = c.convert(x.X, n, text); err != nil {
		return nil, err
	}
	if pattern, err = c.convert(x.Pattern, pattern, text); err != nil {
		return nil, err
	}
	match, err := c.matcher(x, pattern)
	if err != nil {
		return nil, err
	}
	return c.rows(x, record.Of(record.Boolean), []*node{n, pattern}, func(r *row) error {
		ok, err := match(r)
		r.setBool(ok != x.Not)
		return err
	}), nil
}

func (c *compiler) matcher(x *syntax.Like, pattern *node) (func(r *row) (bool, error), error) {
	var escape rune
	if x.Escape != nil {
		lit, ok := x.Escape.(*syntax.Text)
		if !ok || utf8.RuneCountInString(lit.Value) != 1 {
			return nil, at(x.Escape, "ESCAPE needs a string of one character")
		}
		escape, _ = utf8.DecodeRuneInString(lit.Value)
	}
	if !pattern.constant() || pattern.isNull() {
		return func(r *row) (bool, error) {
			p, err := compileLike(r.str(1), escape)
			return err == nil && p.match(r.text(0)), err
		}, nil
	}
	p, err := compileLike(pattern.value.str(0), escape)
	if err != nil {
		return nil, at(x.Pattern, "%s", err)
	}
	if match := p.simple(); match != nil {
		return func(r *row) (bool, error) { return match(r.text(0)), nil }, nil
	}
	return func(r *row) (bool, error) { return p.match(r.text(0)), nil }, nil
}

// likePattern is a SQL LIKE pattern. A negative rune is a wildcard.
type likePattern []rune

const (
	anyText rune = -1
	anyRune rune = -2
)

var errEscape = errors.New("LIKE: the escape character must precede %, _ or itself")

func compileLike(p string, escape rune) (likePattern, error) {
	var out likePattern
	escaped := false
	for _, r := range p {
		switch {
		case escaped:
			if r != '%' && r != '_' && r != escape {
				return nil, errEscape
			}
			out = append(out, r)
			escaped = false
		case r == escape && escape != 0:
			escaped = true
		case r == '%':
			if len(out) == 0 || out[len(out)-1] != anyText {
				out = append(out, anyText)
			}
		case r == '_':
			out = append(out, anyRune)
		default:
			out = append(out, r)
		}
	}
	if escaped {
		return nil, advice.Errorf("%w; pattern %s", errEscape, advice.Value(quoted(p)))
	}
	return out, nil
}

// simple returns a faster match for a pattern with wildcards only at its ends, otherwise nil.
func (p likePattern) simple() func(s []byte) bool {
	front := len(p) > 0 && p[0] == anyText
	if front {
		p = p[1:]
	}
	back := len(p) > 0 && p[len(p)-1] == anyText
	if back {
		p = p[:len(p)-1]
	}
	if slices.ContainsFunc(p, func(r rune) bool { return r < 0 || r == utf8.RuneError }) {
		return nil
	}
	text := []byte(string(p))
	switch {
	case front && back:
		return func(s []byte) bool { return bytes.Contains(s, text) }
	case front:
		return func(s []byte) bool { return bytes.HasSuffix(s, text) }
	case back:
		return func(s []byte) bool { return bytes.HasPrefix(s, text) }
	}
	return func(s []byte) bool { return bytes.Equal(s, text) }
}

// match only backtracks to the last %, so it takes at most len(s) × len(p) steps.
func (p likePattern) match(s []byte) bool {
	i, k := 0, 0
	star, from := -1, 0
	for i < len(s) {
		r, size := rune(s[i]), 1
		if r >= utf8.RuneSelf {
			r, size = utf8.DecodeRune(s[i:])
		}
		switch {
		case k < len(p) && p[k] == anyText:
			star, from = k, i
			k++
		case k < len(p) && (p[k] == anyRune || p[k] == r):
			k++
			i += size
		case star >= 0:
			_, step := utf8.DecodeRune(s[from:])
			from += step
			i, k = from, star+1
		default:
			return false
		}
	}
	for k < len(p) && p[k] == anyText {
		k++
	}
	return k == len(p)
}
