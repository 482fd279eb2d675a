package task

import (
	"context"
	"errors"
	"maps"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/pause"
	"seikan/engine/foundation/retry"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/fault"
)

// target is one table of one sink.
type target struct {
	sink  int
	table string
}

// byTarget groups commits by sink and table, keeping their order.
func byTarget(commits []checkpoint.Commit) map[target][]checkpoint.Commit {
	out := map[target][]checkpoint.Commit{}
	for _, c := range commits {
		key := target{c.Sink, c.Table}
		out[key] = append(out[key], c)
	}
	return out
}

// Commit makes prepared work visible in the sinks. It sets no time limit. The caller repeats it after any error that is
// not permanent; see the package comment. (checkpoint.Tasks)
func (pc *PipelineCoordinator) Commit(ctx context.Context, commits []checkpoint.Commit) error {
	if len(commits) == 0 {
		return nil
	}
	gate := pause.From(ctx)
	if err := gate.Begin(ctx, busyCommitting); err != nil {
		return err
	}
	defer gate.End(busyCommitting)
	err := fault.CatchPanic(pc.cfg.Log, func() error { return pc.commit(ctx, commits) })
	if errors.Is(err, fault.ErrBug) { // else it would be retried forever
		return retry.Permanent(handlingRows(err))
	}
	return err
}

// commit calls the committer of each table, in the order of the sinks, and stops at the first error.
func (pc *PipelineCoordinator) commit(ctx context.Context, commits []checkpoint.Commit) error {
	targets := byTarget(commits)
	bySink := func(x, y target) int { return x.sink - y.sink }
	for _, key := range slices.SortedFunc(maps.Keys(targets), bySink) {
		c, action := pc.committers[key].Committer, pc.Sinks()[key.sink].Action
		if c == nil {
			return retry.Permanent(advice.Errorf("%s has uncommitted work and no committer", advice.Vertex(action)))
		}
		states, err := pc.StateBlobs().LoadCommits(ctx, targets[key])
		if err == nil {
			err = c.Commit(ctx, states)
		}
		if err != nil {
			return pc.atSink(inVertex(action, handlingRows(err)), key.sink)
		}
	}
	return nil
}

// Committed tells the subtasks of a checkpoint. They learn of it no earlier, because readers then acknowledge its rows
// to their source, and a new job would skip rows that were never published. (checkpoint.Tasks)
func (pc *PipelineCoordinator) Committed(id int64) {
	pc.eachSubtask(func(s SubtaskHandle) { s.Complete(id) })
}
