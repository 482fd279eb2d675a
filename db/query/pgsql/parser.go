package pgsql

import (
	"fmt"
	"strings"

	"seikan/db/query"
)

// parser reads a query. It knows only as much of SQL as is needed to find what must be translated.
type parser struct {
	text    string
	tokens  []token
	at      int
	depth   int
	closes  map[int]int // parentheses
	size    string      // the last number in the parentheses of the last type
	session Session
}

// maxDepth is how deep expressions and queries may be nested.
const maxDepth = 200

func (p *parser) now() token        { return p.tokens[p.at] }
func (p *parser) ahead(n int) token { return p.tokens[min(p.at+n, len(p.tokens)-1)] }

// is reports whether the next tokens are these words or marks.
func (p *parser) is(words ...string) bool {
	for i, w := range words {
		if !p.ahead(i).is(w) {
			return false
		}
	}
	return true
}

// take skips these words or marks if they come next.
func (p *parser) take(words ...string) bool {
	if p.is(words...) {
		p.at += len(words)
		return true
	}
	return false
}

// syntaxError ends the parsing. Parse recovers it.
type syntaxError struct{ err *query.Error }

func (p *parser) fail(format string, args ...any) {
	panic(syntaxError{bad(p.now().at, fmt.Sprintf(format, args...))})
}

// unexpected says what was found instead of what.
func (p *parser) unexpected(what string) {
	if t := p.now(); t.kind != tokenEnd {
		p.fail("syntax error at or near %q: expected %s", p.text[t.at:t.end], what)
	}
	p.fail("syntax error at the end: expected %s", what)
}

func (p *parser) need(mark string) {
	if !p.take(mark) {
		p.unexpected(mark)
	}
}

func (p *parser) enter() {
	p.depth++
	if p.depth > maxDepth {
		p.fail("the statement is nested more than %d levels deep", maxDepth)
	}
}

func (p *parser) leave() { p.depth-- }

// identifier reads a name, "" if there is none.
func (p *parser) identifier() string {
	if t := p.now(); t.kind == tokenQuoted || t.kind == tokenWord {
		p.at++
		return t.text
	}
	return ""
}

// query reads a query without parentheses around it.
func (p *parser) query() *node {
	p.enter()
	defer p.leave()
	n := &node{kind: queryNode, from: p.at, query: &queryTree{}}
	q := n.query
	if p.take("with") {
		p.take("recursive")
		for {
			q.with = append(q.with, p.cte())
			if !p.take(",") {
				break
			}
		}
	}
	for {
		q.parts = append(q.parts, p.part())
		if !p.take("union") && !p.take("intersect") && !p.take("except") {
			break
		}
		if !p.take("all") {
			p.take("distinct")
		}
	}
	q.rest = p.clauses("order", "limit", "offset", "fetch", "for")
	n.to = p.at
	return n
}

func (p *parser) cte() cte {
	c := cte{name: p.identifier()}
	if p.take("(") {
		c.columns = p.names()
	}
	if !p.take("as") {
		p.unexpected("AS")
	}
	p.take("not")
	p.take("materialized")
	p.need("(")
	c.body = p.query()
	p.need(")")
	return c
}

func (p *parser) names() (out []string) {
	for {
		out = append(out, p.identifier())
		if !p.take(",") {
			break
		}
	}
	p.need(")")
	return out
}

// part reads a SELECT or VALUES.
func (p *parser) part() *selectTree {
	s := &selectTree{node: &node{from: p.at}}
	defer func() { s.node.to = p.at }()
	switch {
	case p.is("("):
		// (SELECT ...) UNION ...
		p.at++
		n := p.query()
		p.need(")")
		s.from = []*source{{from: n.from - 1, to: p.at, end: p.at, body: n}}
		s.items = []item{{star: true}}
		s.node.kind = row
		return s
	case p.take("table"):
		s.node.kind = row
		s.from = p.source()
		s.items = []item{{star: true}}
		return s
	case p.take("values"):
		s.values = true
		for {
			p.need("(")
			for _, e := range p.list() {
				s.items = append(s.items, item{expr: e})
			}
			p.need(")")
			if !p.take(",") {
				return s
			}
		}
	case !p.take("select"):
		p.unexpected("SELECT")
	}
	if p.take("distinct") {
		s.onFrom = p.at
		if p.take("on") {
			p.need("(")
			s.distinct = p.list()
			p.need(")")
			s.onTo = p.at
		}
	} else {
		p.take("all")
	}
	for !p.selectEnds() {
		s.items = append(s.items, p.item())
		if !p.take(",") {
			break
		}
	}
	if p.take("from") {
		s.from = p.sources()
	}
	s.rest = p.clauses("where", "group", "having", "window")
	return s
}

// selectEnds reports whether a list of columns is over, which may be empty.
func (p *parser) selectEnds() bool {
	return p.now().kind == tokenEnd || p.is("from") || p.is(")") || p.is("where") || p.is("union")
}

func (p *parser) item() item {
	from := p.at
	if p.take("*") {
		return item{star: true, from: from, end: p.at}
	}
	if p.ahead(1).is(".") && p.ahead(2).is("*") {
		of := p.identifier()
		p.at += 2
		return item{star: true, of: of, from: from, end: p.at}
	}
	out := item{from: from, expr: p.expression(0)}
	if p.take("as") {
		out.alias = p.label()
		if out.alias == "" {
			p.unexpected("a name")
		}
	} else if t := p.now(); t.kind == tokenQuoted || (t.kind == tokenWord && !afterItem[t.text]) {
		out.alias = p.label()
	}
	out.end = p.at
	return out
}

// label reads a name for a column. SQLite also takes a string.
func (p *parser) label() string {
	if t := p.now(); t.kind == tokenString {
		p.at++
		return t.text
	}
	return p.identifier()
}

// afterItem are the words that cannot be the name of a column without AS, or that of a table.
var afterItem = words("from where group having window union intersect except order limit offset fetch for on using join left right full inner cross natural outer and or not is in as then else end when tablesample indexed lateral")

// clauses reads clauses that begin with one of these words, as nodes with their expressions.
func (p *parser) clauses(begin ...string) (out []*node) {
	for {
		found := false
		for _, word := range begin {
			if p.is(word) {
				found = true
			}
		}
		if !found {
			return out
		}
		out = append(out, p.clause())
	}
}

func (p *parser) clause() *node {
	n := &node{kind: clause, from: p.at, op: p.now().text}
	p.at++
	p.take("by")
	if n.op == "for" { // FOR UPDATE and its kind
		for p.now().kind == tokenWord {
			p.at++
		}
		n.to = p.at
		return n
	}
	for {
		switch {
		case n.op == "fetch":
			if !p.take("first") {
				p.take("next")
			}
			if !p.is("row") && !p.is("rows") {
				n.kids = append(n.kids, p.expression(powerCompare))
			}
		case n.op == "window":
			p.identifier()
			p.need("as")
			n.kids = append(n.kids, p.window())
		case n.op == "limit" && p.take("all"):
		case n.op == "group" && (p.is("rollup", "(") || p.is("cube", "(") || p.is("grouping", "sets")):
			p.fail("GROUP BY %s is not supported: join a query for each grouping by UNION ALL", strings.ToUpper(p.now().text))
		default:
			n.kids = append(n.kids, p.expression(0))
		}
		p.afterOrder()
		if !p.take(",") {
			break
		}
	}
	n.to = p.at
	return n
}

// afterOrder reads what may follow an expression in ORDER BY, OFFSET and FETCH.
func (p *parser) afterOrder() {
	for _, word := range []string{"asc", "desc", "row", "rows", "only"} {
		p.take(word)
	}
	if p.take("nulls") && !p.take("first") {
		p.take("last")
	}
}
