package savedjob

import (
	"slices"

	"seikan/engine/jobfile/change"
	"seikan/engine/plan"
)

// TableDetails name the columns and targets that differ in a table that both versions read.
type TableDetails struct {
	MaskedColumns  []string `json:"masked_columns,omitempty"`  // all that the new version masks, if the masks have changed
	AddedColumns   []string `json:"added_columns,omitempty"`   // that only the new version writes
	RemovedColumns []string `json:"removed_columns,omitempty"` // that only the old version writes
	OldTargets     []string `json:"old_targets,omitempty"`     // that only the old version writes from this table
}

// detailsOf compares the two versions of a table. p is its pipeline in the new version.
func detailsOf(p *plan.Pipeline, before, after change.Table) (d TableDetails) {
	remasked := change.Remasked(before, after)
	for i, target := range p.Targets(after.Name) {
		is, sink := after.Routes[i], p.Sinks[target.Sink]
		was, continues := change.Predecessor(before, is)
		if !continues {
			continue
		}
		if slices.Contains(remasked, i) {
			d.MaskedColumns = appendNew(d.MaskedColumns, p.MaskedColumns(sink, sink.Tables[target.Table].Table), nil)
		}
		d.AddedColumns = appendNew(d.AddedColumns, is.Computed, was.Computed)
		d.AddedColumns = appendNew(d.AddedColumns, was.Omitted, is.Omitted)
		d.RemovedColumns = appendNew(d.RemovedColumns, is.Omitted, was.Omitted)
		d.RemovedColumns = appendNew(d.RemovedColumns, was.Computed, is.Computed)
	}
	for _, was := range before.Routes {
		if !slices.ContainsFunc(after.Routes, func(is change.Route) bool { return is.TargetName == was.TargetName }) {
			d.OldTargets = append(d.OldTargets, was.TargetName)
		}
	}
	return d
}

// appendNew appends the names that neither list nor except has.
func appendNew(list, names, except []string) []string {
	for _, name := range names {
		if !slices.Contains(list, name) && !slices.Contains(except, name) {
			list = append(list, name)
		}
	}
	return list
}
