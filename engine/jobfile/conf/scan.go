package conf

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Limits for configuration files. A file that exceeds one is rejected with a Diagnostic.
const (
	maxInput    = 16 << 20 // bytes of text, including all includes
	maxDepth    = 512      // nested objects and lists
	maxProblems = 50       // reported by one Parse
)

const eof rune = -1

// reserved are the characters HOCON allows only inside quotes.
const reserved = "$\"{}[]:=,+#`^?!@*&\\"

// scanner reads the characters of one file and tracks the position.
type scanner struct {
	file      string
	text      []byte
	off       int
	line, col int
	log       *log
}

// log collects the problems of a file and of its includes.
type log struct {
	problems Diagnostics
	stopped  bool // the rest of the text is skipped
}

// mark is a position in the text to measure from or to return to.
type mark struct{ off, line, col int }

func newScanner(file string, text []byte, log *log) *scanner {
	s := &scanner{file: file, text: text, line: 1, col: 1, log: log}
	if len(text) > maxInput {
		s.fail(Diagnostic{Code: codeLimit, Pos: Pos{file, 1, 1, 1},
			Message: fmt.Sprintf("the configuration has more than %d MiB of text", maxInput>>20), Help: "split it into several jobs"})
		s.text = nil
	}
	s.text = bytes.TrimPrefix(s.text, []byte("\ufeff"))
	if at := firstInvalid(s.text); at >= 0 {
		before := s.text[:at]
		start := bytes.LastIndexByte(before, '\n') + 1
		col := utf8.RuneCount(before[start:]) + 1
		s.fail(Diagnostic{Code: codeSyntax, Pos: Pos{file, bytes.Count(before, []byte{'\n'}) + 1, col, col + 1},
			Message: "the text is not valid UTF-8", Label: fmt.Sprintf("byte 0x%02x", s.text[at]), Help: "save the file in UTF-8"})
	}
	return s
}

func firstInvalid(text []byte) int {
	for i := 0; i < len(text); {
		r, n := utf8.DecodeRune(text[i:])
		if r == utf8.RuneError && n == 1 {
			return i
		}
		i += n
	}
	return -1
}

// fail records a problem. After maxProblems of them, the rest of the text is skipped.
func (s *scanner) fail(p Diagnostic) {
	if !s.log.stopped {
		s.log.problems.Add(p)
	}
	if s.log.stopped || len(s.log.problems) >= maxProblems {
		s.stop()
	}
}

// stop ends the reading of this file and all others.
func (s *scanner) stop() {
	s.log.stopped = true
	s.off = len(s.text)
}

func (s *scanner) peek() rune {
	if s.off >= len(s.text) {
		return eof
	}
	if c := s.text[s.off]; c < utf8.RuneSelf {
		return rune(c)
	}
	r, _ := utf8.DecodeRune(s.text[s.off:])
	return r
}

func (s *scanner) next() rune {
	if s.off >= len(s.text) {
		return eof
	}
	r, n := utf8.DecodeRune(s.text[s.off:])
	s.off += n
	if r == '\n' {
		s.line++
		s.col = 1
	} else {
		s.col++
	}
	return r
}

// has reports whether word comes next. take also consumes it.
func (s *scanner) has(word string) bool {
	return len(s.text)-s.off >= len(word) && string(s.text[s.off:s.off+len(word)]) == word
}

func (s *scanner) take(word string) bool {
	if !s.has(word) {
		return false
	}
	s.off += len(word)
	s.col += len(word) // words are ASCII, without newlines
	return true
}

func (s *scanner) mark() mark { return mark{s.off, s.line, s.col} }
func (s *scanner) reset(m mark) {
	s.off = m.off
	s.line = m.line
	s.col = m.col
}
func (s *scanner) here() Pos       { return s.ahead(1) }
func (s *scanner) ahead(n int) Pos { return Pos{s.file, s.line, s.col, s.col + n} }

// since returns the range from m to the current position, cut at the end of its first line.
func (s *scanner) since(m mark) Pos {
	p := Pos{s.file, m.line, m.col, s.col}
	if s.line != m.line {
		first, _, _ := strings.Cut(string(s.text[m.off:s.off]), "\n")
		p.EndCol = m.col + utf8.RuneCountInString(strings.TrimSuffix(first, "\r"))
	}
	return p
}

func blank(r rune) bool {
	isSeparator := r >= 0x1c && r <= 0x1f
	return r != '\n' && (unicode.IsSpace(r) || Invisible(r) || isSeparator)
}

// blanks consumes white space within the line and returns it.
func (s *scanner) blanks() string {
	from := s.off
	for blank(s.peek()) {
		s.next()
	}
	return string(s.text[from:s.off])
}

func (s *scanner) comment() bool { return s.peek() == '#' || s.has("//") }

func (s *scanner) skipLine() {
	for r := s.peek(); r != '\n' && r != eof; r = s.peek() {
		s.next()
	}
}

// space consumes white space, newlines and comments, and reports whether there was a newline.
func (s *scanner) space() (newline bool) {
	for {
		s.blanks()
		switch {
		case s.peek() == '\n':
			s.next()
			newline = true
		case s.comment():
			s.skipLine()
		default:
			return newline
		}
	}
}

// unquoted consumes a run of characters that need no quotes: a number, or anything up to white
// space, a reserved character or a comment, and up to "->" when it is part of a key.
func (s *scanner) unquoted(key bool) string {
	from := s.off
	if n := numberLen(s.text[s.off:]); n > 0 {
		s.take(string(s.text[s.off : s.off+n]))
		return string(s.text[from:s.off])
	}
	for {
		r := s.peek()
		endsWord := r == eof || r == '\n' || blank(r) || strings.ContainsRune(reserved, r)
		if endsWord || s.has("//") || (key && s.has("->")) {
			return string(s.text[from:s.off])
		}
		s.next()
	}
}

// numberLen returns the length of the number that text starts with, or 0. Like Lightbend's tokenizer, it takes every
// character that can be part of a number, so 1.0.0 is not a number.
func numberLen(text []byte) int {
	n := 0
	for n < len(text) && strings.IndexByte("0123456789eE+-.", text[n]) >= 0 {
		n++
	}
	if isNumber(string(text[:n])) {
		return n
	}
	return 0
}

// isNumber reports whether text is a number in JSON's grammar.
func isNumber(text string) bool {
	digits := func() bool {
		n := 0
		for n < len(text) && text[n] >= '0' && text[n] <= '9' {
			n++
		}
		text = text[n:]
		return n > 0
	}
	text = strings.TrimPrefix(text, "-")
	if strings.HasPrefix(text, "0") {
		text = text[1:]
	} else if !digits() {
		return false
	}
	if strings.HasPrefix(text, ".") {
		text = text[1:]
		if !digits() {
			return false
		}
	}
	if text != "" && (text[0] == 'e' || text[0] == 'E') {
		text = strings.TrimLeft(text[:min(2, len(text))], "eE+-") + text[min(2, len(text)):]
		if !digits() {
			return false
		}
	}
	return text == ""
}

// quoted reads a quoted or triple-quoted string and returns its value. The scanner is at the opening quote.
func (s *scanner) quoted(triple bool) string {
	start := s.mark()
	if triple && s.take(`"""`) {
		return s.tripleQuoted(start)
	}
	s.next()
	var b strings.Builder
	for {
		switch r := s.peek(); r {
		case eof, '\n':
			s.fail(Diagnostic{Code: codeSyntax, Pos: s.since(start), Message: "the quoted string does not end on its line",
				Label: `expected a closing "`, Help: `put multiline strings in """ … """`})
			return strings.TrimRight(b.String(), " \t\r")
		case '"':
			s.next()
			return b.String()
		case '\\':
			s.escape(&b)
		default:
			b.WriteRune(s.next())
		}
	}
}

func (s *scanner) tripleQuoted(start mark) string {
	var b strings.Builder
	for !s.has(`"""`) {
		if s.peek() == eof {
			s.fail(Diagnostic{Code: codeSyntax, Pos: Pos{s.file, start.line, start.col, start.col + 3},
				Message: `the text that begins with """ here is never closed`, Label: `expected """ further down`})
			return b.String()
		}
		b.WriteRune(s.next())
	}
	s.take(`"""`)
	for s.take(`"`) { // if there are more than three quotes, the first ones belong to the text
		b.WriteByte('"')
	}
	return b.String()
}

func (s *scanner) escape(b *strings.Builder) {
	start := s.mark()
	s.next()
	switch r := s.next(); r {
	case '"', '\\', '/':
		b.WriteRune(r)
	case 'b':
		b.WriteByte('\b')
	case 'f':
		b.WriteByte('\f')
	case 'n':
		b.WriteByte('\n')
	case 'r':
		b.WriteByte('\r')
	case 't':
		b.WriteByte('\t')
	case 'u':
		r, ok := s.hex4()
		if !ok {
			s.fail(Diagnostic{Code: codeSyntax, Pos: s.since(start), Message: `\u needs four hexadecimal digits`, Help: `as in "\u00e9"`})
			return
		}
		if utf16.IsSurrogate(r) {
			m := s.mark()
			low := utf8.RuneError
			if s.take(`\u`) {
				low, _ = s.hex4()
			}
			r = utf16.DecodeRune(r, low)
			if r == utf8.RuneError {
				s.reset(m)
			}
		}
		b.WriteRune(r)
	default:
		if r == '\n' || r == eof {
			s.reset(start)
			s.next() // the caller reports the missing quote
			return
		}
		s.fail(Diagnostic{Code: codeSyntax, Pos: s.since(start), Label: `a backslash itself is written \\`,
			Help: `or put the text in """ … """, where a backslash is literal`}.
			Saying(`unknown escape \%c`, r))
		b.WriteByte('\\')
		b.WriteRune(r)
	}
}

func (s *scanner) hex4() (rune, bool) {
	if len(s.text)-s.off < 4 {
		return 0, false
	}
	word := string(s.text[s.off : s.off+4])
	n, err := strconv.ParseUint(word, 16, 32)
	return rune(n), err == nil && s.take(word)
}
