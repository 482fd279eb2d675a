package mysqlcdc

import (
	"strings"
	"unicode/utf8"

	"seikan/engine/foundation/lazyregexp"
)

// This package parses statements itself. TiDB's parser, the only maintained one in Go, rejects definitions that both servers accept (spatial
// types, invisible columns) and MariaDB's own syntax (SET STATEMENT, CREATE OR REPLACE TABLE, UUID, INET6, system versioning), so a second
// parser would still be needed. It also has 7 MB of generated source, and does not apply a statement to a table, which is most of the work.

// token is a word, a name, a text or a sign of a statement.
type token struct {
	kind tokenKind
	text string // without quotes
}

type tokenKind uint8

const (
	end    tokenKind = iota
	word             // such as ALTER, or a name without quotes
	quoted           // `name`
	text             // 'text'
	number           // without its sign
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

// syntax is how the session that sent a statement has its quotes and comments read.
type syntax struct {
	sqlMode uint64
	mariadb bool
}

var numeral = lazyregexp.New(`^(\d+\.?\d*|\.\d+)([eE][-+]?\d+)?`)

// scan splits a statement. It skips comments, but not those with a version: the server has removed the mark from those that it did not run.
func scan(s string, how syntax) (out tokens) {
	versioned := false
	for i := 0; i < len(s); {
		from := i
		switch c := s[i]; {
		case strings.HasPrefix(s[i:], "/*!"), how.mariadb && strings.HasPrefix(s[i:], "/*M!"):
			versioned = true
			i += strings.IndexByte(s[i:], '!') + 1
			for i < len(s) && s[i] >= '0' && s[i] <= '9' {
				i++
			}
		case versioned && strings.HasPrefix(s[i:], "*/"):
			i += 2
			versioned = false
		case strings.HasPrefix(s[i:], "/*"):
			i = after(s, i+2, "*/")
		case c == '#', strings.HasPrefix(s[i:], "--") && (i+2 == len(s) || s[i+2] <= ' '):
			i = after(s, i, "\n")
		case c <= ' ':
			i++
		case c == '`', c == '\'', c == '"':
			var t token
			t, i = scanQuoted(s, i, how.sqlMode)
			out = append(out, t)
		case numberLength(s, i) > 0:
			i += numberLength(s, i)
			out = append(out, token{number, s[from:i]})
		case wordByte(c):
			for i < len(s) && wordByte(s[i]) {
				i++
			}
			out = append(out, token{word, s[from:i]})
		default:
			i++
			out = append(out, token{sign, s[from:i]})
		}
	}
	return out
}

// numberLength returns the length of the number at a place, or 0. Names may begin with digits, too.
func numberLength(s string, at int) int {
	if c := s[at]; c != '.' && (c < '0' || c > '9') {
		return 0
	}
	if at > 0 && precedesName(s[at-1]) {
		return 0
	}
	n := len(numeral.FindString(s[at:]))
	if at+n < len(s) && wordByte(s[at+n]) {
		return 0
	}
	return n
}

func wordByte(c byte) bool {
	isDigit := c >= '0' && c <= '9'
	isLetter := c|0x20 >= 'a' && c|0x20 <= 'z'
	return c == '_' || c == '$' || isDigit || isLetter || c >= utf8.RuneSelf
}

// after returns the place after the next occurrence of what, or the end.
func after(s string, from int, what string) int {
	if at := strings.Index(s[from:], what); at >= 0 {
		return from + at + len(what)
	}
	return len(s)
}

// scanQuoted reads a name or a text. A quote in it is doubled or, in a text, after a backslash.
func scanQuoted(s string, from int, sqlMode uint64) (token, int) {
	quote := s[from]
	t := token{kind: text}
	if quote == '`' || (quote == '"' && sqlMode&ansiQuotes != 0) {
		t.kind = quoted
	}
	var b strings.Builder
	i := from + 1
	for ; i < len(s); i++ {
		switch {
		case s[i] == '\\' && t.kind == text && sqlMode&noBackslashEscapes == 0 && i+1 < len(s):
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
			t.text = b.String()
			return t, i + 1
		}
		b.WriteByte(s[i])
	}
	t.text = b.String()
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

// phrase takes the next tokens if they are these words, in this order.
func (t *tokens) phrase(words ...string) bool {
	for i, w := range words {
		if i >= len(*t) || !(*t)[i].is(w) {
			return false
		}
	}
	*t = (*t)[len(words):]
	return true
}

// item takes the next token, or all that is in the next parentheses.
func (t *tokens) item() tokens {
	all := *t
	for depth := 0; len(*t) > 0; {
		if c := t.next(); c.is("(") {
			depth++
		} else if c.is(")") {
			depth--
		}
		if depth <= 0 {
			break
		}
	}
	return all[:len(all)-len(*t)]
}

// until takes the tokens before the first of these words that is not in parentheses.
func (t *tokens) until(words ...string) tokens {
	all := *t
	for len(*t) > 0 && !t.peek().is(words...) {
		t.item()
	}
	return all[:len(all)-len(*t)]
}

// list takes a list in parentheses, and returns its elements. It returns nil if none follows.
func (t *tokens) list() (out []tokens) {
	if !t.accept("(") {
		return nil
	}
	for more := true; more; more = t.accept(",") {
		out = append(out, t.until(",", ")"))
	}
	t.accept(")")
	return out
}

// value takes the value of an option.
func (t *tokens) value() token {
	t.accept("=")
	first := t.peek()
	t.item()
	return first
}

// has reports whether these words follow each other somewhere.
func (t tokens) has(words ...string) bool {
	for ; len(t) > 0; t = t[1:] {
		if t.phrase(words...) {
			return true
		}
	}
	return false
}

// precedesName reports whether digits or a dot after a byte belong to a name.
func precedesName(c byte) bool { return c == '.' || c == '`' || c == '"' || wordByte(c) }
