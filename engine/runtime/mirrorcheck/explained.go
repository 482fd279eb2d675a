package mirrorcheck

import (
	"slices"

	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/runtime/cutover"
)

// changesValues are the differences after which rows of a table have other values than the source's.
var changesValues = []report.Code{report.ValuesChanged, report.ValuesNulled, report.ValuesRounded, report.TimesShifted}

// Unexplained returns how many rows of a target differ from a table of the source for a reason that neither the job's options nor the
// known differences of its run give.
func Unexplained(p *plan.Plan, known []report.Difference, table string, t cutover.VerifiedTarget) int64 {
	names := []string{table}
	keepsOthers := false
	for _, pipeline := range p.Pipelines {
		for _, at := range pipeline.Targets(table) {
			names = append(names, pipeline.Sinks[at.Sink].Tables[at.Table].Table)
			keepsOthers = keepsOthers || pipeline.Source.Source.Traits().IgnoresBulkChanges
		}
	}
	return excess(t, known, names, keepsOthers)
}

// excess is Unexplained for a table that has some names in the report. keepsOthers indicates that the job leaves rows in the
// target that the source has removed.
func excess(t cutover.VerifiedTarget, known []report.Difference, names []string, keepsOthers bool) int64 {
	var rejected int64
	for _, d := range known {
		switch {
		case !slices.Contains(names, d.Table):
		case d.Code == report.RowsRejected:
			rejected += d.Count
		case d.Code == report.RowsExtra:
			keepsOthers = true
		case slices.Contains(changesValues, d.Code):
			t.Changed = 0
		}
	}
	if keepsOthers {
		t.Extra = 0
	}
	// A rejected update of a key leaves a missing row and an extra one.
	return max(0, t.Missing+t.Changed-rejected) + max(0, t.Extra-rejected)
}
