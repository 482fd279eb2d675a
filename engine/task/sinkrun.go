package task

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"seikan/engine/checkpoint"
	"seikan/engine/fault"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// sinkRunner is the goroutine of one sink and replica in a subtask. It has a writer for each table.
type sinkRunner struct {
	subtask  *Subtask
	node     *plan.SinkNode
	index    int
	replica  int
	queue    *queue
	meter    *writeMeter
	writers  []tableWriter
	activity atomic.Value
	passed   atomic.Int64        // newest barrier for which it has prepared
	counters *Counters           // included in the subtask's counters
	unstored []checkpoint.Commit // uncommitted work that a failed checkpoint could not store
}

type tableWriter struct {
	table   string
	schema  *record.Schema
	writer  plugin.Writer
	streams plugin.StateWriter // the same writer, or nil
	ledger  plugin.Resumer     // the same writer, or nil
	counter *Counter
}

func (r *sinkRunner) Activity() string { return r.node.Action + " " + r.activity.Load().(string) }

func (r *sinkRunner) run(ctx context.Context) error {
	defer r.queue.drain()
	s := silence{timer: time.NewTimer(0), wanted: r.subtask.cfg.Pipeline.Source.Source.Traits().Unbounded}
	defer s.timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case i := <-r.queue.items:
			s.heard(i.Event)
			if err := r.take(ctx, i); err != nil {
				return err
			}
		case <-s.timer.C:
			if !s.over() {
				continue
			}
			if err := r.flush(ctx); err != nil {
				return err
			}
		}
		r.activity.Store("idle")
	}
}

func (r *sinkRunner) take(ctx context.Context, i item) error {
	defer r.queue.done(i) // always, because the job's budget outlives the attempt
	r.meter.begin(i)
	defer r.meter.end()
	return r.handle(ctx, i)
}

func (r *sinkRunner) handle(ctx context.Context, i item) error {
	switch {
	case i.call != nil:
		return i.call(ctx)
	case i.Batch != nil:
		r.activity.Store("writing")
		return r.write(ctx, i.Batch)
	case i.Barrier != nil:
		r.activity.Store(fmt.Sprintf("preparing checkpoint %d", i.Barrier.Checkpoint))
		return r.prepare(ctx, *i.Barrier)
	case i.Change != nil:
		r.activity.Store("changing a schema")
		return r.change(ctx, i.Change)
	}
	return nil
}

func (r *sinkRunner) write(ctx context.Context, b *record.Batch) error {
	r.meter.rows.in.Add(int64(b.Rows()))
	for i := range r.writers {
		w := &r.writers[i]
		switch {
		case b.Schema == nil || b.Data == nil: // no rows, only a new position, which every table needs
			empty := *b
			empty.Schema = w.schema
			if err := w.writer.Write(ctx, &empty); err != nil {
				return r.wrap(w, err)
			}
			continue
		case len(r.writers) > 1 && w.table != b.Schema.Table():
			continue
		}
		had, rows := w.taken(), int64(b.Rows())
		if err := w.writer.Write(ctx, b); err != nil {
			return r.wrap(w, err)
		}
		if w.ledger != nil { // rows that the target already had were counted before
			rows = w.taken() - had
		}
		w.counter.Written.Add(rows)
		r.meter.rows.out.Add(rows)
		if rows > 0 {
			w.counter.WrittenBytes.Add(b.Bytes)
		}
		return nil
	}
	if b.Schema != nil && b.Data != nil {
		return plugin.Permanent(fmt.Errorf("%s: multi table sink can not write table: %s", r.node.Action, b.Schema.Table()))
	}
	return nil
}

func (w *tableWriter) taken() int64 {
	if w.ledger == nil {
		return 0
	}
	return w.ledger.Taken()
}

func (r *sinkRunner) wrap(w *tableWriter, err error) error {
	if w.table == "" {
		return fmt.Errorf("%s: %w", r.node.Action, err)
	}
	return fmt.Errorf("%s: table %s: %w", r.node.Action, w.table, err)
}

func (r *sinkRunner) prepare(ctx context.Context, b record.Barrier) error {
	var states []checkpoint.WriterState
	var failed error // fails the checkpoint, not the attempt
	commits, stateBlobs := r.unstored, r.subtask.cfg.StateBlobs
	for i := range r.writers {
		w := &r.writers[i]
		p, err := w.writer.Prepare(ctx, b)
		fault.Point("writer.prepared")
		if err != nil {
			return r.wrap(w, err)
		}
		if w.streams != nil || p.Writer.Version != 0 || len(p.Writer.Data) > 0 {
			s := checkpoint.WriterState{Sink: r.index, Table: w.table, Subtask: r.subtask.cfg.Task.Subtask, Replica: r.replica, State: p.Writer}
			switch err := stateBlobs.WriterOf(ctx, b.Checkpoint, &s, i, w.streams); {
			case errors.Is(err, checkpoint.ErrNotStored):
				failed = errors.Join(failed, r.wrap(w, err))
			case err != nil:
				return r.wrap(w, err)
			}
			states = append(states, s)
		}
		if held := r.held(w, b.Checkpoint); held != nil {
			states = append(states, checkpoint.WriterState{Sink: r.index, Table: w.table, Subtask: r.subtask.cfg.Task.Subtask, Replica: r.replica, Held: held})
		}
		for _, s := range p.Commits {
			commits = append(commits, checkpoint.Commit{Checkpoint: b.Checkpoint, Sink: r.index, Table: w.table, State: s})
		}
	}
	r.unstored = nil
	saved := commits[:0:0]
	for i := range commits {
		c, of := &commits[i], fmt.Sprintf("%d-%d-%d-%d", r.index, r.subtask.cfg.Task.Subtask, r.replica, i)
		if err := stateBlobs.CommitOf(ctx, b.Checkpoint, c, of); err != nil {
			failed = errors.Join(failed, fmt.Errorf("%s: %w", r.node.Action, err))
			r.unstored = append(r.unstored, *c) // reported again with the next checkpoint (Invariant 3)
			continue
		}
		saved = append(saved, *c)
	}
	if err := ctx.Err(); err != nil { // the attempt has ended, so this is no failure of the checkpoint
		return err
	}
	r.passed.Store(b.Checkpoint)
	return r.subtask.collectAck(ctx, b, states, saved, r.counters.Map(), failed)
}

// restore streams saved state back to a writer.
func (r *sinkRunner) restore(ctx context.Context, w *tableWriter, saved []checkpoint.WriterState) error {
	for _, s := range saved {
		if w.streams == nil {
			return plugin.Permanent(r.wrap(w, errors.New("the checkpoint has streamed state of this sink, which this version cannot restore")))
		}
		if err := r.subtask.cfg.StateBlobs.RestoreWriter(ctx, s, w.streams); err != nil {
			return r.wrap(w, fmt.Errorf("restore its state: %w", err))
		}
	}
	return nil
}

// resume asks the writers that keep positions how much of a split they hold. It runs on the runner's goroutine, behind the rows
// that wait there.
//
// In a job's first attempt they hold nothing, and the reader does not wait for the answer: the queue would run empty before
// each split, and the target would be idle until the source has its first rows.
func (r *sinkRunner) resume(ctx context.Context, s plugin.Split) (at record.Position, found bool, err error) {
	if !r.resumes() {
		return record.Position{}, false, nil
	}
	if r.subtask.cfg.Task.Attempt == 1 {
		return record.Position{}, false, r.queue.send(ctx, item{call: func(ctx context.Context) error {
			_, _, err := r.askLedgers(ctx, s)
			return err
		}})
	}
	var answer struct {
		at    record.Position
		found bool
		err   error
	}
	err = r.queue.call(ctx, func(ctx context.Context) { answer.at, answer.found, answer.err = r.askLedgers(ctx, s) })
	if err != nil { // the writer may still be busy with it
		return record.Position{}, false, err
	}
	return answer.at, answer.found, answer.err
}

// askLedgers returns the smallest position of a split in the targets. Rows beyond the split's checkpoint are counted as written:
// an earlier attempt wrote them, and its counts are lost. No earlier barrier counts these rows.
func (r *sinkRunner) askLedgers(ctx context.Context, s plugin.Split) (at record.Position, found bool, err error) {
	for i := range r.writers {
		w := &r.writers[i]
		if w.ledger == nil || !r.receives(w, s) {
			continue
		}
		p, known, err := w.ledger.Resume(ctx, s.ID)
		if err != nil {
			return at, false, r.subtask.located(r.wrap(w, err), r.subtask.sinkVertex(r.index))
		}
		if !known {
			p = record.Position{}
		}
		w.counter.Written.Add(max(0, w.ledger.Held(s.ID)-s.Held[writerKey(r.index, w.table, r.replica)]))
		if !found || at.After(p) {
			at = p
		}
		found = true
	}
	return at, found, nil
}

// receives reports whether a writer may get rows of a split.
func (r *sinkRunner) receives(w *tableWriter, s plugin.Split) bool {
	if s.Table == "" || s.Table == w.table || len(r.subtask.cfg.Pipeline.Transforms) > 0 {
		return true
	}
	return !slices.ContainsFunc(r.writers, func(o tableWriter) bool { return o.table == s.Table })
}

// writerKey identifies a writer in plugin.Split.Held without its subtask, because splits move between subtasks.
func writerKey(sink int, table string, replica int) string {
	return fmt.Sprintf("%d/%d/%s", sink, replica, table)
}

// held returns how many rows the writer's target has of each split that was open at a barrier.
func (r *sinkRunner) held(w *tableWriter, checkpoint int64) map[string]int64 {
	if w.ledger == nil {
		return nil
	}
	var out map[string]int64
	for _, split := range r.subtask.openAt(checkpoint) {
		if n := w.ledger.Held(split); n > 0 {
			if out == nil {
				out = map[string]int64{}
			}
			out[split] = n
		}
	}
	return out
}

// resumes reports whether a writer keeps positions. It runs on the reader's goroutine, so it must not copy a tableWriter, whose
// schema the runner changes.
func (r *sinkRunner) resumes() bool {
	for i := range r.writers {
		if r.writers[i].ledger != nil {
			return true
		}
	}
	return false
}

// follows reports whether the writers can follow a schema change.
func (r *sinkRunner) follows() bool {
	return !slices.ContainsFunc(r.writers, func(w tableWriter) bool { _, ok := w.writer.(plugin.SchemaChanger); return !ok })
}

func (r *sinkRunner) change(ctx context.Context, change *record.SchemaChange) error {
	for i := range r.writers {
		w := &r.writers[i]
		if len(r.writers) > 1 && w.table != change.Before.Table() {
			continue
		}
		follower, ok := w.writer.(plugin.SchemaChanger)
		if !ok {
			return plugin.Permanent(fmt.Errorf("%s: the schema of table %s changed, and this sink cannot follow it", r.node.Action, change.After.Table()))
		}
		if err := follower.ChangeSchema(ctx, change); err != nil {
			return r.wrap(w, err)
		}
		w.schema = change.After
	}
	return nil
}

func (r *sinkRunner) close() error {
	r.queue.drain()
	var first error
	for _, w := range r.writers {
		if b, ok := w.writer.(plugin.Buffered); ok {
			w.counter.Written.Add(-b.Buffered())
		}
		if err := w.writer.Close(); err != nil && first == nil {
			first = r.wrap(&w, err)
		}
	}
	return first
}
