package task

import (
	"context"
	"slices"

	"seikan/engine/runtime/checkpoint"
)

// withProgress lets an attempt on a cluster take provisional checkpoints if its pipeline can. If the restored checkpoint is
// provisional and cannot be continued, the attempt starts from what preceded it.
func (e Environment) withProgress(ctx context.Context, cfg CoordinatorConfig) (CoordinatorConfig, error) {
	m := cfg.Manifest
	if e.Owner != nil && cfg.Pipeline.Source != nil && cfg.Plan.SavesProgress(ctx, cfg.Pipeline) {
		cfg.provisional = checkpoint.ProvisionalAfter(m)
	}
	if cfg.provisional != nil {
		cfg.Interval = checkpoint.ProgressInterval
	}
	if m == nil || m.Provisional == nil {
		return cfg, nil
	}
	if cfg.provisional != nil && m.RunID == cfg.Task.RunID {
		if staged, err := NewPipelineCoordinator(cfg).stillStaged(ctx); staged || err != nil {
			return cfg, err
		}
	}
	cfg.Log.Warn("the unpublished rows of the checkpoint are gone or no longer fit the job, so they are read again",
		"checkpoint", m.Checkpoint)
	return e.WithoutProgress(ctx, cfg)
}

// WithoutProgress discards the provisional checkpoints of a pipeline, and returns what the attempt starts from without them.
// Settling that removes their staged rows.
func (e Environment) WithoutProgress(ctx context.Context, cfg CoordinatorConfig) (CoordinatorConfig, error) {
	if cfg.Manifest == nil || cfg.Manifest.Provisional == nil {
		return cfg, nil
	}
	t := cfg.Task
	retention := checkpoint.Retention{Jobs: e.Jobs, Blobs: e.Blobs, Log: cfg.Log}
	if err := retention.DiscardProvisional(ctx, t.JobID, t.Pipeline, t.Attempt); err != nil {
		return cfg, err
	}
	return e.Coordinator(ctx, cfg.Plan, t, cfg.StateBlobLimit, true)
}

// stillStaged reports whether the sinks have all rows that the restored checkpoint withholds.
func (pc *PipelineCoordinator) stillStaged(ctx context.Context) (bool, error) {
	left := byTarget(pc.cfg.Manifest.Commits)
	for i, s := range pc.Sinks() {
		lacksSuccessor := func(w checkpoint.WriterState) bool { return w.Sink == i && w.Replica >= max(s.Replicas, 1) }
		if slices.ContainsFunc(pc.cfg.Manifest.Writers, lacksSuccessor) {
			return false, nil
		}
		for _, t := range s.Tables {
			key := target{i, t.Table}
			if t.WithholdingSink == nil || left[key] == nil {
				continue
			}
			states, err := pc.StateBlobs().LoadCommits(ctx, left[key])
			if err != nil {
				return false, inVertex(s.Action, err)
			}
			staged, err := t.WithholdingSink.StillStaged(ctx, pc.Task(s.Action), states)
			if err != nil {
				return false, pc.atSink(inVertex(s.Action, err), i)
			}
			if staged {
				delete(left, key)
			}
		}
	}
	return len(left) == 0, nil
}
