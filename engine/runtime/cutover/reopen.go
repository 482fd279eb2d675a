package cutover

import (
	"context"

	"seikan/db/state"
	"seikan/engine/plugin"
)

// reopener is a plugin.Completer whose work for a cutover is provisional, because the job may follow changes again.
type reopener interface {
	// Reopen precedes the rows of an attempt that follows an unfinished cutover. It must be idempotent.
	Reopen(ctx context.Context, task plugin.Task) error
	// Conclude follows the release of the source. It must be idempotent.
	Conclude(ctx context.Context, task plugin.Task) error
}

// eachReopener calls a method of the sinks that are reopeners.
func eachReopener(ctx context.Context, coordinator Coordinator, call func(reopener, context.Context, plugin.Task) error) error {
	for i, s := range coordinator.Sinks() {
		for _, g := range s.Groups() {
			sink, ok := g.Joined.(reopener)
			if !ok {
				continue
			}
			if err := call(sink, ctx, coordinator.Task(s.Action)); err != nil {
				return coordinator.SinkError(err, i)
			}
		}
	}
	return nil
}

// NeedsReopen reports whether the newest cutover of a job is unfinished, and may have added definitions to the targets.
func NeedsReopen(c state.Cutover) bool {
	isFinal := c.Pending() && c.Step == state.CutoverRelease
	return c.Number > 0 && c.Status != state.CutoverDone && !isFinal
}

// Reopen returns the targets to the state in which they follow changes.
func Reopen(ctx context.Context, coordinator Coordinator) error {
	return eachReopener(ctx, coordinator, reopener.Reopen)
}
