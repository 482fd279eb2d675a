package pgsql

// sources reads what follows FROM.
func (p *parser) sources() (out []*source) {
	p.enter()
	defer p.leave()
	for {
		out = append(out, p.source()...)
		switch {
		case p.take("on"):
			out = append(out, &source{call: p.expression(0), name: "on"})
		case p.take("using"):
			p.need("(")
			out = append(out, &source{columns: p.names(), name: "using"})
		}
		if !p.join() {
			return out
		}
	}
}

// join reads a comma or the words of a join, and reports whether there was one.
func (p *parser) join() bool {
	if p.take(",") {
		return true
	}
	from := p.at
	p.take("natural")
	for _, word := range []string{"left", "right", "full", "inner", "cross"} {
		p.take(word)
	}
	p.take("outer")
	if p.take("join") {
		return true
	}
	if p.at > from {
		p.unexpected("JOIN")
	}
	return false
}

// source reads a table, function, query or joins in parentheses.
func (p *parser) source() []*source {
	s := &source{from: p.at}
	p.take("only")
	p.take("lateral")
	switch {
	case p.is("(") && !p.queryFollows():
		p.at++
		inner := p.sources()
		p.need(")")
		return inner
	case p.take("("):
		s.body = p.query()
		p.need(")")
	default:
		begin := p.at
		s.name = p.identifier()
		if s.name == "" {
			p.unexpected("a table")
		}
		if p.take(".") {
			s.schema, s.name = s.name, p.identifier()
		}
		if p.is("(") {
			p.at = begin
			s.call = p.expression(powerUnary)
		}
	}
	s.to = p.at
	if p.take("with", "ordinality") {
		s.ordinality = true
	}
	if p.take("indexed", "by") {
		p.identifier()
	} else {
		p.take("not", "indexed")
	}
	p.sourceAlias(s)
	s.end = p.at
	return []*source{s}
}

func (p *parser) sourceAlias(s *source) {
	as := p.take("as")
	if t := p.now(); as || t.kind == tokenQuoted || (t.kind == tokenWord && !afterItem[t.text]) {
		s.alias = p.identifier()
	}
	if (s.alias == "" && !as) || !p.take("(") {
		return
	}
	// (a, b), for a function perhaps with types
	for !p.is(")") && p.now().kind != tokenEnd {
		s.columns = append(s.columns, p.identifier())
		if !p.is(",") && !p.is(")") {
			p.typeName()
		}
		if !p.take(",") {
			break
		}
	}
	p.need(")")
}

// queryFollows reports whether the parentheses that open here hold a query, perhaps one that begins with another in parentheses.
func (p *parser) queryFollows() bool {
	for at := p.at + 1; ; at++ {
		switch t := p.tokens[at]; {
		case t.is("select"), t.is("with"), t.is("values"):
			return true
		case !t.is("("):
			return false
		}
		if after := p.tokens[p.closing(at)+1]; !after.is(")") && !afterQuery[after.text] {
			return false // (SELECT ...) AS a JOIN b
		}
	}
}

var afterQuery = words("union intersect except order limit offset fetch")

// closing returns the parenthesis that closes the one at a token, or the last token but one.
func (p *parser) closing(at int) int {
	if p.closes == nil {
		p.closes = map[int]int{}
		var open []int
		for i, t := range p.tokens {
			if t.is("(") {
				open = append(open, i)
			} else if t.is(")") && len(open) > 0 {
				p.closes[open[len(open)-1]] = i
				open = open[:len(open)-1]
			}
		}
	}
	if end, ok := p.closes[at]; ok {
		return end
	}
	return len(p.tokens) - 2
}
