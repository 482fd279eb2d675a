package pgsql

import "strings"

// How strongly operators bind, as in PostgreSQL.
const (
	powerOr = iota + 1
	powerAnd
	powerNot
	powerIs
	powerCompare
	powerIn
	powerOther
	powerAdd
	powerMultiply
	powerPower
	powerZone
	powerCollate
	powerUnary
	powerSubscript
)

func words(list string) map[string]bool {
	out := map[string]bool{}
	for w := range strings.FieldsSeq(list) {
		out[w] = true
	}
	return out
}

var powers = map[string]int{
	"or": powerOr, "and": powerAnd, "is": powerIs, "isnull": powerIs, "notnull": powerIs,
	"=": powerCompare, "==": powerCompare, "<": powerCompare, ">": powerCompare, "<=": powerCompare, ">=": powerCompare, "<>": powerCompare, "!=": powerCompare,
	"between": powerIn, "in": powerIn, "like": powerIn, "ilike": powerIn, "similar": powerIn, "glob": powerIn, "match": powerIn, "regexp": powerIn,
	"+": powerAdd, "-": powerAdd, "*": powerMultiply, "/": powerMultiply, "%": powerMultiply, "^": powerPower,
	"at": powerZone, "collate": powerCollate, "[": powerSubscript, ".": powerSubscript, "::": powerSubscript, "operator": powerOther,
}

// power returns how strongly the next operator binds, 0 if the expression is over.
func (p *parser) power() int {
	t := p.now()
	if t.kind != tokenWord && t.kind != tokenOther {
		return 0
	}
	if n := powers[t.text]; n > 0 {
		if t.text == "operator" && !p.ahead(1).is("(") {
			return 0
		}
		if t.text == "at" && !(p.ahead(1).is("time") && p.ahead(2).is("zone")) {
			return 0
		}
		return n
	}
	switch {
	case t.text == "not": // NOT IN and its kind; SQLite also has x NOT NULL
		if p.ahead(1).is("null") {
			return powerIs
		}
		if powers[p.ahead(1).text] == powerIn {
			return powerIn
		}
	case t.kind == tokenOther && !strings.ContainsAny(t.text, "(),.;:]{}\\") && t.text < "\x7f":
		return powerOther
	}
	return 0
}

// expression reads an expression whose operators bind more strongly than least.
func (p *parser) expression(least int) *node {
	p.enter()
	defer p.leave()
	left := p.prefix()
	for steps := 0; ; steps++ {
		power := p.power()
		if power <= least {
			return left
		}
		if steps > maxOperators {
			p.fail("the expression has more than %d operators in a row", maxOperators)
		}
		left = p.infix(left, power)
	}
}

// maxOperators keeps the tree of a long expression within what the stack holds. SQLite allows a depth of 1000.
const maxOperators = 1000

func (p *parser) list() (out []*node) {
	for {
		out = append(out, p.expression(0))
		if !p.take(",") {
			return out
		}
	}
}

func (p *parser) prefix() *node {
	from, t := p.at, p.now()
	switch {
	case t.is("not"):
		p.at++
		return p.done(&node{from: from, op: "not", kind: operator, kids: []*node{p.expression(powerNot)}})
	case t.is("-") || t.is("+") || t.is("~") || t.is("@"):
		p.at++
		return p.done(&node{from: from, op: t.text, kind: operator, kids: []*node{p.expression(powerUnary - 1)}})
	}
	return p.primary()
}

func (p *parser) done(n *node) *node {
	n.to = p.at
	return n
}

func (p *parser) infix(left *node, power int) *node {
	n := &node{kind: operator, from: left.from, kids: []*node{left}}
	n.not = p.take("not")
	t := p.now()
	n.op = t.text
	p.at++
	switch n.op {
	case "::":
		n.kind, n.typ = cast, p.typeName()
		n.text = p.size
	case "[":
		n.kind = subscript
		n.kids = append(n.kids, p.expression(0))
		if p.take(":") {
			p.fail("slices of arrays are not supported: ask for one element")
		}
		p.need("]")
	case ".":
		n.kind, n.op = member, p.identifier()
		if left.kind != row || n.op == "" {
			p.at--
			p.unexpected("an operator")
		}
	case "collate":
		n.kind = collated
		n.text = p.identifier()
		if p.take(".") {
			n.text = p.identifier()
		}
	case "at":
		n.kind = atZone
		p.at += 2
		n.kids = append(n.kids, p.expression(powerZone))
	case "isnull", "notnull", "null":
		n.kind = other
	case "is":
		n.not = p.take("not")
		if p.take("distinct", "from") {
			n.op = "is distinct from"
		}
		n.kids = append(n.kids, p.expression(powerIs))
	case "between":
		n.kind = between
		if !p.take("symmetric") {
			p.take("asymmetric")
		}
		n.kids = append(n.kids, p.expression(powerIn))
		if !p.take("and") {
			p.unexpected("AND")
		}
		n.kids = append(n.kids, p.expression(powerIn))
	case "in":
		p.in(n)
	case "like", "ilike", "similar":
		n.kind = matching
		if n.op == "similar" && !p.take("to") {
			p.unexpected("TO")
		}
		p.right(n, powerIn)
		if n.kind == matching && p.take("escape") {
			n.kids = append(n.kids, p.expression(powerIn))
		}
	case "operator":
		p.need("(")
		for p.now().kind == tokenWord {
			p.at++
			p.need(".")
		}
		n.op = p.now().text
		p.at++
		p.need(")")
		p.right(n, powerOther)
	default:
		p.right(n, power)
	}
	return p.done(n)
}

// right reads the right side of an operator, which may be ANY (...) or ALL (...).
func (p *parser) right(n *node, power int) {
	all := p.is("all", "(")
	if !all && !p.is("any", "(") && !p.is("some", "(") {
		n.kids = append(n.kids, p.expression(power))
		return
	}
	n.kind, n.text = anyOf, "any"
	if all {
		n.text = "all"
	}
	p.at += 2
	if p.is("select") || p.is("with") || p.is("values") {
		n.kids = append(n.kids, p.query())
	} else {
		n.kids = append(n.kids, p.expression(0))
	}
	p.need(")")
}

func (p *parser) in(n *node) {
	n.kind = in
	query := p.is("(") && p.queryFollows()
	if !p.take("(") { // SQLite: IN table
		n.kids = append(n.kids, p.expression(powerIn))
		return
	}
	if query {
		n.kids = append(n.kids, p.query())
	} else if !p.is(")") {
		n.kids = append(n.kids, p.list()...)
	}
	p.need(")")
}
