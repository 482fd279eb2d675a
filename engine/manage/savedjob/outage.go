package savedjob

import (
	"context"

	"seikan/db/state"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
)

// Outlasts reports whether a job is the run of a continuous job that does not set job.retry.times. Such a run is
// retried without limit.
func Outlasts(ctx context.Context, jobs *state.Jobs, jobID string) (bool, error) {
	continuous, err := jobs.IsContinuous(ctx, jobID)
	if err != nil || !continuous {
		return false, err
	}
	row, err := jobs.Job(ctx, jobID)
	if err != nil {
		return false, err
	}
	file, unreadable := submit.ParseStored(row, nil)
	if unreadable != nil {
		return false, nil // no retry can fix that
	}
	env, _ := plan.EnvSpec.Parse(file.Env) // planning reports its problems
	return !env.Given("job.retry.times"), nil
}
