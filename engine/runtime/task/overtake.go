package task

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"sync"

	"seikan/engine/foundation/pause"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/fault"
)

// pendingBatch is the batch between the reader and the sinks. Barriers overtake it while it waits for read_limit or for a
// plugin.SlowTransform. A restart from such a checkpoint reads the batch again and rejects the same rows, so neither the
// counters nor the dead letters of the checkpoint may include them.
type pendingBatch struct {
	mu       sync.Mutex
	open     bool
	before   map[string]int64 // counters of the reader and the transforms without the batch
	rejected []plugin.DirtyRow
	earlier  report.Set // differences of the reader and the transforms without the batch
}

// errOvertaken says that the final barrier has overtaken a batch, which is dropped.
var errOvertaken = errors.New("a final barrier has overtaken the batch")

// beginBatch is called before the reader reads a batch.
func (c *Subtask) beginBatch() {
	if u := c.batch; u != nil {
		u.mu.Lock()
		defer u.mu.Unlock()
		u.open = true
		u.before = c.reading.Map()
		u.rejected = nil
		u.earlier.Add(c.differences.Take()...)
	}
}

// endBatch is called when the sinks have the batch, or when the final barrier has overtaken it.
func (c *Subtask) endBatch(ctx context.Context) error {
	u := c.batch
	if u == nil {
		return nil
	}
	u.mu.Lock()
	u.open = false
	rejected := u.rejected
	u.mu.Unlock()
	if c.stopped {
		c.cfg.Bad.Forget(Sum(c.reading.Map(), "DirtyCount") - Sum(u.before, "DirtyCount"))
		c.reading.reset(u.before)
		c.differences.Take()
		return nil
	}
	for _, row := range rejected {
		if err := c.dirty.add(ctx, row, c.passed.Load()); err != nil {
			return err
		}
	}
	return nil
}

// hold keeps a rejected row until the end of its batch. It returns false if there is none, or if barriers do not
// overtake batches.
func (u *pendingBatch) hold(row plugin.DirtyRow) bool {
	if u == nil {
		return false
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.open {
		row.Raw = append([]byte(nil), row.Raw...) // readers reuse their buffers
		u.rejected = append(u.rejected, row)
	}
	return u.open
}

// settledCounters returns the counters of the reader and the transforms for a checkpoint.
func (c *Subtask) settledCounters() map[string]int64 {
	if u := c.batch; u != nil {
		u.mu.Lock()
		defer u.mu.Unlock()
		if u.open {
			return maps.Clone(u.before)
		}
	}
	return c.reading.Map()
}

// settledDifferences takes the differences of the reader and the transforms for a checkpoint.
func (c *Subtask) settledDifferences() []report.Difference {
	u := c.batch
	if u == nil {
		return c.differences.Take()
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if !u.open {
		u.earlier.Add(c.differences.Take()...)
	}
	return u.earlier.Take()
}

// answerUntil answers barriers until over is closed, or until one of them is final.
func (c *Subtask) answerUntil(ctx context.Context, over <-chan struct{}) error {
	for !c.stopped {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-over:
			return nil
		case <-c.postponed.reminderDue():
			c.remind()
		case b := <-c.nextBarrier():
			if err := c.passBarrier(ctx, b); err != nil {
				return err
			}
		case id := <-c.complete:
			if err := c.notifyReader(ctx, id); err != nil {
				return err
			}
		}
	}
	return nil
}

// apply applies a transform, see transform.apply. While a slow one works, barriers overtake the batch.
func (c *Subtask) apply(ctx context.Context, t *transform, in *record.Batch, yield func(*record.Batch) error) error {
	if !t.slow {
		return t.apply(ctx, in, yield)
	}
	applying, cancel := context.WithCancel(ctx)
	defer cancel()
	over := make(chan struct{})
	var out []*record.Batch
	var err error
	go func() {
		defer close(over)
		err = fault.CatchPanic(c.cfg.Task.Log, func() error {
			gate := pause.From(ctx)
			if err := gate.Begin(applying, busyTransforming); err != nil {
				return err
			}
			defer gate.End(busyTransforming)
			return t.apply(applying, in, func(b *record.Batch) error {
				out = append(out, b)
				return nil
			})
		})
	}()
	failed := c.answerUntil(ctx, over)
	if failed == nil && c.stopped {
		failed = errOvertaken
	}
	if failed != nil {
		cancel()
	}
	<-over
	if failed == nil && err == nil {
		return yieldAll(out, yield)
	}
	for _, b := range out {
		b.Release()
	}
	return cmp.Or(failed, err)
}
