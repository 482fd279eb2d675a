package local

import (
	"context"

	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
)

// Review compares a job file with the version that is stored with the job's state. review is nil if the file continues no
// run. It offers no deletions, because only a saved job can request them.
func (l *State) Review(ctx context.Context, r submit.Request, file *job.File) (name string, review *savedjob.Review, _ error) {
	r.ID = l.ids.Next()
	j, err := submit.FromFile(r, file)
	if err != nil {
		return "", nil, err
	}
	name = j.Identity().String()
	row, err := j.Row("", redact)
	if err != nil {
		return name, nil, err
	}
	last, found, err := l.Last(ctx, j.Identity())
	if err != nil || !found || !savedjob.Continues(last, row.Mode) {
		return name, nil, err
	}
	planner := savedjob.Planner{Jobs: l.Jobs, Blobs: l.Master.Blobs, Unsaved: true}
	planner.Build = func(ctx context.Context, row state.Job) (*plan.Plan, error) {
		j.ID, j.Restore = row.ID, true // the job has run, so it may keep unsupported options
		prepared, err := l.Service().Prepare(ctx, j, nil)
		if err != nil {
			return nil, err
		}
		return prepared.Plan, nil
	}
	// The file of last is not passed, because it is stored without its secrets.
	o, err := planner.Try(ctx, savedjob.Trial{Job: state.Job{ID: r.ID, Mode: row.Mode}, Last: &last})
	if err != nil {
		return name, nil, err
	}
	if o.Problem != "" {
		return name, nil, submit.Invalid("the file cannot be planned: %s", o.Problem)
	}
	return name, savedjob.UnapprovedReviewOf(name, o), nil
}
