package task

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/reporting"
)

// sinkRunner is the goroutine of one sink and replica in a subtask. It has a writer for each group of tables.
type sinkRunner struct {
	subtask   *Subtask
	node      *plan.SinkNode
	index     int // among the sinks of the pipeline; dirty.sink follows them
	replica   int
	queue     *queue
	meter     *writeMeter
	gate      writerGate
	groups    []*groupWriter
	tables    map[string]*sinkTable
	unwritten []*sinkTable // tables with rows in a writer, oldest first
	heldBytes int64        // by the writers
	activity  atomic.Value
	passed    atomic.Int64        // newest barrier for which it has prepared
	counters  *Counters           // included in the subtask's counters
	unstored  []checkpoint.Commit // uncommitted work that a failed checkpoint could not store
	batchKeys reporting.BatchKeys // reused for each batch
	adjusting plugin.Task         // for the adjusters, whose rejected rows no writer has taken

	certain map[*sinkTable]map[string]int64 // see markCertain

	differences report.Set // that the writers have found since the last barrier
	unprepared  bool       // the writers have got more than positions since the last barrier
}

// Activity describes what the sink is doing.
func (r *sinkRunner) Activity() string { return r.node.Action + " " + r.activity.Load().(string) }

// run handles the items of the queue in order, until ctx ends or a writer fails.
func (r *sinkRunner) run(ctx context.Context) error {
	defer r.queue.drain()
	defer r.joinBudget()()
	flushing := flushTimer{timer: time.NewTimer(0), enabled: r.subtask.traits.Unbounded}
	defer flushing.timer.Stop()
	for {
		var recount <-chan time.Time
		if len(r.unwritten) > 0 && len(r.queue.items) == 0 {
			recount = time.After(recountEvery)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-recount:
		case i := <-r.queue.items:
			flushing.observe(i.Event)
			if err := r.take(ctx, i); err != nil {
				return err
			}
		case <-flushing.timer.C:
			if !flushing.due() {
				continue
			}
			if err := r.flush(ctx, &flushing); err != nil {
				return err
			}
		}
		r.gate.leave(r.groups)
		r.countAccepted(false)
		r.activity.Store("idle")
	}
}

func (r *sinkRunner) take(ctx context.Context, i item) error {
	defer r.queue.done(i) // always, because the job's budget outlives the attempt
	if i.call == nil {
		if err := r.gate.enter(ctx, i.Event); err != nil {
			return err
		}
	}
	defer r.meter.enter(r.meter.enter(writing))
	return r.handle(ctx, i)
}

func (r *sinkRunner) handle(ctx context.Context, i item) error {
	r.unprepared = r.unprepared || i.changesTarget()
	switch {
	case i.call != nil:
		return i.call(ctx)
	case i.Batch != nil:
		r.activity.Store("writing")
		r.queue.budget.clearFor(i.Batch.Bytes)
		return r.write(ctx, i.Batch)
	case i.Barrier != nil:
		r.activity.Store(fmt.Sprintf("preparing checkpoint %d", i.Barrier.Checkpoint))
		return r.prepare(ctx, *i.Barrier)
	case i.Change != nil:
		r.activity.Store("changing a schema")
		return r.change(ctx, i.Change)
	case i.Action != nil:
		r.activity.Store("deleting rows")
		return r.act(ctx, *i.Action)
	}
	return nil
}

// find returns the table that gets the rows of an input table, or nil. A sink with one table takes rows of any name.
func (r *sinkRunner) find(name string) *sinkTable {
	if len(r.tables) == 1 {
		return r.groups[0].tables[0]
	}
	return r.tables[name]
}

// write gives a batch to the writer of its table, and counts its rows.
func (r *sinkRunner) write(ctx context.Context, b *record.Batch) error {
	r.meter.rows.in.Add(int64(b.Rows()))
	if !b.To.Uncertain && !b.IsPart() {
		clear(r.certain)
	}
	if b.Schema == nil || b.Data == nil { // no rows, only a new position, which every writer needs
		for _, g := range r.groups {
			if err := g.Writer.Write(ctx, plugin.AllTables, b); err != nil {
				return r.wrap(g, err)
			}
			r.measure(g)
		}
		return nil
	}
	t := r.find(b.Schema.Table())
	if t == nil {
		return retry.Permanent(advice.Errorf("%s: multi table sink can not write table: %s",
			advice.Vertex(r.node.Action), b.Schema.Table()))
	}
	if b.Rows() > 0 {
		r.queue.backlog.take()
		r.meter.rows.bytesIn.Add(b.Bytes)
	}
	if b.To.Uncertain || b.IsPart() {
		r.markCertain(t)
	}
	b = r.node.Tables[t.position].Derivation.Renaming(b)
	if err := r.keepColumns(ctx, t, b); err != nil {
		return r.wrap(t.group, err)
	}
	t.observed.Observe(&r.subtask.cfg.Task, &r.node.Tables[t.position], b, &r.batchKeys)
	if repeated := t.appended.Observe(ctx, &r.subtask.cfg.Task, b); len(repeated) > 0 {
		r.subtask.cfg.Task.Report(repeated[0])
		return reporting.CheckStrict(r.subtask.cfg.Env, repeated)
	}
	if t.adjuster == nil {
		return r.writeRows(ctx, t, b)
	}
	adjusted, refused, err := t.adjuster.apply(ctx, r.adjusting, b)
	if err != nil {
		return r.wrap(t.group, t.adjuster.tableError(t.name, err))
	}
	defer adjusted.Release()
	// The old rows of rejected updates count as written, as they do when a writer skips them.
	t.counter.Written.Add(int64(b.Rows() - refused - adjusted.Rows()))
	if b.IsPart() && adjusted.Rows() == 0 { // a ledger would take it for the last part
		r.noteUnwritten(t, 0)
		return nil
	}
	return r.writeRows(ctx, t, adjusted)
}

// keepColumns applies the rule for upserts that lack columns before the first rows of a table, its first updates, and its first sparse
// rows. A restored job has no save modes that would.
func (r *sinkRunner) keepColumns(ctx context.Context, t *sinkTable, b *record.Batch) error {
	table := &r.node.Tables[t.position]
	if !table.MayErase() || b.Rows() == 0 {
		return nil
	}
	seen := t.judged
	seen.Begun = true
	seen.Changes = seen.Changes || b.Kinds != nil
	seen.Sparse = seen.Sparse || b.HasAbsent()
	if seen == t.judged {
		return nil
	}
	t.judged = seen
	seen.Input = b.Schema
	if err := table.KeepColumns(ctx, r.adjusting, seen); err != nil {
		return &plugin.TableError{Table: t.name, Err: err}
	}
	return nil
}

// writeRows gives a batch to the writer of a table, and counts the rows that it takes.
func (r *sinkRunner) writeRows(ctx context.Context, t *sinkTable, b *record.Batch) error {
	g := t.group
	t.earlier.Observe(b)
	newBefore := g.newRows()
	rows := int64(b.Rows())
	if err := g.Writer.Write(ctx, t.index, b); err != nil {
		return r.wrap(g, err)
	}
	if g.Resumer != nil { // rows that the target already had were counted before
		rows = g.newRows() - newBefore
	}
	r.noteUnwritten(t, rows)
	r.meter.rows.out.Add(rows)
	if rows > 0 {
		t.counter.WrittenBytes.Add(b.Bytes)
		r.subtask.countKinds(&t.counter.writtenKinds, b)
	}
	return r.keepShare(ctx, g)
}

// wrap names the sink in an error, and the table if the writer has only one.
func (r *sinkRunner) wrap(g *groupWriter, err error) error {
	err = r.subtask.inSourceTable(r.node.Inputs, err)
	if len(g.tables) > 1 || g.tables[0].name == "" {
		return inVertex(r.node.Action, err)
	}
	table := advice.New("table %s: ", advice.Table(g.tables[0].name))
	if advice.Of(err).Find(func(part *advice.Message) bool { return part.Kind == advice.KindTable }) != nil {
		table = table.For(advice.Copy, "").For(advice.Local, "").For(advice.Cluster, "").For(advice.Console, "")
	}
	return inVertex(r.node.Action, advice.Errorf("%s%w", table, err))
}

// prepare lets every writer make its rows durable, and adds the results to the subtask's answer to the barrier.
func (r *sinkRunner) prepare(ctx context.Context, b record.Barrier) error {
	ack := runnerAck{commits: r.unstored}
	for _, g := range r.groups {
		if err := r.prepareGroup(ctx, g, b, &ack); err != nil {
			return err
		}
	}
	r.storeCommits(ctx, b.Checkpoint, &ack)
	if err := ctx.Err(); err != nil { // the attempt has ended, so this is not a failure of the checkpoint
		return err
	}
	r.passed.Store(b.Checkpoint)
	r.unprepared = false
	r.countAccepted(true)
	if r.node != r.subtask.cfg.Dirty {
		ack.counters = r.counters.Map()
		ack.account = r.account()
	}
	if b.Kind == record.CompletedPoint {
		for _, t := range r.tables {
			t.appended.AddTo(&ack.account, t.counter.Dirty.Load())
		}
	}
	return r.subtask.collectAck(ctx, b, ack)
}

// prepareGroup prepares one writer, and adds the states and the commits of its tables to ack.
func (r *sinkRunner) prepareGroup(ctx context.Context, g *groupWriter, b record.Barrier, ack *runnerAck) error {
	prepared, err := g.Writer.Prepare(ctx, b)
	failpoint.Point("writer.prepared")
	if err != nil {
		return r.wrap(g, err)
	}
	r.measure(g)
	cfg := &r.subtask.cfg
	held := r.storedRows(g, b.Checkpoint)
	for i, t := range g.tables {
		t.earlier.Prepared()
		identity := checkpoint.WriterState{Sink: r.index, Table: t.name, Subtask: cfg.Task.Subtask, Replica: r.replica}
		if state := prepared[i].Writer; state.Version != 0 || len(state.Data) > 0 {
			entry := identity
			entry.State = state
			err := cfg.StateBlobs.WriterOf(ctx, b.Checkpoint, &entry, t.position)
			if errors.Is(err, checkpoint.ErrNotStored) {
				ack.failed = errors.Join(ack.failed, r.wrap(g, err))
			} else if err != nil {
				return r.wrap(g, err)
			}
			ack.writers = append(ack.writers, entry)
		}
		if held[i] != nil {
			entry := identity
			entry.Held = held[i]
			entry.HeldIsStored = true
			ack.writers = append(ack.writers, entry)
		}
		for _, state := range prepared[i].Commits {
			commit := checkpoint.Commit{Checkpoint: b.Checkpoint, Sink: r.index, Table: t.name, State: state}
			ack.commits = append(ack.commits, commit)
		}
	}
	return nil
}

// storeCommits moves the large commits of ack to state blobs. A commit that the storage refuses leaves ack, and is
// reported again with the next checkpoint. (Invariant 3)
func (r *sinkRunner) storeCommits(ctx context.Context, id int64, ack *runnerAck) {
	cfg := &r.subtask.cfg
	commits := ack.commits
	ack.commits = nil
	r.unstored = nil
	for i := range commits {
		commit := &commits[i]
		name := fmt.Sprintf("%d-%d-%d-%d", r.index, cfg.Task.Subtask, r.replica, i)
		if err := cfg.StateBlobs.CommitOf(ctx, id, commit, name); err != nil {
			ack.failed = errors.Join(ack.failed, inVertex(r.node.Action, err))
			r.unstored = append(r.unstored, *commit)
			continue
		}
		ack.commits = append(ack.commits, *commit)
	}
}

// followsSchemas reports whether the writers can follow a schema change.
func (r *sinkRunner) followsSchemas() bool {
	return !slices.ContainsFunc(r.groups, func(g *groupWriter) bool { return g.SchemaChanger == nil })
}

// change gives a schema change to the writer of its table.
func (r *sinkRunner) change(ctx context.Context, change *record.SchemaChange) error {
	t := r.find(change.Before.Table())
	if t == nil {
		return nil
	}
	if t.group.SchemaChanger == nil {
		return retry.Permanent(advice.Errorf("%s: the schema of table %s changed, and this sink cannot follow it",
			advice.Vertex(r.node.Action), advice.Table(change.After.Table())))
	}
	if err := t.group.SchemaChanger.ChangeSchema(ctx, t.index, change); err != nil {
		return r.wrap(t.group, &plugin.TableError{Table: t.name, Err: err})
	}
	t.adjuster.follow(change)
	return nil
}

// act gives a table action, such as a truncation, to the writer of its table.
func (r *sinkRunner) act(ctx context.Context, action record.TableAction) error {
	t := r.tables[action.Table]
	actor := t.group.TableActionWriter
	if actor == nil { // the job was restored with another sink
		return retry.Permanent(advice.Errorf("%s cannot delete the rows of table %s; restore the job with its old sink",
			advice.Vertex(r.node.Action), advice.Table(action.Table)))
	}
	if err := actor.Act(ctx, t.index, action); err != nil {
		return r.wrap(t.group, err)
	}
	return nil
}

func (r *sinkRunner) close() error {
	r.queue.drain()
	var first error
	for _, g := range r.groups {
		for _, t := range g.tables {
			t.countAccepted(false)
		}
		if err := g.Writer.Close(); err != nil && first == nil {
			first = r.wrap(g, err)
		}
	}
	return first
}
