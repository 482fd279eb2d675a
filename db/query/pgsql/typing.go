package pgsql

import "time"

// expression finds the type of an expression, and the columns in it.
func (r *resolver) expression(n *node, sc *scope) {
	if n.kind == queryNode {
		if rel := r.query(n, sc); len(rel.columns) > 0 {
			n.typ = rel.columns[0].typ
		}
		return
	}
	r.expressions(n, sc)
	for _, more := range []*node{n.order, n.over} {
		if more != nil {
			r.expression(more, sc)
		}
	}
	kid := func(i int) Type {
		if i < len(n.kids) {
			return n.kids[i].typ
		}
		return ""
	}
	switch n.kind {
	case literal:
		r.literal(n)
	case name:
		n.column = sc.find(n.text, n.op)
		if n.column != nil {
			n.typ = n.column.typ
		} else if f, ok := constants[n.op]; ok && n.text == "" {
			n.typ = f.typ
		} else if n.text == "" {
			n.whole = sc.relation(n.op)
			if n.whole != nil {
				n.typ = "json"
			}
		}
	case call:
		n.typ = r.callType(n)
		n.wide = n.op == "sum" && kid(0) == "int8"
	case operator:
		n.typ = r.operatorType(n)
		n.wide = len(n.kids) == 2 && powers[n.op] >= powerAdd && (n.kids[0].wide || n.kids[1].wide)
		switch {
		case n.wide && n.op == "/" && n.typ.isInteger():
			n.typ, n.wide = "float8", false
		}
	case cast:
		if n.typ.isObject() {
			r.expect(n.kids[0], "text") // drivers send the name
		}
		r.expect(n.kids[0], n.typ)
	case subscript:
		n.typ = kid(0).element()
	case collated:
		n.typ = kid(0)
	case member:
		n.typ = "int4"
	case atZone:
		r.expect(n.kids[0], "timestamptz")
		n.typ = "timestamp"
		if kid(0) == "timestamp" {
			n.typ = "timestamptz"
		}
	case interval:
		n.typ = "interval"
	case between, in:
		widen(n.kids)
		for _, k := range n.kids[1:] {
			r.expect(k, kid(0))
			r.expect(n.kids[0], k.typ)
		}
		n.typ = "bool"
	case matching:
		for _, k := range n.kids {
			r.expect(k, "text")
		}
		n.typ = "bool"
	case anyOf:
		if t := kid(0); t != "" && t != unknown {
			r.expect(n.kids[1], t+"[]")
		} else if t := kid(1); t.isArray() {
			r.expect(n.kids[0], t.element())
		}
		n.typ = "bool"
	case array, arrayQuery:
		n.typ = "text[]"
		if t := kid(0); t != "" && t != unknown {
			n.typ = t + "[]"
		}
	case row:
		if len(n.kids) == 1 {
			n.typ, n.wide = kid(0), n.kids[0].wide
		}
	case other:
		r.otherType(n)
	}
}

func (r *resolver) otherType(n *node) {
	if n.op != "case" {
		if n.typ == "" && len(n.kids) > 0 { // x IS NULL and its kind
			n.typ = "bool"
		}
		return
	}
	first := 1 // CASE WHEN a THEN b: b
	if n.text == "of" {
		first = 2 // CASE x WHEN a THEN b
	}
	var results []*node
	for i := first; i < len(n.kids); i += 2 {
		results = append(results, n.kids[i])
	}
	if (len(n.kids)-first)%2 == 0 { // ELSE
		results = append(results, n.kids[len(n.kids)-1])
	}
	n.typ = common(results)
	want(results, n.typ)
}

// widen casts the times among nodes to their common type.
func widen(nodes []*node) {
	t := common(nodes)
	for _, k := range nodes {
		if k.kind != queryNode && k.typ.widensTo(t) {
			k.castTo(t)
		}
	}
}

// castTo replaces an expression with its cast to a type.
func (n *node) castTo(t Type) {
	operand := *n
	*n = node{kind: cast, from: n.from, to: n.to, typ: t, kids: []*node{&operand}}
}

// expectTime casts a string that spells a time to t, if that is a type of times.
func (r *resolver) expectTime(n *node, t Type) {
	value := inner(n)
	if !t.isTime() || value.kind != literal || value.typ != unknown {
		return
	}
	if _, ok := ParseTime(r.tokens[value.from].text, t, time.UTC); ok {
		n.castTo(t)
	}
}

// want lets strings and times be written as values of the type that the others have.
func want(nodes []*node, t Type) {
	widen(nodes)
	if t.isTime() || t == "interval" {
		for _, k := range nodes {
			k = inner(k)
			if k.kind == literal && k.typ == unknown {
				k.want = t
			}
		}
	}
}

// common is the type of values that may be any of these.
func common(nodes []*node) (out Type) {
	for _, k := range nodes {
		widens := (out.isInteger() && k.typ.isFloat()) || (out == "int4" && k.typ == "int8") || out.widensTo(k.typ)
		switch {
		case k.typ == "":
		case out == "" || out == unknown || widens:
			out = k.typ
		}
	}
	return out
}

var comparisons = words("= == <> != < > <= >= is")

func (r *resolver) operatorType(n *node) Type {
	a := n.kids[0]
	if len(n.kids) == 1 {
		if n.op == "not" {
			return "bool"
		}
		return a.typ
	}
	b := n.kids[1]
	switch {
	case n.op == "and" || n.op == "or" || n.op == "glob" || n.op == "match" || n.op == "regexp":
		return "bool"
	case n.op == "||":
		if a.typ.isArray() {
			return a.typ
		}
		return "text"
	case n.op == "->>" || n.op == "#>>":
		return "text"
	case n.op == "->" || n.op == "#>":
		return "json"
	case comparisons[n.op] || n.op == "is distinct from":
		r.expect(a, b.typ)
		r.expect(b, a.typ)
		return "bool"
	case powers[n.op] == 0 && n.op != "&" && n.op != "|" && n.op != "<<" && n.op != ">>" && n.op != "#":
		return "bool" // ~, @> and their kind
	}
	return r.arithmetic(n.op, a, b)
}

func (r *resolver) arithmetic(op string, a, b *node) Type {
	if op == "-" {
		r.expectTime(a, b.typ)
		r.expectTime(b, a.typ)
	}
	switch {
	case a.typ.isInteger() && b.typ == "date":
		return "date"
	case a.typ == "interval" && b.typ.isTime(), a.typ.isTime() && b.typ == "interval":
		t := a.typ
		if a.typ == "interval" {
			t = b.typ
		}
		if t == "date" {
			return "timestamp"
		}
		return t
	case a.typ == "date" && b.typ == "time":
		return "timestamp"
	case a.typ == "date" && b.typ == "date" && op == "-":
		return "int4"
	case a.typ.isTime() && b.typ.isTime():
		return "interval"
	case a.typ == "date":
		r.expect(b, "int4")
		return "date"
	case a.typ.isTime():
		r.expect(b, "interval")
		return a.typ
	case a.typ == "interval" || b.typ == "interval":
		return "interval"
	}
	r.expect(a, b.typ)
	r.expect(b, a.typ)
	return common([]*node{a, b})
}
