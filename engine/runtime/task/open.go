package task

import (
	"context"
	"slices"
	"sync/atomic"

	"seikan/engine/foundation/pause"
	"seikan/engine/foundation/retry"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// open opens the transforms, the writers and then the reader. After an error, nothing stays open.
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
			r, err := c.openRunner(ctx, s, i, replica)
			if err != nil {
				return c.located(err, c.sinkVertex(i))
			}
			rs = append(rs, r)
		}
		c.runners = append(c.runners, rs)
	}
	c.watchKeys(ctx)
	c.watchAppends(ctx)
	c.watchEarlierRows(ctx)
	if c.cfg.Dirty != nil {
		r, err := c.openRunner(ctx, c.cfg.Dirty, len(p.Sinks), 0)
		if err != nil {
			return err
		}
		c.dirty = newDeadLetters(r, c.cfg.Dirty.Tables[0].Schema, c.cfg.Task.Now)
		if c.cfg.Env.Dirty.Routed {
			c.dirty.appendRow = c.appendErrorRow
		}
	}
	return c.openReader(ctx)
}

// openReader opens the reader, whose task says what the writers can follow.
func (c *Subtask) openReader(ctx context.Context) (err error) {
	p := c.cfg.Pipeline
	c.traits = p.Source.Source.Traits()
	if !c.traits.Stored { // for as long as it is open, such a reader may take messages that the next attempt needs
		if err := pause.From(ctx).Begin(ctx, busyConsuming); err != nil {
			return err
		}
	}
	task := p.Exposure(0).Task(c.task(p.Source.Action, 0, c.reading, &c.passed))
	reject := task.Dirty
	task.Dirty = func(ctx context.Context, row plugin.DirtyRow) error {
		c.reading.Table(row.Table).Read.Add(1) // it will be in no batch
		return reject(ctx, row)
	}
	c.rejectRead = task.Dirty
	task.RowLimit = c.cfg.Env.RowLimit
	task.ReadBudget = c.cfg.Budget
	task.Transformed = len(p.Transforms) > 0
	task.ExactlyOnce = p.ExactlyOnce()
	task.SkipsByCount = p.SkipsByCount()
	task.RoutesByCount = p.RoutesByCount()
	task = task.WithTargets(p)
	cannotFollow := func(r *sinkRunner) bool { return !r.followsSchemas() }
	task.FixedColumns = p.Merges() != "" || slices.ContainsFunc(slices.Concat(c.runners...), cannotFollow)
	task.ReadAhead = max(c.cfg.Budget.fetchAhead/int64(max(p.Parallelism, 1)), 1)
	reader, err := p.Source.Source.Reader(ctx, task)
	c.reader = plugin.ResolveReader(reader)
	if err != nil {
		return c.located(inVertex(p.Source.Action, err), 0)
	}
	if c.reader.CheckpointListener != nil && c.cfg.Env.MaxRows == 0 { // positions may be beyond the rows within a limit
		c.positions = &savedPositions{at: map[int64][]plugin.Split{}}
	}
	return nil
}

// openRunner opens the writers of one replica of a sink.
func (c *Subtask) openRunner(ctx context.Context, s *plan.SinkNode, index, replica int) (*sinkRunner, error) {
	budget := c.cfg.Budget
	if s == c.cfg.Dirty {
		budget = NewBudget(letterBytes)
	}
	r := &sinkRunner{
		subtask:  c,
		node:     s,
		index:    index,
		replica:  replica,
		queue:    newQueue(budget),
		meter:    newWriteMeter(c.cfg.Task.Now),
		counters: c.cfg.Counters.part(),
		gate:     writerGate{gate: pause.From(ctx)},
	}
	r.activity.Store("idle")
	task := c.cfg.Pipeline.Exposure(c.sinkVertex(index)).Task(c.task(s.Action, replica, r.counters, &r.passed))
	task.Differences = &r.differences
	r.adjusting = task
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
		r.adjusting = task
	}
	if err := r.open(ctx, task); err != nil {
		r.close()
		return nil, err
	}
	return r, nil
}

// task is the identity given to a plugin. Rows that it rejects are counted in counters, and belong after the
// newest barrier that its goroutine has passed.
func (c *Subtask) task(action string, replica int, counters *Counters, passed *atomic.Int64) plugin.Task {
	t := c.cfg.Task
	t.Action, t.Replica = action, replica
	t.Differences = &c.differences
	t.Pushdown = c.cfg.Pipeline.Pushdown
	t.NotesAbsent = c.cfg.Pipeline.Source.NotesAbsent
	keys := &rejectedKeys{pipeline: c.cfg.Pipeline, action: action}
	stage := c.cfg.Pipeline.StageOf(action)
	passes := &passRejections{subtask: c, action: action}
	var own atomic.Int64
	t.Dirty = func(ctx context.Context, row plugin.DirtyRow) error {
		row.Action = action
		if row.Ordinal > 0 && row.Locate == nil {
			row.Locate = func(ctx context.Context) string { return c.trail.locate(ctx, c.cfg.Pipeline.Source.Locator, row) }
		}
		counters.Table(row.Table).Dirty.Add(1)
		if err := c.cfg.Bad.addAt(ctx, row, stage); err != nil {
			return err
		}
		if err := checkOwnRejections(ctx, c.cfg.Bad.Budget.Handler(stage), &own, row); err != nil {
			return err
		}
		if err := passes.note(ctx, row, passed.Load()); err != nil {
			return err
		}
		key := keys.of(row.Table)
		if err := c.cfg.Bad.keep(ctx, t, row, key, counters.Table(row.Table)); err != nil {
			return err
		}
		if c.dirty == nil || !c.cfg.Bad.Budget.Sends(stage) {
			return nil
		}
		beforeQueues := passed == &c.passed // the reader or a transform has rejected the row
		if beforeQueues && c.batch.hold(row) {
			return nil
		}
		return c.dirty.add(ctx, row, passed.Load())
	}
	if t.Log != nil {
		t.Log = t.Log.With("action", action, "subtask", t.Subtask)
	}
	return t
}

// close closes all plugins, and returns the first error.
func (c *Subtask) close() error {
	var first error
	keep := func(err error) {
		if first == nil && err != nil {
			first = err
		}
	}
	if c.reader.Reader != nil {
		keep(c.reader.Reader.Close())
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
