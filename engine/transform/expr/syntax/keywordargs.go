package syntax

// The SQL standard has words between the arguments of some functions. They become ordinary calls:
//
//	TRIM([LEADING | TRAILING | BOTH] [characters] FROM s)
//	POSITION(search IN s)
//	SUBSTRING(s FROM start [FOR length])

// worded reads the arguments of these functions after the opening parenthesis, written with words or with commas.
func (p *parser) worded(at Pos, name token) (Expr, error) {
	call := &Call{Pos: at, Name: name.text}
	if p.symbol(")") {
		return call, nil
	}
	if name.upper == "TRIM" && p.trimSide(call) {
		return p.trimmed(call, nil)
	}
	min := 0
	if name.upper == "POSITION" {
		min = powerCompare // leaves IN
	}
	first, err := p.expr(min)
	if err != nil {
		return nil, err
	}
	call.Args = []Expr{first}
	switch {
	case name.upper == "TRIM" && p.isWord("FROM"):
		return p.trimmed(call, first)
	case name.upper == "POSITION" && p.word("IN"):
		return call, p.rest(call, "")
	case name.upper == "SUBSTRING" && p.word("FROM"):
		return call, p.rest(call, "FOR")
	case p.symbol(","):
		more, err := p.list(")")
		call.Args = append(call.Args, more...)
		return call, err
	}
	return call, p.expect(")", "or , in "+name.upper)
}

// rest reads the last argument, and one more if a word is before it.
func (p *parser) rest(call *Call, word string) error {
	x, err := p.expr(0)
	if err != nil {
		return err
	}
	call.Args = append(call.Args, x)
	if word != "" && p.word(word) {
		return p.rest(call, "")
	}
	return p.expect(")", "to close "+call.Name)
}

// trimSide reads LEADING, TRAILING or BOTH, unless it is the name of a column.
func (p *parser) trimSide(call *Call) bool {
	if after := p.peekAfter(); after.kind == tokenSymbol || after.kind == tokenEnd {
		return false
	}
	switch {
	case p.word("LEADING"):
		call.Name = "LTRIM"
	case p.word("TRAILING"):
		call.Name = "RTRIM"
	case !p.word("BOTH"):
		return false
	}
	return true
}

// trimmed reads the text after FROM, after the characters if they are not read yet.
func (p *parser) trimmed(call *Call, characters Expr) (Expr, error) {
	if characters == nil && !p.isWord("FROM") {
		var err error
		if characters, err = p.expr(0); err != nil {
			return nil, err
		}
	}
	if err := p.expect("FROM", "in TRIM"); err != nil {
		return nil, err
	}
	s, err := p.expr(0)
	if err != nil {
		return nil, err
	}
	call.Args = []Expr{s}
	if characters != nil {
		call.Args = append(call.Args, characters)
	}
	return call, p.expect(")", "to close TRIM")
}
