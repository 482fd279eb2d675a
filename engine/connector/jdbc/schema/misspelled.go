package schema

import (
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/report"
)

const misspelledCause = "a question mark in a member of this ENUM or SET may stand for another character, which the target then refuses"

// addMisspelled lists the columns whose members the table gets as the catalog of the source shows them.
func (g *design) addMisspelled() {
	for _, m := range g.source.Misspelled {
		isEnumeration := func(c dialect.ColumnClause) bool { return c.Kind == dialect.Enumeration && c.Column == m.Column }
		hasDoubtfulCheck := !m.Certain && slices.ContainsFunc(g.source.Clauses, isEnumeration)
		if g.table.inputIndex(m.Column) < 0 || (!g.native && !hasDoubtfulCheck) {
			continue
		}
		g.leftOut = append(g.leftOut, report.Difference{
			Code:   report.ObjectOmitted,
			Origin: report.Predicted,
			Column: m.Column,
			Cause:  misspelledCause,
			Remedy: "if a member has a character of four bytes, such as an emoji, correct the column in the target; otherwise accept the difference",
		})
	}
}

// hasOwnSpelling reports whether a difference is one of addMisspelled, and the user has defined the members in the target.
func (t *tableComparison) hasOwnSpelling(d report.Difference) bool {
	if d.Cause != misspelledCause {
		return false
	}
	column := t.table.Columns[t.table.inputIndex(d.Column)]
	return !t.owned || slices.Contains(t.has.Misspelled, dialect.Misspelling{Column: column, Certain: true})
}
