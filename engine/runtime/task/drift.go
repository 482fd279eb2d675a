package task

import (
	"context"
	"sync"
	"time"

	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/fault"
	"seikan/engine/runtime/mirrorcheck"
)

// Drift returns SubtaskConfig.Drift for the subtask that t identifies.
func (e Environment) Drift(p *plan.Plan, t plugin.Task) *mirrorcheck.Watch {
	return mirrorcheck.New(p, t, e.Jobs, e.Verify)
}

// watchDrift compares the tables that the writers suspect, until stop is called.
func (c *Subtask) watchDrift(ctx context.Context) (stop func()) {
	watch := c.cfg.Drift
	if watch == nil {
		return func() {}
	}
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() {
		err := fault.CatchPanic(watch.Task.Log, func() error {
			watch.Run(ctx, c.oldestUnwritten)
			return nil
		})
		if err != nil {
			watch.Task.Log.Error("the job no longer looks for drift", "error", err)
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}

// oldestUnwritten returns the age of the oldest change that the subtask has not written.
func (c *Subtask) oldestUnwritten() time.Duration {
	var lag int64
	for _, load := range c.Load() {
		lag = max(lag, load.Lag, load.Stalled)
	}
	return time.Duration(lag) * time.Millisecond
}
