package cdc

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"seikan/engine/foundation/notekey"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Without a ledger, a target that appends may have rows beyond the checkpoint from which a reader continues. Two notes tell
// whether the previous reader of the log has stopped exactly there. If not, the inserts that the log had when this reader began
// are in doubt, and their tables are swapped or reported.

// doubt is what a reader knows about that.
type doubt struct {
	noted   bool   // the reader has noted its beginning
	until   Offset // the end of the inserts in doubt; "" if there are none
	passed  bool   // a checkpoint lies beyond until
	split   string // of the newest inserts into targets that append; "" once a checkpoint has them
	through int64  // their position
}

func readerID(task plugin.Task) string { return fmt.Sprint(task.RunID, " ", task.Attempt) }

// appends is source.appends for the name of a table.
func (r *reader) appends(table string) bool {
	t := r.source.planned[table]
	return t != nil && r.records == nil && r.source.appends(r.task, t)
}

// findDoubt is called before each section.
func (r *reader) findDoubt(ctx context.Context, sec *section) error {
	task := r.task
	appends := slices.ContainsFunc(sec.Tables, func(t *record.Schema) bool { return r.appends(t.Table()) })
	if r.doubt.noted || sec.Brief || !appends || task.ExactlyOnce || task.Notes == nil {
		return nil
	}
	began, err := task.Notes.Get(ctx, notekey.LogBegan(task.Pipeline))
	if err != nil {
		return err
	}
	stopped, err := task.Notes.Get(ctx, notekey.LogStopped(task.Pipeline))
	if err != nil {
		return err
	}
	continues := stopped == began && strings.HasPrefix(began, task.RunID+" ") // an older checkpoint begins another run
	if began != "" && !continues {
		if r.doubt.until, err = r.source.db.End(ctx); err != nil {
			return err
		}
	}
	r.doubt.noted = true
	return task.Notes.Set(ctx, notekey.LogBegan(task.Pipeline), readerID(task))
}

// inDoubt reports whether an earlier reader may have delivered the current transaction.
func (f *follower) inDoubt() bool {
	until := f.reader.doubt.until
	return until != "" && !f.reader.source.db.Reached(f.at.Offset, until)
}

// noteDoubt puts a table out of sync for an insert that is in doubt, if a swap can follow. Otherwise, it reports the table.
func (f *follower) noteDoubt(table string) {
	if !f.section.owns(table) && f.reader.appends(table) {
		repeated := repeatedRows(table)
		repeated.Cause = "the table has no key, and the job was interrupted: some of its inserts may be written twice"
		f.reader.task.Report(repeated)
	}
	if f.section.owns(table) && f.section.States[table].Differs == "" {
		f.noteIncident(incident{Table: table, Stale: true, What: repeatedInserts})
	}
}

// stored takes the position of a section in a completed checkpoint.
func (d *doubt) stored(db Database, s plugin.Split, at Offset) {
	if s.ID == d.split && s.At.Rows >= d.through {
		d.split = ""
	}
	if d.until != "" && db.Reached(at, d.until) {
		d.passed = true
	}
}

// noteStop spares the next reader its doubt if a checkpoint has all rows that the targets may have.
func (r *reader) noteStop() {
	d := r.doubt
	inherited := d.until != "" && !d.passed
	if !d.noted || d.split != "" || inherited {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	_ = r.task.Notes.Set(ctx, notekey.LogStopped(r.task.Pipeline), readerID(r.task)) // without the note, tables are only swapped needlessly
}
