package cdc

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"seikan/engine/foundation/retry"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// A pass copies a table while the log is read. Whenever the log has been read to its end, the next page of the table is delivered between
// two transactions. The page is at least as new as every change before it, and each newer change follows it in the log, so a target that
// overwrites rows by their key ends up with the newest version of each row.

// passProgress is how far a pass has copied its table.
type passProgress struct {
	After []byte `json:"after,omitempty"` // see Capture.Page
	Done  bool   `json:"done,omitempty"`
}

// copier reads the pages of a section's passes, one table after the other.
type copier struct {
	tables []int     // indexes of the tables that have pages left
	end    Offset    // the log is read up to here before the next page; "" if that is not known yet
	began  time.Time // of the section
	done   bool      // a table has been copied completely

	// awaited is the definition that the first table had in the catalog when the log had not reached it.
	awaited *record.Schema
	missing bool // the same for a table that did not exist
}

// reportAfter is how long a section continues with other tables after one has been copied.
const reportAfter = 5 * time.Second

func newCopier(f *follower) *copier {
	c := &copier{began: time.Now()}
	for i, t := range f.section.Tables {
		if f.section.States[t.Table()].Pass == 0 || f.muted[i] {
			continue
		}
		if f.at.Pages[t.Table()].Done {
			c.done = true
		} else {
			c.tables = append(c.tables, i)
		}
	}
	return c
}

func (c *copier) active() bool { return len(c.tables) > 0 || c.done }

// copyPage delivers a page if the log has been read far enough. It is called between two transactions, and may end the section.
func (f *follower) copyPage(ctx context.Context, out *collector) (end *endReason, err error) {
	c := f.copier
	db := f.reader.source.db
	if c.end == "" {
		if c.end, err = db.End(ctx); err != nil {
			return nil, err
		}
	}
	if !db.Reached(f.at.Offset, c.end) {
		return nil, nil
	}
	c.end = ""
	if c.done && (len(c.tables) == 0 || time.Since(c.began) > reportAfter) {
		return &endReason{}, nil
	}
	table := c.tables[0]
	t := f.section.Tables[table]
	read := f.reader.source.capture.Page
	if f.reader.grows() {
		read = f.reader.source.growing().GrowingPage
	}
	p, err := read(ctx, t, f.at.Pages[t.Table()].After)
	var changed *ChangedError
	switch {
	case errors.As(err, &changed):
		return f.awaitChange(table, changed.Now), nil
	case retry.IsPermanent(err):
		f.noteIncident(notCopied(f.reader.task, t.Table(), err))
		return &endReason{}, nil
	case err != nil:
		return nil, err
	}
	defer p.Release()
	if p.Grown != nil {
		return f.endForGrowth(table, p.Grown), nil
	}
	c.awaited = nil
	c.missing = false
	if current, err := f.reader.containsDelivered(p.Snapshot); err != nil || !current {
		return nil, err
	}
	if err := out.flush(ctx, nil); err != nil {
		return nil, err
	}
	f.at.Pages = maps.Clone(f.at.Pages)
	if f.at.Pages == nil {
		f.at.Pages = map[string]passProgress{}
	}
	f.at.Pages[t.Table()] = passProgress{After: p.Next, Done: p.Next == nil}
	if p.Next == nil {
		c.tables = c.tables[1:]
		c.done = true
	}
	f.noteMisfit(t.Table(), p.Misfit)
	return nil, f.sendPage(ctx, out, table, p)
}

// awaitChange lets the log bring a table to the definition that the catalog has, which is nil if the table is gone. If the log has been read
// to its end without saying so, the section ends with that definition.
func (f *follower) awaitChange(table int, now *record.Schema) *endReason {
	c := f.copier
	t := f.section.Tables[table]
	stillMissing := now == nil && c.missing
	stillAwaited := now != nil && c.awaited != nil && c.awaited.SameRow(now)
	seenBefore := stillMissing || stillAwaited
	c.awaited = now
	c.missing = now == nil
	switch {
	case !seenBefore:
		return nil
	case now == nil:
		f.noteIncident(incident{Table: t.Table(), Effect: Drops, What: "the table no longer exists in the source"})
		return &endReason{}
	}
	now = f.reader.source.keepLikelyExcluded(t, now, f.reader.task.Report)
	end := &endReason{Table: table, Before: t, Schema: now, Changes: schemadiff.Between(t, now)}
	f.noteIncident(incident{Table: t.Table(), Missing: true, What: end.described()})
	return end
}

// sendPage passes on the rows of a page, and then the position after it.
func (f *follower) sendPage(ctx context.Context, out *collector, table int, p *Page) error {
	events, err := f.rowsOfPage(table, p)
	if err != nil {
		return err
	}
	w := &window{events: events, rejected: p.Rejected}
	for _, e := range events {
		e.Batch.Split = f.split.ID
		e.Batch.From = out.from
		e.Batch.To = out.from
	}
	to, err := out.position(nil)
	if err != nil {
		w.release()
		return err
	}
	w.events = append(w.events, record.Event{Batch: &record.Batch{Split: f.split.ID, From: out.from, To: to}})
	out.from = to
	f.send(ctx, w)
	return ctx.Err()
}

// rowsOfPage returns the batches of a page with the columns that the writers know, and without a position.
func (f *follower) rowsOfPage(table int, p *Page) (events []record.Event, _ error) {
	t := f.section.Tables[table]
	projection, err := f.outputs[table].projectionFrom(f.reader.source.capture.Visible(t))
	if err != nil {
		return nil, tableError(t.Table(), retry.Permanent(err))
	}
	for _, b := range p.Batches {
		b.Data.Retain()
		rows := record.NewBatch(f.outputs[table].schema, b.Data)
		if projection != nil {
			if rows, err = projection.Batch(rows); err != nil { // only the rows of a held table are converted
				f.stopHeld(t.Table(), err)
				break
			}
		}
		// Positions count only the rows of the log, which come again in the same order. A ledger takes these rows wherever it is.
		rows.Ordinals = slices.Repeat([]int64{record.Unnumbered}, rows.Rows())
		events = append(events, record.Event{Batch: rows})
	}
	return events, nil
}

// maxDelivered limits the transactions that a reader remembers. Only those whose sessions are still waiting can be invisible.
const maxDelivered = 1024

// rememberDelivered records a transaction for containsDelivered.
func (r *reader) rememberDelivered(t Transaction) {
	if len(r.delivered) == 2*maxDelivered {
		r.delivered = slices.Delete(r.delivered, 0, maxDelivered)
	}
	if t.Number != 0 || t.Name != "" {
		r.delivered = append(r.delivered, t)
	}
}

// containsDelivered reports whether a snapshot contains all transactions that the log has delivered. A commit is in the
// log before it is visible to other sessions, and a late synchronous standby can make that interval long.
func (r *reader) containsDelivered(snapshot string) (bool, error) {
	if snapshot == "" || !r.source.db.Exact() {
		return true, nil
	}
	contains, err := r.source.db.Contains(snapshot)
	if err != nil {
		return false, err
	}
	r.delivered = slices.DeleteFunc(r.delivered, func(t Transaction) bool { return contains(&t) })
	return len(r.delivered) == 0, nil
}
