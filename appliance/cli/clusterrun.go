package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/config"
	"seikan/appliance/unit"
	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/submit"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/task"
)

// clusterRun is a job to be run by a cluster.
type clusterRun struct {
	runRequest
	place clusterTarget
	async bool // do not wait for the end
	keep  bool // the job keeps running when the client is stopped
	// startsUnknown starts a job from the beginning if the job to restore is unknown.
	startsUnknown bool
}

// runOnCluster submits a job, waits for its end and returns the exit code. Without an async wait
// the job is as it was last seen.
func runOnCluster(ctx context.Context, t *terminal, r clusterRun) (*api.Client, state.Job, int) {
	log := r.log(t)
	c, cfg, j, err := r.submitted(ctx, t, log)
	if err != nil {
		return c, j, r.failed(t, log, err)
	}
	if !r.compat {
		t.job.Store(&shownJob{id: j.ID, name: j.Name, onCluster: true})
	}
	log.Info(fmt.Sprintf("Submit job finished, job id: %s, job name: %s", j.ID, j.Name))
	if r.async {
		if j, err = begun(ctx, t, c, j); err != nil {
			return c, j, r.failed(t, log, err)
		}
		return c, j, exitOK
	}
	w := &jobWaiter{c: c, id: j.ID, log: log, planned: sync.OnceFunc(func() { printWarnings(ctx, t, c, j) })}
	stop := r.showProgress(t, w, cfg.PrintJobMetricsEvery, log)
	out, err := w.wait(ctx, r.keep)
	stop(err == nil && out.Job.Status == state.Finished)
	switch {
	case errors.Is(err, errLeft):
		log.Info(fmt.Sprintf("job %s keeps running; seatunnel.sh -j %s shows it, -can %s cancels it", j.ID, j.ID, j.ID))
		return c, j, exitOK
	case err != nil:
		return c, j, r.failed(t, log, err)
	}
	if binding := master.BindingOf(out.Job); binding != nil {
		log.Info(fmt.Sprintf("job %s used the local files of node %s", j.ID, binding))
	}
	return c, out.Job, r.ended(ctx, t, clusterJobs{c}, log, out)
}

// submitted checks a job and gives it to the cluster. An error is coded when it is said already.
func (r *clusterRun) submitted(ctx context.Context, t *terminal, log *slog.Logger) (c *api.Client, cfg *config.Config, j state.Job, err error) {
	r.cluster = true
	var file *job.File // nil: the file that the job had
	if r.file != "" {
		if file, err = r.checkedFile(ctx, t, log); err != nil {
			return nil, nil, j, err
		}
	}
	if c, cfg, err = dial(ctx, t, r.place, log); err != nil {
		return nil, nil, j, err
	}
	if r.restore != "" {
		var missing coded
		told, err := reviewRestore(ctx, clusterJobs{c}, r.runRequest, file)
		for _, line := range told {
			fmt.Fprintln(t.err, line)
		}
		switch {
		case errors.As(err, &missing) && missing.code == exitNotFound && r.startsUnknown: // as SeaTunnel does
		case err != nil:
			return c, cfg, j, err
		}
	}
	j, err = sendJob(ctx, c, r.runRequest, file)
	switch {
	case err != nil || r.restore == "":
	case j.RestoredFrom == "":
		log.Warn(fmt.Sprintf("job %s not found: it starts from the beginning under this id", r.restore))
	case j.RestoredFrom == state.FromSeaTunnel:
		log.Info(fmt.Sprintf(handedOver, j.ID))
	}
	if errors.Is(err, submit.ErrInvalid) {
		configError(t, log, r.runRequest, err, file)
		return c, cfg, j, coded{code: exitConfig}
	}
	return c, cfg, j, r.explainRefusal(t, err)
}

// checkedFile reads and checks the job file. Its error has been printed.
func (r *clusterRun) checkedFile(ctx context.Context, t *terminal, log *slog.Logger) (file *job.File, err error) {
	if file, err = loadFile(t, r.file, r.variables, r.restore != ""); err == nil {
		r.remember(file)
		r.applyEnv(file)
		if r.compat {
			logConfig(log, file)
		}
		err = checkForCluster(ctx, t, r.place, file)
	}
	if err == nil && r.restore == "" { // the node checks, too, but does not know the lines of the file
		err = submit.Unsupported(file, nil).Err()
	}
	if err != nil {
		configError(t, log, r.runRequest, err, file)
		return nil, coded{code: exitConfig}
	}
	return file, nil
}

const handedOver = "job %s continues from SeaTunnel's savepoint"

// beginWithin is how long a client that does not wait for the end of a job looks how it begins:
// what only the nodes can find wrong with it shows then.
const beginWithin = 10 * time.Second

// begun waits until the master has prepared a job, or has found that it cannot.
func begun(ctx context.Context, t *terminal, c *api.Client, j state.Job) (state.Job, error) {
	ctx, cancel := context.WithTimeout(ctx, beginWithin)
	defer cancel()
	for pause := firstLook; j.Status == state.Initializing; pause = min(pause*5/4, longestLook) {
		select {
		case <-ctx.Done():
			return j, nil
		case <-time.After(pause):
		}
		if p, err := c.Progress(ctx, j.ID); err == nil { // else the job is recorded anyway
			j = p.Job
		}
	}
	if j.Status == state.Failed {
		return j, fmt.Errorf("job %s failed: %w", j.ID, errorOf(ctx, c.Events, j))
	}
	printWarnings(ctx, t, c, j)
	return j, nil
}

// printWarnings prints what the master has warned of when it planned the current run of a job.
func printWarnings(ctx context.Context, t *terminal, c *api.Client, j state.Job) {
	ctx, cancel := context.WithTimeout(ctx, beginWithin)
	defer cancel()
	events, _ := c.Events(ctx, j.ID, 0, shownEvents) // seikan jobs show has them, too
	for _, e := range events {
		if e.Kind == state.WarningKind && e.RunNo == j.RunNo {
			t.remark(warningLabel, e.Message)
		}
	}
}

// failed shows an error and gives its exit code.
func (r *clusterRun) failed(t *terminal, log *slog.Logger, err error) int {
	var c coded
	switch {
	case errors.As(err, &c) && c.err == nil:
		return c.code
	case r.compat:
		log.Error(block(fatal, fatalReason, unit.Explain(err).Error()))
	default:
		t.show(err, nil)
	}
	return exitFailed
}

// sendJob sends a job whose variables, includes and environment are settled; without a file, one
// that is restored as it was.
func sendJob(ctx context.Context, c *api.Client, r runRequest, file *job.File) (state.Job, error) {
	s := r.requestWith(file)
	s.Op = state.RandomID()
	if s.ID == "" { // chosen here, so that sending it again makes no second job
		s.ID = state.NewJobIDs(time.Now, uint16(rand.Uint32())).Next()
		s.GeneratedID = true
	}
	return c.Submit(ctx, s)
}

// requestWith returns the request with the text of a file, which may be nil.
func (r runRequest) requestWith(file *job.File) submit.Request {
	s := r.request()
	if file != nil {
		s.Text = string(conf.JSON(file.Plain()))
		s.Format = "json"
		s.Filled = true
		s.Source = string(file.Text)
		s.SourceFormat = job.FormatOf(file.Name)
	}
	return s
}

// jobWaiter is a client that waits for a job. (progressing)
type jobWaiter struct {
	c       *api.Client
	id      string
	log     *slog.Logger
	outage  time.Duration // after which it gives up; 0: never
	planned func()        // called when the master has planned the job

	mu   sync.Mutex
	last api.JobProgress
}

// JobID implements progressing.
func (w *jobWaiter) JobID() string { return w.id }

// Counters implements progressing.
func (w *jobWaiter) Counters() map[string]int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.last.Counters
}

// Before implements progressing.
func (w *jobWaiter) Before() map[string]int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return master.BaselineCounters(w.last.Job)
}

// Progress implements progressing.
func (w *jobWaiter) Progress() []master.PipelineProgress {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.last.Pipelines
}

const (
	firstLook   = 5 * time.Millisecond
	longestLook = 500 * time.Millisecond
	sayPending  = 5 * time.Second
	cancelWait  = 15 * time.Second
)

var errLeft = errors.New("the client stopped waiting")

// wait waits for the job's end, through whichever node answers. Ending ctx cancels the job, unless
// it shall be kept.
func (w *jobWaiter) wait(ctx context.Context, keep bool) (master.Outcome, error) {
	out, err := w.follow(ctx)
	if ctx.Err() == nil || err == nil {
		return out, err
	}
	if keep {
		return out, errLeft
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cancelWait)
	defer cancel()
	if _, err := w.c.SetDesired(ctx, w.id, state.WantCancel); err != nil && !errors.Is(err, state.ErrConflict) {
		return out, fmt.Errorf("cancel job %s: %w", w.id, err)
	}
	if out, err = w.follow(ctx); err != nil && ctx.Err() != nil {
		return out, fmt.Errorf("job %s was asked to cancel but has not ended within %v; seatunnel.sh -j %s shows it", w.id, cancelWait, w.id)
	}
	return out, err
}

func (w *jobWaiter) follow(ctx context.Context) (master.Outcome, error) {
	began := time.Now()
	said := time.Now()
	answered := time.Now()
	lost := false
	waits := ""
	for pause := firstLook; ; pause = min(pause*5/4, longestLook) {
		p, err := w.c.Progress(ctx, w.id)
		switch {
		case ctx.Err() != nil:
			return master.Outcome{}, ctx.Err()
		case errors.Is(err, state.ErrNotFound), errors.Is(err, api.ErrToken), w.outage > 0 && errors.Is(err, api.ErrUnreachable):
			return master.Outcome{}, err
		case err != nil && w.outage > 0 && time.Since(answered) > w.outage:
			return master.Outcome{}, fmt.Errorf("%w: %w", api.ErrUnreachable, err)
		case err != nil && !lost:
			w.log.Warn("the cluster stopped responding; still waiting", "error", err)
			lost = true
		case err == nil && lost:
			w.log.Info("the cluster is responding again")
			lost = false
		}
		if err == nil {
			answered = time.Now()
			w.mu.Lock()
			if p.Counters == nil { // there was no master for a moment
				p.Counters, p.Pipelines = w.last.Counters, w.last.Pipelines
			}
			w.last = p
			w.mu.Unlock()
			if p.Job.Status != state.Initializing {
				w.planned()
			}
			if p.Job.Status.Ended() {
				return w.outcomeOf(ctx, p), nil
			}
			if p.Waiting != waits && p.Waiting != "" && p.Job.Status != state.Pending {
				w.log.Info(fmt.Sprintf("Job (%s) waits: %s", w.id, p.Waiting))
			}
			waits = p.Waiting
			if p.Job.Status == state.Pending && time.Since(said) >= sayPending {
				said = time.Now()
				w.log.Info(fmt.Sprintf("Job Id : %s enter pending queue, current status:PENDING", w.id), "since", time.Since(began).Round(time.Second), "reason", p.Waiting)
			}
		}
		select {
		case <-ctx.Done():
			return master.Outcome{}, ctx.Err()
		case <-time.After(pause):
		}
	}
}

func (w *jobWaiter) outcomeOf(ctx context.Context, p api.JobProgress) master.Outcome {
	out := master.Outcome{Job: p.Job, Counters: p.Counters, Dirty: task.Sum(p.Counters, "DirtyCount")}
	var final map[string]int64
	if p.Job.Metrics != "" && json.Unmarshal([]byte(p.Job.Metrics), &final) == nil {
		out.Counters, out.Dirty = final, task.Sum(final, "DirtyCount")
	}
	if p.Job.Status == state.Failed {
		out.Err = errorOf(ctx, w.c.Events, p.Job)
	}
	return out
}
