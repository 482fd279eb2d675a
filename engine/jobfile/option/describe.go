package option

import (
	"slices"
	"strings"
)

// IsRequired reports whether a rule always requires key.
func IsRequired(rules []Rule, key string) bool {
	return slices.ContainsFunc(rules, func(r Rule) bool { return r.MustBeGiven() && slices.Contains(r.Keys(), key) })
}

// Wrap breaks a description into indented lines of at most width characters. Existing line breaks are kept.
func Wrap(text, indent string, width int) string {
	var out []string
	for paragraph := range strings.SplitSeq(text, "\n") {
		line := indent
		for word := range strings.FieldsSeq(paragraph) {
			if line != indent && len(line)+1+len(word) > width {
				out = append(out, line)
				line = indent
			}
			if line != indent {
				line += " "
			}
			line += word
		}
		out = append(out, strings.TrimRight(line, " "))
	}
	return strings.Join(out, "\n")
}
