package runcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"

	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/joblog"
	"seikan/appliance/local"
	"seikan/db/state"
	filekit "seikan/engine/connector/framework/file"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/jobs"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/feed"
	"seikan/engine/runtime/hazard"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/task"
)

// Kind is what a command adds to the steps of a LocalRun, which calls the methods in this order. The kinds are FileRun
// and those of seikan copy.
type Kind interface {
	// Load returns the job file, also with an error.
	Load(r *LocalRun) (*job.File, error)
	// Describe adds to the facts of --restore last what the command asks for, and what the last run means to it.
	Describe(ctx context.Context, r *LocalRun, last state.Job, facts *feed.Facts) error
	// Refused says why the job has not started, and returns the exit code. No other call follows.
	Refused(ctx context.Context, r *LocalRun, err error) int
	// Begin is called when the job is recorded.
	Begin(ctx context.Context, r *LocalRun) error
	// Wait runs the job to its end.
	Wait(ctx context.Context, r *LocalRun) (master.Outcome, error)
	// End says how the job has ended, and returns the exit code.
	End(ctx context.Context, r *LocalRun, out master.Outcome) int
}

// Follower is the Kind of a copy that follows changes. Its job file depends on the run that it continues.
type Follower interface {
	// CopyName returns the name of the copy.
	CopyName() string
	// CutsOver reports whether the run ends the copy.
	CutsOver() bool
	// KeepChoices gives a resumed run what the command chose from the state of the target when the run began.
	KeepChoices(ctx context.Context, r *LocalRun, id string) error
	// Rename makes the command that of another copy, whose slot it then reads.
	Rename(r *LocalRun, name string) error
}

// LocalRun is a job that runs in this process.
type LocalRun struct {
	Request
	kind     Kind
	Terminal *terminal.Terminal
	Log      *slog.Logger
	logs     *joblog.Logs // nil if there is no log file

	State     *local.State
	temporary *temporaryState // nil if the state directory is permanent
	JobFile   *job.File
	abandoned *state.Job // the unfinished run that this one starts over; may be nil
	recovers  bool       // it resumes the interrupted run of an incremental job

	Review hazard.Review // once the job is planned

	// Once the job is recorded:
	Prepared *jobs.Prepared
	Run      *master.LocalRun
	Plan     *plan.Plan
	finished bool
	view     *jobview.Job // of the ended job, for -o json
}

// Run runs a job to its end and returns the exit code.
func Run(ctx context.Context, t *terminal.Terminal, request Request, kind Kind) int {
	var printed *jobview.Job
	for {
		r := &LocalRun{Request: request, kind: kind, Terminal: t}
		code := r.opened(ctx, r.execute)
		if r.view != nil {
			r.view.Resumed = printed
			printed = r.view
		}
		if r.startsAgain(code) {
			continue
		}
		if printed == nil {
			return code
		}
		printed.AddRemarks(t)
		if err := terminal.PrintJSON(t, printed); err != nil {
			return cmp.Or(code, r.fail(err))
		}
		return code
	}
}

// startsAgain reports whether a new run follows, because this one has read only what was new before its interruption. A schedule
// starts that run itself.
func (r *LocalRun) startsAgain(code int) bool {
	return r.recovers && r.finished && code == exit.OK && !r.Scheduled
}

// opened reads the job file, and opens the state and the log for the time of a call. It returns the exit code.
func (r *LocalRun) opened(ctx context.Context, do func(context.Context) int) int {
	r.Log = r.Request.Log(r.Terminal)
	defer r.Digest.Flush(true)
	var err error
	if r.JobFile, err = r.kind.Load(r); err != nil {
		configError(r.Terminal, r.Log, r.Request, err, r.JobFile)
		return exit.Config
	}
	r.remember(r.JobFile)
	if r.Compat {
		logConfig(r.Log, r.JobFile)
	}
	var dir string
	if dir, r.temporary, err = runState(r.Terminal, r.Request); err != nil {
		return r.fail(err)
	}
	defer r.temporary.remove()
	log, logs, closeLog := localLog(r.Terminal, r.Request, dir, r.Log)
	defer closeLog()
	r.Log, r.logs = log, logs
	if r.State, err = local.Open(ctx, dir, r.Log); err != nil {
		return r.fail(err)
	}
	defer func() {
		if err := r.State.Close(); err != nil {
			r.Terminal.Show(err, nil)
		}
	}()
	return do(ctx)
}

func (r *LocalRun) fail(err error) int {
	r.Terminal.Show(err, nil)
	return exit.Failed
}

// Store returns the jobs of the state in which the run is recorded.
func (r *LocalRun) Store() connect.JobStore {
	return connect.LocalJobs{Rows: r.State.Jobs, State: r.State}
}

// execute runs the job on the open state, and returns the exit code.
func (r *LocalRun) execute(ctx context.Context) int {
	ctx, files := filekit.WithActivity(ctx)
	if r.People != nil {
		r.People.files = files
	}
	r.Scan = cmp.Or(r.Scan, r.NewScanStatus(r.Terminal, "the job"))
	defer r.Scan.End()
	release, code := r.submit(ctx)
	if release == nil {
		return code
	}
	defer release()
	id := r.Run.JobID()
	r.Log = r.Log.With("job", id)
	if err := r.kind.Begin(ctx, r); err != nil {
		return r.fail(err)
	}
	r.Scan.End()
	defer r.State.Publish(r.Run)()
	out, err := r.waitWithProgress(ctx, files)
	if r.abandoned != nil {
		task.ReleaseSinks(ctx, r.Plan.Pipelines[0], plugin.Task{JobID: r.abandoned.ID, RunID: r.abandoned.RunID}, r.Log)
	}
	if err != nil {
		return r.fail(fmt.Errorf("record the end of job %s: %w", id, err))
	}
	code = r.kind.End(ctx, r, out)
	r.finished = out.Job.Status == state.Finished
	if r.JSON {
		if r.view, err = jobview.Reported(context.WithoutCancel(ctx), r.Store(), id); err != nil {
			return cmp.Or(code, r.fail(err))
		}
	}
	return code
}

// submit plans and records the job. If the job does not start, release is nil, and the reason for code has been printed.
func (r *LocalRun) submit(ctx context.Context) (release func(), code int) {
	unlock := func() {}
	if r.Restore == RestoreLast || (r.Restore == "" && r.mustResume(ctx)) {
		var failure exit.Error
		unlock, failure = r.chooseLast(ctx)
		unlock = sync.OnceFunc(unlock)
		defer unlock()
		if failure.Err != nil {
			r.Terminal.Show(failure.Err, submit.Excerpts(r.JobFile))
			return nil, failure.Code
		}
	}
	r.applyEnv(r.JobFile)
	isHandover := false
	if r.Restore != "" {
		lines, err := reviewRestore(ctx, r.Store(), r.Request, r.JobFile)
		for _, line := range lines {
			fmt.Fprintln(r.Terminal.Err, line)
		}
		if missing, ok := errors.AsType[exit.Error](err); ok && missing.Code == exit.NotFound {
			var failed error
			isHandover, failed = r.State.Service().HasSavepoint(ctx, r.Restore)
			err = errors.Join(err, failed)
		}
		if err != nil && !isHandover {
			return nil, r.fail(err)
		}
	}
	r.Scan.Begin(ctx, "Preparing")
	confirm := func(review hazard.Review) error { return r.confirm(ctx, review) }
	run, prepared, release, err := r.State.SubmitIf(ctx, r.ToSubmit(), r.JobFile, confirm)
	if hazard.KindOf(err) == hazard.SameFeed {
		again, failure := r.continueOtherName(ctx)
		if again {
			unlock()
			return r.submit(ctx)
		}
		err = cmp.Or(failure.Err, err)
	}
	if err != nil {
		r.Scan.End()
		r.Digest.Flush(true)
		return nil, r.kind.Refused(ctx, r, err)
	}
	if isHandover {
		r.Log.Info(fmt.Sprintf(handedOver, r.Restore))
	}
	r.Run, r.Prepared = run, prepared
	r.Plan = prepared.Plan
	return release, exit.OK
}

// Refused is Kind.Refused for the errors that all kinds have.
func (r *LocalRun) Refused(ctx context.Context, err error) int {
	code := cmp.Or(hazardExits[hazard.KindOf(err)], exit.Failed)
	switch {
	case errors.As(err, new(DeclinedError)):
		fmt.Fprintln(r.Terminal.Err, err)
		return exit.Canceled
	case errors.As(err, new(conf.Diagnostics)), errors.As(err, new(plugin.RefusedDeletion)), code == exit.Config:
		configError(r.Terminal, r.Log, r.Request, err, r.JobFile)
		return exit.Config
	case ctx.Err() != nil:
		return exit.Canceled
	}
	r.Terminal.Show(r.explainRefusal(r.Terminal, err), submit.Excerpts(r.JobFile))
	return code
}

// Announce prints the warnings of the plan, and says that the job starts.
func (r *LocalRun) Announce(ctx context.Context) {
	id, name := r.Run.JobID(), submit.Name(r.Name, r.Plan.Env.JobName)
	NameFlows(r.Terminal, r.Plan)
	if !r.Compat {
		r.Terminal.Job.Store(&terminal.ShownJob{ID: id, Name: name})
	}
	r.warnOfPlan(r.Terminal, r.Plan.Warnings, submit.Excerpts(r.JobFile))
	if r.verbose {
		r.Terminal.ShowNotes(r.Plan.Notes)
	}
	r.seaTunnelLog(r.Terminal, r.Log, id).Info(fmt.Sprintf("Submit job finished, job id: %s, job name: %s", id, name))
	if r.People != nil {
		r.People.begin(ctx, r.Terminal, r.Request, r.Plan, id)
	}
}

func (r *LocalRun) waitWithProgress(ctx context.Context, files *filekit.Activity) (master.Outcome, error) {
	measured := &measuredRun{progressing: r.Run, files: files}
	stopEstimating := func() {}
	if !r.Quiet && r.Terminal.Err.Bars() {
		stopEstimating = measured.estimate(ctx, r.Plan)
	}
	stop := r.ShowProgress(r.Terminal, measured, progressEvery, r.Log)
	out, err := r.kind.Wait(ctx, r)
	stopEstimating()
	stop(err == nil && out.Job.Status == state.Finished)
	return out, err
}

// End is Kind.End with the remedies for a job file.
func (r *LocalRun) End(ctx context.Context, out master.Outcome) int {
	if suspended, ok := errors.AsType[*master.SuspendedError](out.Err); ok {
		r.ReportSuspended(ctx, out)
		r.sayHowToResume(out.Job.ID, suspended)
		return exit.Canceled
	}
	return r.Ended(ctx, r.Terminal, r.Store(), r.Log, out)
}
