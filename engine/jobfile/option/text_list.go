package option

import (
	"strings"
)

// SplitCommas splits text at the commas outside "…" and […]. A quote or bracket that is never closed is an ordinary
// character.
func SplitCommas(text string) []string {
	var out []string
	from := 0
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '"', '[':
			i = closing(text, i)
		case ',':
			out = append(out, text[from:i])
			from = i + 1
		}
	}
	return append(out, text[from:])
}

// closing returns the index of the quote or bracket that closes the one at text[i], or i if there is none.
func closing(text string, i int) int {
	if text[i] == '"' {
		return i + 1 + strings.IndexByte(text[i+1:], '"')
	}
	depth := 0
	for j := i; j < len(text); j++ {
		switch text[j] {
		case '"':
			j = closing(text, j)
		case '[':
			depth++
		case ']':
			depth--
			if depth == 0 {
				return j
			}
		}
	}
	return i
}

// TextList returns the elements of a list in text form, such as [Ulm, "Bad Tölz"]. Elements need no quotes. ok is false
// if text is not in brackets.
func TextList(text string) (elements []string, ok bool) {
	text = strings.TrimSpace(text)
	if len(text) < 2 || text[0] != '[' || closing(text, 0) != len(text)-1 {
		return nil, false
	}
	inner := strings.TrimSpace(text[1 : len(text)-1])
	if inner == "" {
		return []string{}, true
	}
	for _, part := range SplitCommas(inner) {
		part = strings.TrimSpace(part)
		if n := len(part); n > 1 && part[0] == part[n-1] && (part[0] == '"' || part[0] == '\'') {
			part = part[1 : n-1]
		}
		elements = append(elements, part)
	}
	return elements, true
}
