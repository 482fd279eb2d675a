package cli

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"

	"seikan/appliance/local"
	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
	"seikan/engine/plugin/recovery"
	"seikan/engine/runtime/master"
)

// restoreLast is the argument of --restore for the last run of the same job.
const restoreLast = "last"

// loadToFind reads a job file to find its earlier runs. Variables may be missing: they are those of the last run if that is resumed.
func (r runRequest) loadToFind() (*job.File, error) {
	vars, warnings := job.ParseVariables(r.variables)
	if err := warnings.Err(); err != nil {
		return &job.File{Name: r.file}, err
	}
	opts := job.Local(vars)
	opts.Specs, opts.Restore = submit.Specs, true
	return job.Load(r.file, opts)
}

// lastOfJob is the last run of a job, without its text.
type lastOfJob struct {
	state.Job
	same      submit.Identity
	suspended bool // it was stopped with its process
	readAgain bool // it has failed, and a new run of its incremental job reads the same data
}

// unfinished is false for a run that has finished, or was canceled by somebody who did not want it to continue.
func (l lastOfJob) unfinished() bool {
	return l.Status == state.Failed || l.Status == state.SavepointDone
}

// chooseLast replaces --restore last by the ID of the last run if that is resumed, and otherwise removes it. No other process starts
// the same job in this way until unlock is called, which is also necessary after a failure.
func (r *localRun) chooseLast(ctx context.Context) (unlock func(), failure coded) {
	unlocked := func() {}
	j, err := submit.FromFile(r.request(), r.jobFile)
	if err != nil {
		return unlocked, coded{exitConfig, err}
	}
	same := j.Identity()
	if same == (submit.Identity{}) {
		err := errors.New("--restore last looks for the last run by the name of the job: give it one with env { job.name = … } or -n")
		return unlocked, coded{exitUsage, err}
	}
	if unlock, err = r.state.Exclusive(ctx, same); err != nil {
		return unlocked, coded{exitFailed, err}
	}
	if r.restore, failure = r.runToResume(ctx, same); failure.err != nil || r.file == "" {
		return unlock, failure
	}
	return unlock, r.reload(ctx)
}

// runToResume returns the ID of the last run of a job, or "" if a new run starts.
func (r *localRun) runToResume(ctx context.Context, same submit.Identity) (id string, failure coded) {
	last, found, err := r.state.Last(ctx, same)
	if err != nil || !found {
		return "", coded{exitFailed, err}
	}
	if !last.Status.Ended() {
		since := last.Submitted.Local().Format(boxTime)
		return "", coded{exitRunning, fmt.Errorf("%s is not started again: job %s has been running since %s", same, last.ID, since)}
	}
	next, err := r.nextStart(ctx, same)
	if err != nil {
		return "", coded{exitFailed, err}
	}
	r.recovers = r.continues(next)
	if r.recovers {
		last = next.Run
	}
	suspended, err := master.WasSuspended(ctx, r.state.Jobs, last)
	if err != nil {
		return "", coded{exitFailed, err}
	}
	ended := lastOfJob{Job: last, same: same, suspended: suspended}
	if r.recovers {
		r.sayResumed(ended, stoppedBySignal)
		return last.ID, coded{}
	}
	ended.readAgain = next.Is(recovery.ReadAgain) && last.Status == state.Failed && !suspended
	if resumes, err := r.kind.resumes(ctx, r, ended); err != nil || !resumes {
		return "", coded{exitFailed, err}
	}
	return last.ID, coded{}
}

// abandon notes that a new run takes the place of the last one.
func (r *localRun) abandon(last lastOfJob) {
	if last.unfinished() {
		r.abandoned = &last.Job
	}
}

const stoppedBySignal = "was stopped by SIGTERM or Ctrl-C"

// sayResumed says that a run is resumed. ifSuspended describes its end if it was stopped with its process.
func (r *localRun) sayResumed(last lastOfJob, ifSuspended string) {
	if r.quiet {
		return
	}
	ended := "failed"
	switch {
	case last.Status == state.SavepointDone:
		ended = "was stopped with a savepoint"
	case last.Status == state.Canceled:
		ended = "was canceled"
	case last.suspended:
		ended = ifSuspended
	}
	fmt.Fprintf(r.t.err, "resuming job %s, which %s at %s\n", last.ID, ended, last.Finished.Local().Format(boxTime))
}

// reload reads the job file with the variables that apply. A resumed run keeps its own.
func (r *localRun) reload(ctx context.Context) (failure coded) {
	given, _ := job.ParseVariables(r.variables) // checked before
	if r.restore != "" {
		before, err := r.state.Variables(ctx, r.restore)
		if err != nil {
			return coded{exitFailed, err}
		}
		if differs(given, before) && !r.recovers {
			old, now := strings.Join(runRequest{shown: before}.flags(), " "), strings.Join(r.flags(), " ")
			fmt.Fprintf(r.t.err, "warning: the resumed run keeps its own variables, %s. Then run the command again for %s\n", old, now)
		}
		maps.Copy(given, before)
	}
	var err error
	if r.jobFile, err = r.t.loadWith(r.file, given, nil, r.restore != ""); err != nil {
		return coded{exitConfig, err}
	}
	r.shown, r.secret = submit.OpenVariables(r.jobFile, given)
	return coded{}
}

// differs reports whether a variable was given a different value than before.
func differs(given, before map[string]string) bool {
	for name, value := range given {
		if old, was := before[name]; was && old != value {
			return true
		}
	}
	return false
}

// warnOfRepeats says before a run that it adds its rows to those of an earlier one, and what to do instead.
func warnOfRepeats(ctx context.Context, t *terminal, l *local.State, jobID string, p *plan.Plan) {
	if warning := l.Service().AddsAgain(ctx, jobID, p); warning != "" {
		var lines []error
		for line := range strings.SplitSeq(warning, "\n") {
			lines = append(lines, advice.Text(line))
		}
		t.say("warning:", errors.Join(lines...))
	}
}
