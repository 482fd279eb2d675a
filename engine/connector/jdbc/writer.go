package jdbc

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

const (
	// tablesPerTransaction limits the locks and savepoints of a transaction.
	tablesPerTransaction = 50
	// maxOpenTables limits the tables that keep prepared statements and buffers between transactions.
	maxOpenTables = 100
)

// writer collects the batches of all its tables and writes them in shared transactions, table by table. No transaction stays open between
// calls: with SQLite's single write lock, all other writers would wait for this writer's input.
type writer struct {
	*session
	first     *sink // see joined
	sinks     []*sink
	tables    []*tableWriter
	positions *positions // nil without a ledger

	waiting []*tableWriter // tables with buffered rows, in the order of their first ones
	rows    int
	bytes   int64
	pace    pace
	open    map[*tableWriter]bool // tables that may have prepared statements and buffers
	writing *tableWriter          // whose statements are running; nil for those of all tables

	postponed bool                  // see postponeLinked
	refers    map[*tableWriter]bool // tables with a foreign key to one of the job; nil until a row is refused

	actions []action // see prune.go

	record func(ctx context.Context) error // stores the positions inside the transaction; may be nil
}

// Writer implements plugin.MultiTableSink.
func (j *joined) Writer(ctx context.Context, task plugin.Task, states [][]plugin.State) (plugin.MultiTableWriter, error) {
	w, err := j.newWriter(ctx, task, states)
	switch {
	case err != nil:
		return nil, err
	case w.positions == nil:
		return w, nil
	}
	return resumer{w}, nil
}

func (j *joined) newWriter(ctx context.Context, task plugin.Task, states [][]plugin.State) (*writer, error) {
	session, err := openSession(ctx, j.first, task)
	if err != nil {
		return nil, err
	}
	w := &writer{session: session, first: j.first, sinks: j.tables, open: map[*tableWriter]bool{}}
	if err := w.setUp(ctx, j.tables, states); err != nil {
		w.failed = true
		return nil, errors.Join(err, w.Close())
	}
	return w, nil
}

func (w *writer) setUp(ctx context.Context, tables []*sink, states [][]plugin.State) error {
	for i, s := range tables {
		stager, err := s.newStager(w.task, states[i])
		if err != nil {
			return err
		}
		w.tables = append(w.tables, &tableWriter{session: w.session, s: s, stager: stager})
	}
	if err := w.resumeHolding(ctx); err != nil {
		return err
	}
	l, _, err := w.first.keepLedger(ctx, w.conn, w.task)
	if err != nil || l == nil {
		return err
	}
	if err := w.evictOlder(ctx, l); err != nil {
		return err
	}
	if slices.ContainsFunc(w.tables, (*tableWriter).stages) {
		emptied, err := l.savedModes(ctx, w.conn)
		if err != nil {
			return err
		}
		for _, t := range w.tables {
			if emptied[l.tableName(t.s.Input.Table())] { // by an earlier version, which deleted the old rows first
				t.stager = nil
			}
		}
	}
	w.positions = newPositions(l, w.tables)
	w.record = func(ctx context.Context) error { return w.positions.store(ctx, w.conn) }
	return nil
}

// Write implements plugin.MultiTableWriter.
func (w *writer) Write(ctx context.Context, table int, b *record.Batch) error {
	if table != plugin.AllTables && w.tables[table].rows == 0 && len(w.waiting) >= tablesPerTransaction && !w.positions.withinBatch() {
		if err := w.flush(ctx); err != nil {
			return err
		}
	}
	if w.positions != nil {
		return w.writeUnknown(ctx, table, b)
	}
	w.add(table, b)
	return w.flushIfFull(ctx, b)
}

// add buffers the rows of b.
func (w *writer) add(table int, b *record.Batch) {
	if b.Rows() == 0 {
		return
	}
	t := w.tables[table]
	if t.rows == 0 {
		w.waiting = append(w.waiting, t)
	}
	b.Retain()
	t.pending = append(t.pending, t.s.rekeyed(b))
	t.rows += b.Rows()
	w.rows += b.Rows()
	w.bytes += b.Bytes
}

func (w *writer) flushIfFull(ctx context.Context, last *record.Batch) error {
	if w.pace.full(w.first.batchRows, w.rows, w.bytes, last.To.Done) {
		return w.flush(ctx)
	}
	return nil
}

// Prepare implements plugin.MultiTableWriter.
func (w *writer) Prepare(ctx context.Context, barrier record.Barrier) ([]plugin.Prepared, error) {
	if err := w.flush(ctx); err != nil {
		return nil, err
	}
	if err := w.act(ctx); err != nil {
		return nil, err
	}
	if barrier.Kind != record.CompletedPoint {
		if err := w.postponeLinked(ctx); err != nil {
			w.failed = true
			return nil, err
		}
	}
	last := barrier.Kind == record.CompletedPoint && w.task.Subtask == 0 && w.task.Replica == 0
	out := make([]plugin.Prepared, len(w.tables))
	for i, t := range w.tables {
		if !t.stages() {
			continue
		}
		var err error
		if last { // without rows, the old ones are replaced by nothing
			if err = w.revive(ctx); err == nil {
				err = t.openStaging(ctx)
			}
		}
		if err == nil {
			out[i], err = t.stager.prepared(barrier, last)
		}
		if err != nil {
			w.failed = true
			return nil, fmt.Errorf("table %s: %w", t.s.table(), err)
		}
	}
	return out, nil
}

// Flush implements plugin.Flusher.
func (w *writer) Flush(ctx context.Context) error {
	if w.rows == 0 { // a position alone can wait
		return nil
	}
	return w.flush(ctx)
}

// Buffered implements plugin.MultiTableBuffered.
func (w *writer) Buffered(table int) int64 { return int64(w.tables[table].rows) }

// ChangeSchema implements plugin.MultiTableSchemaChanger.
func (w *writer) ChangeSchema(ctx context.Context, table int, change *record.SchemaChange) error {
	if err := w.flush(ctx); err != nil {
		return err
	}
	if err := w.revive(ctx); err != nil {
		return err
	}
	if err := w.act(ctx); err != nil {
		return err
	}
	t := w.tables[table]
	others := w.sharers(t)
	for _, o := range others { // the names of the columns may change
		o.described = false
	}
	return t.changeSchema(ctx, change, others)
}

// Close implements plugin.MultiTableWriter.
func (w *writer) Close() (err error) {
	for _, t := range w.waiting {
		t.release()
	}
	for t := range w.open {
		err = errors.Join(err, t.closeStatements())
	}
	return errors.Join(err, w.close(w.first.own == nil))
}

// revive reconnects if the server has closed the idle session.
func (w *writer) revive(ctx context.Context) error {
	if w.alive(ctx) {
		return nil
	}
	for t := range w.open {
		_ = t.closeStatements() // their connection is gone
	}
	clear(w.open)
	return w.reconnect(ctx)
}

// flush writes all buffered rows and their positions. If the database has savepoints, it does so in one transaction.
func (w *writer) flush(ctx context.Context) error {
	if len(w.waiting) == 0 && !w.positions.moved() {
		return nil
	}
	began := time.Now()
	err := w.revive(ctx)
	if err == nil {
		err = w.openTables(ctx)
	}
	grows := !slices.ContainsFunc(w.waiting, (*tableWriter).folds)
	for rest := w.waiting; err == nil; {
		n := len(rest)
		if !w.d.Savepoints() { // a table could not be repeated alone; such a database keeps no ledger
			n = 1
		}
		err = w.commit(ctx, rest[:n])
		for _, t := range rest[:n] {
			if grows = grows && t.mayGrow(); err == nil {
				t.committed()
			}
		}
		if rest = rest[n:]; len(rest) == 0 {
			break
		}
	}
	if err != nil {
		w.failed = true
		return err
	}
	w.pace = w.pace.after(began, time.Now(), grows)
	w.positions.committed()
	err = w.closeUnused()
	w.waiting, w.rows, w.bytes = w.waiting[:0], 0, 0
	return err
}

// openTables prepares the waiting tables for a transaction.
func (w *writer) openTables(ctx context.Context) error {
	var unknown []*tableWriter
	var paths []record.TablePath
	for _, t := range w.waiting {
		w.open[t] = true
		if !t.described && t.s.own == nil && t.s.schemaMode != recreateSchema {
			unknown, paths = append(unknown, t), append(paths, t.target().Path)
		}
	}
	infos, err := dialect.DescribeAll(ctx, w.conn, w.d, paths)
	if err != nil {
		return err
	}
	for i, t := range unknown {
		if err := t.useSharedNames(infos[i], w.sharers(t)); err != nil {
			return err
		}
		if err := t.adapt(infos[i]); err != nil {
			return err
		}
	}
	for _, t := range w.waiting {
		// In MySQL, creating the staging table would commit the rows of other tables. Elsewhere, writers could deadlock.
		if g := t.stager; g != nil && !g.created && !g.direct && len(w.waiting) > 1 {
			if err := t.openStaging(ctx); err != nil {
				return fmt.Errorf("writing table %s: %w", t.s.table(), err)
			}
		}
	}
	return nil
}

// closeUnused frees what the tables hold that had no rows in the last transaction, if too many are open.
func (w *writer) closeUnused() (err error) {
	if len(w.open) <= maxOpenTables {
		return nil
	}
	for t := range w.open {
		if !slices.Contains(w.waiting, t) {
			err = errors.Join(err, t.closeStatements())
			delete(w.open, t)
		}
	}
	return err
}

// commit writes the rows of tables in one transaction.
func (w *writer) commit(ctx context.Context, tables []*tableWriter) error {
	for try := 0; ; try++ {
		w.writing = nil
		err := w.transaction(ctx, func(ctx context.Context) error { return w.writeAll(ctx, tables) })
		if isOrphan(w.d, err) {
			again, failed := w.hold(ctx, tables)
			if err = cmp.Or(failed, err); again {
				err = errAnotherWay
			}
		}
		switch {
		case err == nil:
			return nil
		case errors.Is(err, errAnotherWay):
			try--
		case try < w.first.retries && w.d.Classify(err) == dialect.Locked:
		case try > 0:
			return fmt.Errorf("writing %s, %d times: %w", w.subject(tables), try+1, err)
		default:
			return fmt.Errorf("writing %s: %w", w.subject(tables), err)
		}
	}
}

// subject names what a failed transaction was writing.
func (w *writer) subject(tables []*tableWriter) string {
	switch {
	case w.writing != nil:
		return "table " + w.writing.s.table()
	case len(tables) == 0:
		return "ledger table " + w.first.ledger
	case len(tables) == 1:
		return "table " + tables[0].s.table()
	}
	return fmt.Sprintf("table %s and %d more", tables[0].s.table(), len(tables)-1)
}

func (w *writer) writeAll(ctx context.Context, tables []*tableWriter) error {
	for _, w.writing = range tables {
		if w.writing.stages() {
			if err := w.writing.choose(ctx); err != nil {
				return err
			}
		}
	}
	for i, t := range tables {
		write := t.writeNested
		if w.writing = t; i == 0 { // repeating the whole transaction costs no more
			write = t.writeRows
		}
		if err := write(ctx); err != nil {
			return err
		}
	}
	for _, w.writing = range tables {
		if err := w.writing.recordKeys(ctx); err != nil {
			return err
		}
	}
	w.writing = nil
	if w.record != nil {
		if err := w.record(ctx); err != nil {
			return err
		}
	}
	for _, w.writing = range tables {
		for _, row := range w.writing.rejected {
			if err := w.task.Dirty(ctx, row); err != nil {
				return err
			}
		}
	}
	w.writing = nil
	return nil
}
