package postgres

import (
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin/fit"
)

// Precision implements dialect.ExactTyper.
func (d server) Precision(declared string) fit.Precision {
	p := dialect.PrecisionOf(declared, 6)
	p.Array = strings.HasSuffix(declared, "[]")
	p.Zone = d.target.Zone
	return p
}
