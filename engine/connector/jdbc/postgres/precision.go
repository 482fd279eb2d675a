package postgres

import (
	"strings"

	"seikan/engine/connector/jdbc/dialect"
)

// Precision implements dialect.Rounder.
func (d server) Precision(declared string) dialect.Precision {
	p := dialect.PrecisionOf(declared, 6)
	p.Array = strings.HasSuffix(declared, "[]")
	p.Zone = d.target.Zone
	return p
}
