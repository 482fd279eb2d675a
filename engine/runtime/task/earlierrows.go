package task

import (
	"context"
	"errors"
	"log/slog"
	"slices"

	"seikan/engine/jobfile/change"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/rejected"
)

// earlier returns the open rows of the job's earlier runs, or nil if this run closes none.
func (b *BadRows) earlier() *rejected.Earlier {
	if b == nil || b.Kept == nil {
		return nil
	}
	return b.Kept.Earlier
}

// watchEarlierRows lets the sinks look for the keys that earlier runs have rejected.
func (c *Subtask) watchEarlierRows(ctx context.Context) {
	earlier := c.cfg.Bad.earlier()
	if earlier == nil {
		return
	}
	warnOfOpenRows(c.cfg.Bad.Log, earlier.Load(ctx))
	for _, r := range slices.Concat(c.runners...) {
		for _, t := range r.tables {
			planned := &r.node.Tables[t.position]
			changed := func(column string) bool {
				if planned.Derivation == nil {
					return len(c.cfg.Pipeline.Transforms) > 0
				}
				derived := planned.Derivation.Of(column)
				return derived.Name != column || derived.Values > plugin.Converted
			}
			t.earlier = earlier.Watch(r.adjusting, t.name, rejectedTarget(planned), changed)
		}
	}
}

// rejectedTarget returns the rejected.Row.Target of a table.
func rejectedTarget(t *plan.SinkTable) string {
	if t.Destination == nil {
		return ""
	}
	return change.Digest(t.Destination.ID)
}

// endRejecting follows the last row of a subtask. After a success, the coordinator has closed the earlier rows.
func (c *Subtask) endRejecting(ctx context.Context, cause error) {
	c.cfg.Bad.flush(ctx)
	failed := cause != nil && !errors.Is(cause, context.Canceled)
	if earlier := c.cfg.Bad.earlier(); earlier != nil && failed {
		warnOfOpenRows(c.cfg.Bad.Log, earlier.CloseReplaced(ctx, c.cfg.Task.Pipeline))
	}
}

// closeEarlierRows is called when the output of the pipeline is published.
func (pc *PipelineCoordinator) closeEarlierRows(ctx context.Context) {
	if pc.cfg.earlier != nil {
		warnOfOpenRows(pc.cfg.Log, pc.cfg.earlier.Close(ctx, pc.cfg.Task.Pipeline))
	}
}

func warnOfOpenRows(log *slog.Logger, err error) {
	if err != nil && !errors.Is(err, context.Canceled) {
		log.Warn("rejected rows of earlier runs may stay open", "error", err)
	}
}
