package sqltext

import (
	"slices"
	"strings"
)

// Mentions are the names of other objects in the definition of a view, a routine or a trigger. They are found without parsing
// the statement, so some may be those of columns or variables.
type Mentions struct {
	Relations []string // tables, views and sequences
	Routines  []string
	Databases []string // the qualifiers that are not known to be tables or their aliases
}

// beforeRelation are the tokens that the name of a relation can follow.
var beforeRelation = []string{"FROM", "JOIN", "STRAIGHT_JOIN", "INTO", "UPDATE", "TABLE", "TRUNCATE", "INSERT", "REPLACE",
	"IGNORE", "USING", "FOR", "IN", "LIKE", "ABORT", "FAIL", "ROLLBACK", "LOW_PRIORITY", "HIGH_PRIORITY", "(", ","}

// Mentioned returns the names in some tokens, each once.
func Mentioned(ts Tokens) (m Mentions) {
	add := func(list *[]string, name string) {
		if !slices.Contains(*list, name) {
			*list = append(*list, name)
		}
	}
	unqualifying := map[string]bool{"new": true, "old": true, "excluded": true}
	for i, t := range ts {
		if !ts.At(i + 1).Is(".") {
			unqualifying[strings.ToLower(t.Name())] = true
		}
	}
	for i, t := range ts {
		before, after := ts.At(i-1), ts.At(i+1)
		isName := word.MatchString(t.Text) || (len(t.Text) > 1 && strings.Contains("`\"[", t.Text[:1]))
		switch {
		case !isName || before.Is(".", "@"):
		case after.Is("."):
			if ts.At(i+3).Is(".", "(") || !unqualifying[strings.ToLower(t.Name())] {
				add(&m.Databases, t.Name())
			}
		default:
			if after.Is("(") || before.Is("CALL") {
				add(&m.Routines, t.Name())
			}
			if before.Is(beforeRelation...) {
				add(&m.Relations, t.Name())
			}
		}
	}
	return m
}
