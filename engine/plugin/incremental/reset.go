package incremental

import (
	"context"

	"seikan/db/state"
	"seikan/storage"
)

// Reset is Forget for the job that a run belongs to, with an audit event. It returns state.ErrConflict while any run of that
// job is in progress.
func Reset(ctx context.Context, jobs *state.Jobs, blobs storage.Store, jobID string) (found bool, err error) {
	run, err := jobs.Job(ctx, jobID)
	if err != nil {
		return false, err
	}
	name, file, err := jobs.Identity(ctx, run)
	if err != nil {
		return false, err
	}
	ctx = context.WithoutCancel(ctx) // a client that leaves must not stop the deletion halfway, or before its audit
	if found, err = Forget(ctx, jobs, blobs, name, file); err != nil || !found {
		return false, err
	}
	by, _ := state.ActorOf(ctx)
	return true, jobs.Audit(ctx, state.CursorsReset, jobID, state.AuditDetail{Actor: by})
}
