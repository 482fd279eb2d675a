package cli

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"strings"

	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/schedule"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin/feed"
	"seikan/engine/runtime/hazard"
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

// mustResume reports whether a job that is run without --restore has an interrupted run to complete. If that is unknown,
// submitting the job reports the reason.
func (r *localRun) mustResume(ctx context.Context) bool {
	info, err := os.Stat(r.file)
	isFile := err == nil && info.Mode().IsRegular()
	if r.file != "" && !isFile { // it is read again, with the variables of that run
		return false
	}
	j, err := submit.FromFile(r.request(), r.jobFile)
	if err != nil {
		return false
	}
	_, facts, err := r.claimFacts(ctx, j.Identity())
	return err == nil && feed.Decide(facts) == feed.Complete
}

// claimFacts returns the facts of a start that do not depend on the last run, and the run that has the claim.
func (r *localRun) claimFacts(ctx context.Context, same submit.Identity) (claimant state.Job, facts feed.Facts, err error) {
	facts.StartsOver = r.intent.StartsOver
	facts.AcceptsRepeats = r.intent.StartsOver
	claimant, facts.Claim, err = submit.OpenClaim(ctx, r.state.Jobs, r.state.Master.Blobs, same, r.jobFile)
	return claimant, facts, err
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
	if failure = r.decideStart(ctx, same); failure.err != nil || r.file == "" {
		return unlock, failure
	}
	return unlock, r.reload(ctx)
}

// decideStart carries out feed.Decide: it sets restore to the ID of the run that is resumed, or to "" if a new run starts.
func (r *localRun) decideStart(ctx context.Context, same submit.Identity) (failure coded) {
	r.restore = ""
	last, found, err := r.state.Last(ctx, same)
	if err != nil || !found {
		return coded{exitFailed, err}
	}
	if !last.Status.Ended() {
		since := last.Submitted.Local().Format(boxTime)
		return coded{exitRunning, fmt.Errorf("%s is not started again: job %s has been running since %s", same, last.ID, since)}
	}
	claimant, facts, err := r.claimFacts(ctx, same)
	if err != nil {
		return coded{exitFailed, err}
	}
	if facts.Last.End, err = r.endOf(ctx, last); err != nil {
		return coded{exitFailed, err}
	}
	if err := r.kind.describe(ctx, r, last, &facts); err != nil {
		return coded{exitFailed, err}
	}
	switch feed.Decide(facts) {
	case feed.Complete:
		r.recovers = true
		return r.resume(ctx, claimant)
	case feed.Resume:
		return r.resume(ctx, last)
	}
	if facts.Last.End != feed.Over && r.file == "" {
		r.abandoned = &last
	}
	return coded{} // the submit explains a refusal
}

func (r *localRun) endOf(ctx context.Context, run state.Job) (feed.End, error) {
	suspended, err := master.WasSuspended(ctx, r.state.Jobs, run)
	if suspended {
		return feed.Paused, err
	}
	return schedule.EndOf(run), err
}

// resume makes the job continue a run, and says so.
func (r *localRun) resume(ctx context.Context, run state.Job) (failure coded) {
	r.restore = run.ID
	end, err := r.endOf(ctx, run)
	if err != nil {
		return coded{exitFailed, err}
	}
	follow, follows := r.kind.(follower)
	ended := "failed"
	switch {
	case run.Status == state.SavepointDone:
		ended = "was stopped with a savepoint"
	case run.Status == state.Canceled:
		ended = "was canceled"
	case end == feed.Paused && follows:
		ended = "was stopped"
	case end == feed.Paused:
		ended = "was stopped by SIGTERM or Ctrl-C"
	}
	if !r.quiet {
		fmt.Fprintf(r.t.err, "resuming job %s, which %s at %s\n", run.ID, ended, run.Finished.Local().Format(boxTime))
	}
	if follows {
		return coded{exitFailed, follow.keepChoices(ctx, r, run.ID)}
	}
	return coded{}
}

// continueOtherName answers a refusal that names the job's run under another name. It reports whether to submit the job again.
func (r *localRun) continueOtherName(ctx context.Context) (again bool, failure coded) {
	review := r.review
	r.review = hazard.Review{}
	follow, follows := r.kind.(follower)
	switch {
	case r.restore != "":
	case review.Completes != "":
		run, err := r.state.Jobs.Job(ctx, review.Completes)
		if err != nil {
			return false, coded{exitFailed, err}
		}
		r.recovers = true
		if failure = r.resume(ctx, run); failure.err == nil && r.file != "" {
			failure = r.reload(ctx)
		}
		return failure.err == nil, failure
	case review.Continues != "" && follows && follow.copyName() != review.Continues:
		r.restore = restoreLast
		err := follow.rename(r, review.Continues)
		return err == nil, coded{exitFailed, err}
	}
	r.review = review
	return false, coded{}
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
	if r.jobFile, err = loadWith(r.t, r.file, given, nil, r.restore != ""); err != nil {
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
