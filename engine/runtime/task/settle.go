package task

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/foundation/retry"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/checkpoint"
)

// Settle commits the uncommitted work that the restored manifest lists, and removes everything else that
// earlier attempts staged.
func (pc *PipelineCoordinator) Settle(ctx context.Context) error {
	defer interruptWhenStuck(ctx, pc.interrupt)()
	m := pc.cfg.Manifest
	if pc.cfg.DiscardUnrecorded != nil {
		pc.cfg.DiscardUnrecorded(ctx)
	}
	committed, err := pc.commitOrphans(ctx)
	if err != nil {
		return err
	}
	if m.RunID != "" && m.RunID != pc.cfg.Task.RunID {
		if err := pc.settleEarlierRun(ctx, m.RunID); err != nil {
			return err
		}
	}
	if err := pc.openCommitters(ctx); err != nil {
		return err
	}
	orphans, err := pc.recoverCommits(ctx)
	if err != nil {
		return err
	}
	for _, key := range committed {
		delete(orphans, key)
	}
	if len(orphans) > 0 && !m.Acknowledged {
		// The checkpoint stays unacknowledged, because another restore from it may find the tables again.
		return pc.abandonCommits(orphans)
	}
	if m.Checkpoint == 0 {
		return nil
	}
	if err := pc.cfg.Rows.Acknowledge(ctx, m.Checkpoint); err != nil {
		return fmt.Errorf("acknowledge the commits of checkpoint %d: %w", m.Checkpoint, err)
	}
	return nil
}

// commitOrphans commits the work of the tables that the job has lost, as far as their sinks can, and returns these tables. It must
// precede Recover, by which another table with the same target would remove that work.
func (pc *PipelineCoordinator) commitOrphans(ctx context.Context) (committed []target, _ error) {
	m, sinks := pc.cfg.Manifest, pc.Sinks()
	if m.Acknowledged {
		return nil, nil
	}
	for key, commits := range byTarget(m.Commits) {
		if key.sink >= len(sinks) {
			continue
		}
		s := sinks[key.sink]
		isPlanned := slices.ContainsFunc(s.Tables, func(t plan.SinkTable) bool { return t.Table == key.table })
		if isPlanned || len(s.Tables) == 0 || s.Tables[0].OrphanCommitter == nil {
			continue
		}
		states, err := pc.StateBlobs().LoadCommits(ctx, commits)
		if err != nil {
			return nil, inVertex(s.Action, err)
		}
		found, err := s.Tables[0].OrphanCommitter.CommitOrphans(ctx, pc.Task(s.Action), key.table, states)
		if err != nil {
			return nil, pc.atSink(pc.uncommittedError(s.Action, err), key.sink)
		}
		if found {
			committed = append(committed, key)
		}
	}
	return committed, nil
}

func (pc *PipelineCoordinator) uncommittedError(action string, err error) error {
	return advice.Errorf("%s: commit the uncommitted work of checkpoint %d: %w", advice.Vertex(action), pc.cfg.Manifest.Checkpoint, err)
}

// openCommitters opens the committer of each table that has one.
func (pc *PipelineCoordinator) openCommitters(ctx context.Context) error {
	for i, s := range pc.Sinks() {
		for _, t := range s.Tables {
			task := pc.Task(s.Action)
			task.Committed = pc.cfg.Manifest.Acknowledged
			c, err := t.Sink.Committer(ctx, task)
			if err != nil {
				return pc.atSink(inVertex(s.Action, err), i)
			}
			if c != nil {
				pc.mu.Lock()
				pc.committers[target{i, t.Table}] = plugin.ResolveCommitter(c)
				pc.mu.Unlock()
			}
		}
	}
	return nil
}

// recoverCommits gives each committer its work in the restored manifest. It returns the work of tables without a
// committer, which the job had before it was restored.
func (pc *PipelineCoordinator) recoverCommits(ctx context.Context) (map[target][]checkpoint.Commit, error) {
	m, sinks := pc.cfg.Manifest, pc.Sinks()
	uncommitted := byTarget(m.Commits)
	for key, c := range pc.committers {
		action := sinks[key.sink].Action
		states, err := pc.StateBlobs().LoadCommits(ctx, uncommitted[key])
		if err != nil {
			return nil, inVertex(action, err)
		}
		failpoint.Point("recover.before")
		err = c.Committer.Recover(ctx, states)
		failpoint.Point("recover.after")
		if err != nil {
			return nil, pc.atSink(pc.uncommittedError(action, err), key.sink)
		}
		delete(uncommitted, key)
	}
	return uncommitted, nil
}

// abandonCommits warns of work that no committer takes, or returns an error if the job may not continue without it.
func (pc *PipelineCoordinator) abandonCommits(orphans map[target][]checkpoint.Commit) error {
	id := pc.cfg.Manifest.Checkpoint
	for key := range orphans {
		if !pc.abandonsVanishedTables() {
			return retry.Permanent(fmt.Errorf("checkpoint %d has uncommitted work of sink %d, table %s, which the job no longer has: restore it with this table, and stop it with a savepoint before you remove the table", id, key.sink, key.table))
		}
		pc.cfg.Log.Warn("the source no longer has a table, so the last changes to its target are not committed",
			"table", key.table, "checkpoint", id)
	}
	return nil
}

// abandonsVanishedTables reports whether the job continues without the uncommitted work of a table that was dropped or
// renamed. Nobody can restore it with that table, and a mirror copies a table again if it returns.
func (pc *PipelineCoordinator) abandonsVanishedTables() bool {
	traits := pc.cfg.Pipeline.Source.Source.Traits()
	return pc.cfg.Plan.Env.Mirror && traits.FindsTables && traits.Resyncs
}

// settleEarlierRun is Settle for an earlier run with another ID: this run was restored from one of its
// checkpoints, not the newest.
func (pc *PipelineCoordinator) settleEarlierRun(ctx context.Context, runID string) error {
	uncommitted := byTarget(pc.cfg.Manifest.Commits)
	for i, s := range pc.Sinks() {
		for _, t := range s.Tables {
			before := pc.Task(s.Action)
			before.RunID = runID
			before.Committed = pc.cfg.Manifest.Acknowledged
			if err := pc.recoverOnce(ctx, t.Sink, before, uncommitted[target{i, t.Table}]); err != nil {
				return pc.atSink(fmt.Errorf("%s: commit the uncommitted work of run %s, which this run was restored from: %w",
					s.Action, runID, handlingRows(err)), i)
			}
		}
	}
	return nil
}

// recoverOnce gives commits to a committer that is opened only for them.
func (pc *PipelineCoordinator) recoverOnce(ctx context.Context, sink plugin.Sink, task plugin.Task, commits []checkpoint.Commit) error {
	states, err := pc.StateBlobs().LoadCommits(ctx, commits)
	if err != nil {
		return err
	}
	c, err := sink.Committer(ctx, task)
	if err != nil || c == nil {
		return err
	}
	err = c.Recover(ctx, states)
	return errors.Join(err, c.Close())
}
