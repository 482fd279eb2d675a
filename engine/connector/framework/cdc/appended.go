package cdc

import (
	"context"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// A target without a key and without a ledger appends the rows that a restart reads again. If it was empty when the copy of
// its table began, a mirror gives up the interrupted splits and reloads the table (reload.go). Otherwise, it reports the table.

// repeatsRows reports whether the targets of a mirrored table keep both copies of a row that is read again after a restart.
func (s *source) repeatsRows(task plugin.Task, t *record.Schema) bool {
	appends := t.PrimaryKey == nil && !task.Overwrites && !s.matchesRows(task, t.Table())
	return s.mirror && appends && !task.ExactlyOnce
}

// noteEmptyTargets records whether the targets of a table that is about to be read may be emptied after a restart.
func (e *enumerator) noteEmptyTargets(ctx context.Context, t *record.Schema) {
	delete(e.Empty, t.Table())
	if !e.source.reloadsAppended || !e.source.repeatsRows(e.task, t) {
		return
	}
	targets := e.task.Targets().EmptyTargets(ctx, t.Table())
	if targets == "" {
		return
	}
	if e.Empty == nil {
		e.Empty = map[string]string{}
	}
	e.Empty[t.Table()] = targets
}

// ownedTargets returns the targets that may be emptied for a table, or "". A job that is restored without mirror has none.
func (e *enumerator) ownedTargets(table string) string {
	if !e.source.mirror {
		return ""
	}
	return e.Empty[table]
}

// reloadInterrupted reloads the tables with a split that was given up, if their targets were empty before.
func (e *enumerator) reloadInterrupted(next *section) {
	for _, name := range e.Reading {
		if _, stale := e.Stale[name]; !stale || e.ownedTargets(name) == "" {
			delete(e.Empty, name)
			continue
		}
		delete(e.Stale, name)
		state := next.States[name]
		state.Reload = "its copy was interrupted, and it has no key"
		next.States.set(name, state)
	}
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
