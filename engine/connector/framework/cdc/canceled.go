package cdc

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"seikan/engine/foundation/notekey"
	"seikan/engine/plugin"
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
		// Rows with a key can be written again. For others, see continueSection.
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

// sectionStart is the value of notekey.NewestSection.
type sectionStart struct {
	Number int    `json:"number"`
	Offset Offset `json:"at"`
	Skip   int64  `json:"skip,omitempty"`
	// Rows is the number of rows of the section before Offset. All targets have them, and no other row precedes the confirmed offset.
	Rows int64 `json:"rows,omitempty"`
}

func (s sectionStart) store(ctx context.Context, task plugin.Task) error {
	text, _ := json.Marshal(s) // plain data
	return task.Notes.Set(ctx, notekey.NewestSection(task.Pipeline), string(text))
}

// noteSection precedes the next section. A checkpoint has all rows before it.
func (e *enumerator) noteSection(ctx context.Context) error {
	if !e.source.startsConfirmed || e.task.Notes == nil {
		return nil
	}
	return sectionStart{e.Section + 1, e.Next.From.Offset, e.Next.From.Skip, e.Next.Preceding}.store(ctx, e.task)
}

// noteTimeout limits how long a reader waits for the state store, as during an election.
const noteTimeout = 2 * time.Second

// noteRows precedes the confirmation of a position, and reports whether that may follow. Ledgers skip rows by their numbers, and one
// that gets only some of the rows cannot tell how many precede the confirmed offset.
func (f *follower) noteRows(ctx context.Context, split plugin.Split, at positionToken) bool {
	r := f.reader
	isAppendOnly := func(t *record.Schema) bool { return !r.source.overwrites(r.task, t) }
	isNew := split.ID == f.split.ID && split.At.Rows != f.notedRows && f.section.Number > 0
	if !r.source.startsConfirmed || r.task.Notes == nil || !isNew || !slices.ContainsFunc(f.section.Tables, isAppendOnly) {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, noteTimeout)
	defer cancel()
	if err := (sectionStart{f.section.Number, at.Offset, at.Skip, split.At.Rows}).store(ctx, r.task); err != nil {
		r.warn("the database keeps its log until a later checkpoint", "error", err)
		return false
	}
	f.notedRows = split.At.Rows
	return true
}

// position returns where the split of a section begins.
func (s *section) position() (record.Position, error) {
	if s.Preceding == 0 {
		return record.Position{}, nil
	}
	token, err := json.Marshal(s.From)
	return record.Position{Rows: s.Preceding, Token: token}, err
}

// continueSection lets a job that starts at its confirmed offset continue the last section of the canceled run, so that a ledger
// skips the rows which were written beyond that offset. It returns section.Preceding.
func (e *enumerator) continueSection(ctx context.Context) (preceding int64, _ error) {
	continues := e.task.DeletedCheckpoint > 0 && e.source.startsConfirmed && !e.renewsSplits()
	if !continues || e.task.Notes == nil {
		return 0, nil
	}
	text, err := e.task.Notes.Get(ctx, notekey.NewestSection(e.task.Pipeline))
	if err != nil || text == "" {
		return 0, err
	}
	var last sectionStart
	if err := json.Unmarshal([]byte(text), &last); err != nil {
		return 0, err
	}
	e.Section = last.Number - 1
	if e.source.db.Reached(last.Offset, e.From.Offset) {
		e.From.Offset, e.From.Skip = last.Offset, last.Skip
	}
	return last.Rows, nil
}

// overtakesLedgers reports whether such a section begins beyond its positions in all ledgers. A ledger moves only with rows, so an
// idle job confirms offsets beyond it. The section must then end without rows, because the ledgers would skip some by their numbers.
func (r *reader) overtakesLedgers(split plugin.Split, sec *section) (bool, error) {
	furthest := split.At
	if n := len(split.Ahead); n > 0 {
		furthest = split.Ahead[n-1]
	}
	if !r.source.startsConfirmed || len(furthest.Token) == 0 {
		return false, nil
	}
	var at positionToken
	if err := decode(furthest.Token, &at, "position", split.ID); err != nil {
		return false, err
	}
	return !r.source.db.Reached(at.Offset, sec.start.Offset), nil
}
