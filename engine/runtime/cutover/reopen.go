package cutover

import (
	"context"

	"seikan/db/state"
	"seikan/engine/plugin"
)

// eachCompleter calls a method of the sinks that are Completers.
func eachCompleter(ctx context.Context, coordinator Coordinator, call func(plugin.Completer, context.Context, plugin.Task) error) error {
	for i, s := range coordinator.Sinks() {
		for _, g := range s.Groups() {
			sink := g.Completer
			if sink == nil {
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
	return eachCompleter(ctx, coordinator, plugin.Completer.Reopen)
}
