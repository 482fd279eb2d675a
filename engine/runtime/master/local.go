package master

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/release"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/cutover"
	"seikan/engine/runtime/hazard"
	"seikan/engine/runtime/reporting"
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
	// Ended receives the last report of each task. It may be nil.
	Ended func(rpc.TaskReport)
	// Plan plans the job again, for sources that find their tables themselves. If it is nil, they keep their tables.
	Plan func(ctx context.Context) (*plan.Plan, error)
	// Verify is task.Environment.Verify.
	Verify cutover.Verifier
	// Guard is task.Environment.Guard.
	Guard *hazard.Guard
}

func (l *Local) environment() task.Environment {
	return task.Environment{
		Jobs:     l.Jobs,
		Blobs:    l.Blobs,
		Interval: l.Interval,
		Timeout:  l.Timeout,
		Retained: l.Retained,
		Verify:   l.Verify,
		Guard:    l.Guard,
	}
}

// LocalRun is a job being run.
type LocalRun struct {
	local   *Local
	plan    *plan.Plan
	job     state.Job
	restore bool // the first attempts start from the newest checkpoints
	budget  *task.Budget
	badRows *task.BadRows
	keys    *reporting.KeySets
	began   time.Time
	loads   *loads

	suspending chan struct{} // closed by Suspend

	mu           sync.Mutex
	attempts     map[int]*task.Attempt    // the running ones, by pipeline
	lastCounters map[int]map[string]int64 // of each pipeline's last ended attempt
	lastEnded    *task.Attempt            // nil until an attempt has ended
	replanned    map[int]*plan.Plan       // by pipeline, see planOf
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
	summary.LocalRelease = release.Current
	summary.Baseline = baselineFromManifests(ctx, l.Jobs, l.Blobs, job, p, l.Log)
	shape := summary.encode()
	for _, s := range []state.Status{state.Created, state.Pending, state.Running} {
		moved, err := l.Jobs.Move(ctx, job.ID, state.Move{To: s, Shape: shape})
		if err != nil {
			return nil, err
		}
		job = moved
	}
	return &LocalRun{
		local:        l,
		plan:         p,
		job:          job,
		restore:      restore,
		began:        time.Now(),
		budget:       task.JobBudget(p.Env),
		badRows:      task.NewBadRows(p, l.Log, l.Jobs, l.Blobs, job.ID),
		keys:         reporting.NewKeySets(),
		attempts:     map[int]*task.Attempt{},
		lastCounters: map[int]map[string]int64{},
		replanned:    map[int]*plan.Plan{},
		loads:        newLoads(time.Now),
		suspending:   make(chan struct{}),
	}, nil
}

// Wait runs the job to its end and records the outcome. Ending ctx cancels the job; committed rows stay.
func (r *LocalRun) Wait(ctx context.Context) (Outcome, error) {
	running, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	identity := plugin.Task{
		JobID:     r.job.ID,
		RunID:     r.job.RunID,
		Attempt:   1,
		Completes: true,
		Log:       r.local.Log,
		Now:       time.Now,
	}
	var watchers sync.WaitGroup
	defer watchers.Wait()
	watching, stopWatching := context.WithCancel(running)
	defer stopWatching()
	watchers.Go(func() { r.watchSuspend(watching, stop) })
	if err := r.prepare(running, identity); err != nil {
		switch {
		case errors.Is(context.Cause(running), errSuspend):
			return r.end(ctx, state.Failed, r.suspendedError())
		case running.Err() != nil:
			return r.end(ctx, state.Canceled, nil)
		}
		return r.failToStart(ctx, err)
	}
	watchers.Go(func() { r.watchDesired(watching, stop) })
	watchers.Go(func() { r.watchLoad(watching) })
	ends := r.runPipelines(running, stop)
	stopWatching()
	watchers.Wait()
	status, err := statusAfter(ends, context.Cause(running))
	if errors.Is(err, errSuspend) {
		err = r.suspendedError()
	}
	return r.end(ctx, status, err)
}

// runPipelines runs all pipelines to their ends. The first one that fails stops the others.
func (r *LocalRun) runPipelines(ctx context.Context, stop context.CancelCauseFunc) []pipelineEnd {
	ends := make([]pipelineEnd, len(r.plan.Pipelines))
	var wg sync.WaitGroup
	for i, p := range r.plan.Pipelines {
		wg.Go(func() {
			ends[i] = r.runPipeline(ctx, p)
			if ends[i].err != nil {
				stop(errPipeline)
			}
		})
	}
	wg.Wait()
	return ends
}

// The causes with which a run stops its pipelines.
var (
	errPipeline = errors.New("another pipeline failed")
	errCancel   = errors.New("the job was canceled")
	errSuspend  = errors.New("the job was suspended")
)

// pipelineEnd is how a pipeline ended: with a final barrier of some kind, or with an error.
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
			r.requestSavepoint(ctx, job.Status)
		}
	}
}

// requestSavepoint moves the job to DOING_SAVEPOINT and asks the running attempts for a savepoint. It may be repeated.
func (r *LocalRun) requestSavepoint(ctx context.Context, status state.Status) {
	if status == state.Running {
		_, err := r.local.Jobs.SetStatus(ctx, r.job.ID, []state.Status{state.Running}, state.DoingSavepoint)
		if err != nil {
			r.local.Log.Warn("cannot record that a savepoint is being taken; retrying", "error", err)
		}
	}
	for _, a := range r.runningAttempts() {
		a.Savepoint()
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

// failToStart ends a job whose tables cannot be prepared.
func (r *LocalRun) failToStart(ctx context.Context, cause error) (Outcome, error) {
	m := state.Move{To: state.Failing, Error: cause.Error(), Failure: describe(cause)}
	if _, err := r.local.Jobs.Move(context.WithoutCancel(ctx), r.job.ID, m); err != nil && !errors.Is(err, state.ErrConflict) {
		return Outcome{}, err
	}
	return r.end(ctx, state.Failed, cause)
}

// describe returns the details of an error without its line number, which refers to the user's own file: the job's
// record shows the job file in another layout.
func describe(err error) *state.Failure {
	out := task.Describe(err)
	out.Line = 0
	return out
}

// Counters returns the total counters of all pipelines, running or ended.
func (r *LocalRun) Counters() map[string]int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	sum := map[string]int64{}
	for id, counters := range r.lastCounters {
		if r.attempts[id] == nil {
			addCounters(sum, counters)
		}
	}
	for _, a := range r.attempts {
		addCounters(sum, a.Map())
	}
	return sum
}

// Before returns the counters that the run started with.
func (r *LocalRun) Before() map[string]int64 { return BaselineCounters(r.job) }

// JobID is the ID of the job.
func (r *LocalRun) JobID() string { return r.job.ID }
