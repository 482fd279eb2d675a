package task

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/checkpoint"
	"seikan/storage"
)

// Environment is what a node, or the process in local mode, provides for every pipeline.
type Environment struct {
	Jobs     *state.Jobs
	Blobs    storage.Store     // the checkpoint storage
	Owner    *checkpoint.Owner // the cluster; nil in local mode
	Interval time.Duration     // between checkpoints, for streaming jobs that do not set it
	Timeout  time.Duration     // of checkpoints, for jobs that do not set it
	Retained int               // completed checkpoints kept for each pipeline
	// Verify compares all rows of a job, for a cutover with state.CutoverOptions.Verify.
	Verify Verifier
	// FollowRequests calls read whenever the job may have a new request, and again if read fails, until ctx ends. If it is nil,
	// the state store is polled.
	FollowRequests func(ctx context.Context, read func(context.Context) error)
}

// Verifier compares the rows of a job's targets with those of its sources.
type Verifier func(ctx context.Context, jobID string, p *plan.Plan) ([]VerifiedTarget, error)

// CheckpointTimeout is how long a checkpoint of the job may take.
func (e Environment) CheckpointTimeout(p *plan.Plan) time.Duration {
	return cmp.Or(p.Env.CheckpointTimeout, e.Timeout)
}

// Coordinator returns what an attempt of a pipeline starts from; t identifies the attempt. With restore
// that is the pipeline's newest checkpoint, if it has one.
func (e Environment) Coordinator(ctx context.Context, p *plan.Plan, t plugin.Task, stateBlobLimit int, restore bool) (CoordinatorConfig, error) {
	retention := checkpoint.Retention{Jobs: e.Jobs, Blobs: e.Blobs, Log: t.Log, Retained: e.Retained}
	cfg := CoordinatorConfig{
		Plan:           p,
		Pipeline:       p.Pipelines[t.Pipeline-1],
		Task:           t,
		Owner:          e.Owner,
		Interval:       p.Env.CheckpointInterval,
		Timeout:        e.CheckpointTimeout(p),
		StateBlobLimit: stateBlobLimit,
		Log:            t.Log,
		Rows:           checkpoint.NewRows(e.Jobs, t.JobID, t.Pipeline, t.Attempt),
		TickOrigin:     e.Jobs.TickOrigin(),
		Blobs:          e.Blobs,
		AcceptSchemas:  e.acceptSchemas(p, t),
		StoreTables:    e.storeTables(t),
		StoreReport: func(ctx context.Context, r report.Report) error {
			return e.Jobs.SaveReport(ctx, t.JobID, int64(t.Pipeline), t.Attempt, r)
		},
		SaveModeDifferences: func(ctx context.Context) ([]report.Difference, error) {
			return e.Jobs.SaveModeDifferences(ctx, t.JobID, int64(t.Pipeline))
		},
		Completed: func(ctx context.Context, newest int64) { retention.Prune(ctx, t.JobID, t.Pipeline, newest) },
	}
	cfg.Task.Notes = e.Jobs.Notes(t.JobID)
	cfg.Claim = e.Jobs.Notes(t.JobID).Claim
	cfg.Task.Prepared = preparedBefore(e.Jobs, cfg.Pipeline, t)
	if cfg.Interval == 0 && p.Env.Streaming {
		cfg.Interval = e.Interval
	}
	if cfg.Pipeline.Source != nil && cfg.Pipeline.Source.Source.Traits().OnlyNew {
		list, err := e.delivered(ctx, p, t)
		if err != nil {
			return cfg, err
		}
		cfg.Delivered = list
	}
	if !restore {
		return cfg, e.describe(ctx, &cfg)
	}
	cfg.DiscardUnrecorded = func(ctx context.Context) { retention.DiscardUnrecorded(ctx, t.JobID, t.Pipeline) }
	m, err := checkpoint.Newest(ctx, e.Jobs, e.Blobs, t.JobID, t.Pipeline, t.Log)
	if m != nil {
		t.Log.Info("restoring from checkpoint", "checkpoint", m.Checkpoint, "kind", m.Kind, "splits", m.Enumeration.Len())
	}
	cfg.Manifest = m
	if err != nil {
		return cfg, err
	}
	return cfg, e.describe(ctx, &cfg)
}

// Release tells the source and the sinks of a pipeline that its job was canceled. The job does not wait for them for long.
func (e Environment) Release(ctx context.Context, cfg CoordinatorConfig) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	all, err := e.Jobs.Checkpoints(ctx, cfg.Task.JobID, 100_000)
	saved := slices.ContainsFunc(all, func(c state.Checkpoint) bool {
		return c.Kind == state.Savepoint && c.Status == state.CheckpointCompleted
	})
	if err == nil && !saved {
		defer e.discardStaging(ctx, cfg)
		defer ReleaseSinks(ctx, cfg.Pipeline, cfg.Task, cfg.Log)
	}
	source := cfg.Pipeline.Source
	r, ok := source.Source.(plugin.Releaser)
	if !ok {
		return
	}
	if err == nil {
		err = r.Release(ctx, saved)
	}
	if err != nil {
		cfg.Log.Warn("cannot release the job's resources in the source", "source", source.Action, "reason", err)
	}
}

// ReleaseSinks removes what the sinks of a pipeline keep for a restore of the job that identity names. Errors are only
// logged.
func ReleaseSinks(ctx context.Context, p *plan.Pipeline, identity plugin.Task, log *slog.Logger) {
	for _, s := range p.Sinks {
		identity.Pipeline = p.ID
		identity.Action = s.Action
		identity.Log = log
		for _, g := range s.Groups() {
			r, ok := g.Joined.(plugin.SinkReleaser)
			if !ok {
				continue
			}
			if err := r.Release(ctx, identity); err != nil {
				log.Info("staging tables of the job may stay in its target", "sink", s.Action, "reason", err)
			}
		}
	}
}
