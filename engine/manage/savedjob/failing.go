package savedjob

import (
	"context"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/cause"
)

// listedFailing bounds the saved jobs that Failing returns.
const listedFailing = 20

// Failing returns some of the saved jobs that are failing, followed by state.Jobs.FailedUnsaved.
func Failing(ctx context.Context, jobs *state.Jobs, now time.Time) ([]state.FailingJob, error) {
	all, err := List(ctx, jobs, now)
	if err != nil {
		return nil, err
	}
	out := []state.FailingJob{}
	for _, j := range all {
		if !j.Health.Failing || len(out) == listedFailing {
			continue
		}
		failing := state.FailingJob{Name: j.Name, JobID: j.Health.FailedJobID, Cause: cause.Code(j.Health.Cause.Code).Summary()}
		if run, err := jobs.Job(ctx, failing.JobID); err == nil && run.Status == state.Failed { // else it has expired, or was resumed
			if failing.Cause, err = jobs.Cause(ctx, run.ID, run.RunNo, run.Error); err != nil {
				return nil, err
			}
		}
		out = append(out, failing)
	}
	unsaved, err := jobs.FailedUnsaved(ctx)
	return append(out, unsaved...), err
}
