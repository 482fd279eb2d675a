package task

import (
	"bytes"
	"context"
	"maps"
	"reflect"
	"slices"

	"seikan/engine/plugin"
	"seikan/engine/runtime/checkpoint"
)

// This file answers a checkpoint.Probe: whether anything has changed since the newest barrier of a checkpoint. (Invariant 14)

// readerMark is what a subtask's reader has reported at a barrier.
type readerMark struct {
	splits   []plugin.Split
	counters map[string]int64
}

// answerProbe passes a probe through the queues of the sinks, and answers it. An answer that is known already waits for no sink.
func (c *Subtask) answerProbe(ctx context.Context, stored int64) error {
	change := c.readerChange()
	for _, r := range slices.Concat(c.runners...) {
		if change == checkpoint.Changed {
			break
		}
		c.activity.Store("waiting for " + r.node.Action)
		changed := false
		if err := r.queue.call(ctx, func(context.Context) { changed = r.hasChanged() }); err != nil {
			return err
		}
		if changed {
			change = checkpoint.Changed
		}
	}
	found := checkpoint.Account{Differences: c.readerAccount().Differences}
	c.cfg.Ack(checkpoint.Ack{Checkpoint: stored, Subtask: c.cfg.Task.Subtask, Change: change, Account: found})
	return nil
}

// readerChange compares the reader's splits and counters with those at the newest barrier.
func (c *Subtask) readerChange() checkpoint.Change {
	if c.batch.waits() || c.lacksPosition() || len(c.order) != len(c.marked.splits) || !maps.Equal(c.settledCounters(), c.marked.counters) {
		return checkpoint.Changed
	}
	change := checkpoint.Unchanged
	for _, before := range c.marked.splits {
		now := c.splits[before.ID]
		if now == nil || now.At.Rows != before.At.Rows {
			return checkpoint.Changed
		}
		if !bytes.Equal(now.At.Token, before.At.Token) {
			change = checkpoint.PositionMoved
		}
	}
	return change
}

// waits reports whether a barrier is overtaking rows. The pipeline is not idle then.
func (u *pendingBatch) waits() bool {
	if u == nil {
		return false
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.open
}

// changesTarget reports whether an item has more for a writer than a position.
func (i item) changesTarget() bool {
	hasRows := i.Batch != nil && i.Batch.Rows() > 0
	return hasRows || i.Change != nil || i.Action != nil
}

// hasChanged reports whether the runner has anything for a checkpoint.
func (r *sinkRunner) hasChanged() bool {
	isDue := func(g *groupWriter) bool {
		w := g.DeferringWriter
		return w != nil && w.PrepareDue()
	}
	return r.unprepared || len(r.differences.List()) > 0 || slices.ContainsFunc(r.groups, isDue)
}

// enumerationMark differs whenever a Snapshot does, or the report of the tables that goes with it.
type enumerationMark struct {
	state           *plugin.State
	done            bool
	found, finished int // splits
	handedOver      int // splits that have been read, and are not yet in state
	report          *plugin.TableReport
}

// mark must be called with e.mu held.
func (e *Enumeration) mark() *enumerationMark {
	e.reports.mu.Lock()
	defer e.reports.mu.Unlock()
	return &enumerationMark{
		state:      e.state,
		done:       e.done,
		found:      e.total.Splits,
		finished:   e.finished.Splits,
		handedOver: len(e.handover.read),
		report:     e.reports.newest,
	}
}

// hasChanged reports whether the newest Snapshot is out of date.
func (e *Enumeration) hasChanged() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return !reflect.DeepEqual(e.marked, e.mark())
}

// skipped lets the readers confirm the positions of the stored checkpoint again, because a source may have missed them, or may let
// them expire.
func (pc *PipelineCoordinator) skipped(stored int64) {
	pc.Committed(stored)
	pc.account.Checkpointed()
}

// CurrentCheckpoint is checkpoint.Protocol.Current: it is constant and not 0 while the pipeline is idle and answers its barriers.
func (pc *PipelineCoordinator) CurrentCheckpoint() int64 {
	pc.mu.Lock()
	defer pc.mu.Unlock()
	if pc.coordinator == nil {
		return 0
	}
	return pc.coordinator.Current()
}
