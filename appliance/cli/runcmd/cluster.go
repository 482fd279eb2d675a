package runcmd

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
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/config"
	"seikan/appliance/unit"
	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/submit"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/task"
)

// ClusterRun is a job to be run by a cluster.
type ClusterRun struct {
	Request
	Place connect.Target
	Async bool // do not wait for the end
	Keep  bool // the job keeps running when the client is stopped
	// StartsUnknown starts a job from the beginning if the job to restore is unknown.
	StartsUnknown bool

	file *job.File // from CheckedFile; nil: the file that the job had
}

// RunOnCluster submits a job, waits for its end and returns the exit code. Without an async wait
// the job is as it was last seen.
func RunOnCluster(ctx context.Context, t *terminal.Terminal, r ClusterRun) (*api.Client, state.Job, int) {
	log := r.Log(t)
	c, cfg, err := r.dial(ctx, t, log)
	if err != nil {
		return c, state.Job{}, r.failed(t, log, err)
	}
	if resumed, ok := r.completion(ctx, c); ok {
		if !r.Quiet {
			fmt.Fprintf(t.Err, "resuming job %s, which was interrupted; a new run follows\n", resumed.Restore)
		}
		if _, j, code := resumed.run(ctx, t, log, c, cfg); code != exit.OK || j.Status != state.Finished {
			return c, j, code
		}
	}
	return r.run(ctx, t, log, c, cfg)
}

// completion returns the restore of an interrupted run that must precede a new run, if the client waits and the restore repeats no row.
// If the cluster cannot tell, the new run reports what stands in its way.
func (r ClusterRun) completion(ctx context.Context, c *api.Client) (_ ClusterRun, ok bool) {
	if r.Async || r.Restore != "" || r.file == nil {
		return r, false
	}
	j, err := submit.FromFile(r.ToSubmit(), r.file)
	if err != nil || j.Env.Streaming || j.Identity() == (submit.Identity{}) {
		return r, false
	}
	same := j.Identity()
	err = api.MethodJobInterrupted.Call(ctx, c, api.ForgetRequest{Name: same.Name, File: same.File}, &r.Restore)
	if err != nil || r.Restore == "" {
		return r, false
	}
	run, err := connect.FindJob(ctx, connect.ClusterJobs{Client: c}, r.Restore)
	if err != nil {
		return r, false
	}
	if len(r.Variables) > 0 { // a resumed run must keep its own, and another value looks like an edit of the file
		changes, err := changesSince(run, r.file)
		return r, err == nil && len(changes) == 0
	}
	fits, err := submit.Fits(run, r.file)
	return r, err == nil && fits
}

// run is RunOnCluster for one run, after dial.
func (r ClusterRun) run(ctx context.Context, t *terminal.Terminal, log *slog.Logger, c *api.Client, cfg *config.Config) (*api.Client, state.Job, int) {
	j, err := r.send(ctx, t, log, c)
	if err != nil {
		return c, j, r.failed(t, log, err)
	}
	if !r.Compat {
		t.Job.Store(&terminal.ShownJob{ID: j.ID, Name: j.Name, OnCluster: true})
	}
	log.Info(fmt.Sprintf("Submit job finished, job id: %s, job name: %s", j.ID, j.Name))
	if r.Async {
		if j, err = Begun(ctx, t, c, j); err != nil {
			return c, j, r.failed(t, log, err)
		}
		return c, j, exit.OK
	}
	w := &JobWaiter{Client: c, ID: j.ID, Log: log, Planned: sync.OnceFunc(func() { PrintWarnings(ctx, t, c, j) })}
	stop := r.ShowProgress(t, w, cfg.PrintJobMetricsEvery, log)
	out, err := w.wait(ctx, r.Keep)
	stop(err == nil && out.Job.Status == state.Finished)
	switch {
	case errors.Is(err, errLeft):
		log.Info(fmt.Sprintf("job %s keeps running; seatunnel.sh -j %s shows it, -can %s cancels it", j.ID, j.ID, j.ID))
		return c, j, exit.OK
	case err != nil:
		return c, j, r.failed(t, log, err)
	}
	if binding := master.BindingOf(out.Job); binding != nil {
		log.Info(fmt.Sprintf("job %s used the local files of node %s", j.ID, binding))
	}
	return c, out.Job, r.Ended(ctx, t, connect.ClusterJobs{Client: c}, log, out)
}

// Submitted checks a job and gives it to the cluster. An error that has been printed is an exit.Error.
func (r *ClusterRun) Submitted(ctx context.Context, t *terminal.Terminal, log *slog.Logger) (c *api.Client, cfg *config.Config, j state.Job, err error) {
	if c, cfg, err = r.dial(ctx, t, log); err != nil {
		return nil, nil, j, err
	}
	j, err = r.send(ctx, t, log, c)
	return c, cfg, j, err
}

// dial checks the job file, and connects to the cluster.
func (r *ClusterRun) dial(ctx context.Context, t *terminal.Terminal, log *slog.Logger) (_ *api.Client, _ *config.Config, err error) {
	r.Cluster = true
	if r.File != "" {
		if r.file, err = r.CheckedFile(ctx, t, log); err != nil {
			return nil, nil, err
		}
	}
	return connect.Dial(ctx, t, r.Place, log)
}

// send is Submitted after dial.
func (r *ClusterRun) send(ctx context.Context, t *terminal.Terminal, log *slog.Logger, c *api.Client) (j state.Job, err error) {
	file := r.file
	if r.Restore != "" {
		var missing exit.Error
		told, err := reviewRestore(ctx, connect.ClusterJobs{Client: c}, r.Request, file)
		for _, line := range told {
			fmt.Fprintln(t.Err, line)
		}
		switch {
		case errors.As(err, &missing) && missing.Code == exit.NotFound && r.StartsUnknown: // as SeaTunnel does
		case err != nil:
			return j, err
		}
	}
	j, err = sendJob(ctx, c, r.Request, file)
	switch {
	case err != nil || r.Restore == "":
	case j.RestoredFrom == "":
		log.Warn(fmt.Sprintf("job %s not found: it starts from the beginning under this id", r.Restore))
	case j.RestoredFrom == state.FromSeaTunnel:
		log.Info(fmt.Sprintf(handedOver, j.ID))
	}
	if errors.Is(err, submit.ErrInvalid) {
		configError(t, log, r.Request, err, file)
		return j, exit.Error{Code: exit.Config}
	}
	return j, r.explainRefusal(t, err)
}

// CheckedFile reads and checks the job file. Its error has been printed.
func (r *ClusterRun) CheckedFile(ctx context.Context, t *terminal.Terminal, log *slog.Logger) (file *job.File, err error) {
	if file, err = LoadFile(t, r.File, r.Variables, r.Restore != ""); err == nil {
		r.remember(file)
		r.applyEnv(file)
		if r.Compat {
			logConfig(log, file)
		}
		err = connect.CheckForCluster(ctx, t, r.Place, file)
	}
	if err == nil && r.Restore == "" { // the node checks, too, but does not know the lines of the file
		err = submit.Unsupported(file, nil).Err()
	}
	if err != nil {
		configError(t, log, r.Request, err, file)
		return nil, exit.Error{Code: exit.Config}
	}
	return file, nil
}

const handedOver = "job %s continues from SeaTunnel's savepoint"

// beginWithin is how long a client that does not wait for the end of a job looks how it begins:
// what only the nodes can find wrong with it shows then.
const beginWithin = 10 * time.Second

// Begun waits until the master has prepared a job, or has found that it cannot.
func Begun(ctx context.Context, t *terminal.Terminal, c *api.Client, j state.Job) (state.Job, error) {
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
		return j, fmt.Errorf("job %s failed: %w", j.ID, terminal.ErrorOf(ctx, c.Events, j))
	}
	PrintWarnings(ctx, t, c, j)
	return j, nil
}

// PrintWarnings prints what the master has warned of when it planned the current run of a job.
func PrintWarnings(ctx context.Context, t *terminal.Terminal, c *api.Client, j state.Job) {
	ctx, cancel := context.WithTimeout(ctx, beginWithin)
	defer cancel()
	events, _ := c.Events(ctx, j.ID, 0, jobview.ShownEvents) // seikan jobs show has them, too
	for _, e := range events {
		if e.Kind == state.WarningKind && e.RunNo == j.RunNo {
			t.Remark(terminal.WarningLabel, e.Message)
		}
	}
}

// failed shows an error and gives its exit code.
func (r *ClusterRun) failed(t *terminal.Terminal, log *slog.Logger, err error) int {
	var c exit.Error
	switch {
	case errors.As(err, &c) && c.Err == nil:
		return c.Code
	case r.Compat:
		log.Error(block(fatal, fatalReason, unit.Explain(err).Error()))
	default:
		t.Show(err, nil)
	}
	return exit.Failed
}

// sendJob sends a job whose variables, includes and environment are settled; without a file, one
// that is restored as it was.
func sendJob(ctx context.Context, c *api.Client, r Request, file *job.File) (state.Job, error) {
	s := r.RequestWith(file)
	s.Op = state.RandomID()
	if s.ID == "" { // chosen here, so that sending it again makes no second job
		s.ID = state.NewJobIDs(time.Now, uint16(rand.Uint32())).Next()
		s.GeneratedID = true
	}
	return c.Submit(ctx, s)
}

// RequestWith returns the request with the text of a file, which may be nil.
func (r Request) RequestWith(file *job.File) submit.Request {
	s := r.ToSubmit()
	if file != nil {
		s.Text = string(conf.JSON(file.Plain()))
		s.Format = "json"
		s.Filled = true
		s.Source = string(file.Text)
		s.SourceFormat = job.FormatOf(file.Name)
	}
	return s
}

// JobWaiter is a client that waits for a job. (progressing)
type JobWaiter struct {
	Client  *api.Client
	ID      string
	Log     *slog.Logger
	Outage  time.Duration // after which it gives up; 0: never
	Planned func()        // called when the master has planned the job

	mu   sync.Mutex
	Last api.JobProgress
}

// JobID implements progressing.
func (w *JobWaiter) JobID() string { return w.ID }

// Counters implements progressing.
func (w *JobWaiter) Counters() map[string]int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.Last.Counters
}

// Before implements progressing.
func (w *JobWaiter) Before() map[string]int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return master.BaselineCounters(w.Last.Job)
}

// Progress implements progressing.
func (w *JobWaiter) Progress() []master.PipelineProgress {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.Last.Pipelines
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
func (w *JobWaiter) wait(ctx context.Context, keep bool) (master.Outcome, error) {
	out, err := w.Follow(ctx)
	if ctx.Err() == nil || err == nil {
		return out, err
	}
	if keep {
		return out, errLeft
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cancelWait)
	defer cancel()
	if _, err := w.Client.SetDesired(ctx, w.ID, state.WantCancel); err != nil && !errors.Is(err, state.ErrConflict) {
		return out, fmt.Errorf("cancel job %s: %w", w.ID, err)
	}
	if out, err = w.Follow(ctx); err != nil && ctx.Err() != nil {
		return out, fmt.Errorf("job %s was asked to cancel but has not ended within %v; seatunnel.sh -j %s shows it", w.ID, cancelWait, w.ID)
	}
	return out, err
}

// Follow polls the cluster until the job has ended. It fails if ctx ends, the job is unknown, the token is refused, or the cluster is
// unreachable for longer than the waiter allows.
func (w *JobWaiter) Follow(ctx context.Context) (master.Outcome, error) {
	began := time.Now()
	said := time.Now()
	answered := time.Now()
	lost := false
	waits := ""
	for pause := firstLook; ; pause = min(pause*5/4, longestLook) {
		p, err := w.Client.Progress(ctx, w.ID)
		switch {
		case ctx.Err() != nil:
			return master.Outcome{}, ctx.Err()
		case errors.Is(err, state.ErrNotFound), errors.Is(err, api.ErrToken), w.Outage > 0 && errors.Is(err, api.ErrUnreachable):
			return master.Outcome{}, err
		case err != nil && w.Outage > 0 && time.Since(answered) > w.Outage:
			return master.Outcome{}, fmt.Errorf("%w: %w", api.ErrUnreachable, err)
		case err != nil && !lost:
			w.Log.Warn("the cluster stopped responding; still waiting", "error", err)
			lost = true
		case err == nil && lost:
			w.Log.Info("the cluster is responding again")
			lost = false
		}
		if err == nil {
			answered = time.Now()
			w.mu.Lock()
			if p.Counters == nil { // there was no master for a moment
				p.Counters, p.Pipelines = w.Last.Counters, w.Last.Pipelines
			}
			w.Last = p
			w.mu.Unlock()
			if p.Job.Status != state.Initializing {
				w.Planned()
			}
			if p.Job.Status.Ended() {
				return w.outcomeOf(ctx, p), nil
			}
			if p.Waiting != waits && p.Waiting != "" && p.Job.Status != state.Pending {
				w.Log.Info(fmt.Sprintf("Job (%s) waits: %s", w.ID, p.Waiting))
			}
			waits = p.Waiting
			if p.Job.Status == state.Pending && time.Since(said) >= sayPending {
				said = time.Now()
				w.Log.Info(fmt.Sprintf("Job Id : %s enter pending queue, current status:PENDING", w.ID), "since", time.Since(began).Round(time.Second), "reason", p.Waiting)
			}
		}
		select {
		case <-ctx.Done():
			return master.Outcome{}, ctx.Err()
		case <-time.After(pause):
		}
	}
}

func (w *JobWaiter) outcomeOf(ctx context.Context, p api.JobProgress) master.Outcome {
	out := master.Outcome{Job: p.Job, Counters: p.Counters, Dirty: task.Sum(p.Counters, "DirtyCount")}
	var final map[string]int64
	if p.Job.Metrics != "" && json.Unmarshal([]byte(p.Job.Metrics), &final) == nil {
		out.Counters, out.Dirty = final, task.Sum(final, "DirtyCount")
	}
	if p.Job.Status == state.Failed {
		out.Err = terminal.ErrorOf(ctx, w.Client.Events, p.Job)
	}
	return out
}
