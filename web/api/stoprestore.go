package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"seikan/db/state"
	"seikan/engine/manage/submit"
)

const (
	// notRestored is the code of a Problem: a job was stopped to restore it, and then was not restored.
	notRestored = "stopped_not_restored"
	// stopsWithin limits how long a job may take to stop. The engine fails jobs whose savepoint takes too long before that.
	stopsWithin = time.Hour
	lookEvery   = 300 * time.Millisecond
)

// canGoBack is CanRestore for a job that is stopped first.
func canGoBack(h submit.History, from int64) (submit.Restore, error) {
	switch {
	case h.Job.Status.Ended():
		return submit.CanRestore(h, from, nil)
	case from == 0:
		return submit.Restore{}, fmt.Errorf("%w: choose the checkpoint to restore job %s from: it is %s", state.ErrConflict, h.Job.ID, h.Job.Status)
	case h.Job.Desired != state.WantRun:
		return submit.Restore{}, fmt.Errorf("%w: job %s is already being stopped", state.ErrConflict, h.Job.ID)
	}
	h.Job.Status, h.Stops = state.SavepointDone, true
	return submit.CanRestore(h, from, nil)
}

// stopAndRestore stops a running job, waits for its end and resumes it from a checkpoint. It continues when the client goes
// away, because the job would stay stopped.
func (a *API) stopAndRestore(ctx context.Context, control Control, row state.Job, from int64) (id string, err error) {
	h, err := submit.ReadHistory(ctx, a.b.Jobs(), row.ID)
	if err != nil {
		return "", err
	}
	if _, err := canGoBack(h, from); err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopsWithin)
	defer cancel()
	// A savepoint, because canceling deletes the checkpoints. If it fails, the job ends as well and keeps them.
	if err := control.Stop(ctx, row.ID, true); err != nil {
		return "", err
	}
	for stopped := false; !stopped; {
		select {
		case <-ctx.Done():
			return "", &Problem{Status: http.StatusGatewayTimeout, Code: notRestored, Detail: "The job is taking a long time to stop. Restore it when it has stopped."}
		case <-time.After(lookEvery):
		}
		now, err := a.b.Jobs().Job(ctx, row.ID)
		switch {
		case errors.Is(err, state.ErrNotFound):
			return "", err
		case err != nil: // such as while there is no master
			continue
		}
		if stopped, err = stoppedFor(h.Job, now); err != nil {
			return "", err
		}
	}
	j, err := submit.FromStored(submit.Request{ID: row.ID, Restore: true, From: from}, row)
	if err == nil {
		id, err = control.Submit(ctx, j)
	}
	if err != nil {
		return "", &Problem{Status: http.StatusConflict, Code: notRestored, Detail: "The job was stopped, but not restored. " + sentenceOf(err)}
	}
	return id, nil
}

// stoppedFor reports whether a job has stopped and can be restored. The error says what others have done with it meanwhile.
func stoppedFor(before, now state.Job) (bool, error) {
	what := ""
	switch {
	case now.RunNo != before.RunNo:
		what = "somebody else has restored it"
	case !now.Status.Ended():
		return false, nil
	case now.Status == state.Canceled:
		what = "it was canceled"
	case now.Status == state.Finished:
		what = "it has finished"
	default:
		return true, nil
	}
	return false, Problem{Status: http.StatusConflict, Code: notRestored}.
		saying("The job was not restored from the checkpoint: while it stopped, %s.", what)
}
