package pgsql

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"seikan/db/query"
)

type tokenKind uint8

const (
	tokenEnd    tokenKind = iota
	tokenWord             // a name or keyword; text is in lower case
	tokenQuoted           // a name in double quotes
	tokenString           // text is its value
	tokenNumber
	tokenParam // text is its number, "" for ?
	tokenOther // an operator or punctuation mark
)

type token struct {
	kind    tokenKind
	at, end int // in the text, in bytes
	text    string
	plain   bool // SQLite reads it as it stands
}

func (t token) is(text string) bool {
	return t.text == text && (t.kind == tokenWord || t.kind == tokenOther)
}

// operators of more than one character, longest first.
var operators = []string{"!~~*", "!~~", "~~*", "!~*", "->>", "#>>", "<=>", "::", "||", "->", "#>", "@>", "<@", "&&", "!~", "~~", "~*", "<=", ">=", "<>", "!=", "==", "<<", ">>", ":=", "=>"}

func bad(at int, message string) *query.Error {
	return &query.Error{Code: query.BadSQL, Message: message, Offset: at}
}

// lex splits a text into tokens. The last one is a tokenEnd.
func lex(s string) ([]token, error) {
	out := make([]token, 0, len(s)/4+2)
	for i := 0; ; {
		i = skipSpace(s, i)
		if i < 0 {
			return nil, bad(len(s), "a comment that begins with /* is not closed")
		}
		if i == len(s) {
			return append(out, token{kind: tokenEnd, at: i, end: i}), nil
		}
		t, err := next(s, i)
		if err != nil {
			return nil, err
		}
		out = append(out, t)
		i = t.end
	}
}

// skipSpace returns where the next token begins, -1 if a comment does not end.
func skipSpace(s string, i int) int {
	for i < len(s) {
		switch {
		case strings.IndexByte(" \t\r\n\f\v", s[i]) >= 0:
			i++
		case strings.HasPrefix(s[i:], "--"):
			for i < len(s) && s[i] != '\n' {
				i++
			}
		case strings.HasPrefix(s[i:], "/*"): // they nest
			depth := 1
			for i += 2; depth > 0; {
				switch {
				case i >= len(s):
					return -1
				case strings.HasPrefix(s[i:], "/*"):
					depth++
					i += 2
				case strings.HasPrefix(s[i:], "*/"):
					depth--
					i += 2
				default:
					i++
				}
			}
		default:
			return i
		}
	}
	return i
}

func next(s string, i int) (token, error) {
	c, t := s[i], token{at: i, plain: true}
	follows := func(b byte) bool { return i+1 < len(s) && s[i+1] == b }
	switch {
	case c == '\'':
		return quoted(s, i, i, '\'', tokenString)
	case c == '"':
		return quoted(s, i, i, '"', tokenQuoted)
	case (c == 'e' || c == 'E') && follows('\''):
		return escaped(s, i)
	case strings.IndexByte("xXbBnN", c) >= 0 && follows('\''):
		t, err := quoted(s, i, i+1, '\'', tokenString)
		t.plain = c == 'x' || c == 'X'
		return t, err
	case c == '$' && i+1 < len(s) && isDigit(s[i+1]):
		t.kind, t.end = tokenParam, i+1
		for t.end < len(s) && isDigit(s[t.end]) {
			t.end++
		}
		t.text = s[i+1 : t.end]
		if n, err := strconv.Atoi(t.text); err != nil || n < 1 || n > maxParams {
			return t, bad(i, "parameters are numbered from $1 to $"+strconv.Itoa(maxParams))
		}
		return t, nil
	case c == '$':
		return dollarQuoted(s, i)
	case isDigit(c) || (c == '.' && i+1 < len(s) && isDigit(s[i+1])):
		t.kind, t.end = tokenNumber, numberEnd(s, i)
		t.text = s[i:t.end]
		return t, nil
	case isWord(c):
		t.end = i
		for t.end < len(s) && (isWord(s[t.end]) || isDigit(s[t.end]) || s[t.end] == '$') {
			t.end++
		}
		t.kind, t.text = tokenWord, strings.ToLower(s[i:t.end])
		return t, nil
	case c == '?':
		t.kind, t.end = tokenParam, i+1
		return t, nil
	}
	t.kind = tokenOther
	for _, op := range operators {
		if strings.HasPrefix(s[i:], op) {
			t.end, t.text = i+len(op), op
			return t, nil
		}
	}
	_, size := utf8.DecodeRuneInString(s[i:])
	t.end = i + size
	t.text = s[i:t.end]
	return t, nil
}

// maxParams is how many parameters a message of the protocol can have.
const maxParams = 65535

func isDigit(c byte) bool { return c >= '0' && c <= '9' }
func isWord(c byte) bool {
	isLetter := (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z')
	return isLetter || c == '_' || c >= utf8.RuneSelf
}

func numberEnd(s string, i int) int {
	if len(s) > i+1 && s[i] == '0' && (s[i+1] == 'x' || s[i+1] == 'X') {
		for i += 2; i < len(s) && (isDigit(s[i]) || (s[i]|0x20 >= 'a' && s[i]|0x20 <= 'f')); i++ {
		}
		return i
	}
	digits := func() {
		for i < len(s) && (isDigit(s[i]) || s[i] == '_') {
			i++
		}
	}
	digits()
	if i < len(s) && s[i] == '.' {
		i++
		digits()
	}
	if i < len(s) && s[i]|0x20 == 'e' {
		j := i + 1
		if j < len(s) && (s[j] == '+' || s[j] == '-') {
			j++
		}
		if j < len(s) && isDigit(s[j]) {
			i = j
			digits()
		}
	}
	return i
}

// quoted reads a token whose quotes are doubled within it.
func quoted(s string, at, i int, quote byte, kind tokenKind) (token, error) {
	var b strings.Builder
	for i++; i < len(s); i++ {
		if s[i] != quote {
			b.WriteByte(s[i])
			continue
		}
		i++
		if i == len(s) || s[i] != quote {
			return token{kind: kind, at: at, end: i, text: b.String(), plain: true}, nil
		}
		b.WriteByte(quote)
	}
	return token{}, bad(at, "unterminated quoted string: a quote ("+string(quote)+") is missing")
}

// escaped reads a string such as E'a\tb'.
func escaped(s string, at int) (token, error) {
	var b strings.Builder
	for i := at + 2; i < len(s); i++ {
		switch {
		case s[i] == '\'' && i+1 < len(s) && s[i+1] == '\'':
			b.WriteByte('\'')
			i++
		case s[i] == '\'':
			return token{kind: tokenString, at: at, end: i + 1, text: b.String()}, nil
		case s[i] == '\\' && i+1 < len(s):
			i++
			i += escape(&b, s[i:]) - 1
		default:
			b.WriteByte(s[i])
		}
	}
	return token{}, bad(at, "unterminated quoted string: a quote (') is missing")
}

// escape writes what stands for an escape sequence, and returns its length without the backslash.
func escape(b *strings.Builder, s string) int {
	if at := strings.IndexByte("bfnrt", s[0]); at >= 0 {
		b.WriteByte("\b\f\n\r\t"[at])
		return 1
	}
	from := 1
	most := map[byte]int{'x': 2, 'u': 4, 'U': 8}[s[0]]
	base := 16
	if s[0] >= '0' && s[0] <= '7' {
		from = 0
		most = 3
		base = 8
	}
	end := from
	for end < len(s) && end < from+most {
		if _, err := strconv.ParseUint(s[end:end+1], base, 8); err != nil {
			break
		}
		end++
	}
	n, err := strconv.ParseUint(s[from:end], base, 32)
	switch {
	case err != nil:
		_, size := utf8.DecodeRuneInString(s)
		b.WriteString(s[:size])
		return size
	case s[0] == 'u' || s[0] == 'U':
		b.WriteRune(rune(n))
	default:
		b.WriteByte(byte(n))
	}
	return end
}

// dollarQuoted reads a string such as $$text$$ or $tag$text$tag$.
func dollarQuoted(s string, at int) (token, error) {
	end := at + 1
	for end < len(s) && (isWord(s[end]) || isDigit(s[end])) {
		end++
	}
	if end == len(s) || s[end] != '$' {
		return token{}, bad(at, "unexpected $: parameters are written $1, $2 and so on")
	}
	tag := s[at : end+1]
	text, _, ok := strings.Cut(s[end+1:], tag)
	if !ok {
		return token{}, bad(at, "a string quoted with "+tag+" does not end")
	}
	return token{kind: tokenString, at: at, end: end + 1 + len(text) + len(tag), text: text}, nil
}
