package pgsql

import "strings"

// CopyFormat is how COPY writes rows.
type CopyFormat struct {
	CSV, Header      bool
	Delimiter, Quote byte
	Escape           byte // in front of a quote
	Null             string
	Force            bool // quote every value except NULL
}

const copyUsage = "only COPY (SELECT ...) TO STDOUT and COPY view TO STDOUT are supported"

// copy reads COPY (query) TO STDOUT and COPY view (columns) TO STDOUT.
func (p *parser) copy() Statement {
	from, depth := p.at, 0
	for !p.is("to") || depth > 0 {
		switch {
		case p.now().kind == tokenEnd:
			p.fail(copyUsage)
		case p.is("("):
			depth++
		case p.is(")"):
			depth--
		}
		p.at++
	}
	to := p.at
	if !p.take("to", "stdout") {
		p.fail(copyUsage)
	}
	end := p.tokens[to]
	var out Statement
	if p.tokens[from].is("(") && p.tokens[to-1].is(")") {
		out = translate(&parser{text: p.text, tokens: append(p.tokens[from+1:to-1:to-1], token{kind: tokenEnd, at: end.at, end: end.at})}, p.session)
	} else {
		out = p.copyView(from, to)
	}
	out.Kind = Copy
	out.Tag = "COPY"
	out.Copy = p.copyFormat()
	return out
}

// copyView translates what COPY has between two tokens: a view with or without columns.
func (p *parser) copyView(from, to int) Statement {
	view := p.text[p.tokens[from].at:p.tokens[to-1].end]
	columns := "*"
	for i := from; i < to; i++ {
		if p.tokens[i].is("(") {
			columns = strings.TrimSuffix(p.text[p.tokens[i].end:p.tokens[to-1].end], ")")
			view = p.text[p.tokens[from].at:p.tokens[i].at]
			break
		}
	}
	out, err := Parse("SELECT "+columns+" FROM "+view, p.session)
	if err != nil || len(out) != 1 {
		p.at = from
		p.fail(copyUsage)
	}
	out[0].marks = []mark{} // its positions are not those of the text
	return out[0]
}

// copyFormat reads the options, in the old form (CSV HEADER) or the new one (FORMAT csv, HEADER true).
func (p *parser) copyFormat() CopyFormat {
	f := CopyFormat{Delimiter: '\t', Quote: '"', Null: `\N`}
	delimited, null := false, false
	p.take("with")
	for p.now().kind != tokenEnd {
		switch {
		case p.take("("), p.take(")"), p.take(","), p.take("format"):
		case p.take("csv"):
			f.CSV = true
		case p.take("text"):
		case p.take("header"):
			f.Header = !p.take("false") && !p.take("off")
			_ = p.take("true") || p.take("on") || p.take("match")
		case p.take("delimiter"):
			f.Delimiter, delimited = p.character(), true
		case p.take("quote"):
			f.Quote = p.character()
		case p.take("escape"):
			f.Escape = p.character()
		case p.take("null"):
			p.take("as")
			if p.now().kind != tokenString {
				p.unexpected("a string")
			}
			f.Null, null = p.now().text, true
			p.at++
		case p.take("force_quote", "*"), p.take("force", "quote", "*"):
			f.Force = true
		case p.take("encoding"):
			p.at++
		case p.is("binary"):
			p.fail("COPY cannot write the binary format here: use FORMAT csv or text")
		default:
			p.unexpected("an option of COPY: FORMAT, HEADER, DELIMITER, NULL, QUOTE, ESCAPE or FORCE_QUOTE *")
		}
	}
	if f.CSV && !delimited {
		f.Delimiter = ','
	}
	if f.CSV && !null {
		f.Null = ""
	}
	if f.Escape == 0 {
		f.Escape = f.Quote
	}
	return f
}

// character reads a string of one character.
func (p *parser) character() byte {
	p.take("as")
	t := p.now()
	if t.kind != tokenString || len(t.text) != 1 {
		p.unexpected("a string of one character")
	}
	p.at++
	return t.text[0]
}
