// Package task runs pipelines. A batch takes this path through a subtask: read.go polls the source's reader,
// applies the transforms and pushes the batch to the queue of each sink (queue.go), whose goroutine writes it
// (sinkrun.go). Start reading at Subtask.read. Barriers travel the same way and are answered in subtask.go.
// coordinator.go has what a pipeline runs once: enumerator, committers and checkpoints.
package task

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/time/rate"

	"seikan/engine/foundation/retry"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
)

// SubtaskConfig is what one subtask of a pipeline needs.
type SubtaskConfig struct {
	Pipeline   *plan.Pipeline
	Env        plan.Env
	Dirty      *plan.SinkNode // nil: rejected rows are only counted
	Task       plugin.Task    // identity; Action, Replica and Dirty are filled in
	Splits     Splits
	Writers    []checkpoint.WriterState // of the same subtask in earlier attempts
	StateBlobs checkpoint.StateBlobs    // stores large state
	Budget     *Budget
	Counters   *Counters
	Bad        *BadRows
	Interval   time.Duration // of checkpoints, if Env has none
	// FirstVertex is the ID of the pipeline's source in the job's graph; the other vertices follow. (plan.FirstVertex)
	FirstVertex int
	// Ack receives the answer to a barrier. It must not block.
	Ack func(checkpoint.Ack)
}

// Splits hands out the splits of a pipeline: an Enumeration in this process, or a link to the coordinator's
// node.
type Splits interface {
	// Next assigns a split to a subtask; passed is the last barrier that the subtask has passed. ok is false if
	// there is none for it now.
	Next(ctx context.Context, subtask int, passed int64) (s plugin.Split, ok bool, err error)
	// Changed is closed when asking again may give another answer.
	Changed() <-chan struct{}
	// Finished indicates that a split has been read to its end; passed is the last barrier that the subtask has passed.
	Finished(split string, end record.Position, passed int64)
}

// Subtask is one parallel instance of a pipeline. The reader and the transforms share one goroutine, and each
// sink has its own.
type Subtask struct {
	cfg        SubtaskConfig
	reader     plugin.Reader
	concurrent bool // the source's trait, which may take as long to compute as there are tables
	transforms []*transform
	runners    [][]*sinkRunner // by sink, by replica
	dirty      *deadLetters
	limit      limits
	meter      *readMeter
	lag        sourceLag
	openSplits sync.Map // openSplit by ID
	unbounded  bool     // the source's trait

	barriers chan record.Barrier // newest barrier requested
	complete chan int64          // newest completed checkpoint
	passed   atomic.Int64        // newest barrier passed
	reading  *Counters           // the reader's and the transforms' part of the counters
	splits   map[string]*plugin.Split
	order    []string // IDs of own splits, oldest first
	stopped  bool     // a final barrier has passed: no more rows are read
	between  bool     // the reader has given only a part of the rows up to the next position: barriers wait
	batch    *unsettled
	activity atomic.Value

	uncutUntil time.Time // until when barriers wait for the end of the source's transaction; zero between transactions

	positions *savedPositions // nil if the reader does not want to know

	mu          sync.Mutex
	acks        map[int64]*partialAck
	uncommitted []checkpoint.Commit // prepared work that no recorded checkpoint is known to hold
}

type partialAck struct {
	ack     checkpoint.Ack
	missing int
	barrier record.Barrier
	open    []string // splits that were being read at the barrier
}

type limits struct{ rows, bytes *rate.Limiter }

// NewSubtask prepares a subtask; nothing is opened before Run.
func NewSubtask(cfg SubtaskConfig) *Subtask {
	c := &Subtask{cfg: cfg, barriers: make(chan record.Barrier, 1), complete: make(chan int64, 1), reading: cfg.Counters.part(),
		splits: map[string]*plugin.Split{}, acks: map[int64]*partialAck{}}
	if n := cfg.Env.RowsPerSecond; n > 0 {
		c.cfg.Task.BatchRows = int(min(n, plugin.BatchRows))
		c.limit.rows = rate.NewLimiter(rate.Limit(n), c.cfg.Task.BatchRows)
	}
	if n := cfg.Env.BytesPerSecond; n > 0 {
		c.limit.bytes = rate.NewLimiter(rate.Limit(n), int(min(n, plugin.BatchBytes)))
	}
	if c.limit != (limits{}) {
		c.batch = &unsettled{}
	}
	c.activity.Store(starting)
	return c
}

// starting is the activity until all plugins are open.
const starting = "starting"

// Barrier requests a barrier; it replaces one that the subtask has not seen yet.
func (c *Subtask) Barrier(b record.Barrier) { replace(c.barriers, b) }

// Complete indicates that a checkpoint is recorded and committed: the subtask no longer reports the work prepared for it.
func (c *Subtask) Complete(id int64) {
	c.mu.Lock()
	c.uncommitted = slices.DeleteFunc(c.uncommitted, func(k checkpoint.Commit) bool { return k.Checkpoint <= id })
	c.mu.Unlock()
	replace(c.complete, id)
}

func replace[T any](ch chan T, v T) {
	for {
		select {
		case ch <- v:
			return
		default:
		}
		select {
		case <-ch:
		default:
		}
	}
}

// Activity describes what the subtask is doing.
func (c *Subtask) Activity() string {
	out := c.activity.Load().(string)
	if out == starting {
		return out
	}
	for _, rs := range c.runners {
		for _, r := range rs {
			out += "; " + r.Activity()
		}
	}
	if c.dirty != nil {
		out += "; " + c.dirty.runner.Activity()
	}
	return out
}

// Run works until ctx ends, which is how a finished pipeline stops its subtasks, or until an error.
func (c *Subtask) Run(ctx context.Context) (err error) {
	if err := c.open(ctx); err != nil {
		return err
	}
	c.meter = newReadMeter(c.cfg.Task.Now, c.cfg.Pipeline)
	for i, rs := range c.runners {
		for _, r := range rs {
			r.queue.reader, r.queue.sink = c.meter, i
		}
	}
	c.activity.Store("idle")
	group, ctx := errgroup.WithContext(ctx)
	defer c.cfg.Bad.flush(context.WithoutCancel(ctx))
	defer interruptWhenStuck(ctx, c.interrupt)()
	defer func() {
		if e := c.close(); e != nil && err == nil {
			err = e
		}
	}()
	run := func(part func(context.Context) error, vertex func() int) {
		group.Go(func() error {
			return c.located(CatchPanic(c.cfg.Task.Log, func() error { return part(ctx) }), vertex())
		})
	}
	for i, rs := range c.runners {
		for _, r := range rs {
			run(r.run, func() int { return c.sinkVertex(i) })
		}
	}
	if c.dirty != nil {
		run(c.dirty.runner.run, func() int { return c.sinkVertex(len(c.runners)) })
	}
	run(c.read, c.meter.working)
	return group.Wait()
}

// located adds to an error the vertex of the pipeline that it comes from.
func (c *Subtask) located(err error, vertex int) error {
	return located(err, c.cfg.FirstVertex, c.cfg.Pipeline, vertex)
}

func (c *Subtask) sinkVertex(sink int) int { return 1 + len(c.cfg.Pipeline.Transforms) + sink }

// task is the identity given to a plugin. Rows that it rejects are counted in counters, and belong after the
// newest barrier that its goroutine has passed.
func (c *Subtask) task(action string, replica int, counters *Counters, passed *atomic.Int64) plugin.Task {
	t := c.cfg.Task
	t.Action, t.Replica = action, replica
	t.Dirty = func(ctx context.Context, row plugin.DirtyRow) error {
		counters.Table(row.Table).Dirty.Add(1)
		if err := c.cfg.Bad.Add(ctx, row); err != nil {
			return err
		}
		if err := c.cfg.Bad.keep(ctx, t, row, counters.Table(row.Table)); err != nil {
			return err
		}
		if c.dirty == nil || passed == &c.passed && c.batch.hold(row) {
			return nil
		}
		return c.dirty.add(ctx, row, passed.Load())
	}
	if t.Log != nil {
		t.Log = t.Log.With("action", action, "subtask", t.Subtask)
	}
	return t
}

func (c *Subtask) open(ctx context.Context) (err error) {
	p := c.cfg.Pipeline
	defer func() {
		if err != nil {
			_ = c.close() // the first error says more
		}
	}()
	if err := c.openTransforms(ctx); err != nil {
		return err
	}
	for i, s := range p.Sinks {
		var rs []*sinkRunner
		for replica := range s.Replicas {
			r, err := c.runner(ctx, s, i, replica)
			if err != nil {
				return c.located(err, c.sinkVertex(i))
			}
			rs = append(rs, r)
		}
		c.runners = append(c.runners, rs)
	}
	if c.cfg.Dirty != nil {
		r, err := c.runner(ctx, c.cfg.Dirty, len(p.Sinks), 0)
		if err != nil {
			return err
		}
		c.dirty = newDeadLetters(r, c.cfg.Dirty.Tables[0].Schema, c.cfg.Task.Now)
	}
	traits := p.Source.Source.Traits()
	c.concurrent, c.unbounded = traits.Concurrent, traits.Unbounded
	task := c.task(p.Source.Action, 0, c.reading, &c.passed)
	reject := task.Dirty
	task.Dirty = func(ctx context.Context, row plugin.DirtyRow) error {
		c.reading.Table(row.Table).Read.Add(1) // it will be in no batch
		return reject(ctx, row)
	}
	task.Transformed = len(p.Transforms) > 0
	task.Prunes = p.Prunes
	task.Shares = p.Shares
	task.Replaces = p.Replaces
	task.FixedColumns = p.Merges() != "" || slices.ContainsFunc(slices.Concat(c.runners...), func(r *sinkRunner) bool { return !r.follows() })
	task.ReadAhead = max(c.cfg.Budget.size/int64(2*max(p.Parallelism, 1)), 1)
	c.reader, err = p.Source.Source.Reader(ctx, task)
	if err != nil {
		return c.located(fmt.Errorf("%s: %w", p.Source.Action, err), 0)
	}
	if _, ok := c.reader.(plugin.CheckpointListener); ok {
		c.positions = &savedPositions{at: map[int64][]plugin.Split{}}
	}
	return nil
}

func (c *Subtask) runner(ctx context.Context, s *plan.SinkNode, index, replica int) (*sinkRunner, error) {
	budget := c.cfg.Budget
	if s == c.cfg.Dirty {
		budget = NewBudget(letterBytes)
	}
	r := &sinkRunner{subtask: c, node: s, index: index, replica: replica, queue: newQueue(budget), meter: newWriteMeter(c.cfg.Task.Now), counters: c.cfg.Counters.part()}
	r.activity.Store("idle")
	task := c.task(s.Action, replica, r.counters, &r.passed)
	reject := task.Dirty
	task.Dirty = func(ctx context.Context, row plugin.DirtyRow) error {
		if t := r.find(row.Table); t != nil {
			t.rejected.Add(1)
		}
		return reject(ctx, row)
	}
	if s == c.cfg.Dirty { // dead letters do not count as written, and one that cannot be written is an error
		r.counters = NewCounters(nil)
		task.Dirty = func(_ context.Context, row plugin.DirtyRow) error { return retry.Permanent(row.Err) }
	}
	if err := r.open(ctx, task); err != nil {
		r.close()
		return nil, err
	}
	return r, nil
}

func (c *Subtask) close() error {
	var first error
	keep := func(err error) {
		if first == nil && err != nil {
			first = err
		}
	}
	if c.reader != nil {
		keep(c.reader.Close())
	}
	for _, t := range c.transforms {
		keep(t.close())
	}
	for _, rs := range c.runners {
		for _, r := range rs {
			keep(r.close())
		}
	}
	if c.dirty != nil {
		keep(c.dirty.runner.close())
	}
	return first
}

// collectAck adds one runner's part to the answer to a barrier, and sends it when it is complete. The dead
// letters get the barrier last, because writers may add to them until they have prepared.
func (c *Subtask) collectAck(ctx context.Context, b record.Barrier, writers []checkpoint.WriterState, commits []checkpoint.Commit, counts map[string]int64, failed error) error {
	c.mu.Lock()
	a := c.acks[b.Checkpoint]
	if failed != nil {
		a.ack.Failed = failed.Error()
	}
	a.ack.Writers = append(a.ack.Writers, writers...)
	c.uncommitted = append(c.uncommitted, commits...)
	for k, n := range counts {
		a.ack.Counters[k] += n
	}
	a.missing--
	missing := a.missing
	if missing == 0 {
		delete(c.acks, b.Checkpoint)
		// Invariant 3: aborting a checkpoint undoes nothing; its work is reported again with the next one.
		a.ack.Commits = slices.Clone(c.uncommitted)
	}
	c.mu.Unlock()
	if missing == 1 && c.dirty != nil {
		return c.dirty.barrier(ctx, b)
	}
	if missing == 0 {
		c.cfg.Bad.flush(ctx)
		c.cfg.Ack(a.ack)
	}
	return nil
}

// passBarrier saves the reader's positions and sends the barrier to every writer.
func (c *Subtask) passBarrier(ctx context.Context, b record.Barrier) error {
	if b.Checkpoint <= c.passed.Load() {
		return nil
	}
	c.passed.Store(b.Checkpoint)
	c.stopped = c.stopped || b.Kind.Final()
	a := &partialAck{barrier: b, ack: checkpoint.Ack{Checkpoint: b.Checkpoint, Subtask: c.cfg.Task.Subtask, Counters: c.settledCounters()}}
	a.open = slices.Clone(c.order)
	for _, id := range c.order {
		s := *c.splits[id]
		s.Held = nil // the writers report it again
		a.ack.Splits = append(a.ack.Splits, s)
	}
	c.positions.save(b.Checkpoint, a.ack.Splits)
	switch list, err := c.cfg.StateBlobs.SplitsOf(ctx, b.Checkpoint, c.cfg.Task.Subtask, a.ack.Splits); {
	case err != nil:
		a.ack.Splits, a.ack.Failed = nil, err.Error()
	case list != nil:
		a.ack.Splits = nil
		a.ack.SplitLists = []checkpoint.StateBlob{*list}
	}
	for _, rs := range c.runners {
		a.missing += len(rs)
	}
	if c.dirty != nil {
		a.missing++
	}
	c.mu.Lock()
	c.acks[b.Checkpoint] = a
	c.mu.Unlock()
	for _, rs := range c.runners {
		for _, r := range rs {
			if err := r.queue.push(ctx, record.Event{Barrier: &b}); err != nil {
				return err
			}
		}
	}
	return nil
}

// openAt returns the splits that were being read at a barrier that is not answered yet.
func (c *Subtask) openAt(checkpoint int64) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.acks[checkpoint].open
}

func (c *Subtask) dropSplit(id string) {
	delete(c.splits, id)
	c.openSplits.Delete(id)
	c.order = slices.DeleteFunc(c.order, func(o string) bool { return o == id })
}
