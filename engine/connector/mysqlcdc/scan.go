package mysqlcdc

import (
	"strings"
	"unicode/utf8"
)

// token is a word, a name, a text or a sign of a statement.
type token struct {
	kind tokenKind
	text string // without quotes
	from int    // where it begins in the statement
	to   int
}

type tokenKind uint8

const (
	end    tokenKind = iota
	word             // such as ALTER, or a name without quotes
	quoted           // `name`
	text             // 'text' or "text", which may be a name
	sign             // such as ( , . =
)

// is reports whether the token is one of some words, which are in upper case.
func (t token) is(words ...string) bool {
	if t.kind != word && t.kind != sign {
		return false
	}
	for _, w := range words {
		if strings.EqualFold(t.text, w) {
			return true
		}
	}
	return false
}

// scan splits a statement. It skips comments, but not those with a version, which the server runs.
func scan(s string) (out []token) {
	for i := 0; i < len(s); {
		from := i
		switch c := s[i]; {
		case strings.HasPrefix(s[i:], "/*!"), strings.HasPrefix(s[i:], "/*M!"):
			i += strings.IndexByte(s[i:], '!') + 1
			for i < len(s) && s[i] >= '0' && s[i] <= '9' {
				i++
			}
		case strings.HasPrefix(s[i:], "*/"):
			i += 2
		case strings.HasPrefix(s[i:], "/*"):
			i = after(s, i, "*/")
		case c == '#', strings.HasPrefix(s[i:], "--") && (i+2 == len(s) || s[i+2] <= ' '):
			i = after(s, i, "\n")
		case c <= ' ':
			i++
		case c == '`', c == '\'', c == '"':
			var t token
			t, i = scanQuoted(s, i)
			out = append(out, t)
		case wordByte(c):
			for i < len(s) && wordByte(s[i]) {
				i++
			}
			out = append(out, token{word, s[from:i], from, i})
		default:
			i++
			out = append(out, token{sign, s[from:i], from, i})
		}
	}
	return out
}

func wordByte(c byte) bool {
	return c == '_' || c == '$' || c >= '0' && c <= '9' || c|0x20 >= 'a' && c|0x20 <= 'z' || c >= utf8.RuneSelf
}

// after returns the place behind the next occurrence of what, or the end.
func after(s string, from int, what string) int {
	if at := strings.Index(s[from:], what); at >= 0 {
		return from + at + len(what)
	}
	return len(s)
}

// scanQuoted reads a name or a text. A quote in it is doubled or, in a text, behind a backslash.
func scanQuoted(s string, from int) (token, int) {
	quote := s[from]
	t := token{kind: text, from: from}
	if quote == '`' {
		t.kind = quoted
	}
	var b strings.Builder
	i := from + 1
	for ; i < len(s); i++ {
		switch {
		case s[i] == '\\' && quote != '`' && i+1 < len(s):
			i++
			if at := strings.IndexByte("0bnrtZ", s[i]); at >= 0 {
				b.WriteByte("\x00\b\n\r\t\x1a"[at])
				continue
			}
			if s[i] == '%' || s[i] == '_' { // these keep their backslash
				b.WriteByte('\\')
			}
		case s[i] == quote && i+1 < len(s) && s[i+1] == quote:
			i++
		case s[i] == quote:
			t.text, t.to = b.String(), i+1
			return t, i + 1
		}
		b.WriteByte(s[i])
	}
	t.text, t.to = b.String(), len(s)
	return t, len(s)
}

// tokens is the rest of a statement.
type tokens []token

func (t *tokens) peek() token {
	if len(*t) == 0 {
		return token{}
	}
	return (*t)[0]
}

func (t *tokens) next() token {
	out := t.peek()
	if len(*t) > 0 {
		*t = (*t)[1:]
	}
	return out
}

// skip takes the next tokens as long as they are these words.
func (t *tokens) skip(words ...string) {
	for t.peek().is(words...) {
		t.next()
	}
}

// accept takes the next token if it is one of these words.
func (t *tokens) accept(words ...string) bool {
	ok := t.peek().is(words...)
	if ok {
		t.next()
	}
	return ok
}

// list splits the tokens at commas that are not in parentheses, up to a closing one.
func (t *tokens) list() (out []tokens) {
	depth := 0
	var one tokens
	for len(*t) > 0 {
		switch c := t.peek(); {
		case c.is("("):
			depth++
		case c.is(")"):
			if depth--; depth < 0 {
				return append(out, one)
			}
		case c.is(",") && depth == 0:
			out, one = append(out, one), nil
			t.next()
			continue
		}
		one = append(one, t.next())
	}
	return append(out, one)
}
