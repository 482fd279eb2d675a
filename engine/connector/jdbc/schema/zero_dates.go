package schema

import (
	"strings"

	"seikan/engine/record"
)

// nullReplacesZeroDate reports whether the default of a column is MySQL's zero date, which PostgreSQL lacks, and null
// can stand for it.
func (g *design) nullReplacesZeroDate(c record.Column, expression string) bool {
	isZero := c.Type.Kind.Temporal() && strings.HasPrefix(strings.TrimLeft(expression, "('"), "0000-00-00")
	return isZero && !c.NotNull && g.defined.from.Traits().InvalidDates && g.traits().RefusesZeroDates
}
