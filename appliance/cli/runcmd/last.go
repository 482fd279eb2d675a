package runcmd

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"strings"

	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/schedule"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin/feed"
	"seikan/engine/runtime/hazard"
	"seikan/engine/runtime/master"
)

// RestoreLast is the argument of --restore for the last run of the same job.
const RestoreLast = "last"

// loadToFind reads a job file to find its earlier runs. Variables may be missing: they are those of the last run if that is resumed.
func (r Request) loadToFind() (*job.File, error) {
	vars, warnings := job.ParseVariables(r.Variables)
	if err := warnings.Err(); err != nil {
		return &job.File{Name: r.File}, err
	}
	opts := job.Local(vars)
	opts.Specs, opts.Restore = submit.Specs, true
	return job.Load(r.File, opts)
}

// mustResume reports whether a job that is run without --restore has an interrupted run to complete. If that is unknown,
// submitting the job reports the reason.
func (r *LocalRun) mustResume(ctx context.Context) bool {
	info, err := os.Stat(r.File)
	isFile := err == nil && info.Mode().IsRegular()
	if r.File != "" && !isFile { // it is read again, with the variables of that run
		return false
	}
	j, err := submit.FromFile(r.ToSubmit(), r.JobFile)
	if err != nil {
		return false
	}
	_, facts, err := r.claimFacts(ctx, j.Identity())
	return err == nil && feed.Decide(facts) == feed.Complete
}

// claimFacts returns the facts of a start that do not depend on the last run, and the run that has the claim.
func (r *LocalRun) claimFacts(ctx context.Context, same submit.Identity) (claimant state.Job, facts feed.Facts, err error) {
	facts.StartsOver = r.Intent.StartsOver
	facts.AcceptsRepeats = r.Intent.StartsOver
	claimant, facts.Claim, err = submit.OpenClaim(ctx, r.State.Jobs, r.State.Master.Blobs, same, r.JobFile)
	return claimant, facts, err
}

// chooseLast replaces --restore last by the ID of the last run if that is resumed, and otherwise removes it. No other process starts
// the same job in this way until unlock is called, which is also necessary after a failure.
func (r *LocalRun) chooseLast(ctx context.Context) (unlock func(), failure exit.Error) {
	unlocked := func() {}
	j, err := submit.FromFile(r.ToSubmit(), r.JobFile)
	if err != nil {
		return unlocked, exit.Error{Code: exit.Config, Err: err}
	}
	same := j.Identity()
	if same == (submit.Identity{}) {
		err := errors.New("--restore last looks for the last run by the name of the job: give it one with env { job.name = … } or -n")
		return unlocked, exit.Error{Code: exit.Usage, Err: err}
	}
	if unlock, err = r.State.Exclusive(ctx, same); err != nil {
		return unlocked, exit.Error{Code: exit.Failed, Err: err}
	}
	if failure = r.decideStart(ctx, same); failure.Err != nil || r.File == "" {
		return unlock, failure
	}
	return unlock, r.reload(ctx)
}

// decideStart carries out feed.Decide: it sets restore to the ID of the run that is resumed, or to "" if a new run starts.
func (r *LocalRun) decideStart(ctx context.Context, same submit.Identity) (failure exit.Error) {
	r.Restore = ""
	last, found, err := r.State.Last(ctx, same)
	if err != nil || !found {
		return exit.Error{Code: exit.Failed, Err: err}
	}
	if !last.Status.Ended() {
		since := last.Submitted.Local().Format(terminal.TimeLayout)
		return exit.Error{Code: exit.Running, Err: fmt.Errorf("%s is not started again: job %s has been running since %s", same, last.ID, since)}
	}
	claimant, facts, err := r.claimFacts(ctx, same)
	if err != nil {
		return exit.Error{Code: exit.Failed, Err: err}
	}
	if facts.Last.End, err = r.endOf(ctx, last); err != nil {
		return exit.Error{Code: exit.Failed, Err: err}
	}
	if err := r.kind.Describe(ctx, r, last, &facts); err != nil {
		return exit.Error{Code: exit.Failed, Err: err}
	}
	switch feed.Decide(facts) {
	case feed.Complete:
		r.recovers = true
		return r.resume(ctx, claimant)
	case feed.Resume:
		return r.resume(ctx, last)
	}
	if facts.Last.End != feed.Over && r.File == "" {
		r.abandoned = &last
	}
	return exit.Error{} // the submit explains a refusal
}

func (r *LocalRun) endOf(ctx context.Context, run state.Job) (feed.End, error) {
	suspended, err := master.WasSuspended(ctx, r.State.Jobs, run)
	if suspended {
		return feed.Paused, err
	}
	return schedule.EndOf(run), err
}

// resume makes the job continue a run, and says so.
func (r *LocalRun) resume(ctx context.Context, run state.Job) (failure exit.Error) {
	r.Restore = run.ID
	end, err := r.endOf(ctx, run)
	if err != nil {
		return exit.Error{Code: exit.Failed, Err: err}
	}
	follow, follows := r.kind.(Follower)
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
	if !r.Quiet {
		fmt.Fprintf(r.Terminal.Err, "resuming job %s, which %s at %s\n", run.ID, ended, run.Finished.Local().Format(terminal.TimeLayout))
	}
	if follows {
		return exit.Error{Code: exit.Failed, Err: follow.KeepChoices(ctx, r, run.ID)}
	}
	return exit.Error{}
}

// continueOtherName answers a refusal that names the job's run under another name. It reports whether to submit the job again.
func (r *LocalRun) continueOtherName(ctx context.Context) (again bool, failure exit.Error) {
	review := r.Review
	r.Review = hazard.Review{}
	follow, follows := r.kind.(Follower)
	switch {
	case r.Restore != "":
	case review.Completes != "":
		run, err := r.State.Jobs.Job(ctx, review.Completes)
		if err != nil {
			return false, exit.Error{Code: exit.Failed, Err: err}
		}
		r.recovers = true
		if failure = r.resume(ctx, run); failure.Err == nil && r.File != "" {
			failure = r.reload(ctx)
		}
		return failure.Err == nil, failure
	case review.Continues != "" && follows && follow.CopyName() != review.Continues:
		r.Restore = RestoreLast
		err := follow.Rename(r, review.Continues)
		return err == nil, exit.Error{Code: exit.Failed, Err: err}
	}
	r.Review = review
	return false, exit.Error{}
}

// reload reads the job file with the variables that apply. A resumed run keeps its own.
func (r *LocalRun) reload(ctx context.Context) (failure exit.Error) {
	given, _ := job.ParseVariables(r.Variables) // checked before
	if r.Restore != "" {
		before, err := r.State.Variables(ctx, r.Restore)
		if err != nil {
			return exit.Error{Code: exit.Failed, Err: err}
		}
		if differs(given, before) && !r.recovers {
			old, now := strings.Join(Request{Shown: before}.flags(), " "), strings.Join(r.flags(), " ")
			fmt.Fprintf(r.Terminal.Err, "warning: the resumed run keeps its own variables, %s. Then run the command again for %s\n", old, now)
		}
		maps.Copy(given, before)
	}
	var err error
	if r.JobFile, err = loadWith(r.Terminal, r.File, given, nil, r.Restore != ""); err != nil {
		return exit.Error{Code: exit.Config, Err: err}
	}
	r.Shown, r.secret = submit.OpenVariables(r.JobFile, given)
	return exit.Error{}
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
