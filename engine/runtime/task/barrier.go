package task

import (
	"context"
	"maps"
	"slices"

	"seikan/engine/foundation/secret"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/reporting"
)

// partialAck is the answer to a barrier that some sinkRunners have yet to pass.
type partialAck struct {
	ack     checkpoint.Ack
	missing int      // number of those runners
	open    []string // splits that were being read at the barrier
}

// runnerAck is the part of one sinkRunner in the answer to a barrier.
type runnerAck struct {
	writers  []checkpoint.WriterState
	commits  []checkpoint.Commit
	counters map[string]int64
	account  checkpoint.Account
	failed   error // some state could not be stored, which fails the checkpoint and not the attempt
}

// Barrier requests a barrier; it replaces one that the subtask has not seen yet.
func (c *Subtask) Barrier(b record.Barrier) { sendLatest(c.barriers, b) }

// Complete indicates that a checkpoint is recorded and committed: the subtask no longer reports the work prepared for it.
func (c *Subtask) Complete(id int64) {
	c.mu.Lock()
	c.uncommitted = slices.DeleteFunc(c.uncommitted, func(k checkpoint.Commit) bool { return k.Checkpoint <= id })
	c.mu.Unlock()
	sendLatest(c.complete, id)
}

// passBarrier answers a barrier, and returns when the reader may continue.
func (c *Subtask) passBarrier(ctx context.Context, b record.Barrier) error {
	if c.postpone(b) {
		return nil
	}
	return c.answerBarrier(ctx, b)
}

// answerBarrier is passBarrier for a barrier that need not wait.
func (c *Subtask) answerBarrier(ctx context.Context, b record.Barrier) error {
	err := c.forwardBarrier(ctx, b)
	for err == nil && b.Hold {
		c.activity.Store("waiting for the pipeline to move")
		select {
		case <-ctx.Done():
			err = ctx.Err()
		case id := <-c.complete:
			err = c.notifyReader(ctx, id)
		case b = <-c.barriers:
			err = c.forwardBarrier(ctx, b)
		}
	}
	return err
}

// forwardBarrier saves the reader's positions and sends the barrier to every writer, unless that was done already.
func (c *Subtask) forwardBarrier(ctx context.Context, b record.Barrier) error {
	if b.Kind == checkpoint.Probe {
		return c.answerProbe(ctx, b.Checkpoint)
	}
	if b.Checkpoint <= c.passed.Load() {
		return nil
	}
	c.passed.Store(b.Checkpoint)
	c.stopped = c.stopped || b.Kind.Final()
	a := &partialAck{
		ack:  checkpoint.Ack{Checkpoint: b.Checkpoint, Subtask: c.cfg.Task.Subtask, Counters: c.settledCounters()},
		open: slices.Clone(c.order),
	}
	a.ack.Account = c.readerAccount()
	a.ack.Account.Counts = reporting.AddCounts(a.ack.Account.Counts, c.uncertain.uncertainCounts(a.ack.Counters))
	for _, id := range c.order {
		s := *c.splits[id]
		s.Held = nil // the writers report it again
		s.MustHold = false
		a.ack.Splits = append(a.ack.Splits, s)
	}
	a.ack.Recovered = c.hasRecovered(a.ack.Splits)
	c.positions.save(b.Checkpoint, a.ack.Splits)
	c.positions.withhold(b)
	c.marked = readerMark{splits: a.ack.Splits, counters: maps.Clone(a.ack.Counters)}
	list, err := c.cfg.StateBlobs.SplitsOf(ctx, b.Checkpoint, c.cfg.Task.Subtask, a.ack.Splits)
	switch {
	case err != nil:
		a.ack.Splits = nil
		a.ack.Failed = secret.Conceal(err.Error())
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

// collectAck adds one runner's part to the answer to a barrier, and sends it when it is complete. The dead
// letters get the barrier last, because writers may add to them until they have prepared.
func (c *Subtask) collectAck(ctx context.Context, b record.Barrier, part runnerAck) error {
	c.mu.Lock()
	a := c.acks[b.Checkpoint]
	if part.failed != nil {
		a.ack.Failed = part.failed.Error()
	}
	a.ack.Writers = append(a.ack.Writers, part.writers...)
	c.uncommitted = append(c.uncommitted, part.commits...)
	for k, n := range part.counters {
		a.ack.Counters[k] += n
	}
	a.ack.Account.Differences = append(a.ack.Account.Differences, part.account.Differences...)
	a.ack.Account.Counts = reporting.AddCounts(a.ack.Account.Counts, part.account.Counts)
	a.ack.Account.Sketches = append(a.ack.Account.Sketches, part.account.Sketches...)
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

// openAt returns the splits that were being read at a barrier that is not answered yet.
func (c *Subtask) openAt(checkpoint int64) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.acks[checkpoint].open
}
