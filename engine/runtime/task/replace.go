package task

import (
	"context"
	"errors"
	"time"

	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/retry"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// announceDeletions says which of some tables of a group lose their old data when they are prepared.
func announceDeletions(ctx context.Context, s *plan.SinkNode, g plan.SinkGroup, task plugin.Task, tables []int) error {
	for _, index := range tables {
		if target, obstacle := s.Tables[g.Tables[index]].DeletesFirst(ctx); obstacle.Exists() {
			if err := task.AnnounceDeletion(ctx, target, obstacle); err != nil {
				return err
			}
		}
	}
	if early := s.ReplacesEarly(ctx, s.Tables[g.Tables[tables[0]]]); early != "" {
		return task.Notes.Set(ctx, notekey.ReplacedEarly(), early)
	}
	return nil
}

// checkRestore fails if the job file was edited so that the sink would leave out the rows of a staging table. done has
// the tables whose save modes are recorded.
func checkRestore(ctx context.Context, s *plan.SinkNode, task plugin.Task, done map[string]time.Time) error {
	if staged, err := task.Notes.Get(ctx, notekey.Staged()); err != nil || staged == "" {
		return err
	}
	for _, t := range s.Tables {
		sink := t.SwitchingSink
		if sink == nil {
			continue
		}
		_, prepared := done[t.Table]
		if err := sink.CheckRestore(ctx, task, prepared); err != nil {
			return err
		}
	}
	return nil
}

// switchTargets lets the staging tables of the pipeline take the place of their targets.
func (pc *PipelineCoordinator) switchTargets(ctx context.Context) error {
	for i, s := range pc.cfg.Pipeline.Sinks {
		for _, t := range s.Tables {
			sink := t.SwitchingSink
			if sink == nil {
				continue
			}
			if err := sink.SwitchTarget(ctx, pc.Task(s.Action)); err != nil {
				return pc.atSink(inVertex(s.Action, handlingRows(err)), i)
			}
		}
	}
	return nil
}

// Abandon removes the staging tables of a failed pipeline, unless it has a checkpoint from which a restore can continue
// to fill them. The job does not wait for the sinks for long.
func (e Environment) Abandon(ctx context.Context, cfg CoordinatorConfig) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	if cfg.Manifest == nil {
		e.discardStaging(ctx, cfg)
	}
}

// discardStaging removes the staging tables of a pipeline. Without a checkpoint a restore reads everything again, so it
// may prepare new ones.
func (e Environment) discardStaging(ctx context.Context, cfg CoordinatorConfig) {
	discardStaging(ctx, cfg, func(s *plan.SinkNode, table string) error {
		if cfg.Manifest != nil {
			return nil
		}
		return e.Jobs.ForgetSaveMode(ctx, cfg.Task.JobID, s.SaveModeKey(), table)
	})
}

// discardRefused removes the staging tables after an error that followed the last row, if a restore would only repeat it.
func (pc *PipelineCoordinator) discardRefused(ctx context.Context, err error) {
	if retry.IsPermanent(err) {
		discardStaging(ctx, pc.cfg, func(*plan.SinkNode, string) error { return nil })
	}
}

// discardStaging calls discarded for each table whose staging table it has given up. Errors are only logged, because the
// next run removes what is left.
func discardStaging(ctx context.Context, cfg CoordinatorConfig, discarded func(s *plan.SinkNode, table string) error) {
	task := cfg.Task
	for _, s := range cfg.Pipeline.Sinks {
		task.Action = s.Action
		for _, t := range s.Tables {
			sink := t.SwitchingSink
			if sink == nil {
				continue
			}
			staged, err := sink.DiscardStaging(ctx, task)
			if staged {
				err = errors.Join(err, discarded(s, t.Table))
			}
			if err != nil {
				cfg.Log.Info("staging tables of the job may stay in its target", "sink", s.Action, "reason", err)
			}
		}
	}
}
