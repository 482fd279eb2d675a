package cdc

import (
	"slices"

	"seikan/engine/record"
)

// missedAfterCancel is why a table is out of sync in a job that was restored after a cancel.
const missedAfterCancel = "the job was canceled and lost its position in the log, so it may have missed changes"

// startAfterCancel prepares the start of a job whose targets have the rows of a canceled run. Unless the job starts at a fixed
// position, the log since the cancel is not read. So a table is out of sync, except if a new copy deletes its other rows.
func (e *enumerator) startAfterCancel(first *section) {
	if e.renewsSplits() {
		// The IDs of splits include this number, and a ledger skips the splits that it knows. Each section of the canceled run
		// needed a checkpoint, so none had a higher number.
		e.Skipped = int(e.task.DeletedCheckpoint) + 1
		e.Section = e.Skipped
	}
	if e.source.startIsFixed {
		return
	}
	for _, t := range e.Tables {
		if !e.clearsAtStart(t) {
			e.applyIncident(first, first, incident{Table: t.Table(), Differs: true, What: missedAfterCancel}, false)
		}
	}
}

// renewsSplits reports whether the job starts with splits that no ledger knows, instead of continuing where a ledger is.
func (e *enumerator) renewsSplits() bool {
	hasAppendOnly := slices.ContainsFunc(e.Tables, e.isAppendOnly)
	if e.source.startIsFixed {
		// A ledger moves only with rows, so an idle job confirms offsets beyond it. Rows with a key can be written again instead.
		return e.source.startsConfirmed && !hasAppendOnly
	}
	mustCopyAllRows := slices.ContainsFunc(e.Tables, e.clearsAtStart)
	if e.source.cancelDropsLog || mustCopyAllRows {
		return true
	}
	// Only the ledger can bring back the changes that a new copy would not.
	return e.source.start == nil && !hasAppendOnly
}

func (e *enumerator) isAppendOnly(t *record.Schema) bool { return !e.source.overwrites(e.task, t) }

// copyNumber returns the number that distinguishes the splits of a table from those of its earlier copies. In the first copy after
// a cancel, an append-only table has the same number as in the canceled run, so that a ledger skips the rows that the target has.
func (e *enumerator) copyNumber(t *record.Schema) int {
	if e.Skipped == 0 {
		return e.Section
	}
	startsEmpty := e.clearsAtStart(t) || e.owns(t.Table())
	if startsEmpty || !e.isAppendOnly(t) {
		return e.Section
	}
	return e.Section - e.Skipped
}
