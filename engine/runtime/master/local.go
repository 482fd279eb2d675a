package master

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/retry"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/rpc"
	"seikan/engine/runtime/task"
	"seikan/storage"
)

// Local runs jobs inside this process and records them like a cluster does. It has its own loop, because
// the master's would retry forever where a command must end with an error. What an attempt starts from
// (task.Environment) and when it is retried (retry.go) are shared.
type Local struct {
	Jobs  *state.Jobs
	Blobs storage.Store
	Log   *slog.Logger
	// Interval and Timeout are the engine's, for jobs that do not set their own.
	Interval, Timeout time.Duration
	// Retained is the number of completed checkpoints kept for each pipeline.
	Retained int
	// Ended gets the last report of each task; nil: nobody does.
	Ended func(rpc.TaskReport)
	// Plan plans the job again, for sources that find their tables themselves; nil: they keep the first ones.
	Plan func(ctx context.Context) (*plan.Plan, error)
}

func (l *Local) environment() task.Environment {
	return task.Environment{Jobs: l.Jobs, Blobs: l.Blobs, Interval: l.Interval, Timeout: l.Timeout, Retained: l.Retained}
}

// LocalRun is a job being run.
type LocalRun struct {
	local        *Local
	plan         *plan.Plan
	job          state.Job
	restore      bool
	budget       *task.Budget
	badRows      *task.BadRows
	mu           sync.Mutex
	attempts     map[int]*task.Attempt // the running ones, by pipeline
	lastCounters map[int]map[string]int64
	lastEnded    *task.Attempt // the last one that has ended, or nil
	began        time.Time
	loads        *loads

	replanned map[int]*plan.Plan // by pipeline, see planOf

	suspending chan struct{} // closed by Suspend
	finishing  bool          // see Finish
}

// Outcome is how a job ended.
type Outcome struct {
	Job      state.Job
	Counters map[string]int64
	Dirty    int64
	Err      error // of a FAILED job; a *SuspendedError after Suspend
}

// Start takes a job from INITIALIZING to RUNNING. With restore its pipelines start from their newest
// checkpoints. job is the row as submitted or restarted.
func (l *Local) Start(ctx context.Context, p *plan.Plan, job state.Job, restore bool) (*LocalRun, error) {
	summary := Summarize(p)
	summary.Baseline = baselineFromManifests(ctx, l.Jobs, l.Blobs, job, p, l.Log)
	shape := summary.encode()
	for _, s := range []state.Status{state.Created, state.Pending, state.Running} {
		moved, err := l.Jobs.Move(ctx, job.ID, state.Move{To: s, Shape: shape})
		if err != nil {
			return nil, err
		}
		job = moved
	}
	return &LocalRun{local: l, plan: p, job: job, restore: restore, began: time.Now(),
		budget: task.NewBudget(p.Env.MemoryBytes), badRows: task.NewBadRows(p.Env.Dirty, l.Log, l.Blobs, job.ID),
		attempts: map[int]*task.Attempt{}, lastCounters: map[int]map[string]int64{}, replanned: map[int]*plan.Plan{}, loads: newLoads(time.Now),
		suspending: make(chan struct{})}, nil
}

// Wait runs the job to its end and records the outcome. Ending ctx cancels the job; committed rows stay.
func (r *LocalRun) Wait(ctx context.Context) (Outcome, error) {
	running, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	identity := plugin.Task{JobID: r.job.ID, RunID: r.job.RunID, Attempt: 1, Completes: true, Log: r.local.Log, Now: time.Now}
	var wg sync.WaitGroup
	defer wg.Wait()
	watching, quit := context.WithCancel(running)
	defer quit()
	wg.Go(func() { r.watchSuspend(watching, stop) })
	if err := task.SaveModes(running, r.local.Jobs, r.plan, identity, running.Err); err != nil {
		switch {
		case errors.Is(context.Cause(running), errSuspend):
			return r.end(ctx, state.Failed, r.suspendedError())
		case running.Err() != nil:
			return r.end(ctx, state.Canceled, nil)
		}
		return r.failToStart(ctx, err)
	}
	wg.Go(func() { r.watchDesired(watching, stop) })
	wg.Go(func() { r.watchLoad(watching) })
	ends := make([]pipelineEnd, len(r.plan.Pipelines))
	var pipelines sync.WaitGroup
	for i, p := range r.plan.Pipelines {
		pipelines.Go(func() {
			ends[i] = r.runPipeline(running, p)
			if ends[i].err != nil {
				stop(errPipeline)
			}
		})
	}
	pipelines.Wait()
	quit()
	wg.Wait()
	status, err := statusAfter(ends, context.Cause(running))
	if errors.Is(err, errSuspend) {
		err = r.suspendedError()
	}
	return r.end(ctx, status, err)
}

var (
	errPipeline = errors.New("another pipeline failed")
	errCancel   = errors.New("the job was canceled")
	errSuspend  = errors.New("the job was suspended")
)

type pipelineEnd struct {
	kind record.BarrierKind // Checkpoint: the pipeline was suspended
	err  error
}

// statusAfter derives the job's status from the ends of its pipelines: a failure takes precedence over a cancel,
// a cancel over a suspension, and that over a savepoint. A suspended job is FAILED with errSuspend.
func statusAfter(ends []pipelineEnd, cause error) (state.Status, error) {
	status := state.Finished
	var failures []error
	suspended := false
	for _, e := range ends {
		switch {
		case e.kind == record.Checkpoint, errors.Is(e.err, context.Canceled) && errors.Is(cause, errSuspend):
			suspended = true
		case e.err == nil:
			if e.kind == record.Savepoint && status == state.Finished {
				status = state.SavepointDone
			}
		case errors.Is(e.err, context.Canceled):
			if !errors.Is(cause, errPipeline) {
				status = state.Canceled
			}
		default:
			failures = append(failures, e.err)
		}
	}
	if len(failures) > 0 {
		return state.Failed, errors.Join(failures...)
	}
	if suspended && status != state.Canceled {
		return state.Failed, errSuspend
	}
	return status, nil
}

// pollDesired is how often the row is checked for what the user wants.
const pollDesired = 300 * time.Millisecond

// watchDesired carries out what another process requested in the job's row: a cancel or a savepoint.
func (r *LocalRun) watchDesired(ctx context.Context, stop context.CancelCauseFunc) {
	tick := time.NewTicker(pollDesired)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		job, err := r.local.Jobs.Job(ctx, r.job.ID)
		if err != nil {
			continue // read again soon
		}
		switch job.Desired {
		case state.WantCancel:
			stop(errCancel)
			return
		case state.WantSavepoint, state.WantStop:
			if job.Status == state.Running {
				if _, err := r.local.Jobs.SetStatus(ctx, r.job.ID, []state.Status{state.Running}, state.DoingSavepoint); err != nil {
					r.local.Log.Warn("cannot record that a savepoint is being taken; retrying", "error", err)
				}
			}
			for _, a := range r.runningAttempts() {
				a.Savepoint()
			}
		}
	}
}

func (r *LocalRun) runningAttempts() []*task.Attempt {
	r.mu.Lock()
	defer r.mu.Unlock()
	var out []*task.Attempt
	for _, a := range r.attempts {
		out = append(out, a)
	}
	return out
}

// runPipeline runs attempts until one finishes or none is left.
func (r *LocalRun) runPipeline(ctx context.Context, p *plan.Pipeline) pipelineEnd {
	log := r.local.Log.With("pipeline", p.ID)
	for restores := 0; ; restores++ {
		kind, err, recorded := r.recordAttempt(ctx, p, restores > 0 || r.restore, log)
		if err == nil && recorded == nil {
			if kind == record.Checkpoint && !r.isSuspending() { // the source has other tables
				continue
			}
			return pipelineEnd{kind, nil}
		}
		if ctx.Err() != nil { // errors of tasks that were stopped do not matter
			return pipelineEnd{"", ctx.Err()}
		}
		if r.isSuspending() { // source and sink may be shutting down with this host
			log.Warn("pipeline failed before its last checkpoint; a restore continues from the one before", "error", errors.Join(err, recorded))
			return pipelineEnd{record.Checkpoint, nil}
		}
		if recorded == nil && errors.As(err, new(*task.TableStoppedError)) {
			continue
		}
		again := restartPolicy{int64(r.plan.Env.RetryTimes), r.plan.Env.RetryInterval}
		failures, uncounted := r.local.Jobs.FailureHistory(ctx, r.job.ID, int64(p.ID), time.Now().Add(-again.window()))
		wait, giveUp := again.after(failures)
		recorded = errors.Join(recorded, uncounted)
		if retry.IsPermanent(err) || giveUp || recorded != nil {
			return pipelineEnd{"", fmt.Errorf("pipeline %d: %w", p.ID, errors.Join(err, recorded))}
		}
		log.Warn("pipeline failed; retrying", "error", err, "retry", failures.Failures, "of", again.times, "delay", wait)
		select {
		case <-ctx.Done():
			return pipelineEnd{"", ctx.Err()}
		case <-r.suspending:
			return pipelineEnd{record.Checkpoint, nil}
		case <-time.After(wait):
		}
	}
}

// recordAttempt runs a pipeline once. recorded is an error of writing its rows, without which the job cannot
// continue.
func (r *LocalRun) recordAttempt(ctx context.Context, p *plan.Pipeline, restore bool, log *slog.Logger) (kind record.BarrierKind, err, recorded error) {
	row, err := r.local.Jobs.StartAttempt(ctx, r.job.ID, int64(p.ID))
	if err != nil {
		return "", nil, err
	}
	kind, err = r.runAttempt(ctx, p, &row, restore, log)
	status := state.PipelineFinished
	falls := []state.FailureReason(nil)
	switch {
	case err != nil && ctx.Err() != nil:
		status = state.PipelineCanceled
	case errors.As(err, new(*task.TableStoppedError)):
		status = state.PipelineCanceled
		falls = []state.FailureReason{state.ReasonMoved}
	case err != nil:
		status = state.PipelineFailed
		falls = []state.FailureReason{state.ReasonFailure}
	case kind == record.Checkpoint && !r.isSuspending():
		status = state.PipelineCanceled
		falls = []state.FailureReason{state.ReasonMoved}
		row.Error = otherTables
	}
	_, recorded = r.local.Jobs.SavePipeline(context.WithoutCancel(ctx), withStatus(row, status, err), falls...)
	return kind, err, recorded
}

func (r *LocalRun) runAttempt(ctx context.Context, p *plan.Pipeline, row *state.Pipeline, restore bool, log *slog.Logger) (record.BarrierKind, error) {
	if row.Restores > 0 {
		if err := r.replan(ctx, p, row.Attempt, log); err != nil {
			return "", err
		}
	}
	cfg, err := r.coordinatorConfig(ctx, p, row.Attempt, restore, log)
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	env := r.local.environment()
	if cfg.Task.Requests, err = env.WatchRequests(ctx, cfg.Plan, cfg.Task); err != nil {
		return "", err
	}
	r.passFinish(cfg.Pipeline)
	a := task.NewAttempt(cfg, r.budget, r.badRows)
	r.mu.Lock()
	r.attempts[p.ID] = a
	r.mu.Unlock()
	saved, err := r.local.Jobs.SavePipeline(ctx, withStatus(*row, state.PipelineRunning, nil))
	kind := record.BarrierKind("")
	if err == nil {
		*row = saved
		kind, err = abandonIfStuck(ctx, stopTimeout, a.Run)
	}
	r.mu.Lock()
	delete(r.attempts, p.ID)
	r.lastCounters[p.ID], r.lastEnded = a.Map(), a
	r.mu.Unlock()
	r.reportLoad(a, rpc.Finished)
	return kind, env.StopFailedTable(ctx, cfg.Plan, cfg.Task, err)
}

// coordinatorConfig is what an attempt of a pipeline starts from.
func (r *LocalRun) coordinatorConfig(ctx context.Context, p *plan.Pipeline, attempt int64, restore bool, log *slog.Logger) (task.CoordinatorConfig, error) {
	t := plugin.Task{JobID: r.job.ID, RunID: r.job.RunID, Pipeline: p.ID, Parallelism: p.Parallelism, Attempt: attempt, Completes: true, Log: log, Now: time.Now}
	return r.local.environment().Coordinator(ctx, r.planOf(p.ID), t, checkpoint.StateBlobLimit, restore)
}

// failToStart ends a job whose tables cannot be prepared.
func (r *LocalRun) failToStart(ctx context.Context, cause error) (Outcome, error) {
	m := state.Move{To: state.Failing, Error: cause.Error(), Failure: describe(cause)}
	if _, err := r.local.Jobs.Move(context.WithoutCancel(ctx), r.job.ID, m); err != nil && !errors.Is(err, state.ErrConflict) {
		return Outcome{}, err
	}
	return r.end(ctx, state.Failed, cause)
}

// describe leaves out the line: it is that of the user's own file, and the record of the job is formatted differently.
func describe(err error) *state.Failure {
	out := task.Describe(err)
	out.Line = 0
	return out
}

func withStatus(p state.Pipeline, s state.PipelineStatus, err error) state.Pipeline {
	p.Status = s
	if err != nil {
		p.Error = err.Error()
		p.Permanent = retry.IsPermanent(err)
		p.Failure = describe(err)
	}
	return p
}

// Counters returns the total counters of all pipelines, running or ended.
func (r *LocalRun) Counters() map[string]int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	sum := map[string]int64{}
	for id, m := range r.lastCounters {
		if r.attempts[id] == nil {
			for k, v := range m {
				sum[k] += v
			}
		}
	}
	for _, a := range r.attempts {
		for k, v := range a.Map() {
			sum[k] += v
		}
	}
	return sum
}

// Before returns the counters that the run started with.
func (r *LocalRun) Before() map[string]int64 { return BaselineCounters(r.job) }

// JobID is the ID of the job.
func (r *LocalRun) JobID() string { return r.job.ID }
