package sqlite

import (
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// Precision implements dialect.ExactTyper. SQLite ignores declared sizes, so only the affinity counts.
func (files) Precision(declared string) fit.Precision {
	a := affinityOf(declared)
	if !a.makesNumbers() {
		return fit.Precision{}
	}
	return fit.Precision{Kind: record.Decimal, Bits: 64, Integers: a == numericAffinity}
}
