package savedjob

import (
	"context"
	"errors"

	"seikan/db/state"
	"seikan/engine/manage/schedule"
)

// proposal is a request as it would change a saved job.
type proposal struct {
	Request
	run      state.Submit   // the new version
	old, job state.SavedJob // before and after the request
	facts    schedule.Facts
}

func (p proposal) newFile() bool { return p.job.Job != p.old.Job }

// restarts reports whether the request makes a streaming job start with its version.
func (p proposal) restarts() bool {
	requested := p.job.Request == state.RequestApply || p.job.Request == state.RequestStartOver
	return requested && (p.newFile() || p.job.Request != p.old.Request)
}

func (p proposal) resumes() bool {
	return p.job.Request == state.RequestApply && (p.restarts() || p.Apply == Resume)
}

func (p proposal) startsOver() bool {
	return p.run.Mode == streaming && p.job.Request == state.RequestStartOver
}

// needsComparison reports whether the request is about a version that has yet to take over the job's state.
func (p proposal) needsComparison() bool {
	waits := p.old.RunVersion != p.old.Version || (p.old.Change.Version != 0 && !p.facts.Running)
	namesFile := p.Text != "" || p.Resolved != "" || p.RestoreVersion != 0
	asked := p.Compare || len(p.Delete) > 0 || p.Plan != ""
	return !p.startsOver() && (p.newFile() || asked || (waits && (namesFile || p.Apply != "")))
}

func (v *Service) propose(ctx context.Context, r Request, run state.Submit) (p proposal, err error) {
	p = proposal{Request: r, run: run}
	p.old, err = v.Jobs.SavedJob(ctx, r.Name)
	if p.old.Change.Started { // the master may not have noticed yet that the run has carried it out
		if err = v.step(ctx, r.Name); err == nil {
			p.old, err = v.Jobs.SavedJob(ctx, r.Name)
		}
	}
	if err != nil && !errors.Is(err, state.ErrNotFound) {
		return p, err
	}
	p.job = p.old
	if err := v.edit(ctx, &p.job, r, run); err != nil {
		return p, err
	}
	p.facts, err = v.facts(ctx, p.job)
	return p, err
}
