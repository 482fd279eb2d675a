package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"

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

// runKind is what a command adds to the steps of a localRun, which calls the methods in this order. The kinds are fileRun,
// tableCopy, databaseCopy and followRun.
type runKind interface {
	// load returns the job file, also with an error.
	load(r *localRun) (*job.File, error)
	// describe adds to the facts of --restore last what the command asks for, and what the last run means to it.
	describe(ctx context.Context, r *localRun, last state.Job, facts *feed.Facts) error
	// refused says why the job has not started, and returns the exit code. No other call follows.
	refused(ctx context.Context, r *localRun, err error) int
	// begin is called when the job is recorded.
	begin(ctx context.Context, r *localRun) error
	// wait runs the job to its end.
	wait(ctx context.Context, r *localRun) (master.Outcome, error)
	// end says how the job has ended, and returns the exit code.
	end(ctx context.Context, r *localRun, out master.Outcome) int
}

// follower is the runKind of a copy that follows changes. Its job file depends on the run that it continues.
type follower interface {
	// copyName returns the name of the copy.
	copyName() string
	// cutsOver reports whether the run ends the copy.
	cutsOver() bool
	// keepChoices gives a resumed run what the command chose from the state of the target when the run began.
	keepChoices(ctx context.Context, r *localRun, id string) error
	// rename makes the command that of another copy, whose slot it then reads.
	rename(r *localRun, name string) error
}

// localRun is a job that runs in this process.
type localRun struct {
	runRequest
	kind runKind
	t    *terminal
	log  *slog.Logger
	logs *joblog.Logs // nil if there is no log file

	state     *local.State
	temporary *temporaryState // nil if the state directory is permanent
	jobFile   *job.File
	abandoned *state.Job // the unfinished run that this one starts over; may be nil
	recovers  bool       // it resumes the interrupted run of an incremental job

	review hazard.Review // once the job is planned

	// Once the job is recorded:
	prepared *jobs.Prepared
	run      *master.LocalRun
	plan     *plan.Plan
	finished bool
	view     *jobView // of the ended job, for -o json
}

// runJob runs a job to its end and returns the exit code.
func runJob(ctx context.Context, t *terminal, request runRequest, kind runKind) int {
	var printed *jobView
	for {
		r := &localRun{runRequest: request, kind: kind, t: t}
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
		printed.addRemarks(t)
		if err := printJSON(t, printed); err != nil {
			return cmp.Or(code, r.fail(err))
		}
		return code
	}
}

// startsAgain reports whether a new run follows, because this one has read only what was new before its interruption. A schedule
// starts that run itself.
func (r *localRun) startsAgain(code int) bool {
	return r.recovers && r.finished && code == exitOK && !r.scheduled
}

// opened reads the job file, and opens the state and the log for the time of a call. It returns the exit code.
func (r *localRun) opened(ctx context.Context, do func(context.Context) int) int {
	r.log = r.runRequest.log(r.t)
	defer r.digest.flush(true)
	var err error
	if r.jobFile, err = r.kind.load(r); err != nil {
		configError(r.t, r.log, r.runRequest, err, r.jobFile)
		return exitConfig
	}
	r.remember(r.jobFile)
	if r.compat {
		logConfig(r.log, r.jobFile)
	}
	var dir string
	if dir, r.temporary, err = runState(r.t, r.runRequest); err != nil {
		return r.fail(err)
	}
	defer r.temporary.remove()
	log, logs, closeLog := localLog(r.t, r.runRequest, dir, r.log)
	defer closeLog()
	r.log, r.logs = log, logs
	if r.state, err = local.Open(ctx, dir, r.log); err != nil {
		return r.fail(err)
	}
	defer func() {
		if err := r.state.Close(); err != nil {
			r.t.show(err, nil)
		}
	}()
	return do(ctx)
}

func (r *localRun) fail(err error) int {
	r.t.show(err, nil)
	return exitFailed
}

func (r *localRun) store() jobStore { return localJobs{r.state.Jobs, r.state} }

// execute runs the job on the open state, and returns the exit code.
func (r *localRun) execute(ctx context.Context) int {
	ctx, files := filekit.WithActivity(ctx)
	if r.people != nil {
		r.people.files = files
	}
	r.scan = cmp.Or(r.scan, r.newScanStatus(r.t, "the job"))
	defer r.scan.end()
	release, code := r.submit(ctx)
	if release == nil {
		return code
	}
	defer release()
	id := r.run.JobID()
	r.log = r.log.With("job", id)
	if err := r.kind.begin(ctx, r); err != nil {
		return r.fail(err)
	}
	r.scan.end()
	defer r.state.Publish(r.run)()
	out, err := r.waitWithProgress(ctx, files)
	if r.abandoned != nil {
		task.ReleaseSinks(ctx, r.plan.Pipelines[0], plugin.Task{JobID: r.abandoned.ID, RunID: r.abandoned.RunID}, r.log)
	}
	if err != nil {
		return r.fail(fmt.Errorf("record the end of job %s: %w", id, err))
	}
	code = r.kind.end(ctx, r, out)
	r.finished = out.Job.Status == state.Finished
	if r.json {
		if r.view, err = reportedView(context.WithoutCancel(ctx), r.store(), id); err != nil {
			return cmp.Or(code, r.fail(err))
		}
	}
	return code
}

// submit plans and records the job. If the job does not start, release is nil, and the reason for code has been printed.
func (r *localRun) submit(ctx context.Context) (release func(), code int) {
	unlock := func() {}
	if r.restore == restoreLast || (r.restore == "" && r.mustResume(ctx)) {
		var failure coded
		unlock, failure = r.chooseLast(ctx)
		unlock = sync.OnceFunc(unlock)
		defer unlock()
		if failure.err != nil {
			r.t.show(failure.err, submit.Excerpts(r.jobFile))
			return nil, failure.code
		}
	}
	r.applyEnv(r.jobFile)
	isHandover := false
	if r.restore != "" {
		lines, err := reviewRestore(ctx, r.store(), r.runRequest, r.jobFile)
		for _, line := range lines {
			fmt.Fprintln(r.t.err, line)
		}
		if missing, ok := errors.AsType[coded](err); ok && missing.code == exitNotFound {
			var failed error
			isHandover, failed = r.state.Service().HasSavepoint(ctx, r.restore)
			err = errors.Join(err, failed)
		}
		if err != nil && !isHandover {
			return nil, r.fail(err)
		}
	}
	r.scan.begin(ctx, "Preparing")
	confirm := func(review hazard.Review) error { return r.confirm(ctx, review) }
	run, prepared, release, err := r.state.SubmitIf(ctx, r.request(), r.jobFile, confirm)
	if hazard.KindOf(err) == hazard.SameFeed {
		again, failure := r.continueOtherName(ctx)
		if again {
			unlock()
			return r.submit(ctx)
		}
		err = cmp.Or(failure.err, err)
	}
	if err != nil {
		r.scan.end()
		r.digest.flush(true)
		return nil, r.kind.refused(ctx, r, err)
	}
	if isHandover {
		r.log.Info(fmt.Sprintf(handedOver, r.restore))
	}
	r.run, r.prepared = run, prepared
	r.plan = prepared.Plan
	return release, exitOK
}

// refused is runKind.refused for the errors that all kinds have.
func (r *localRun) refused(ctx context.Context, err error) int {
	code := cmp.Or(hazardExits[hazard.KindOf(err)], exitFailed)
	switch {
	case errors.As(err, new(declinedError)):
		fmt.Fprintln(r.t.err, err)
		return exitCanceled
	case errors.As(err, new(conf.Diagnostics)), errors.As(err, new(plugin.RefusedDeletion)), code == exitConfig:
		configError(r.t, r.log, r.runRequest, err, r.jobFile)
		return exitConfig
	case ctx.Err() != nil:
		return exitCanceled
	}
	r.t.show(r.explainRefusal(r.t, err), submit.Excerpts(r.jobFile))
	return code
}

// announce prints the warnings of the plan, and says that the job starts.
func (r *localRun) announce(ctx context.Context) {
	id, name := r.run.JobID(), submit.Name(r.name, r.plan.Env.JobName)
	nameFlows(r.t, r.plan)
	if !r.compat {
		r.t.job.Store(&shownJob{id: id, name: name})
	}
	r.warnOfPlan(r.t, r.plan.Warnings, submit.Excerpts(r.jobFile))
	if r.verbose {
		r.t.showNotes(r.plan.Notes)
	}
	r.seaTunnelLog(r.t, r.log, id).Info(fmt.Sprintf("Submit job finished, job id: %s, job name: %s", id, name))
	if r.people != nil {
		r.people.begin(ctx, r.t, r.runRequest, r.plan, id)
	}
}

func (r *localRun) waitWithProgress(ctx context.Context, files *filekit.Activity) (master.Outcome, error) {
	measured := &measuredRun{progressing: r.run, files: files}
	stopEstimating := func() {}
	if !r.quiet && r.t.err.bars() {
		stopEstimating = measured.estimate(ctx, r.plan)
	}
	stop := r.showProgress(r.t, measured, progressEvery, r.log)
	out, err := r.kind.wait(ctx, r)
	stopEstimating()
	stop(err == nil && out.Job.Status == state.Finished)
	return out, err
}

// end is runKind.end with the remedies for a job file.
func (r *localRun) end(ctx context.Context, out master.Outcome) int {
	if suspended, ok := errors.AsType[*master.SuspendedError](out.Err); ok {
		r.reportSuspended(ctx, out)
		r.sayHowToResume(out.Job.ID, suspended)
		return exitCanceled
	}
	return r.ended(ctx, r.t, r.store(), r.log, out)
}
