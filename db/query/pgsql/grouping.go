package pgsql

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"seikan/db/query"
)

var aggregateNames = words(`count sum avg total min max group_concat string_agg array_agg bool_and bool_or every mode percentile_cont percentile_disc
	json_agg jsonb_agg json_object_agg jsonb_object_agg json_group_array json_group_object jsonb_group_array jsonb_group_object
	stddev stddev_samp stddev_pop variance var_samp var_pop`)

// grouping finds the columns of a grouped SELECT that have no single value in a group. SQLite would return that of any row.
type grouping struct {
	*resolver
	keys      map[int]bool // the identities of the expressions in GROUP BY
	relations map[*relation]bool
}

// checkGrouping refuses a resolved SELECT with an ungrouped column. after are the clauses that follow it, such as ORDER BY.
func (r *resolver) checkGrouping(s *selectTree, after []*node) {
	results, names := r.results(s)
	// resultOf returns the column of the result that a position or a name stands for, and any other expression unchanged.
	resultOf := func(n *node) *node {
		i := -1
		if n.kind == name && n.text == "" {
			i = slices.Index(names, n.op)
		}
		if t := r.tokens[n.from]; n.kind == literal && t.kind == tokenNumber {
			i = intOf(t.text) - 1
		}
		if i < 0 || i >= len(results) {
			return n
		}
		return results[i]
	}
	g := grouping{resolver: r, keys: map[int]bool{}, relations: map[*relation]bool{}}
	for _, src := range s.from {
		g.relations[src.relation] = src.catalog == "" // the catalog's tables have primary keys, which determine the other columns
	}
	outputs := slices.Clone(results)
	for _, n := range s.distinct {
		outputs = append(outputs, resultOf(n))
	}
	isGrouped := false
	for _, c := range slices.Concat(s.rest, after) {
		isGrouped = isGrouped || c.op == "group" || c.op == "having"
		for _, n := range c.kids {
			switch c.op {
			case "group":
				g.addKey(n, resultOf)
			case "order":
				outputs = append(outputs, resultOf(inner(n)))
			case "having", "window":
				outputs = append(outputs, n)
			}
		}
	}
	if !isGrouped && !slices.ContainsFunc(outputs, hasAggregate) {
		return
	}
	for _, n := range outputs {
		g.check(n, false)
	}
}

// results returns the expressions and the names of the columns of a SELECT, with * expanded.
func (r *resolver) results(s *selectTree) (results []*node, names []string) {
	for _, it := range s.items {
		if it.star {
			columns, _ := s.scope.all(it.of) // unknown columns cannot be checked
			for _, c := range columns {
				results = append(results, &node{kind: name, from: it.from, column: s.scope.find(it.of, c.name)})
				names = append(names, c.name)
			}
			continue
		}
		results = append(results, it.expr)
		names = append(names, either(it.alias != "", it.alias, label(r.tokens, it.expr)))
	}
	return results, names
}

// addKey adds an item of GROUP BY, in which a column of a table takes precedence over one of the result.
func (g grouping) addKey(n *node, resultOf func(*node) *node) {
	if n.kind == row && n.kids[0].kind != queryNode {
		for _, k := range n.kids {
			g.addKey(k, resultOf)
		}
		return
	}
	if n.column == nil || !g.relations[n.column.of] {
		n = resultOf(n)
	}
	g.keys[g.identity(n)] = true
}

func (g grouping) check(n *node, inSubquery bool) {
	if g.keys[g.identity(n)] {
		return
	}
	if isAggregate(n) && (!inSubquery || !g.readsOtherRelations(n)) {
		return
	}
	if n.kind == call && isUnknownFunction(n.op) { // it may be meant as an aggregate, and SQLite reports that it does not exist
		return
	}
	if n.kind == name && n.column != nil && n.column.of != nil && g.relations[n.column.of] {
		g.refuse(n, strings.TrimPrefix(n.column.of.alias+"."+n.column.name, "."))
	}
	if n.whole != nil && g.relations[n.whole] {
		g.refuse(n, n.whole.alias+".*")
	}
	for _, k := range operands(n) {
		g.check(k, inSubquery || n.kind == queryNode)
	}
}

// readsOtherRelations reports whether an aggregate in a subquery belongs to that subquery.
func (g grouping) readsOtherRelations(n *node) bool {
	if n.kind == name && n.column != nil {
		return !g.relations[n.column.of]
	}
	return slices.ContainsFunc(operands(n), g.readsOtherRelations)
}

func (g grouping) refuse(n *node, column string) {
	message := "column " + quote(column) + " must appear in the GROUP BY clause or be used in an aggregate function"
	panic(syntaxError{&query.Error{Code: query.BadSQL, SQLState: "42803", Message: message, Offset: g.tokens[n.from].at}})
}

// isUnknownFunction reports whether neither the dialect nor SQLite has a function.
func isUnknownFunction(name string) bool {
	if _, isOurs := functions[name]; isOurs || strings.HasPrefix(name, "pg_") {
		return false
	}
	builtIn := sqliteFunctions()
	return len(builtIn) > 0 && !builtIn[strings.ToLower(name)]
}

// sqliteFunctions returns the names of SQLite's functions, or none if it cannot list them.
var sqliteFunctions = sync.OnceValue(func() map[string]bool {
	memory, err := sql.Open("sqlite", ":memory:")
	if err != nil {
		return nil
	}
	defer func() { _ = memory.Close() }() // nothing is written
	var names string
	if memory.QueryRowContext(context.Background(), "SELECT group_concat(name, ' ') FROM pragma_function_list").Scan(&names) != nil {
		return nil
	}
	return words(names)
})

func isAggregate(n *node) bool {
	if n.kind != call || !aggregateNames[n.op] || n.windowed {
		return false
	}
	isScalar := (n.op == "min" || n.op == "max") && len(n.kids) > 1 // in SQLite
	return !isScalar
}

func hasAggregate(n *node) bool {
	return n.kind != queryNode && (isAggregate(n) || slices.ContainsFunc(operands(n), hasAggregate))
}

// operands returns the expressions directly within an expression or a query.
func operands(n *node) []*node {
	all := append(slices.Clone(n.kids), n.order, n.over)
	namesParameter := (n.kind == call && n.op == "extract") || (n.kind == operator && n.op == "=>")
	if namesParameter {
		all = all[1:]
	}
	if q := n.query; q != nil {
		for _, c := range q.with {
			all = append(all, c.body)
		}
		for _, s := range q.parts {
			for _, it := range s.items {
				all = append(all, it.expr)
			}
			for _, src := range s.from {
				all = append(all, src.body, src.call)
			}
			all = append(all, s.rest...)
		}
	}
	return slices.DeleteFunc(all, func(k *node) bool { return k == nil })
}

// identity returns a number that expressions share if they differ only in parentheses, and in how columns and casts are spelled.
func (r *resolver) identity(n *node) int {
	n = inner(n)
	if n.identity != 0 {
		return n.identity
	}
	var form strings.Builder
	switch {
	case n.kind == name && n.column != nil:
		fmt.Fprintf(&form, "%p", n.column)
	case n.kind == call && n.op == "date" && castsToDate(n):
		fmt.Fprintf(&form, "%d::date()", r.identity(n.kids[0]))
	case n.kind == cast:
		fmt.Fprintf(&form, "%d::%s(%s)", r.identity(n.kids[0]), n.typ, n.text)
	default:
		kids := n.kids
		for at := n.from; at < n.to; at++ {
			if len(kids) == 0 || kids[0].from > at {
				t := r.tokens[at]
				fmt.Fprintf(&form, "%d%q", t.kind, either(t.is("!="), "<>", t.text))
				continue
			}
			form.WriteString("(" + strconv.Itoa(r.identity(kids[0])) + ")")
			at = max(at, kids[0].to-1)
			kids = kids[1:]
		}
	}
	if r.identities[form.String()] == 0 {
		r.identities[form.String()] = len(r.identities) + 1
	}
	n.identity = r.identities[form.String()]
	return n.identity
}
