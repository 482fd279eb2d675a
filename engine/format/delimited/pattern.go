package delimited

import (
	"regexp"
	"strconv"
	"strings"
)

// escapes are the escapes in regular expressions that stand for a single character.
var escapes = map[byte]string{'t': "\t", 'n': "\n", 'r': "\r", 'f': "\f", 'a': "\a", 'e': "\x1b"}

// Unescape returns the text that a regular expression matches if it only consists of literal characters and escapes
// for single ones: \\| \t \u0001 \x01. Otherwise, ok is false.
func Unescape(pattern string) (literal string, ok bool) {
	var b strings.Builder
	for i := 0; i < len(pattern); i++ {
		c := pattern[i]
		switch {
		case strings.IndexByte(`.[]{}()*+?^$|`, c) >= 0:
			return "", false
		case c != '\\':
			b.WriteByte(c)
			continue
		}
		i++
		if i == len(pattern) {
			return "", false
		}
		c = pattern[i]
		digits := 0
		switch {
		case c == 'u':
			digits = 4
		case c == 'x':
			digits = 2
		case escapes[c] != "":
			b.WriteString(escapes[c])
			continue
		case (c|32 >= 'a' && c|32 <= 'z') || (c >= '0' && c <= '9'):
			return "", false // a class such as \s, or a back reference
		default:
			b.WriteByte(c)
			continue
		}
		if len(pattern)-i <= digits {
			return "", false
		}
		r, err := strconv.ParseUint(pattern[i+1:i+1+digits], 16, 32)
		if err != nil {
			return "", false
		}
		b.WriteRune(rune(r))
		i += digits
	}
	return b.String(), true
}

// Pattern parses a field_delimiter, which SeaTunnel treats as a Java regular expression, although sinks write it as it is. It returns the
// literal text if the delimiter is not meant as an expression or can only match one text, and otherwise the expression.
func Pattern(given string) (literal string, e *Expression, err error) {
	if len([]rune(given)) == 1 {
		return given, nil, nil
	}
	if s, ok := Unescape(given); ok {
		return s, nil, nil
	}
	deliberate := strings.ContainsAny(given, `\[(`) // escapes, classes and groups
	re, err := regexp.Compile(given)
	switch {
	case err != nil && deliberate:
		return "", nil, err
	case err != nil, re.MatchString(""), !deliberate && repeatsAlternative(given):
		return given, nil, nil
	}
	e = &Expression{pattern: re}
	// Rows that " +" splits may well contain that text, as in "1 +2". Only a class or a group never appears by chance.
	mayBeData := !deliberate && len(re.FindAllString(given, -1)) == 1
	if !mayBeData && !strings.Contains(given, `\`) {
		e.written = regexp.MustCompile(regexp.QuoteMeta(given))
	}
	return "", e, nil
}

// repeatsAlternative reports whether a text such as ~|~ has the same on both sides of a bar, which is pointless in an expression.
func repeatsAlternative(text string) bool {
	alternatives := strings.Split(text, "|")
	return len(alternatives) > 1 && alternatives[0] == alternatives[len(alternatives)-1]
}

// Expression is a delimiter that is a regular expression.
type Expression struct {
	pattern *regexp.Regexp
	written *regexp.Regexp // matches the text of a pattern such as <|>; nil if a row may have that text by chance
}

// For returns what separates the fields of a row: the delimiter as a sink writes it if the row has that, and otherwise the expression.
func (e *Expression) For(row []byte) *regexp.Regexp {
	if e.written != nil && e.written.Match(row) {
		return e.written
	}
	return e.pattern
}
