package source

import (
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
)

// outline is the tokens of a query without those inside parentheses. The outermost parentheses remain.
type outline sqltext.Tokens

func tokensOf(d dialect.Dialect, query string) sqltext.Tokens {
	if d.Quote("a") == "`a`" {
		return sqltext.Scan(query, sqltext.MySQL)
	}
	return sqltext.Scan(query, sqltext.PostgreSQL)
}

func outlineOf(d dialect.Dialect, query string) (out outline) {
	depth := 0
	for _, t := range tokensOf(d, query) {
		if t.Is(")") {
			depth--
		}
		if depth == 0 {
			out = append(out, t)
		}
		if t.Is("(") {
			depth++
		}
	}
	return out
}

// find returns the index of the first of some keywords from an index on, or the length of o.
func (o outline) find(from int, words ...string) int {
	for from < len(o) && (!o[from].Is(words...) || (from > 0 && o[from-1].Is(".", "AS"))) {
		from++
	}
	return from
}

// readsOnly reports whether the query selects from a table and nothing else, so that it returns no row of it twice.
func (o outline) readsOnly(table string) bool {
	from := o.find(0, "FROM") + 1
	if from >= len(o) || !o[0].Is("SELECT") || o.find(1, "UNION", "INTERSECT", "EXCEPT") < len(o) {
		return false
	}
	rest := o[from:o.find(from, "WHERE", "GROUP", "ORDER", "LIMIT")]
	for len(rest) > 2 && rest[1].Is(".") {
		rest = rest[2:]
	}
	if len(rest) == 0 || !strings.EqualFold(rest[0].Name(), table) {
		return false
	}
	return len(rest) <= 2 || (len(rest) == 3 && rest[1].Is("AS")) // at most an alias follows
}

// orderBy returns the tokens of the query's ORDER BY clause, or nil, and those that follow it.
func (o outline) orderBy() (terms, rest outline) {
	from := o.find(0, "ORDER") + 2
	if from >= len(o) || !o[from-1].Is("BY") {
		return nil, nil
	}
	to := o.find(from+1, "LIMIT", "OFFSET", "FETCH", "FOR", "LOCK")
	return o[from:to], o[to:]
}

// ascendingBy reports whether the terms of an ORDER BY clause name the first of some columns, in ascending order.
func (o outline) ascendingBy(columns []orderColumn) bool {
	for _, c := range columns {
		end := o.find(0, ",")
		term := o[:end]
		if n := len(term); n > 1 && term[n-1].Is("ASC") {
			term = term[:n-1]
		}
		if len(term) != 1 || !strings.EqualFold(term[0].Name(), c.name) {
			return false
		}
		if end == len(o) {
			return true
		}
		o = o[end+1:]
	}
	return false
}
