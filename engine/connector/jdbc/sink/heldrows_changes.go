package sink

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// Change data capture copies each table at another moment, so foreign keys may refuse rows until the log has passed all snapshots. These
// rows are held as in heldrows.go, and the changes of their tables are applied to the staging tables. The writer of the log moves them when the
// source says that its tables are consistent. Staging tables are looked up again after each checkpoint, because other writers create
// and drop them.

// followLog is called before each batch of a log.
func (w *writer) followLog(ctx context.Context, b *record.Batch) error {
	if w.log != b.Split {
		w.tied = false
		if err := w.findHolders(ctx); err != nil {
			return err
		}
		w.log = b.Split
	}
	if !w.holds || !b.Consistent || w.continues || w.positions.WithinBatch() {
		return nil
	}
	if err := errors.Join(w.flush(ctx), w.revive(ctx)); err != nil {
		return err
	}
	if err := (&joined{first: w.first, tables: w.targets()}).moveHeld(ctx, w.conn, w.task); err != nil {
		return err
	}
	return w.forgetHolders()
}

// findHolders gives a holder to each table that has held rows.
func (w *writer) findHolders(ctx context.Context) error {
	if !w.first.block.captured {
		return nil
	}
	if err := errors.Join(w.flush(ctx), w.revive(ctx)); err != nil {
		return err
	}
	if err := w.tie(ctx); err != nil {
		return err
	}
	var sinks []*sink
	children := slices.DeleteFunc(slices.Clone(w.tables), func(t *tableWriter) bool { return !t.refers })
	for _, t := range children {
		sinks = append(sinks, t.target())
	}
	if sinks == nil {
		return nil
	}
	held, err := stagedTables(ctx, w.conn, sinks, (*sink).holding, w.task.JobID)
	for _, i := range held {
		if t := children[i]; t.holder == nil {
			t.holder, w.holds = t.newHolder(), true
		}
	}
	return err
}

func (w *tableWriter) newHolder() *tableWriter {
	return &tableWriter{session: w.session, s: w.s.holding(w.task.JobID), described: w.described, narrow: w.narrow}
}

// forgetHolders is called between two transactions.
func (w *writer) forgetHolders() (err error) {
	if !w.holds {
		return nil
	}
	for _, t := range w.tables {
		if t.holder != nil {
			err = errors.Join(err, t.holder.closeStatements())
			t.holder = nil
		}
	}
	w.holds, w.log = false, ""
	return err
}

// writeHeld writes the buffered rows to the staging table. Older versions in the table itself follow as far as its foreign keys allow, so
// that they do not refer to parents that are about to be deleted.
func (w *tableWriter) writeHeld(ctx context.Context) error {
	for _, b := range w.pending {
		for row, kind := range b.Kinds {
			var err error
			switch kind {
			case record.Delete:
				err = w.writeRun(ctx, b, remove, []int{row})
			case record.UpdateAfter:
				known := len(w.rejected)
				err = w.updateRow(ctx, b, row)
				if err == nil && len(w.rejected) > known && b.Note(row).Unchanged != nil {
					err = w.holdCopy(ctx, b, row)
				}
				w.rejected = w.rejected[:known]
			}
			if err != nil {
				return err
			}
		}
	}
	h := w.holder
	h.shifts = w.shifts
	h.pending = w.pending
	h.rejected = nil
	h.collisions = nil
	h.inserts = h.inserts[:0]
	err := h.writePending(ctx)
	h.pending, w.rejected = nil, append(w.rejected, h.rejected...)
	return err
}

// holdCopy copies a row from the table to the staging table unless that has it, for an update that leaves out columns.
func (w *tableWriter) holdCopy(ctx context.Context, b *record.Batch, row int) error {
	s, staging := w.s, w.d.Table(w.holder.s.Path)
	key, err := w.values(b, row, s.Keys)
	if err != nil { // the holder rejects the row
		return nil
	}
	columns := strings.Join(dialect.QuoteAll(w.d, s.Names(s.Stored())), ", ")
	statement := fmt.Sprintf("INSERT INTO %s (%s)%s SELECT %[2]s FROM %[4]s WHERE %[5]s AND NOT EXISTS (SELECT 1 FROM %[1]s WHERE %[6]s)",
		staging, columns, w.d.Overriding(), w.d.Table(s.Path), s.equals(s.Keys, 0, " AND "), s.equals(s.Keys, len(key), " AND "))
	_, err = w.conn.ExecContext(ctx, statement, append(key, key...)...)
	return dialect.Failed(w.d, err, statement)
}
