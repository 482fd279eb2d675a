package sink

import (
	"context"
	"slices"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
	"seikan/engine/record/fold"
)

// A row that leaves a filter is deleted from the target, but the source still has it and the rows that refer to it. So its delete
// waits for the end of the transaction while any row refers to it. If one still does then, it stays, and its table is out of sync.
// cycles.go has the exception.

// clearFor is how long a table counts as one without references when rows leave a filter. That may happen in every transaction.
const clearFor = 5 * time.Second

// recentlyClear reports whether no foreign key referred to the target of s a moment ago. r may be nil.
func (r *reach) recentlyClear(s *sink) bool {
	return r != nil && time.Since(r.read) < clearFor && len(r.references(s)) == 0
}

// guarding returns the chains that keep filtered rows in the target of s. r may be nil.
func (r *reach) guarding(s *sink) []dialect.Chain {
	if r == nil || r.guards == nil {
		return nil
	}
	return r.guards[s.key()]
}

// readGuards finds these chains for the tables that have filtered rows in the buffer.
func (w *writer) readGuards(ctx context.Context) (err error) {
	r := w.outside
	r.guards = map[string][]dialect.Chain{}
	for _, a := range w.arrivals {
		key := a.table.s.key()
		table, isTarget := r.index[key]
		if _, known := r.guards[key]; known || !isTarget || !a.hasFilteredRows() {
			continue
		}
		if r.guards[key], err = r.Guards(ctx, w.conn, table); err != nil {
			return err
		}
	}
	return nil
}

// isFiltered reports whether a delete is that of a row which the source still has, but which no longer reaches the sink.
func isFiltered(b *record.Batch, row int) bool {
	return b.Kind(row) == record.Delete && b.Note(row).Unpaired
}

func (a bufferedBatch) hasFilteredRows() bool {
	if len(a.table.s.Keys) == 0 && !a.table.s.matchesRows() {
		return false
	}
	for row := range a.batch.Notes {
		if isFiltered(a.batch, row) {
			return true
		}
	}
	return false
}

// returningRows returns the deletes among some changes whose rows leave a filter and then return. An upsert needs none of these.
func (u *unit) returningRows(changes []span, keyers []fold.KeyFunc) map[span]bool {
	if !slices.ContainsFunc(u.arrivals, bufferedBatch.hasFilteredRows) {
		return nil
	}
	returns := map[span]bool{}
	isWrittenNext := map[rowKey]bool{}
	for _, r := range slices.Backward(changes) {
		t, b := u.arrivals[r.arrival].table, u.arrivals[r.arrival].batch
		text, isComparable := keyers[r.arrival](nil, r.from)
		if !isComparable {
			continue
		}
		key := rowKey{t, string(text)}
		if isFiltered(b, r.from) && isWrittenNext[key] && t.s.Upserts() {
			returns[r] = true
			continue
		}
		isWrittenNext[key] = b.Kind(r.from) != record.Delete
	}
	return returns
}

// deleteWaiting deletes the filtered rows to which no row refers any longer, and marks the tables of the others.
func (u *unit) deleteWaiting(ctx context.Context) error {
	if len(u.waiting) == 0 {
		return nil
	}
	isLast := map[*step]bool{}
	for _, change := range u.lastChanges {
		isLast[change.step] = true
	}
	u.waiting = slices.DeleteFunc(u.waiting, func(s *step) bool {
		return !isLast[s] && len(u.arrivals[s.spans[0].arrival].table.s.Keys) > 0
	})
	for again := true; again; { // a deleted row may have been the last one that referred to another
		steps := u.waiting
		u.waiting = nil
		for _, s := range slices.Backward(steps) {
			if err := u.writeStep(ctx, s); err != nil {
				return err
			}
		}
		if len(u.waiting) == len(steps) {
			if err := u.deleteCycles(ctx); err != nil {
				return err
			}
		}
		again = len(u.waiting) < len(steps)
	}
	marked := map[*tableWriter]bool{}
	for _, s := range u.waiting {
		a := u.arrivals[s.spans[0].arrival]
		if marked[a.table] {
			continue
		}
		marked[a.table] = a.table.task.OutOfSync != nil // otherwise each row is counted
		if _, err := a.table.keepsOldKey(ctx, a.batch, s.spans[0].from); err != nil {
			return inTable(a.table, err)
		}
	}
	return nil
}
