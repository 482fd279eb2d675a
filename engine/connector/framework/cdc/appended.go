package cdc

import (
	"slices"
	"time"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// A target that cannot find the rows of a table without a key gets only its inserts. Any other change puts the table out of sync.
// If the job owns the target, a swap follows (swap.go).

// The reasons for which an append-only table is read again.
const (
	interruptedCopy = "its copy was interrupted, and it has no key"
	missedChanges   = "rows were updated or deleted, and the table has no key by which the target could find them"
	repeatedInserts = "it has no key, and some inserts may have been written twice after a restart"
)

// swapPause is the least time between the swaps for missed changes, because other tables wait during a swap.
const swapPause = time.Minute

// appends reports whether the targets of a mirrored table keep both copies of a row that is written again.
func (s *source) appends(task plugin.Task, t *record.Schema) bool {
	return s.mirror && t.PrimaryKey == nil && !task.Overwrites && !s.matchesRows(task, t.Table())
}

// owns reports whether the job owned the targets of a table when the section was issued.
func (s *section) owns(table string) bool { return slices.Contains(s.Owned, table) }

// needsSwap reports whether a table is out of sync for a reason that a swap removes.
func (s *section) needsSwap(table string) bool {
	return s.owns(table) && swapRepairs(s.States[table].Differs)
}

func swapRepairs(reason string) bool {
	return reason == missedChanges || reason == repeatedInserts || reason == inexactSnapshot
}

// swapIfDue ends the section for a swap of the tables that need one. It reports whether there are any.
func (f *follower) swapIfDue(now time.Time) (due bool) {
	r := &f.reader.repairs
	if now.Sub(r.swapped) < swapPause || f.inDoubt() { // the target may have inserts that are not counted yet
		return false
	}
	for _, name := range f.section.Owned {
		if f.section.needsSwap(name) {
			f.noteIncident(incident{Table: name, Effect: Adds | Removes, What: f.section.States[name].Differs})
			f.endDue = true
			r.swapped = now
			due = true
		}
	}
	return due
}

// awaitsSwap reports whether an incident of the section may lead to a swap, which must precede the cutover.
func (f *follower) awaitsSwap() bool {
	return slices.ContainsFunc(f.at.Incidents, func(in incident) bool { return f.section.owns(in.Table) })
}

// checkSwapped puts the tables out of sync whose swap has just ended, if their snapshot lacks a transaction that the log has
// already delivered. See containsDelivered.
func (f *follower) checkSwapped() error {
	for _, a := range f.section.Actions {
		p := f.section.Pieces[a.Table]
		if a.Kind != record.EndPass || a.Targets == "" || p == nil || f.section.States[a.Table].Deferred != "" {
			continue
		}
		for _, snapshot := range p.Snapshots {
			probe := reader{source: f.reader.source, delivered: slices.Clone(f.reader.delivered)} // other snapshots may be older
			complete, err := probe.containsDelivered(snapshot)
			if err != nil {
				return err
			}
			if !complete {
				f.noteIncident(incident{Table: a.Table, Stale: true, What: inexactSnapshot})
			}
		}
	}
	return nil
}

// interrupted reports whether an earlier attempt may have appended rows beyond the position of the split.
func (p tableSplit) interrupted(task plugin.Task) bool {
	return p.Attempt != 0 && p.Attempt != task.Attempt
}

// repeatedRows is the difference of a table whose interrupted copy continues.
func repeatedRows(table string) report.Difference {
	return report.Difference{
		Code:   report.ReadIncomplete,
		Table:  table,
		Cause:  "the copy of a table without a key was interrupted: some of its rows may be written twice",
		Remedy: "remove the repeated rows from the target, or use one that replaces rows by their key",
	}
}
