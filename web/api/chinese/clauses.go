package chinese

import (
	"strconv"
	"strings"

	"seikan/engine/foundation/lazyregexp"
)

// finder returns the translation of a whole text.
type finder func(english string) (string, bool)

// maxClauses limits the work for an error that quotes a long statement.
const maxClauses = 12

// separators join the clauses of a format, the weakest first.
var separators = []struct{ english, chinese string }{{"; ", "；"}, {": ", "："}}

// withFacts matches a text that ends with a list in parentheses.
var withFacts = lazyregexp.New(`^([^()]+) \((.+)\)$`)

// clauses translates a text as a whole if it can, and otherwise up to limit clauses of it. Unknown clauses stay as they are.
func (find finder) clauses(english string, limit int) string {
	if chinese, ok := find(english); ok {
		return chinese
	}
	if limit == 0 {
		return english
	}
	for _, separator := range separators {
		first, rest, found := cutOutsideQuotes(english, separator.english)
		if !found {
			continue
		}
		translated := find.clauses(first, limit-1)
		if translated == first && strings.TrimFunc(first, isMark) != "" {
			return first + separator.english + find.clauses(rest, limit-1)
		}
		return translated + separator.chinese + find.clauses(rest, limit-1)
	}
	return find.facts(english)
}

// cutOutsideQuotes is strings.Cut for a separator that is no part of a quoted value.
func cutOutsideQuotes(text, separator string) (before, after string, found bool) {
	for i := 0; i < len(text); i++ {
		if strings.HasPrefix(text[i:], separator) {
			return text[:i], text[i+len(separator):], true
		}
		if text[i] != '"' {
			continue
		}
		if quoted, err := strconv.QuotedPrefix(text[i:]); err == nil {
			i += len(quoted) - 1
		}
	}
	return text, "", false
}

// facts translates a known text with a list in parentheses, such as the cause of an alert.
func (find finder) facts(english string) string {
	match := withFacts.FindStringSubmatch(english)
	if match == nil {
		return english
	}
	text, known := find(match[1])
	if !known {
		return english
	}
	facts := strings.Split(match[2], ", ")
	for i, fact := range facts {
		if chinese, ok := find(fact); ok {
			facts[i] = chinese
		}
	}
	return text + "（" + strings.Join(facts, "，") + "）"
}
