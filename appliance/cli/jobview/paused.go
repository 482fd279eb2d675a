package jobview

import (
	"context"

	"seikan/appliance/cli/connect"
	"seikan/db/state"
	"seikan/engine/runtime/master"
)

// pausedStatus is shown to people instead of FAILED if Ctrl-C or SIGTERM has suspended a run. It is never stored, and not printed as JSON.
const pausedStatus = "PAUSED"

// isPaused reports whether a run was suspended. Only the ID, the status and the number of the run are needed.
func isPaused(ctx context.Context, l connect.JobStore, run state.Job) (bool, error) {
	here, isLocal := l.(connect.LocalJobs)
	if !isLocal || run.Status != state.Failed {
		return false, nil
	}
	return master.WasSuspended(ctx, here.Rows, run)
}

func statusText(status state.Status, paused bool) string {
	if paused {
		return pausedStatus
	}
	return string(status)
}

// ShownStatus returns the status of a job for people.
func ShownStatus(ctx context.Context, l connect.JobStore, j state.Job) (string, error) {
	paused, err := isPaused(ctx, l, j)
	return statusText(j.Status, paused), err
}
