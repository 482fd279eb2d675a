package jdbc

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// writer collects batches and writes them in its own transactions. No transaction stays open between calls: with
// SQLite's single write lock, all other writers would wait for this writer's input.
type writer struct {
	s          *sink
	task       plugin.Task
	db         *lease
	conn       *sql.Conn
	statements map[string]*prepared
	stager     *stager // nil if no old rows are replaced

	pending   []*record.Batch
	rows      int
	bytes     int64
	marks     int                             // positions to store, with or without rows
	mark      string                          // begins each transaction, see evictor; may be empty
	record    func(ctx context.Context) error // stores the positions inside the transaction; may be nil
	committed func()                          // called after the commit; may be nil

	rejected []plugin.DirtyRow // rows rejected in the transaction
	run      []int             // consecutive rows for the same kind of statement
	inserts  []dialect.Piece   // rows to insert, of several batches
	bulk     dialect.BulkTable // see bulkTable
	bulkOf   *sink
	all      []int // 0, 1, 2, …
	warned   bool
	careful  bool // each statement has a savepoint
	fold     folding
	pace     pace
	failed   bool // the connection may be in an unknown state

	rollbackCtx context.Context // for rollbacks
	cutOff      context.CancelFunc
}

// add buffers the rows of b.
func (w *writer) add(b *record.Batch) {
	if b.Rows() > 0 {
		b.Retain()
		w.pending = append(w.pending, b)
		w.rows += b.Rows()
		w.bytes += b.Bytes
	}
}

func (w *writer) Write(ctx context.Context, b *record.Batch) error {
	w.add(b)
	if w.pace.full(w.s.batchRows, w.rows, w.bytes, b.To.Done) {
		return w.flush(ctx)
	}
	return nil
}

func (w *writer) Prepare(ctx context.Context, barrier record.Barrier) (plugin.Prepared, error) {
	if err := w.flush(ctx); err != nil {
		return plugin.Prepared{}, err
	}
	return w.prepared(ctx, barrier)
}

// Flush implements plugin.Flusher.
func (w *writer) Flush(ctx context.Context) error {
	if w.rows == 0 { // a position alone can wait
		return nil
	}
	return w.flush(ctx)
}

// Buffered implements plugin.Buffered.
func (w *writer) Buffered() int64 { return int64(w.rows) }

func (w *writer) Close() error {
	defer w.cutOff()
	w.release()
	var err error
	for _, p := range w.statements {
		err = errors.Join(err, p.stmt.Close())
	}
	return errors.Join(err, release(w.conn, !w.failed && w.s.own == nil), w.db.Close())
}

func (w *writer) release() {
	for _, b := range w.pending {
		b.Release()
	}
	w.pending, w.rows, w.bytes, w.marks = w.pending[:0], 0, 0, 0
}

// flush writes all buffered rows in one transaction.
func (w *writer) flush(ctx context.Context) error {
	if len(w.pending) == 0 && w.marks == 0 {
		return nil
	}
	began := time.Now()
	for try := 0; ; try++ {
		err := dialect.InTransaction(ctx, w.rollbackCtx, w.conn, w.s.Dialect, w.writeAll)
		if err == nil {
			break
		}
		if errors.Is(err, errAnotherWay) {
			try--
			continue
		}
		if try >= w.s.retries || w.s.Dialect.Classify(err) != dialect.Locked {
			w.failed = true
			if try > 0 {
				return fmt.Errorf("writing table %s, %d times: %w", w.s.table(), try+1, err)
			}
			return fmt.Errorf("writing table %s: %w", w.s.table(), err)
		}
	}
	w.pace = w.pace.after(began, time.Now(), w.mayGrow())
	w.careful = false
	w.fold.reset()
	if w.committed != nil {
		w.committed()
	}
	if g := w.stager; g != nil && w.s == g.staging {
		g.created, g.rows = true, true
	}
	w.release()
	return nil
}

// Interrupt implements plugin.Interrupter. It cancels a rollback if the server does not respond; the driver then
// closes the connection.
func (w *writer) Interrupt() { w.cutOff() }

// begin marks a transaction.
func (w *writer) begin(ctx context.Context) error {
	if w.mark == "" {
		return nil
	}
	return w.exec(ctx, w.mark)
}

func (w *writer) writeAll(ctx context.Context) error {
	w.rejected, w.inserts = nil, w.inserts[:0]
	if w.bulk != nil {
		w.bulk.Begin()
	}
	if err := w.begin(ctx); err != nil {
		return err
	}
	if w.stager != nil {
		if err := w.choose(ctx); err != nil {
			return err
		}
	}
	if w.s.Dialect.Savepoints() {
		if err := w.exec(ctx, "SAVEPOINT seikan_rows"); err != nil {
			return err
		}
	}
	if err := w.writePending(ctx); err != nil {
		return err
	}
	if w.record != nil {
		if err := w.record(ctx); err != nil {
			return err
		}
	}
	for _, row := range w.rejected {
		if err := w.task.Dirty(ctx, row); err != nil {
			return err
		}
	}
	return nil
}

func (w *writer) writePending(ctx context.Context) error {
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

func (w *writer) exec(ctx context.Context, statement string) error {
	_, err := w.conn.ExecContext(ctx, statement)
	return dialect.Failed(w.s.Dialect, err, statement)
}

// errAnotherWay means that the transaction must be repeated. The writer has been told how: see writer.careful and folding.
var errAnotherWay = errors.New("the transaction must be written in another way")

// carefully makes the transaction repeat with a savepoint for each statement, which usually is not worth its price.
func (w *writer) carefully(refused error) error {
	w.careful = true
	return errors.Join(errAnotherWay, refused)
}

// savepoint prepares for a statement that may fail.
func (w *writer) savepoint(ctx context.Context) error {
	if !w.careful || !w.s.Dialect.Savepoints() {
		return nil
	}
	return w.exec(ctx, "RELEASE SAVEPOINT seikan_rows; SAVEPOINT seikan_rows")
}

// attempt executes a statement.
func (w *writer) attempt(ctx context.Context, p *prepared) error {
	if err := w.savepoint(ctx); err != nil {
		return err
	}
	_, err := p.run(ctx, w.s.Dialect)
	if err == nil || w.s.Dialect.Classify(err) != dialect.RejectedRow {
		return err
	}
	if again := w.refills(err); again != nil {
		return again
	}
	if !w.careful && w.s.Dialect.AbortsOnError() {
		return w.carefully(err)
	}
	return err
}

// transactionOpen checks that the transaction is still open after a failed statement. With SQLite's ON CONFLICT ROLLBACK
// it is not, and further statements would be committed one by one.
func (w *writer) transactionOpen(ctx context.Context, cause error) error {
	if !w.s.Dialect.Savepoints() {
		if !w.s.Dialect.AbortsOnError() {
			return nil
		}
		return fmt.Errorf("%w; %s has no savepoints, so no row of the transaction can be left out", cause, w.s.Dialect.Name())
	}
	if w.s.Dialect.AbortsOnError() {
		return w.exec(ctx, "ROLLBACK TO SAVEPOINT seikan_rows")
	}
	if err := w.exec(ctx, "RELEASE SAVEPOINT seikan_rows"); err != nil {
		return fmt.Errorf("%w; the database has rolled back the whole transaction, so that no row of it can be left out", cause)
	}
	return w.exec(ctx, "SAVEPOINT seikan_rows")
}

// verbOf returns the kind of statement for row i of b, or false if the row is skipped.
func (w *writer) verbOf(b *record.Batch, i int) (verb, bool) {
	s := w.s
	if len(s.Keys) == 0 {
		if k := b.Kind(i); k != record.Insert && k != record.UpdateAfter && !w.warned {
			w.warned = true
			w.task.Log.Warn("the table has no key: every change is written as one more row", "table", s.table(), "kind", k.Short())
		}
		return put, true
	}
	switch b.Kind(i) {
	case record.UpdateBefore:
		return put, false
	case record.Delete:
		return remove, true
	case record.UpdateAfter:
		if !s.Upsert && !s.InsertOnly {
			return change, true
		}
	}
	return put, true
}

// writeBatch writes the rows in order. Consecutive rows of the same kind share a statement.
func (w *writer) writeBatch(ctx context.Context, b *record.Batch) error {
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
func (w *writer) endRun(ctx context.Context, b *record.Batch, v verb) error {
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
	err := w.writeRun(ctx, b, v, rows)
	w.run = rows[:0]
	return err
}

func (w *writer) writeRun(ctx context.Context, b *record.Batch, v verb, rows []int) error {
	binding, err := w.bind(b, v)
	if err != nil {
		return err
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
			if errors.Is(err, errAnotherWay) {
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
