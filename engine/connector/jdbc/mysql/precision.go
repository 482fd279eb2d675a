package mysql

import (
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin/fit"
)

// Precision implements dialect.ExactTyper. The server rounds in the strict SQL mode, too.
func (d server) Precision(declared string) fit.Precision {
	p := dialect.PrecisionOf(declared, 0)
	p.Zone = d.target.Zone
	return p
}
