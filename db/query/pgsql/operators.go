package pgsql

import (
	"strings"
)

func (w *writer) operator(n *node) {
	if len(n.kids) == 1 {
		if n.op == "@" {
			w.wrap(n.kids[0], "abs(%)")
			return
		}
		w.plain(n)
		return
	}
	a, b := n.kids[0], n.kids[1]
	switch {
	case n.op == "is" || n.op == "and" || n.op == "or":
		w.plain(n)
	case comparisons[n.op] || n.op == "is distinct from":
		w.compare(n, a, b)
	case patterns[n.op] != "":
		w.pattern(n, a, b)
	case n.op == "^":
		w.put("power(")
		w.list(n.kids)
		w.put(")")
	case n.op == "||" && (a.typ.isArray() || b.typ.isArray()):
		w.put("pg_array_cat(")
		w.list(n.kids)
		w.put(")")
	case n.op == "||": // binds less than + in PostgreSQL, and more in SQLite
		for i, k := range n.kids {
			if i > 0 {
				w.put(" || ")
			}
			switch {
			case k.typ.isTime() || k.typ == "interval":
				w.asText(k)
			case k.kind == operator && len(k.kids) == 2 && powers[k.op] >= powerAdd:
				w.wrap(k, "(%)")
			default:
				w.node(k)
			}
		}
	case n.op == "#>>" || n.op == "#>":
		w.put("(")
		w.node(a)
		w.put(" ", map[string]string{"#>>": "->>", "#>": "->"}[n.op], " pg_json_path(")
		w.node(b)
		w.put("))")
	case n.op == "@>" || n.op == "<@" || n.op == "&&":
		w.refuse(b, "the operator "+n.op+" is not supported: use json_each, or LIKE on the text")
	case powers[n.op] >= powerAdd && (a.typ == "interval" || b.typ == "interval" || a.typ.isTime() || b.typ.isTime()):
		w.timeArithmetic(n, a, b)
	case n.op == "%" && (a.typ.isFloat() || b.typ.isFloat()):
		w.remainder(n.kids)
	case n.op == "/" && a.wide && b.typ.isInteger():
		w.node(a)
		w.put(" * 1.0 / ")
		w.node(b)
	default:
		w.plain(n)
	}
}

// patterns are operators that match text.
var patterns = map[string]string{"~": "", "~*": "", "!~": "", "!~*": "", "~~": "", "~~*": "", "!~~": "", "!~~*": ""}

func init() {
	for op := range patterns {
		patterns[op] = op
	}
}

func (w *writer) pattern(n *node, a, b *node) {
	op, not := strings.CutPrefix(n.op, "!")
	if not {
		w.put("NOT ")
	}
	if strings.HasPrefix(op, "~~") {
		w.put("(")
		w.like(a, b, nil)
		w.put(")")
		return
	}
	w.put("pg_regexp(")
	w.list([]*node{a, b})
	if op == "~*" {
		w.put(", 'i'")
	}
	w.put(")")
}

func (w *writer) matching(n *node) {
	if n.not {
		w.put("NOT ")
	}
	w.put("(")
	if n.op == "similar" {
		w.put("pg_similar(")
		w.list(n.kids)
		w.put("))")
		return
	}
	var escape *node
	if len(n.kids) > 2 {
		escape = n.kids[2]
	}
	w.like(n.kids[0], n.kids[1], escape)
	w.put(")")
}

// like writes LIKE, which ignores the case of ASCII letters in SQLite. A backslash escapes, as in PostgreSQL.
func (w *writer) like(a, b, escape *node) {
	w.node(a)
	w.put(" LIKE ")
	w.node(b)
	if s, ok := w.stringOf(b); escape != nil {
		if e, ok := w.stringOf(escape); ok && e == "" {
			return
		}
		w.put(" ESCAPE ")
		w.node(escape)
	} else if !ok || strings.Contains(s, `\`) {
		w.put(` ESCAPE '\'`)
	}
}

// compare writes a comparison whose sides have the same form.
func (w *writer) compare(n, a, b *node) {
	op := n.op
	if n.op == "is distinct from" {
		op = either(n.not, "IS", "IS NOT")
	}
	switch {
	case w.byMillis(a, b):
		w.millis(a)
		w.put(" ", op, " ")
		w.millis(b)
	case w.converts(a, b):
		t := sharedType(a, b)
		w.as(a, t, false)
		w.put(" ", op, " ")
		w.as(b, t, false)
	default:
		w.plain(n)
	}
}

// sharedType is the type in which two values are compared.
func sharedType(a, b *node) Type {
	t, u := a.typ, b.typ
	if t == "" || t == unknown || t.widensTo(u) {
		return u
	}
	return t
}

// converts reports whether two values need the same form to be compared.
func (w *writer) converts(a, b *node) bool {
	if a.typ == b.typ {
		return false
	}
	_, aText := w.stringOf(a)
	_, bText := w.stringOf(b)
	t := sharedType(a, b)
	if t == "" || t == unknown || t.isText() || t.isArray() {
		return false
	}
	return aText || bText || (a.typ.isTime() && b.typ.isTime())
}

func (w *writer) between(n *node) {
	x := n.kids[0]
	low := n.kids[1]
	high := n.kids[2]
	symmetric := w.tokens[low.from-1].is("symmetric")
	if symmetric {
		w.refuse(low, "BETWEEN SYMMETRIC is not supported: write the smaller value first")
	}
	write := func(k *node) { w.node(k) }
	if t := x.typ; w.byMillis(x, low) && w.byMillis(x, high) {
		write = w.millis
	} else if w.converts(x, low) || w.converts(x, high) {
		write = func(k *node) { w.as(k, t, false) }
	}
	write(x)
	if n.not {
		w.put(" NOT")
	}
	w.put(" BETWEEN ")
	write(low)
	w.put(" AND ")
	write(high)
}

func (w *writer) in(n *node) {
	x := n.kids[0]
	convert := len(n.kids) > 1
	for _, k := range n.kids[1:] {
		convert = convert && k.kind == literal && w.converts(x, k)
	}
	if !convert {
		w.plain(n)
		return
	}
	w.node(x)
	w.put(either(n.not, " NOT IN (", " IN ("))
	for i, k := range n.kids[1:] {
		if i > 0 {
			w.put(", ")
		}
		w.as(k, x.typ, false)
	}
	w.put(")")
}

func (w *writer) interval(n *node) {
	span, ok := parseInterval(n.text)
	if !ok {
		w.refuse(n, "invalid input syntax for type interval: "+quote(n.text)+". Write it like '1 day 02:00:00' or '30 minutes'")
	}
	w.put(seconds(span.all()))
}

// literal writes a constant or parameter.
func (w *writer) literal(n *node) {
	if n.typ == "interval" && w.tokens[n.from].kind == tokenParam {
		w.put("pg_interval(?", w.tokens[n.from].text, ")")
		return
	}
	if s, ok := w.stringOf(n); ok && n.want != "" {
		if sql, ok := w.constant(s, n.want); ok {
			w.put(sql)
			return
		}
	}
	w.copyTo(n.to)
}
