package pgsql

import "strconv"

// declare reads DECLARE name CURSOR FOR query.
func (p *parser) declare() Statement {
	name := p.identifier()
	for !p.is("for") {
		if p.now().kind == tokenEnd {
			p.unexpected("CURSOR FOR")
		}
		p.at++
	}
	p.at++
	out := translate(&parser{text: p.text, tokens: p.tokens[p.at:]}, p.session)
	out.Kind = Declare
	out.Tag = "DECLARE CURSOR"
	out.Name = name
	return out
}

// fetch reads FETCH count FROM name.
func (p *parser) fetch() Statement {
	out := Statement{Kind: Fetch, Tag: "FETCH", Count: 1}
	if !p.take("next") {
		p.take("forward")
	}
	switch t := p.now(); {
	case p.take("all"):
		out.Count = -1
	case t.kind == tokenNumber:
		n, err := strconv.Atoi(t.text)
		if err != nil || n < 0 {
			p.unexpected("a number of rows")
		}
		out.Count = n
		p.at++
	case p.is("backward"), p.is("prior"), p.is("first"), p.is("last"), p.is("absolute"), p.is("relative"), p.is("-"):
		p.fail("cursors only move forward here")
	}
	if !p.take("from") {
		p.take("in")
	}
	out.Name = p.identifier()
	if out.Name == "" || p.now().kind != tokenEnd {
		p.unexpected("the name of a cursor")
	}
	return out
}
