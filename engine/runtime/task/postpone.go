package task

import (
	"context"
	"slices"
	"time"

	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
)

// remindEvery is how often the coordinator hears that a barrier is still postponed. A subtask that hangs is silent, so its
// checkpoint times out like any other.
const remindEvery = 200 * time.Millisecond

// postponedBarrier keeps a barrier waiting while the reader is at an uncertain position. (Invariant 15)
type postponedBarrier struct {
	rule      plan.Postponement // zero at a certain position
	barrier   *record.Barrier   // nil unless one waits
	reminded  time.Time
	requested bool // a plugin.BarrierReader has yet to deliver a position
}

// postpone reports whether a barrier must wait, and keeps it in place of an earlier one.
func (c *Subtask) postpone(b record.Barrier) bool {
	p := &c.postponed
	stopsReader := b.Kind.Final() || b.Hold
	isNew := b.Kind != checkpoint.Probe && b.Checkpoint > c.passed.Load()
	isUncertain := p.rule.All || (p.rule.Final && stopsReader)
	mustWait := c.lacksPosition() || isUncertain || c.withinWholeSplit()
	if !isNew || !mustWait || c.stopped {
		return false
	}
	if c.lacksPosition() {
		c.requestPosition()
	} else if isUncertain && !c.traits.Unbounded {
		report.LogStep(c.cfg.Task.Log, "checkpoint waits for the end of a split, because the source cannot resume within it",
			"checkpoint", b.Checkpoint, "split", c.order[0])
	}
	p.barrier = &b
	p.reminded = time.Time{}
	c.remind()
	return true
}

// withinWholeSplit reports whether a sink has a part of a split that it could not continue after a barrier.
func (c *Subtask) withinWholeSplit() bool {
	hasDelivered := func(id string) bool { return c.splits[id].At.Rows > 0 }
	return c.cfg.Pipeline.WholeSplits() && slices.ContainsFunc(c.order, hasDelivered)
}

// lacksPosition reports whether the reader has a position only on request.
func (c *Subtask) lacksPosition() bool { return c.reader.BarrierReader != nil && len(c.order) > 0 }

// requestPosition asks for a position, unless one is on its way.
func (c *Subtask) requestPosition() {
	if !c.postponed.requested {
		c.postponed.requested = true
		c.reader.BarrierReader.RequestPosition()
	}
}

// remind tells the coordinator that a barrier is postponed, unless it has heard so recently.
func (c *Subtask) remind() {
	p := &c.postponed
	if p.barrier == nil || time.Since(p.reminded) < remindEvery {
		return
	}
	p.reminded = time.Now()
	c.cfg.Ack(checkpoint.Ack{Checkpoint: p.barrier.Checkpoint, Subtask: c.cfg.Task.Subtask, Change: checkpoint.Postponed})
}

// reminderDue returns a channel that receives when it is time to remind, or nil.
func (p *postponedBarrier) reminderDue() <-chan time.Time {
	if p.barrier == nil {
		return nil
	}
	return time.After(remindEvery)
}

// passPostponed passes a postponed barrier once the reader has reached a certain position.
func (c *Subtask) passPostponed(ctx context.Context) error {
	p := &c.postponed
	if p.barrier == nil || p.requested || p.rule != (plan.Postponement{}) || c.withinWholeSplit() {
		c.remind()
		return nil
	}
	b := *p.barrier
	p.barrier = nil
	return c.answerBarrier(ctx, b)
}
