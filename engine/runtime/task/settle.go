package task

import (
	"context"
	"errors"
	"fmt"

	"seikan/engine/foundation/failpoint"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// Settle commits the uncommitted work that the restored manifest lists, and removes everything else that
// earlier attempts staged.
func (pc *PipelineCoordinator) Settle(ctx context.Context) error {
	defer interruptWhenStuck(ctx, pc.interrupt)()
	m, sinks := pc.cfg.Manifest, pc.sinks()
	if pc.cfg.DiscardUnrecorded != nil {
		pc.cfg.DiscardUnrecorded(ctx)
	}
	if m.RunID != "" && m.RunID != pc.cfg.Task.RunID {
		if err := pc.settleEarlierRun(ctx, m.RunID); err != nil {
			return err
		}
	}
	for i, s := range sinks {
		for _, t := range s.Tables {
			task := pc.task(s.Action)
			task.Committed = m.Acknowledged
			c, err := t.Sink.Committer(ctx, task)
			if err != nil {
				return pc.atSink(fmt.Errorf("%s: %w", s.Action, err), i)
			}
			if c != nil {
				pc.mu.Lock()
				pc.committers[target{i, t.Table}] = c
				pc.mu.Unlock()
			}
		}
	}
	uncommitted := byTarget(m.Commits)
	for key, c := range pc.committers {
		states, err := pc.StateBlobs().LoadCommits(ctx, uncommitted[key])
		if err != nil {
			return fmt.Errorf("%s: %w", sinks[key.sink].Action, err)
		}
		failpoint.Point("recover.before")
		err = c.Recover(ctx, states)
		failpoint.Point("recover.after")
		if err != nil {
			return pc.atSink(fmt.Errorf("%s: commit the uncommitted work of checkpoint %d: %w", sinks[key.sink].Action, m.Checkpoint, err), key.sink)
		}
		delete(uncommitted, key)
	}
	for key := range uncommitted {
		if m.Acknowledged { // the job was restored with fewer tables
			break
		}
		if pc.abandonsVanishedTables() {
			pc.cfg.Log.Warn("the source no longer has a table, so the last changes to its target are not committed", "table", key.table, "checkpoint", m.Checkpoint)
			continue
		}
		return retry.Permanent(fmt.Errorf("checkpoint %d has uncommitted work of sink %d, table %s, which the job no longer has: restore it with this table, and stop it with a savepoint before you remove the table", m.Checkpoint, key.sink, key.table))
	}
	abandoned := len(uncommitted) > 0 && !m.Acknowledged // another restore from this checkpoint may find the table again
	if m.Checkpoint > 0 && !abandoned {
		if err := pc.cfg.Rows.Acknowledge(ctx, m.Checkpoint); err != nil {
			return fmt.Errorf("acknowledge the commits of checkpoint %d: %w", m.Checkpoint, err)
		}
	}
	return nil
}

// abandonsVanishedTables reports whether the job continues without the uncommitted work of a table that was dropped or renamed. Nobody can
// restore it with that table, and a mirror copies a table again if it returns.
func (pc *PipelineCoordinator) abandonsVanishedTables() bool {
	traits := pc.cfg.Pipeline.Source.Source.Traits()
	return pc.cfg.Plan.Env.Mirror && traits.FindsTables && traits.Resyncs
}

// settleEarlierRun does the same for an earlier run with another ID: this run was restored from one of its
// checkpoints, not the newest.
func (pc *PipelineCoordinator) settleEarlierRun(ctx context.Context, runID string) error {
	uncommitted := byTarget(pc.cfg.Manifest.Commits)
	for i, s := range pc.sinks() {
		for _, t := range s.Tables {
			before := pc.task(s.Action)
			before.RunID = runID
			before.Committed = pc.cfg.Manifest.Acknowledged
			states, err := pc.StateBlobs().LoadCommits(ctx, uncommitted[target{i, t.Table}])
			var c plugin.Committer
			if err == nil {
				c, err = t.Sink.Committer(ctx, before)
			}
			if err == nil && c != nil {
				err = errors.Join(c.Recover(ctx, states), c.Close())
			}
			if err != nil {
				return pc.atSink(fmt.Errorf("%s: commit the uncommitted work of run %s, which this run was restored from: %w", s.Action, runID, err), i)
			}
		}
	}
	return nil
}
