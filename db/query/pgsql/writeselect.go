package pgsql

import "strconv"

// part writes a SELECT or VALUES. more writes columns after the others.
func (w *writer) part(s *selectTree, more func()) {
	if s.node.kind == row { // (SELECT ...) UNION, or TABLE x: SQLite has neither
		w.copyTo(s.node.from)
		w.gap()
		w.put("SELECT * FROM ")
		w.next, w.begins = s.from[0].from, true
	}
	if len(s.distinct) > 0 {
		w.copyTo(s.onFrom - 1)
		w.next = s.onTo
	}
	top := w.top
	w.top = false
	defer func() { w.top = top }()
	for _, it := range s.items {
		w.item(s, it, top)
	}
	if more != nil {
		more()
	}
	for _, src := range s.from {
		w.source(src)
	}
	for i, call := range s.rows {
		if i > 0 && !onlyCatalog(s.from) { // whose arrays are empty
			w.refuse(call, "only one function that returns rows is supported among the columns of SELECT: write them in FROM")
		}
		w.put(either(len(s.from)+i > 0, ", ", " FROM "))
		next := w.next
		w.tableFunction(&source{call: call})
		w.next, w.begins = next, false
		w.put(" AS ", identifier(call.column.of.alias))
	}
	for _, c := range s.rest {
		w.kid(c)
	}
	w.copyTo(s.node.to)
}

func (w *writer) item(s *selectTree, it item, top bool) {
	if it.star {
		w.star(s, it)
		return
	}
	if t := it.expr.typ; top && (t == "regclass" || t == "regtype") { // shown by their names
		w.copyTo(it.expr.from)
		w.gap()
		w.asText(it.expr)
	} else {
		w.kid(it.expr)
	}
	alias := it.alias
	if alias == "" && !s.values && !w.namesItself(it.expr) {
		alias = label(w.tokens, it.expr)
	}
	if alias != "" {
		w.put(" AS ", identifier(alias))
		w.next = it.end
	}
}

// star writes * with the columns that it stands for if a function is among the relations: SQLite's have more columns.
func (w *writer) star(s *selectTree, it item) {
	function := false
	for _, r := range s.scope.relations {
		if (it.of == "" || r.alias == it.of) && len(r.columns) > 0 && r.columns[0].sql != "" {
			function = true
		}
	}
	if _, known := s.scope.all(it.of); !function || !known || it.end == 0 {
		if it.end > 0 {
			w.copyTo(it.end)
		}
		return
	}
	w.copyTo(it.from)
	w.gap()
	first, seen := true, map[string]bool{}
	for _, r := range s.scope.relations {
		for _, c := range r.columns {
			ofOtherRelation := it.of != "" && r.alias != it.of
			isRepeated := it.of == "" && s.scope.joined[c.name] && seen[c.name]
			if ofOtherRelation || isRepeated {
				continue
			}
			seen[c.name] = true
			if !first {
				w.put(", ")
			}
			first = false
			w.column(&c)
			w.put(" AS ", identifier(c.name))
		}
	}
	w.next, w.begins = it.end, false
}

// ordinality is the column of WITH ORDINALITY.
const ordinality = "key + 1"

// column writes a column with its relation.
func (w *writer) column(c *column) {
	switch {
	case c.sql == "":
		w.put(identifier(c.of.alias), ".", identifier(c.name))
	case c.sql == ordinality:
		w.put("(", identifier(c.of.alias), ".key + 1)")
	default:
		w.put(identifier(c.of.alias), ".", c.sql)
	}
}

// onlyCatalog reports whether a query reads the catalog and nothing else.
func onlyCatalog(from []*source) bool {
	for _, s := range from {
		if s.relation != nil && s.catalog == "" {
			return false
		}
	}
	return len(from) > 0
}

// distinctOn writes SELECT DISTINCT ON (a) ... ORDER BY a, b: the first row for each a.
func (w *writer) distinctOn(q *queryTree) {
	s := q.parts[0]
	if len(q.parts) > 1 || !q.known {
		w.refuse(&node{from: s.onFrom}, "DISTINCT ON is only supported in a query without UNION whose columns are known")
	}
	var order *node
	for _, c := range q.rest {
		if c.op == "order" {
			order = c
		}
	}
	w.put("SELECT ")
	seen := map[string]bool{}
	for i, c := range q.result {
		if seen[c.name] {
			w.refuse(&node{from: s.onFrom}, "DISTINCT ON needs columns with different names: name them with AS")
		}
		seen[c.name] = true
		if i > 0 {
			w.put(", ")
		}
		w.put(identifier(c.name))
	}
	w.put(" FROM (")
	w.part(s, func() {
		next, begins := w.next, w.begins
		w.put(", row_number() OVER (PARTITION BY ")
		for i, k := range s.distinct {
			if i > 0 {
				w.put(", ")
			}
			w.node(w.meant(s, k))
		}
		w.orderIn(s, order)
		w.put(`) AS "row within", row_number() OVER (`)
		w.orderIn(s, order)
		w.put(`) AS "row of all"`)
		w.next, w.begins = next, begins
	})
	w.put(`) WHERE "row within" = 1 ORDER BY "row of all"`)
	rest := *q
	rest.rest = nil
	for _, c := range q.rest {
		if c.op != "order" {
			rest.rest = append(rest.rest, c)
		}
	}
	w.rest(&rest)
}

// orderIn writes an ORDER BY of the query in a window.
func (w *writer) orderIn(s *selectTree, order *node) {
	if order == nil {
		return
	}
	w.put(" ORDER BY ")
	for i, k := range order.kids {
		if i > 0 {
			w.put(", ")
		}
		w.node(w.meant(s, k))
		end := order.to
		if i+1 < len(order.kids) {
			end = order.kids[i+1].from - 1
		}
		w.next, w.begins = k.to, false
		w.copyTo(end) // DESC NULLS LAST
	}
}

// meant returns what a number or an alias in ORDER BY stands for.
func (w *writer) meant(s *selectTree, n *node) *node {
	for i, it := range s.items {
		if it.star {
			return n
		}
		t := w.tokens[n.from]
		byPosition := n.kind == literal && t.kind == tokenNumber && t.text == strconv.Itoa(i+1)
		byAlias := n.kind == name && n.text == "" && it.alias == n.op
		if byPosition || byAlias {
			return it.expr
		}
	}
	return n
}

// order writes ORDER BY. A time is ordered by its column in milliseconds, which has an index.
func (w *writer) order(q *queryTree, n *node) {
	s := q.parts[0]
	simple := len(q.parts) == 1 && s.onFrom == 0
	for _, c := range s.rest {
		simple = simple && c.op != "group"
	}
	for _, k := range n.kids {
		if simple && k.kind == name && hasMillis(k) && w.meant(s, k) == k {
			w.copyTo(k.from)
			w.gap()
			w.millis(k)
			w.next, w.begins = k.to, false
		} else {
			w.kid(k)
		}
	}
	w.copyTo(n.to)
}

// clause writes GROUP BY and its kind. GROUP BY (a, b) is GROUP BY a, b.
func (w *writer) clause(n *node) {
	for _, k := range n.kids {
		if n.op == "group" && k.kind == row && len(k.kids) > 1 {
			w.copyTo(k.from)
			w.gap()
			w.list(k.kids)
			w.next, w.begins = k.to, false
		} else {
			w.kid(k)
		}
	}
	w.copyTo(n.to)
}
