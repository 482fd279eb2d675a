package syntax

import (
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
)

// ValidateError reports a statement that is valid SQL but not supported by SeaTunnel's transform.
type ValidateError struct {
	Text  string
	Cause *Error
}

// Error returns SeaTunnel's message for such a statement.
func (e *ValidateError) Error() string { return e.Parts().Error() }

// Parts implements advice.Structured.
func (e *ValidateError) Parts() *advice.Message {
	return onlyCause(advice.New("SQL validate failed: %s, cause: %s", e.Text, e.Cause), e.Cause)
}

// Unwrap returns the cause.
func (e *ValidateError) Unwrap() error { return e.Cause }

// ParseError reports a text that is not a valid statement.
type ParseError struct {
	Text  string
	Cause error
}

// Error returns SeaTunnel's message for such a text.
func (e *ParseError) Error() string { return e.Parts().Error() }

// Parts implements advice.Structured.
func (e *ParseError) Parts() *advice.Message {
	return onlyCause(advice.New("SQL parse failed: %s, cause: %s", e.Text, e.Cause), e.Cause)
}

// Unwrap returns the cause.
func (e *ParseError) Unwrap() error { return e.Cause }

// onlyCause leaves SeaTunnel's words to job files, because the cause says all.
func onlyCause(whole *advice.Message, cause error) *advice.Message {
	return whole.For(advice.Copy, "%s", cause).For(advice.Console, "%s", cause)
}

// View is LATERAL VIEW [OUTER] EXPLODE(x) AS name, which makes a row of each element of x.
type View struct {
	X     Expr
	Name  string
	Outer bool        // an array without elements gives one row, with null
	Reads []Reference // the names in X
}

// ParseSelect parses SELECT … FROM table [LATERAL VIEW …] [WHERE …]. Errors are *ParseError or *ValidateError.
func ParseSelect(text string) (*Select, error) {
	p, err := newParser(text)
	if err != nil {
		return nil, &ParseError{text, err}
	}
	s, err := p.selectStatement()
	if err == nil {
		return s, nil
	}
	if _, ok := err.(*ValidateError); ok {
		return nil, err
	}
	return nil, &ParseError{text, err}
}

func (p *parser) refuse(t token, format string, args ...any) error {
	return &ValidateError{p.text, ErrorAt(p.text, t.at, format, args...)}
}

func (p *parser) selectStatement() (*Select, error) {
	first := p.next()
	switch {
	case first.kind == tokenEnd:
		return nil, p.fail(first, "the query is empty; expected SELECT … FROM table [WHERE …]")
	case first.kind == tokenWord && first.upper == "WITH":
		return nil, p.refuse(first, "Unsupported SQL syntax: %s", "WITH")
	case first.kind == tokenWord && first.upper != "SELECT":
		return nil, p.refuse(first, "only SELECT statements are supported")
	case first.kind != tokenWord:
		return nil, p.fail(first, "expected SELECT, found %s", describe(first))
	}
	s := &Select{Text: p.text}
	if p.word("DISTINCT") {
		s.Distinct = true
	} else {
		p.word("ALL")
	}
	for {
		item, err := p.item()
		if err != nil {
			return nil, err
		}
		item.Reads = p.takeReferences()
		s.Items = append(s.Items, item)
		if !p.symbol(",") {
			break
		}
	}
	if p.isWord("INTO") {
		return nil, p.refuse(p.peek(), "Unsupported SQL syntax: %s", "SELECT INTO")
	}
	if err := p.expect("FROM", "after the select list"); err != nil {
		return nil, err
	}
	if err := p.from(s); err != nil {
		return nil, err
	}
	s.ViewsAt = p.peek().at
	for p.isWord("LATERAL") && p.peekAfter().upper == "VIEW" {
		v, err := p.view()
		if err != nil {
			return nil, err
		}
		v.Reads = p.takeReferences()
		s.Views = append(s.Views, v)
	}
	s.FilterAt = p.peek().at
	err := p.clauses(s)
	s.FilterReads = p.takeReferences()
	return s, err
}

// takeReferences returns the names that were read since the last call.
func (p *parser) takeReferences() []Reference {
	taken := p.references
	p.references = nil
	return taken
}

func (p *parser) item() (Item, error) {
	if p.symbol("*") {
		return Item{Star: true}, nil
	}
	if t := p.peek(); (t.kind == tokenWord || t.kind == tokenQuoted) && p.peekAfter().text == "." &&
		p.at+2 < len(p.tokens) && p.tokens[p.at+2].kind == tokenSymbol && p.tokens[p.at+2].text == "*" {
		p.at += 3
		return Item{Star: true, Table: t.text}, nil
	}
	e, err := p.expr(0)
	if err != nil {
		return Item{}, err
	}
	item := Item{Expr: e}
	named := p.word("AS")
	switch t := p.peek(); {
	case t.kind == tokenQuoted, named && (t.kind == tokenWord || t.kind == tokenText),
		t.kind == tokenWord && !isReserved(t.upper):
		p.next()
		item.Alias = t.text
	case named:
		return item, p.fail(t, "expected a name after AS, found %s", describe(t))
	}
	return item, nil
}

func (p *parser) from(s *Select) error {
	t := p.next()
	switch {
	case t.kind == tokenSymbol && t.text == "(":
		return p.refuse(t, "Unsupported SQL syntax: a sub-select in FROM")
	case t.kind != tokenQuoted && (t.kind != tokenWord || isReserved(t.upper)):
		return p.fail(t, "expected a table name after FROM, found %s", describe(t))
	}
	s.From, s.FromAt = t.text, Pos(t.at)
	if p.isSymbol(".") {
		return p.refuse(p.peek(), "a table name with its schema or database is not supported; write FROM with the plain table name")
	}
	return nil
}

func (p *parser) view() (v View, err error) {
	p.at += 2
	v.Outer = p.word("OUTER")
	if t := p.peek(); !p.word("EXPLODE") {
		return v, p.refuse(t, "LATERAL VIEW takes EXPLODE(array) AS name, found %s", describe(t))
	}
	if err := p.expect("(", "after EXPLODE"); err != nil {
		return v, err
	}
	if v.X, err = p.expr(0); err != nil {
		return v, err
	}
	if err := p.expect(")", "after the array"); err != nil {
		return v, err
	}
	if t := p.peek(); t.kind == tokenQuoted || (t.kind == tokenWord && !isReserved(t.upper)) {
		p.next() // Hive's name for the view, which a column does not need
	}
	if err := p.expect("AS", "and a column name after EXPLODE(…)"); err != nil {
		return v, err
	}
	t := p.next()
	if t.kind != tokenQuoted && (t.kind != tokenWord || isReserved(t.upper)) {
		return v, p.fail(t, "expected a column name after AS, found %s", describe(t))
	}
	v.Name = t.text
	if p.isSymbol(",") {
		return v, p.refuse(p.peek(), "EXPLODE gives one column")
	}
	return v, nil
}

// joins are the keywords that add tables to FROM.
var joins = []string{"JOIN", "INNER", "LEFT", "RIGHT", "FULL", "CROSS", "NATURAL", "OUTER"}

func (p *parser) clauses(s *Select) error {
	t := p.peek()
	if t.kind == tokenWord {
		if slices.Contains(joins, t.upper) {
			return p.refuse(t, "Unsupported SQL syntax: %s", "JOIN")
		}
	}
	if t.kind == tokenQuoted || (t.kind == tokenWord && (t.upper == "AS" || !isReserved(t.upper))) {
		return p.refuse(t, "a table alias is not supported")
	}
	if p.isSymbol(",") {
		return p.refuse(p.peek(), "Unsupported SQL syntax: %s", "several tables in FROM")
	}
	var err error
	if p.word("WHERE") {
		if s.Where, err = p.expr(0); err != nil {
			return err
		}
	}
	if p.word("HAVING") {
		if s.Having, err = p.expr(0); err != nil {
			return err
		}
	}
	p.symbol(";")
	switch t := p.peek(); {
	case t.kind == tokenEnd:
		return nil
	case t.kind == tokenWord && strings.Contains(" GROUP ORDER LIMIT OFFSET FETCH UNION EXCEPT INTERSECT MINUS FOR WINDOW ", " "+t.upper+" "):
		what := t.upper
		if what == "GROUP" || what == "ORDER" {
			what += " BY"
		}
		return p.refuse(t, "Unsupported SQL syntax: %s", what)
	default:
		return p.fail(t, "unexpected %s after the statement", describe(t))
	}
}
