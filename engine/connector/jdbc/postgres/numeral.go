package postgres

import (
	"fmt"
	"strings"

	"seikan/engine/record"
)

// maxPortableScale is the greatest scale of a decimal in MySQL.
const maxPortableScale = 30

// Numeral implements dialect.Types.
func (server) Numeral(c record.Column) *record.Numeral {
	if c.Type.Kind != record.Decimal || !strings.HasPrefix(c.Source, "numeric") {
		return nil
	}
	n := record.Numeral{Places: c.Type.Scale}
	if _, err := fmt.Sscanf(c.Source, "numeric(%d,%d)", &n.Precision, &n.Scale); err != nil { // it has no limit
		return &n
	}
	n.Precision = max(n.Precision-min(n.Scale, 0), n.Scale)
	n.Scale = max(n.Scale, 0)
	if n.Precision == c.Type.Precision && n.Scale <= maxPortableScale {
		return nil
	}
	return &n
}

// Selected reads a numeral as text.
func (server) Selected(expr string, c record.Column) string {
	if c.Numeral == nil {
		return expr
	}
	return fmt.Sprintf("CASE WHEN %[1]s = round(%[1]s, %[2]d) THEN round(%[1]s, %[2]d) ELSE %[1]s END::text", expr, c.Numeral.Places)
}
