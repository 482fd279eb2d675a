package reporting

import (
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/plan"
)

// ForAllNodes returns the differences that may go into the answer to a barrier and into a manifest. p may be nil.
func ForAllNodes(p *plan.Plan, differences []report.Difference) []report.Difference {
	if p == nil || p.Has(release.Origins) {
		return differences
	}
	return report.Failures(differences)
}

// BeginCutover warns again of the predictions that an earlier run has announced, in the log and in the report.
func (a *Account) BeginCutover() {
	if a.cutsOver.Swap(true) {
		return
	}
	for _, d := range a.reportedDifferences(a.Counters()) {
		if a.cfg.Plan.Announced.Has(d) {
			d.Log(a.cfg.Log)
		}
	}
}

// markAnnounced sets Announced in some differences, and returns them.
func (a *Account) markAnnounced(differences []report.Difference) []report.Difference {
	for i, d := range differences {
		differences[i].Announced = !a.cutsOver.Load() && a.cfg.Plan.Announced.Has(d)
	}
	return differences
}
