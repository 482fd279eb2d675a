package sink

import (
	"context"
	"errors"
	"slices"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/ledger"
	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

const (
	// tablesPerTransaction limits the locks and savepoints of a transaction, unless one of the source has more.
	tablesPerTransaction = 50
	// maxOpenTables limits the tables that keep prepared statements and buffers between transactions.
	maxOpenTables = 100
	// transactionBytes is the size at which a transaction of the source is cut.
	transactionBytes = 32 << 20
	// remainderBytes is the size of its further parts. Once it has been cut, larger ones would only take memory.
	remainderBytes = 8 << 20
)

// writer collects the batches of all its tables and writes them in shared transactions, table by table. No transaction
// stays open between calls: with SQLite's single write lock, all other writers would wait for this writer's input.
// The exception is single_transaction, which allows only one writer.
type writer struct {
	probeBudget probeBudget // see drift.go
	suspends    bool        // see maySuspend
	probes      int

	*session
	first     *sink // see joined
	sinks     []*sink
	tables    []*tableWriter
	byInput   map[string]*tableWriter // see tableOf
	positions *ledger.Positions       // nil without a ledger
	fence     fence
	idleCheck idleCheck

	waiting []*tableWriter // tables with buffered rows, in the order of their first ones
	rows    int
	bytes   int64
	pace    commitPacer
	open    map[*tableWriter]bool // tables that may have prepared statements and buffers

	arrivals  []bufferedBatch // the buffered batches
	window    int             // that the next batch gets, see bufferedBatch
	changes   bool            // the order of the buffered rows matters
	continues bool            // the buffered rows end within a transaction of the source
	cut       bool            // that transaction has exceeded transactionBytes
	tied      bool            // the ties of the tables are known
	owners    keyOwners       // see shards.go

	postponed bool   // see postponeLinked
	log       string // the split for which the holders are known, see heldrows_changes.go
	holds     bool   // a table has a holder

	keysChecked bool // see buildAbandonedKeys

	actions []action // see prune.go

	record func(ctx context.Context) error // stores the positions inside the transaction; may be nil
}

// Writer implements plugin.JoinedSink.
func (j *joined) Writer(ctx context.Context, task plugin.Task, states [][]plugin.State) (plugin.Writer, error) {
	filled, err := j.filled(ctx, task)
	if err != nil {
		return nil, err
	}
	w, err := filled.newWriter(ctx, task, states)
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
	unstaged, err := w.first.readUnstaged(ctx, w.task)
	if err != nil {
		return err
	}
	for i, s := range tables {
		stager, err := s.newStager(w.task, states[i])
		if err != nil {
			return err
		}
		if _, isLinked := unstaged[s.key()]; isLinked {
			stager = nil
		}
		w.tables = append(w.tables, &tableWriter{session: w.session, s: s, stager: stager})
	}
	if err := w.resumeHolding(ctx); err != nil {
		return err
	}
	if err := w.setUpFence(ctx); err != nil {
		return err
	}
	l, err := w.first.writersLedger(ctx, w.conn, w.task)
	if err != nil || l == nil {
		return err
	}
	if err := w.evictOlder(ctx, l); err != nil {
		return err
	}
	inputs := make([]string, len(w.tables))
	for i, t := range w.tables {
		inputs[i] = t.s.Input.Table()
		t.mayDeferKey = t.s.loadsWithoutKey(w.task)
	}
	if slices.ContainsFunc(w.tables, (*tableWriter).stages) {
		emptied, err := l.SaveModesApplied(ctx, w.conn, inputs)
		if err != nil {
			return err
		}
		for i, t := range w.tables {
			if emptied[i] { // by an earlier version, which deleted the old rows first
				t.stager = nil
			}
		}
	}
	w.positions = l.Positions(ledger.Writer{
		Tables:    inputs,
		Partial:   len(w.tables) < len(w.tables[0].s.tables),
		Staged:    slices.ContainsFunc(w.tables, (*tableWriter).stages),
		Fenceable: w.fence.listed,
		Transact:  w.resumeTransaction,
	})
	w.record = func(ctx context.Context) error { return w.positions.Store(ctx, w.conn) }
	return nil
}

// Write implements plugin.Writer.
func (w *writer) Write(ctx context.Context, table int, b *record.Batch) error {
	if err := w.buildAbandonedKeys(ctx); err != nil {
		return err
	}
	if err := w.act(ctx); err != nil { // a restart does not repeat actions once the ledger has a position after them
		return err
	}
	if b.FromLog && w.task.Replica == 0 {
		if err := w.followLog(ctx, b); err != nil {
			w.failed = true
			return err
		}
	}
	if table != plugin.AllTables && b.Rows() > 0 {
		if err := w.tables[table].enterPass(ctx, b.Pass); err != nil {
			return err
		}
	}
	addsTable := table != plugin.AllTables && w.tables[table].rows == 0
	if addsTable && len(w.waiting) >= tablesPerTransaction && w.mayCommit() {
		if err := w.flush(ctx); err != nil {
			return err
		}
	}
	limit := int64(transactionBytes)
	if w.cut {
		limit = remainderBytes
	}
	// The next batch of the same window has rows of another table that came between these.
	windowContinues := b.Continues && b.Data != nil && !b.To.After(b.From)
	if windowContinues {
		limit = 2 * transactionBytes
	} else {
		defer func() { w.window++ }()
	}
	w.continues = b.Continues && w.bytes+b.Bytes < limit
	w.cut = b.Continues && (w.cut || !w.continues)
	if w.positions != nil {
		return w.writeUnknown(ctx, table, b)
	}
	w.add(table, b)
	return w.flushIfFull(ctx, b)
}

// mayCommit reports whether the buffered rows end with a whole batch and a whole transaction of the source.
func (w *writer) mayCommit() bool { return !w.continues && !w.positions.WithinBatch() }

// add buffers the rows of b.
func (w *writer) add(table int, b *record.Batch) {
	if b.Rows() == 0 {
		return
	}
	t := w.tables[table]
	if t.rows == 0 {
		w.waiting = append(w.waiting, t)
	}
	if b.Meta != nil { // no statement reads these columns, and they are an eighth of a narrow row
		b = new(*b)
		b.Meta = nil
	}
	b.Retain()
	t.s.reportEscapes(b, w.task.Report)
	b = t.s.rekeyed(b)
	t.pending = append(t.pending, b)
	w.arrivals = append(w.arrivals, bufferedBatch{table: t, batch: b, window: w.window})
	t.changes = t.changes || isChanges(b)
	w.changes = w.changes || t.changes
	t.rows += b.Rows()
	w.rows += b.Rows()
	w.bytes += b.Bytes
}

func (w *writer) flushIfFull(ctx context.Context, last *record.Batch) error {
	if !w.continues && w.pace.full(w.first.batchRows, w.rows, w.bytes, last.To.Done) {
		return w.flush(ctx)
	}
	return nil
}

// Prepare implements plugin.Writer.
func (w *writer) Prepare(ctx context.Context, barrier record.Barrier) ([]plugin.Prepared, error) {
	if err := w.flush(ctx); err != nil {
		return nil, err
	}
	if err := w.commitLong(ctx); err != nil {
		return nil, err
	}
	if err := w.act(ctx); err != nil {
		return nil, err
	}
	if err := w.forgetHolders(); err != nil {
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
		out[i], err = w.prepareStaged(ctx, t, barrier, last)
		if err != nil {
			w.failed = true
			return nil, advice.Errorf("table %s: %w", t.s.tableName(), err)
		}
	}
	if barrier.Kind == record.CompletedPoint {
		return out, w.releaseConnection()
	}
	return out, nil
}

// releaseConnection gives the connection to the pool after the last row, so that counting and completing the tables need no
// further login. If the barrier is repeated, revive takes a connection again.
func (w *writer) releaseConnection() (err error) {
	if w.first.own != nil || !w.mayRelease() {
		return nil
	}
	for t := range w.open {
		err = errors.Join(err, t.closeStatements())
	}
	clear(w.open)
	w.released = true
	return errors.Join(err, connection.Release(w.conn, err == nil))
}

// prepareStaged returns what the committer must publish of a table. last says that it must publish even no rows, which
// takes an empty staging table.
func (w *writer) prepareStaged(ctx context.Context, t *tableWriter, barrier record.Barrier, last bool) (plugin.Prepared, error) {
	if last {
		if err := w.revive(ctx); err != nil {
			return plugin.Prepared{}, err
		}
		if err := t.openStaging(ctx); err != nil {
			return plugin.Prepared{}, err
		}
	}
	return t.stager.prepared(barrier, last)
}

// Flush implements plugin.Flusher.
func (w *writer) Flush(ctx context.Context) error {
	if w.rows == 0 { // a position alone can wait
		return nil
	}
	return w.flush(ctx)
}

// Buffered implements plugin.BufferedWriter.
func (w *writer) Buffered(table int) int64 {
	t := w.tables[table]
	return int64(t.rows) + t.uncommitted
}

var _ plugin.PausableWriter = (*writer)(nil)

// Quiescent implements plugin.PausableWriter.
func (w *writer) Quiescent() bool { return w.long == nil }

var _ plugin.HoldingWriter = (*writer)(nil)

// HeldBytes implements plugin.HoldingWriter.
func (w *writer) HeldBytes() int64 { return w.bytes }

// Spill implements plugin.HoldingWriter. It does not cut a transaction of the source; transactionBytes does.
func (w *writer) Spill(ctx context.Context) error {
	if !w.mayCommit() {
		return nil
	}
	return w.Flush(ctx)
}

// ChangeSchema implements plugin.SchemaChanger.
func (w *writer) ChangeSchema(ctx context.Context, table int, change *record.SchemaChange) error {
	if err := w.buildAbandonedKeys(ctx); err != nil {
		return err
	}
	if err := w.flush(ctx); err != nil {
		return err
	}
	if err := w.commitLong(ctx); err != nil {
		return err
	}
	if err := w.revive(ctx); err != nil {
		return err
	}
	if err := w.checkFence(ctx); err != nil {
		return err
	}
	if err := w.act(ctx); err != nil {
		return err
	}
	t := w.tables[table]
	if err := t.enterPass(ctx, 0); err != nil {
		return err
	}
	others := w.sharers(t)
	for _, o := range others { // the names of the columns may change
		o.described = false
	}
	if len(change.Changes) > 0 {
		if err := w.findHolders(ctx); err != nil {
			return err
		}
		if t.holder != nil {
			if err := t.holder.changeSchema(ctx, change, nil); err != nil {
				return t.blame(err)
			}
		}
	}
	return t.blame(t.changeSchema(ctx, change, others))
}

// Close implements plugin.Writer.
func (w *writer) Close() (err error) {
	for _, t := range w.waiting {
		t.release()
	}
	for t := range w.open {
		err = errors.Join(err, t.closeStatements())
	}
	return errors.Join(err, w.close(w.first.own == nil))
}

// revive reconnects if the server has closed the idle session, or the writer has released it.
func (w *writer) revive(ctx context.Context) error {
	if w.long != nil || w.alive(ctx) { // another connection would lack the uncommitted rows
		return nil
	}
	for t := range w.open {
		_ = t.closeStatements() // their connection is gone
	}
	clear(w.open)
	return w.reconnect(ctx)
}
