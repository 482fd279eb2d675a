package split

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// literal reports whether a separator is text rather than a regular expression. Besides text without special
// characters, that is what nobody means as a regular expression: a single character such as | or ., an alternation
// with an empty or repeated branch such as || or ~|~, and text whose only special characters are ., ^ and $.
func literal(separator string) bool {
	switch {
	case separator == "":
		return false
	case utf8.RuneCountInString(separator) == 1, regexp.QuoteMeta(separator) == separator:
		return true
	case strings.ContainsAny(separator, `\[(`):
		return false
	}
	branches := strings.Split(separator, "|")
	for i, b := range branches {
		if (len(branches) > 1 && b == "") || slices.Contains(branches[:i], b) {
			return true
		}
	}
	return len(branches) == 1 && !strings.ContainsAny(separator, "*+?{")
}
