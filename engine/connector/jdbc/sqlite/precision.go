package sqlite

import (
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// Precision implements dialect.Rounder. SQLite ignores declared sizes, so only the affinity counts.
func (files) Precision(declared string) dialect.Precision {
	a := affinityOf(declared)
	if !a.makesNumbers() {
		return dialect.Precision{}
	}
	return dialect.Precision{Kind: record.Decimal, Bits: 64, Integers: a == numericAffinity}
}
