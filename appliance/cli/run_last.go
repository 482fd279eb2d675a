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

// restoreAction is what --restore last does after the last run of a job.
type restoreAction uint8

const (
	startNew restoreAction = iota
	resume
	leaveRunning
)

// afterLast decides by the status of the last run.
func afterLast(s state.Status) restoreAction {
	switch {
	case !s.Ended():
		return leaveRunning
	case s == state.Failed, s == state.SavepointDone:
		return resume
	}
	return startNew // FINISHED, or canceled by somebody who did not want it to continue
}

// last replaces --restore last by the id of the last run if that did not finish, and otherwise removes it. It returns the job file
// with the variables that apply. No other process starts the same job in this way until recorded is called.
func (r *runRequest) last(ctx context.Context, t *terminal, l *local.State, file *job.File) (_ *job.File, recorded func(), code int) {
	fail := func(code int, err error) (*job.File, func(), int) {
		if recorded != nil {
			recorded()
		}
		t.show(err, submit.Excerpts(file))
		return file, nil, code
	}
	j, err := submit.FromFile(r.request(), file)
	if err != nil {
		return fail(exitConfig, err)
	}
	same := j.Identity()
	if same == (submit.Identity{}) {
		return fail(exitUsage, errors.New("--restore last looks for the last run by the name of the job: give it one with env { job.name = … } or -n"))
	}
	if recorded, err = l.Exclusive(ctx, same); err != nil {
		return fail(exitFailed, err)
	}
	last, found, err := l.Last(ctx, same)
	if err != nil {
		return fail(exitFailed, err)
	}
	do := startNew
	if found {
		do = afterLast(last.Status)
	}
	if r.follow != nil && last.Status == state.Finished { // only a cutover finishes such a copy
		if last, err = l.Jobs.Job(ctx, last.ID); err != nil { // with its text
			return fail(exitFailed, err)
		}
		r.follow.noteCutover(last, file)
	}
	if r.follow != nil && last.Status == state.Failed {
		if r.follow.lastCutover, err = l.LastFinished(ctx, same); err != nil {
			return fail(exitFailed, err)
		}
		if !r.follow.lastCutover.IsZero() { // the target is still that of the cutover
			do, r.abandoned = startNew, &last
		}
	}
	if do == resume && r.text == nil && r.restart {
		do = startNew
	}
	if do == resume && r.text != nil {
		if resumable, err := resumableCopy(ctx, l, last.ID, file); err != nil {
			return fail(exitFailed, err)
		} else if !resumable && r.follow == nil || r.restart { // starting over would miss deleted rows
			do, r.abandoned = startNew, &last
		}
	}
	if do == startNew && found && r.onlyNew && last.Status != state.Finished {
		if abandoned, err := l.Abandon(ctx, same, last.ID); err != nil {
			return fail(exitFailed, err)
		} else if !abandoned { // starting over would duplicate rows
			do, r.abandoned = resume, nil
		}
	}
	given, _ := job.ParseVariables(r.variables) // checked before
	switch do {
	case leaveRunning:
		return fail(exitRunning, fmt.Errorf("%s is not started again: job %s has been running since %s", same, last.ID, last.Submitted.Local().Format(boxTime)))
	case startNew:
		r.restore = ""
	case resume:
		r.restore = last.ID
		before, err := l.Variables(ctx, last.ID)
		if err != nil {
			return fail(exitFailed, err)
		}
		if !r.quiet {
			ended := "failed"
			if last.Status == state.SavepointDone {
				ended = "was stopped with a savepoint"
			} else if strings.HasPrefix(last.Error, new(master.SuspendedError).Error()) {
				ended = "was stopped"
				if r.follow == nil {
					ended += " by SIGTERM"
				}
			}
			fmt.Fprintf(t.err, "resuming job %s, which %s at %s\n", last.ID, ended, last.Finished.Local().Format(boxTime))
		}
		if differs(given, before) {
			old, now := runRequest{shown: before}, *r
			fmt.Fprintf(t.err, "warning: the resumed run keeps its own variables, %s. Then run the command again for %s\n", strings.Join(old.flags(), " "), strings.Join(now.flags(), " "))
		}
		maps.Copy(given, before)
	}
	if r.text != nil {
		return file, recorded, exitOK
	}
	if file, err = t.loadWith(r.file, given, nil, r.restore != ""); err != nil {
		return fail(exitConfig, err)
	}
	r.shown, r.secret = submit.OpenVariables(file, given)
	return file, recorded, exitOK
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
