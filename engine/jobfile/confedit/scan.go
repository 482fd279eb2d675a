package confedit

import (
	"encoding/json"
	"strings"
)

const (
	blanks       = " \t\r"
	tripleQuotes = `"""`
)

// scanner finds the spans of a text that conf.Parse has accepted.
type scanner struct {
	text    string
	at      int
	unclear int // the first place where a value is joined from containers or appended to, or -1
}

func isComment(text string) bool {
	return strings.HasPrefix(text, "#") || strings.HasPrefix(text, "//")
}

func (s *scanner) rest() string { return s.text[s.at:] }

// isAt reports whether the next byte is one of some.
func (s *scanner) isAt(bytes string) bool {
	return s.at < len(s.text) && strings.IndexByte(bytes, s.text[s.at]) >= 0
}

func (s *scanner) take(word string) bool {
	found := strings.HasPrefix(s.rest(), word)
	if found {
		s.at += len(word)
	}
	return found
}

// giveUp ends the scan.
func (s *scanner) giveUp() {
	if s.unclear < 0 {
		s.unclear = s.at
	}
	s.at = len(s.text)
}

func (s *scanner) skipBlanks() {
	for s.isAt(blanks) {
		s.at++
	}
}

// skipSpace also skips line ends and comments.
func (s *scanner) skipSpace() {
	for {
		s.skipBlanks()
		if isComment(s.rest()) {
			comment, _, _ := strings.Cut(s.rest(), "\n")
			s.at += len(comment)
		}
		if !s.take("\n") {
			return
		}
	}
}

func (s *scanner) file() *span {
	s.take("\ufeff")
	s.skipSpace()
	root := &span{start: s.at, valueStart: s.at, bracket: '{', comma: -1}
	s.take("{")
	s.children(root)
	return root
}

// children reads up to and including the closing bracket.
func (s *scanner) children(parent *span) {
	for s.skipSpace(); s.at < len(s.text) && !s.isAt("}]"); s.skipSpace() {
		child := &span{start: s.at, comma: -1}
		if parent.bracket == '{' {
			child.key = s.key()
		}
		s.value(child)
		s.skipSpace()
		if s.take(",") {
			child.comma = s.at - 1
		}
		parent.children = append(parent.children, child)
	}
	s.at = min(s.at+1, len(s.text))
	parent.end = s.at
}

// key reads up to the value.
func (s *scanner) key() string {
	start := s.at
	for s.at < len(s.text) && !s.isAt("=:{\n") && !isComment(s.rest()) {
		if s.take("->") || s.take("+=") {
			s.giveUp()
			return ""
		}
		s.skipPart()
	}
	key := strings.TrimRight(s.text[start:s.at], blanks)
	s.skipSpace()
	if s.isAt("=:") {
		s.at++
		s.skipSpace()
	}
	var unquoted string
	if strings.HasPrefix(key, `"`) && json.Unmarshal([]byte(key), &unquoted) == nil {
		return unquoted
	}
	return key
}

func (s *scanner) endsValue() bool {
	return s.at == len(s.text) || s.isAt("\n,}]") || isComment(s.rest())
}

func (s *scanner) value(of *span) {
	of.valueStart = s.at
	if s.isAt("{[") {
		of.bracket = s.text[s.at]
		s.at++
		s.children(of)
		if s.skipBlanks(); !s.endsValue() {
			s.giveUp()
		}
		return
	}
	for !s.endsValue() && !s.isAt("{[") {
		s.skipPart()
		of.end = s.at
		s.skipBlanks()
	}
	if of.end == 0 || !s.endsValue() {
		s.giveUp()
	}
}

// skipPart skips a quoted string, a substitution or a byte.
func (s *scanner) skipPart() {
	switch {
	case s.take(tripleQuotes):
		content, _, _ := strings.Cut(s.rest(), tripleQuotes)
		s.at += len(content)
		for s.isAt(`"`) {
			s.at++
		}
	case s.take(`"`):
		for s.at < len(s.text) && !s.take(`"`) {
			s.take(`\`)
			s.at = min(s.at+1, len(s.text))
		}
	case s.take("${"):
		for s.at < len(s.text) && !s.take("}") {
			s.skipPart()
		}
	default:
		s.at++
	}
}
