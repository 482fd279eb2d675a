package cdc

import (
	"slices"

	"seikan/engine/record"
)

// missedAfterCancel is why a table is out of sync in a job that was restored after a cancel.
const missedAfterCancel = "the job was canceled and lost its position in the log, so it missed the changes until it was restored"

// startAfterCancel prepares the start of a job whose targets have the rows of a canceled run. The log between the cancel and
// now is not read, so a table is out of sync unless its new copy deletes the other rows.
func (e *enumerator) startAfterCancel(first *section) {
	if e.renewsSplits() {
		// The IDs of splits include this number, and a ledger skips the splits that it knows. Each section of the canceled run
		// needed a checkpoint, so none had a higher number.
		e.Section = int(e.task.DeletedCheckpoint) + 1
	}
	for _, t := range e.Tables {
		if !e.clearsAtStart(t) {
			e.applyIncident(first, first, incident{Table: t.Table(), Differs: true, What: missedAfterCancel}, false)
		}
	}
}

// renewsSplits reports whether the job starts with splits that no ledger knows. If it has an append-only target, it continues
// where the ledger is, unless a copy that deletes the other rows must be complete.
func (e *enumerator) renewsSplits() bool {
	return slices.ContainsFunc(e.Tables, e.clearsAtStart) || !slices.ContainsFunc(e.Tables, e.isAppendOnly)
}

func (e *enumerator) isAppendOnly(t *record.Schema) bool { return !e.source.overwrites(e.task, t) }

// copyNumber returns the number that distinguishes the splits of a table from those of its earlier copies. After a cancel, an
// append-only table keeps the number of its first copy, so that a ledger skips the rows that the target has.
func (e *enumerator) copyNumber(t *record.Schema) int {
	if e.States[t.Table()].Differs == missedAfterCancel && e.isAppendOnly(t) {
		return min(e.Section, 1)
	}
	return e.Section
}
