package task

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/incremental"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/cutover"
	"seikan/engine/runtime/fault"
	"seikan/engine/runtime/hazard"
	"seikan/engine/runtime/rejected"
	"seikan/engine/runtime/reporting"
	"seikan/engine/runtime/revision"
	"seikan/storage"
)

// CoordinatorConfig is what a pipeline's coordinator starts from.
type CoordinatorConfig struct {
	Plan       *plan.Plan
	Pipeline   *plan.Pipeline
	Task       plugin.Task          // identity: job, run, pipeline, attempt; other fields are filled in
	Owner      *checkpoint.Owner    // the cluster; nil in local mode
	Manifest   *checkpoint.Manifest // checkpoint to restore; nil: start from the beginning
	Interval   time.Duration        // between checkpoints; 0: none
	Timeout    time.Duration
	TickOrigin time.Time
	Rows       checkpoint.Rows
	Blobs      storage.Store
	// StateBlobLimit is the size in bytes above which state is stored beside the manifest; 0: never.
	StateBlobLimit int
	Log            *slog.Logger
	// DiscardUnrecorded is called before anything that earlier attempts staged is cleared; nil: there were
	// none.
	DiscardUnrecorded func(ctx context.Context)
	// Completed is called with the newest completed checkpoint, on its own goroutine, because it may wait for a
	// storage that does not respond.
	Completed func(ctx context.Context, checkpoint int64)
	// StoreTables stores the states of the source's tables; nil: nobody does.
	StoreTables func(context.Context, plugin.TableReport) error
	// StoreReport stores the pipeline's report; nil: nobody does.
	StoreReport func(context.Context, report.Report) error
	// SaveModeDifferences are those that the pipeline's save modes have found.
	SaveModeDifferences func(context.Context) ([]report.Difference, error)
	// AcceptSchemas records that a batch run has written the tables of its plan. keptCursors indicates that the attempt could not
	// read a table in full because of a change. AcceptSchemas may be nil.
	AcceptSchemas func(ctx context.Context, keptCursors bool) error
	// Delivered remembers what the job delivers, for a source that reads only what is new; else nil.
	Delivered *incremental.List
	earlier   *rejected.Earlier // may be nil
	// Keys is SubtaskConfig.Keys, for an Attempt.
	Keys *reporting.KeySets
	// Claim is state.Notes.Claim.
	Claim func(ctx context.Context, key notekey.Key, text string) (bool, error)
	// Revision is how the job has changed since its targets were written; nil: it has not.
	Revision *revision.Revision

	jobs          *state.Jobs             // may be nil
	history       *state.Jobs             // nil unless the attempt follows another
	uncertainRows map[string]int64        // see reporting.Rewind
	provisional   *checkpoint.Provisional // see withProgress
	periodSplits  *periodSplits           // may be nil

	cutover *cutover.Attempt // nil unless the attempt is one
	reopens bool             // an unfinished cutover may have added definitions to the targets
}

// Environment is what a node, or the process in local mode, provides for every pipeline.
type Environment struct {
	Jobs     *state.Jobs
	Blobs    storage.Store     // the checkpoint storage
	Owner    *checkpoint.Owner // the cluster; nil in local mode
	Interval time.Duration     // between checkpoints, for streaming jobs that do not set it
	Timeout  time.Duration     // of checkpoints, for jobs that do not set it
	Retained int               // completed checkpoints kept for each pipeline
	// Verify compares the rows of a job, for a cutover and for a mirror that may have drifted.
	Verify cutover.Verifier
	// Guard has reviewed the only job of this environment. If it is nil, SaveModes makes a guard for each run.
	Guard *hazard.Guard
	// FollowRequests calls read whenever the job may have a new request, and again if read fails, until ctx ends. If it is nil,
	// the state store is polled.
	FollowRequests func(ctx context.Context, read func(context.Context) error)
}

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
	cfg.earlier = &rejected.Earlier{Jobs: e.Jobs, Blobs: e.Blobs, JobID: t.JobID}
	cfg.jobs = e.Jobs
	cfg.Task.Notes = e.Jobs.Notes(t.JobID)
	cfg.Claim = e.Jobs.Notes(t.JobID).Claim
	cfg.Task.Prepared = preparedBefore(e.Jobs, cfg.Pipeline, t)
	if cfg.Interval == 0 && p.Env.Streaming {
		cfg.Interval = e.Interval
	}
	if cfg.Pipeline.Source != nil && cfg.Pipeline.Source.Source.Traits().OnlyNew {
		list, err := revision.Delivered(ctx, e.Jobs, e.Blobs, p, t)
		if err != nil {
			return cfg, err
		}
		cfg.Delivered = list
	}
	var err error
	if cfg.periodSplits, err = periodSplitsOf(ctx, cfg); err != nil {
		return cfg, err
	}
	if !restore {
		return e.withRevision(ctx, cfg)
	}
	cfg.history = e.Jobs
	cfg.DiscardUnrecorded = func(ctx context.Context) { retention.DiscardUnrecorded(ctx, t.JobID, t.Pipeline) }
	m, err := checkpoint.ToResume(ctx, e.Jobs, e.Blobs, t.JobID, t.Pipeline, t.Log)
	if m != nil {
		report.LogStep(t.Log, "restoring from checkpoint", "checkpoint", m.Checkpoint, "kind", m.Kind, "splits", m.Enumeration.Len())
		cfg.uncertainRows = reporting.Rewind(m)
	}
	cfg.Manifest = m
	if err != nil {
		return cfg, err
	}
	return e.withRevision(ctx, cfg)
}

func (e Environment) withRevision(ctx context.Context, cfg CoordinatorConfig) (_ CoordinatorConfig, err error) {
	cfg.Revision, err = revision.Load(ctx, revision.Config{
		Jobs:      e.Jobs,
		Blobs:     e.Blobs,
		Plan:      cfg.Plan,
		Pipeline:  cfg.Pipeline,
		Task:      cfg.Task,
		Manifest:  cfg.Manifest,
		Delivered: cfg.Delivered,
	})
	if err != nil {
		return cfg, err
	}
	return e.withProgress(ctx, cfg)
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
	r := source.Releaser
	if r == nil {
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
			r := g.SinkReleaser
			if r == nil {
				continue
			}
			if err := r.Release(ctx, identity); err != nil {
				log.Info("staging tables of the job may stay in its target", "sink", s.Action, "reason", err)
			}
		}
	}
}

// unstartedReportWithin limits how long ReportUnstarted waits for the state store.
const unstartedReportWithin = 5 * time.Second

// ReportUnstarted stores what the plan, the save modes and the checkpoint say about a pipeline that has ended before its
// coordinator ran. It keeps the report that an earlier attempt of the run has stored. Errors are only logged.
func (e Environment) ReportUnstarted(ctx context.Context, cfg CoordinatorConfig) {
	ctx, cancel := context.WithTimeout(ctx, unstartedReportWithin)
	defer cancel()
	pc := NewPipelineCoordinator(cfg)
	err := fault.CatchPanic(cfg.Log, func() error { // nothing here may keep the pipeline from being settled
		if err := pc.account.LoadSaveModeDifferences(ctx); err != nil {
			return err
		}
		return e.Jobs.SaveFirstReport(ctx, cfg.Task.JobID, int64(cfg.Pipeline.ID), pc.account.Report())
	})
	if err != nil {
		cfg.Log.Info("the run may have no report", "reason", err)
	}
}
