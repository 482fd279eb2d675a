package mysql

import "seikan/engine/connector/jdbc/dialect"

// Precision implements dialect.Rounder. The server rounds in the strict SQL mode, too.
func (d server) Precision(declared string) dialect.Precision {
	p := dialect.PrecisionOf(declared, 0)
	p.Zone = d.target.Zone
	return p
}
