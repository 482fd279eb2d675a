package savedjob

import (
	"slices"

	"seikan/engine/jobfile/change"
	"seikan/engine/plan"
)

// TableDetails name the columns and targets that differ in a table that both versions read.
type TableDetails struct {
	MaskedColumns  []string `json:"masked_columns,omitempty"`  // that the new version masks, if the masks have changed
	AddedColumns   []string `json:"added_columns,omitempty"`   // that only the new version writes
	RemovedColumns []string `json:"removed_columns,omitempty"` // that only the old version writes
	OldTargets     []string `json:"old_targets,omitempty"`     // that only the old version writes from this table

	UnmaskedColumns []string `json:"unmasked_columns,omitempty"` // that the old version masks, and the new one writes in clear
}

// detailsOf compares the two versions of a table. p is its pipeline in the new version.
func detailsOf(p *plan.Pipeline, steps change.Steps) (d TableDetails) {
	before, after := steps.Before, steps.After
	remasked := change.Remasked(before, after)
	for i, target := range p.Targets(after.Name) {
		route, sink := steps.Routes[i], p.Sinks[target.Sink]
		was, is := route.Was, route.Is
		if !route.Continues {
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

// noteRemovedMasks completes the details of a table with the masks that only the old version has. If there are any,
// MaskedColumns keeps only the new ones.
func (d *TableDetails) noteRemovedMasks(old, now *plan.Pipeline, table string) {
	var before []string
	for _, target := range old.Targets(table) {
		sink := old.Sinks[target.Sink]
		before = appendNew(before, old.MaskedColumns(sink, sink.Tables[target.Table].Table), nil)
	}
	wasClear := clearColumns(old, table)
	for _, name := range clearColumns(now, table) {
		if slices.Contains(before, name) && !slices.Contains(wasClear, name) {
			d.UnmaskedColumns = append(d.UnmaskedColumns, name)
		}
	}
	if len(d.UnmaskedColumns) > 0 {
		d.MaskedColumns = appendNew(nil, d.MaskedColumns, before)
	}
}

// onlyUnmasks reports whether masks are removed, and no column is newly masked.
func (d TableDetails) onlyUnmasks() bool {
	return len(d.UnmaskedColumns) > 0 && len(d.MaskedColumns) == 0
}

// clearColumns returns the columns that a target of a table gets without a mask.
func clearColumns(p *plan.Pipeline, table string) (names []string) {
	for _, target := range p.Targets(table) {
		sink := p.Sinks[target.Sink]
		written := sink.Tables[target.Table]
		masked := p.MaskedColumns(sink, written.Table)
		for _, c := range written.Schema.Columns {
			names = appendNew(names, []string{c.Name}, masked)
		}
	}
	return names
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
