package cli

import (
	"context"
	"os"

	"seikan/engine/manage/submit"
	"seikan/engine/plugin/recovery"
)

func (r *localRun) nextStart(ctx context.Context, same submit.Identity) (submit.Recovery, error) {
	return submit.NextStart(ctx, r.state.Jobs, r.state.Master.Blobs, same, r.jobFile)
}

// mustResume reports whether a job that is run without --restore has an interrupted run to continue. If that is unknown,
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
	next, err := r.nextStart(ctx, j.Identity())
	return err == nil && r.continues(next)
}

// continues reports whether the interrupted run is resumed. With --restart, the user of a copy accepts repeated rows.
func (r *localRun) continues(next submit.Recovery) bool {
	return next.Is(recovery.Continue) || (next.Is(recovery.Refuse) && r.intent.StartsOver)
}
