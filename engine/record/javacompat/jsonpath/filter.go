package jsonpath

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/ohler55/ojg/jp"

	"seikan/engine/record/textvalue"
)

// flagged matches regular expressions with flags, which Jayway has after the closing slash.
var flagged = regexp.MustCompile(`=~\s*/((?:[^/\\]|\\.)*)/([a-zA-Z]*)`)

// notIn matches Jayway's operator nin, "not in".
var notIn = regexp.MustCompile(`(@[^\s()]*)\s+nin\s+(\[[^\]]*\])`)

// filter parses [?(…)]. The condition is evaluated by ojg, after converting Jayway's syntax.
func (p *pathParser) filter() (step, error) {
	start, depth := p.at, 0
	for ; p.at < len(p.text); p.at++ {
		switch c := p.text[p.at]; c {
		case '\'', '"', '/':
			for p.at++; p.at < len(p.text) && p.text[p.at] != c; p.at++ {
				if p.text[p.at] == '\\' {
					p.at++
				}
			}
		case '$':
			return step{}, p.fail("a filter of @ only: the whole document cannot be referenced here")
		case '[', '(':
			depth++
		case ')':
			depth--
		case ']':
			depth--
			if depth >= 0 {
				continue
			}
			text := p.text[start:p.at]
			p.at++
			return p.compile(text)
		}
	}
	p.at = start
	return step{}, p.fail("a filter that ends in ]")
}

func (p *pathParser) compile(text string) (s step, err error) {
	text = flagged.ReplaceAllStringFunc(text, func(m string) string {
		parts := flagged.FindStringSubmatch(m)
		if parts[2] == "" {
			return m
		}
		return "=~ /(?" + strings.ToLower(parts[2]) + ")" + parts[1] + "/"
	})
	text = notIn.ReplaceAllString(text, "!($1 in $2)")
	if s.filter, err = jp.NewFilter("[" + text + "]"); err != nil {
		return s, p.fail("a filter of ==, !=, <, <=, >, >=, =~, in, nin, empty, &&, ||, ! in place of %q (%v)", text, err)
	}
	return s, nil
}

// decode converts checked JSON to Go values for filters.
func decode(raw []byte) any {
	switch raw[0] {
	case '{':
		out := map[string]any{}
		members(raw, func(key, v []byte) bool {
			out[text(key)] = decode(v)
			return true
		})
		return out
	case '[':
		out := []any{}
		elements(raw, func(v []byte) bool {
			out = append(out, decode(v))
			return true
		})
		return out
	case '"':
		return text(raw)
	case 't':
		return true
	case 'f':
		return false
	case 'n':
		return nil
	}
	if n, err := strconv.ParseInt(string(raw), 10, 64); err == nil {
		return n
	}
	f, _ := strconv.ParseFloat(string(raw), 64) // a number out of range becomes infinite, which compares correctly
	return f
}

// text returns the value of a checked JSON string.
func text(raw []byte) string {
	out, err := textvalue.UnescapeJSON(nil, raw[1:len(raw)-1])
	if err != nil { // for example a lone surrogate: compare the text as written
		return string(raw[1 : len(raw)-1])
	}
	return string(out)
}
