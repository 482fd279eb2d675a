package submit

import (
	"context"

	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/engine/plugin/feed"
	"seikan/engine/plugin/incremental"
	"seikan/storage"
)

// OpenClaim is incremental.OpenClaim for a job with a file, which is nil if it is the same as before.
func OpenClaim(ctx context.Context, jobs *state.Jobs, blobs storage.Store, same Identity, file *job.File) (state.Job, feed.Claim, error) {
	run, claim, err := incremental.OpenClaim(ctx, jobs, blobs, same.Name, same.File)
	if err == nil && claim.Exact {
		claim.Exact, err = Fits(run, file)
	}
	return run, claim, err
}

// RunToComplete returns the ID of the interrupted run that must be resumed before a new run of a job can start, or "". It is also ""
// if that could repeat rows.
func RunToComplete(ctx context.Context, jobs *state.Jobs, blobs storage.Store, same Identity) (string, error) {
	run, claim, err := OpenClaim(ctx, jobs, blobs, same, nil)
	if err != nil || feed.Decide(feed.Facts{Claim: claim}) != feed.Complete {
		return "", err
	}
	return run.ID, nil
}

// Fits reports whether a run can be resumed with a file, which is nil if it is the same as before. The run must have its text.
func Fits(run state.Job, file *job.File) (bool, error) {
	if file == nil {
		return true, nil
	}
	before, err := ParseStored(run, nil)
	if err != nil {
		return false, err
	}
	return len(Misfits(before, file)) == 0, nil
}

// HoldsUpItsJob reports whether no new run of a job can start before this one is resumed. Its record must then be kept.
func HoldsUpItsJob(ctx context.Context, jobs *state.Jobs, blobs storage.Store, ended state.EndedJob) (bool, error) {
	if ended.Status == state.Finished {
		return false, nil
	}
	run, err := jobs.Job(ctx, ended.ID)
	if err != nil || run.Mode != "BATCH" {
		return false, err
	}
	name, path, err := jobs.Identity(ctx, run)
	if err != nil {
		return false, err
	}
	claimant, claim, err := incremental.OpenClaim(ctx, jobs, blobs, name, path)
	return claimant.ID == run.ID && feed.Decide(feed.Facts{Claim: claim}) != feed.Begin, err
}
