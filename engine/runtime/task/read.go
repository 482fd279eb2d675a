package task

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/time/rate"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/pause"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/reporting"
)

// read is the main loop of a subtask: take splits, poll the reader, transform, push to the sinks. Barriers are
// answered between two polls, and while a batch waits (overtake.go). Invariant 4: a barrier waits for one Poll and one
// batch at most.
func (c *Subtask) read(ctx context.Context) error {
	polling := clock.Observed(ctx, c.meter)
	defer c.notifyOfLast(ctx)
	for {
		var err error
		select {
		case b := <-c.nextBarrier():
			err = c.passBarrier(ctx, b)
		case id := <-c.complete:
			err = c.notifyReader(ctx, id)
		default:
			err = c.workOrWait(ctx, polling)
		}
		if err != nil {
			return err
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
}

// nextBarrier returns the channel of the next barrier, or nil if it has to wait for the rest of some rows or of their
// transaction.
func (c *Subtask) nextBarrier() <-chan record.Barrier {
	if c.withinPart || time.Now().Before(c.transactionDeadline) {
		return nil
	}
	return c.barriers
}

// workOrWait processes one batch, or waits if there is no split to read.
func (c *Subtask) workOrWait(ctx, polling context.Context) error {
	noWork, err := c.work(ctx, polling)
	if err != nil || !noWork {
		return err
	}
	return c.wait(ctx)
}

// work takes splits and processes one batch. noWork reports that there is nothing to read now. polling is ctx for the
// reader.
func (c *Subtask) work(ctx, polling context.Context) (noWork bool, err error) {
	if c.stopped {
		return true, nil
	}
	if err := c.awaitGate(ctx); err != nil {
		return false, err
	}
	c.meter.enter(workOf(0))
	for len(c.order) == 0 || c.traits.Concurrent {
		c.activity.Store("taking a split")
		s, ok, err := c.cfg.Splits.Next(ctx, c.cfg.Task.Subtask, c.passed.Load())
		if err != nil {
			return false, fmt.Errorf("take a split: %w", err)
		}
		if !ok {
			break
		}
		if err := c.startSplit(ctx, s); err != nil {
			return false, err
		}
	}
	if len(c.order) == 0 {
		return true, nil
	}
	c.activity.Store("reading " + c.order[0])
	c.beginBatch()
	e, err := c.reader.Reader.Poll(polling)
	if err != nil {
		return false, inVertex(c.cfg.Pipeline.Source.Action, err)
	}
	c.lag.polled(e.Batch, c.meter.now())
	switch {
	case e.Batch != nil:
		if e.Batch.FromLog {
			c.writes.note(e.Batch, c.meter.now())
		}
		if e.Batch, err = c.projected(e.Batch); err != nil {
			return false, err
		}
		err = c.processWithinLimit(ctx, c.quota.take(e.Batch))
		c.lag.sent()
	case e.Change != nil:
		err = c.processSchemaChange(ctx, e.Change)
	case e.Action != nil:
		err = c.processAction(ctx, e.Action)
	}
	if err != nil {
		return false, err
	}
	if err := c.endBatch(ctx); err != nil {
		return false, err
	}
	c.abandonSplits()
	return false, c.passPostponed(ctx)
}

// wait blocks until there may be a split, a barrier or a completed checkpoint.
func (c *Subtask) wait(ctx context.Context) error {
	c.meter.enter(idle)
	c.lag.polled(nil, time.Time{})
	c.activity.Store("idle")
	changed := c.cfg.Splits.Changed()
	if !c.stopped {
		// A split may have arrived between Next and Changed.
		s, ok, err := c.cfg.Splits.Next(ctx, c.cfg.Task.Subtask, c.passed.Load())
		if err != nil {
			return fmt.Errorf("take a split: %w", err)
		}
		if ok {
			return c.startSplit(ctx, s)
		}
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-changed:
		return nil
	case b := <-c.barriers:
		return c.passBarrier(ctx, b)
	case id := <-c.complete:
		return c.notifyReader(ctx, id)
	}
}

// startSplit starts to read a split at its own position, or further on if the ledgers of all sinks already hold
// more.
func (c *Subtask) startSplit(ctx context.Context, s plugin.Split) error {
	if s.Action != "" {
		return c.runAction(ctx, s)
	}
	positions, err := c.resumePositions(ctx, s)
	if err != nil {
		return err
	}
	if at := positions[0]; at.After(s.At) {
		if rows := at.Rows - s.At.Rows; rows > 0 { // an earlier attempt read these rows, and its counts are lost
			table := s.Table // "" if the table has no name, or if an earlier version saved the split
			if tables := c.cfg.Pipeline.Source.Tables; len(tables) == 1 {
				table = tables[0].Table()
			}
			c.reading.Table(table).Read.Add(rows)
			c.quota.taken += rows
			key := reporting.CountKey(reporting.SkippedRows, plan.Step{Table: table})
			c.transformCounts = reporting.AddCounts(c.transformCounts, map[string]int64{key: rows})
		}
		s.At = at
		if checker := c.reader.DeliveryChecker; checker != nil && at.Done {
			if err := pause.From(ctx).Do(ctx, busyStartingSplit, func() error { return checker.CheckDelivered(ctx, s) }); err != nil {
				return inVertex(c.cfg.Pipeline.Source.Action, inSplit(s.ID, err))
			}
		}
	}
	if s.At.Done = s.At.Done || c.quota.exceeded(); s.At.Done {
		c.abandonSplits()
		c.cfg.Splits.Finished(s.ID, s.At, c.passed.Load())
		return nil
	}
	c.markCertain(s.Table)
	c.splits[s.ID] = new(s)
	s.Ahead = positions[1:]
	c.order = append(c.order, s.ID)
	if err := c.awaitGate(ctx); err != nil {
		return err
	}
	if err := pause.From(ctx).Do(ctx, busyStartingSplit, func() error { return c.reader.Reader.Add(ctx, s) }); err != nil {
		return inVertex(c.cfg.Pipeline.Source.Action, inSplit(s.ID, err))
	}
	return nil
}

// processBatch counts, transforms and pushes one batch, then advances the split's position.
func (c *Subtask) processBatch(ctx context.Context, b *record.Batch) error {
	if n := b.Rows(); n > 0 {
		if err := c.admit(ctx, b); err != nil {
			b.Release()
			return err
		}
		if c.stopped { // the final barrier overtook the batch, which a restart reads again
			b.Release()
			return nil
		}
		if err := c.announceRows(ctx); err != nil {
			b.Release()
			return err
		}
		c.meter.last = c.meter.now()
		t := c.reading.Table(b.Schema.Table())
		t.Read.Add(int64(n))
		t.ReadBytes.Add(b.Bytes)
		c.countKinds(&t.readKinds, b)
		c.meter.rows[0].out.Add(int64(n))
	}
	if s := c.splits[b.Split]; s != nil && s.Pass != 0 {
		b.Pass = s.Pass
	}
	// route releases the batch, so what is needed afterwards is copied here.
	id := b.Split
	to := b.To
	c.trail.add(c.cfg.Pipeline.Source.Locator, c.splits[id], to.Rows)
	if err := c.sealPositions(ctx, b); err != nil {
		b.Release()
		return err
	}
	continues := b.Continues
	part, schema := b.IsPart(), b.Schema
	c.withinPart = c.withinPart || part
	c.activity.Store("processing rows of " + id)
	switch err := c.route(ctx, b); {
	case errors.Is(err, errOvertaken):
		return nil
	case err != nil && schema != nil && c.cfg.Env.StopsTables():
		return &plugin.TableError{Table: schema.Table(), Err: err}
	case err != nil:
		return err
	}
	own := c.splits[id]
	if own == nil {
		return advice.Errorf("%s: a batch of split %q, which this reader does not have", advice.Vertex(c.cfg.Pipeline.Source.Action), id)
	}
	c.advance(own, to)
	c.withinPart = part
	c.openSplits.Store(id, openSplit{own.Table, to.Rows})
	c.noteTransaction(continues)
	if to.Done {
		c.dropSplit(id)
		c.positions.end(*own)
		c.cfg.Splits.Finished(id, to, c.passed.Load())
	}
	return nil
}

// throttle waits until the read limits admit a batch. A barrier that arrives in the meantime overtakes the
// batch.
func (c *Subtask) throttle(ctx context.Context, rows, bytes int64) error {
	if err := c.awaitLimit(ctx, c.limit.rows, int(rows)); err != nil || c.stopped {
		return err
	}
	return c.awaitLimit(ctx, c.limit.bytes, int(bytes))
}

// awaitLimit waits until a limiter, which may be nil, admits n units, or until a final barrier has passed.
func (c *Subtask) awaitLimit(ctx context.Context, limiter *rate.Limiter, n int) error {
	if limiter == nil {
		return nil
	}
	for ; n > 0; n -= limiter.Burst() {
		wait := limiter.ReserveN(time.Now(), min(n, limiter.Burst())).Delay()
		if err := c.sleep(ctx, wait); err != nil || c.stopped {
			return err
		}
	}
	return nil
}

// sleep waits and answers barriers, until one of them is final.
func (c *Subtask) sleep(ctx context.Context, wait time.Duration) error {
	if wait <= 0 {
		return nil
	}
	c.activity.Store("throttled by read_limit")
	defer c.meter.enter(c.meter.enter(idle))
	over := make(chan struct{})
	defer time.AfterFunc(wait, func() { close(over) }).Stop()
	return c.answerUntil(ctx, over)
}

// route applies the transforms to b and pushes the results to the sinks that read them. It takes over b's
// reference.
func (c *Subtask) route(ctx context.Context, b *record.Batch) error {
	return c.transformBatch(ctx, b, func(sink int, out *record.Batch) error { return c.push(ctx, c.runners[sink], out) })
}

// push gives a batch to a sink's replicas; if there are several, it is divided by the hash of its primary key.
func (c *Subtask) push(ctx context.Context, replicas []*sinkRunner, b *record.Batch) error {
	if b.FromLog && b.Rows() > 0 && appliesChanges(replicas[0].node) {
		replicas = replicas[:1]
	}
	if len(replicas) == 1 || b.Rows() == 0 {
		for _, r := range replicas {
			b.Retain()
			if err := r.queue.push(ctx, record.Event{Batch: b}); err != nil {
				return err
			}
		}
		return nil
	}
	parts, err := record.Partition(b, len(replicas))
	if err != nil {
		return err
	}
	for i, part := range parts {
		if err := replicas[i].queue.push(ctx, record.Event{Batch: part}); err != nil {
			for _, rest := range parts[i+1:] {
				rest.Release()
			}
			return err
		}
	}
	return nil
}

// runAction carries out a split that stands for an action.
func (c *Subtask) runAction(ctx context.Context, s plugin.Split) error {
	if err := c.processAction(ctx, &record.TableAction{Kind: s.Action, Table: s.Table, Pass: s.Pass}); err != nil {
		return fmt.Errorf("delete the rows that the new version of the job does not write: %w", err)
	}
	c.cfg.Splits.Finished(s.ID, record.Position{Done: true}, c.passed.Load())
	return nil
}
