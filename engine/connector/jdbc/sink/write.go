package sink

import (
	"context"
	"fmt"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// writeRows writes the buffered rows.
func (w *tableWriter) writeRows(ctx context.Context) error {
	if err := w.begin(ctx); err != nil {
		return err
	}
	return w.writePending(ctx)
}

// begin starts the table's part of a transaction, or starts it again.
func (w *tableWriter) begin(ctx context.Context) error {
	if !w.described && w.s.own == nil {
		if err := w.adapt(nil); err != nil {
			return err
		}
	}
	w.rejected = nil
	w.collisions = nil
	w.inserts = w.inserts[:0]
	if w.holder != nil { // writeHeld expects the table to refuse rows
		w.strategies.add(savepointPerStatement)
	}
	survivesRefusal := w.strategies.has(savepointPerStatement) || !w.d.Traits().AbortsOnError
	if w.d.Traits().Savepoints && survivesRefusal { // see transactionOpen
		return w.exec(ctx, "SAVEPOINT seikan_rows")
	}
	return nil
}

func (w *tableWriter) writePending(ctx context.Context) error {
	if w.holder != nil {
		return w.writeHeld(ctx)
	}
	if w.held && slices.ContainsFunc(w.pending, isChanges) {
		return errHeldChange
	}
	if err := w.inspectPending(ctx); err != nil {
		return err
	}
	if err := w.checkMisreadKeys(ctx); err != nil {
		return err
	}
	if w.folds() {
		return w.writeFolded(ctx)
	}
	for _, b := range w.pending {
		if err := w.writeBatch(ctx, b); err != nil {
			return err
		}
	}
	return w.insert(ctx)
}

// savepoint prepares for a statement that may fail.
func (w *tableWriter) savepoint(ctx context.Context) error {
	if !w.strategies.has(savepointPerStatement) || !w.d.Traits().Savepoints || !w.d.Traits().AbortsOnError {
		return nil
	}
	return w.exec(ctx, "RELEASE SAVEPOINT seikan_rows; SAVEPOINT seikan_rows")
}

// attempt executes a statement.
func (w *tableWriter) attempt(ctx context.Context, p *prepared) error {
	if err := w.savepoint(ctx); err != nil {
		return err
	}
	_, err := p.run(ctx, w.s.Dialect)
	if err == nil || w.s.Dialect.Classify(err) != dialect.RejectedRow {
		return err
	}
	return w.escalateRefusal(err)
}

// transactionOpen checks that the transaction is still open after a failed statement. With SQLite's ON CONFLICT ROLLBACK
// it is not, and further statements would be committed one by one.
func (w *tableWriter) transactionOpen(ctx context.Context, cause error) error {
	if !w.s.Dialect.Traits().Savepoints {
		if !w.s.Dialect.Traits().AbortsOnError {
			return nil
		}
		return fmt.Errorf("%w; %s has no savepoints, so no row of the transaction can be skipped", cause, w.s.Dialect.Name())
	}
	if w.s.Dialect.Traits().AbortsOnError {
		return w.exec(ctx, "ROLLBACK TO SAVEPOINT seikan_rows")
	}
	if err := w.exec(ctx, "RELEASE SAVEPOINT seikan_rows"); err != nil {
		return fmt.Errorf("%w; the database has rolled back the whole transaction, so individual rows cannot be skipped", cause)
	}
	return w.exec(ctx, "SAVEPOINT seikan_rows")
}

// verbOf returns the kind of statement for row i of b, or false if the row is skipped.
func (w *tableWriter) verbOf(b *record.Batch, i int) (verb, bool) {
	s := w.s
	if len(s.Keys) == 0 {
		if k := b.Kind(i); k != record.Insert && k != record.UpdateAfter && !w.warned {
			w.warned = true
			w.task.Log.Warn("the table has no key: every change is appended as a new row", "table", s.table(), "kind", k.Short())
		}
		return put, true
	}
	switch b.Kind(i) {
	case record.UpdateBefore:
		return put, false
	case record.Delete:
		return remove, true
	case record.UpdateAfter:
		if !s.Upsert && !s.InsertOnly || b.Note(i).Unchanged != nil {
			return change, true
		}
	}
	return put, true
}

// writeBatch writes the rows in order. Consecutive rows of the same kind share a statement.
func (w *tableWriter) writeBatch(ctx context.Context, b *record.Batch) error {
	if b.Kinds == nil { // all are inserts
		for len(w.all) < b.Rows() {
			w.all = append(w.all, len(w.all))
		}
		if b.Rows() > 0 {
			w.inserts = append(w.inserts, dialect.Piece{Batch: b, Rows: w.all[:b.Rows():b.Rows()]})
		}
		return nil
	}
	w.run = w.run[:0]
	current := put
	for i := range b.Rows() {
		v, any := w.verbOf(b, i)
		if !any {
			continue
		}
		if v != current && len(w.run) > 0 {
			if err := w.endRun(ctx, b, current); err != nil {
				return err
			}
		}
		current = v
		w.run = append(w.run, i)
	}
	return w.endRun(ctx, b, current)
}

// endRun writes the rows of a run. Inserts wait for those of the next batch.
func (w *tableWriter) endRun(ctx context.Context, b *record.Batch, v verb) error {
	rows := w.run
	if len(rows) == 0 {
		return nil
	}
	w.run = nil
	if v == put && b.Kinds != nil && len(w.s.Keys) > 0 && w.s.Upsert && !w.s.InsertOnly {
		rows = dialect.LastOfEach(b, w.s.Keys, rows)
	}
	if v == put {
		w.inserts = append(w.inserts, dialect.Piece{Batch: b, Rows: rows})
		return nil
	}
	if err := w.insert(ctx); err != nil {
		return err
	}
	w.run = rows[:0]
	if _, exact := w.d.(dialect.ExactAssigner); v == remove || b.Notes == nil && !exact {
		return w.writeRun(ctx, b, v, rows)
	}
	for _, row := range rows {
		if err := w.updateRow(ctx, b, row); err != nil {
			return err
		}
	}
	return nil
}

func (w *tableWriter) writeRun(ctx context.Context, b *record.Batch, v verb, rows []int) error {
	binding, err := w.bind(b, v)
	if err != nil {
		return err
	}
	if v != put { // insert has tested those
		rows = w.exactRows(b, v, rows)
	}
	sizes := w.s.rowsPerStatement(v)
	for len(rows) > 0 {
		for sizes[0] > len(rows) {
			sizes = sizes[1:]
		}
		n := sizes[0]
		p, err := w.prepare(ctx, v, n)
		if err != nil {
			return err
		}
		used, err := binding.fill(p, n, &rows)
		if err != nil {
			return err
		}
		if len(used) == n {
			if err = w.attempt(ctx, p); err == nil {
				continue
			}
			if isStrategyChange(err) {
				return err
			}
			if n == 1 {
				if err := binding.refused(ctx, used[0], p, err); err != nil {
					return err
				}
				continue
			}
			cause := dialect.Failed(w.s.Dialect, err, p.text)
			if w.s.Dialect.Classify(err) != dialect.RejectedRow {
				return cause
			}
			if err := w.transactionOpen(ctx, cause); err != nil {
				return err
			}
		}
		if err := binding.oneByOne(ctx, v, used); err != nil {
			return err
		}
	}
	return nil
}
