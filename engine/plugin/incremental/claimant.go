package incremental

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/feed"
	"seikan/storage"
)

// OpenClaim returns the claim of a job that an interrupted run has not delivered, with that run. It prefers a claim that keeps new
// runs from starting. The claim is exact only if the job file still fits the run.
func OpenClaim(ctx context.Context, jobs *state.Jobs, blobs storage.Store, name, file string) (state.Job, feed.Claim, error) {
	// The job has got past the interruptions before its last delivery, for example with another target.
	var since time.Time
	last, found, err := jobs.LastRun(ctx, name, file, state.DeliveringRuns)
	if err != nil {
		return state.Job{}, feed.Claim{}, err
	}
	if found {
		since = last.Submitted
	}
	interrupted, found, err := jobs.LastRun(ctx, name, file, state.InterruptedSince(since))
	if err != nil || !found {
		return state.Job{}, feed.Claim{}, err
	}
	l := List{Jobs: jobs, Blobs: blobs, Log: slog.New(slog.DiscardHandler), folder: folderOf(name, file)}
	if err := l.reconcile(ctx); err != nil { // the claims may be lost; the run reports that
		return state.Job{}, feed.Claim{}, err
	}
	r, err := l.findInterrupted(ctx, func(run state.Job) bool { return !run.Finished.Before(since) })
	if err != nil || r.claim.Open {
		return r.job, r.claim, err
	}
	abandoned, err := isAbandoned(ctx, jobs, interrupted.ID)
	if !abandoned {
		return state.Job{}, feed.Claim{}, err
	}
	return interrupted, feed.Claim{Abandoned: true}, nil
}

// abandonClaimants keeps the batch runs with some claims from being resumed, which would skip the rows before their positions.
func (l *List) abandonClaimants(ctx context.Context, claims []string) error {
	for _, claim := range claims {
		id, _, _ := owner(claim)
		run, err := l.Jobs.Job(ctx, id)
		if err != nil && !errors.Is(err, state.ErrNotFound) {
			return err
		}
		if run.Mode != "BATCH" {
			continue
		}
		if err := l.Jobs.Notes(id).Set(ctx, notekey.Abandoned(), "true"); err != nil {
			return err
		}
	}
	return nil
}

func isAbandoned(ctx context.Context, jobs *state.Jobs, id string) (bool, error) {
	note, err := jobs.Notes(id).Get(ctx, notekey.Abandoned())
	return note != "", err
}

// CheckNotAbandoned returns a state.ErrConflict if the position from which an interrupted run began is gone.
func CheckNotAbandoned(ctx context.Context, jobs *state.Jobs, id string) error {
	if abandoned, err := isAbandoned(ctx, jobs, id); err != nil || !abandoned {
		return err
	}
	return retry.Permanent(fmt.Errorf("%w: the job's position was reset after run %s was interrupted; "+
		"start a new run, which copies everything", state.ErrConflict, id))
}

// findInterrupted is OpenClaim among the runs that count.
func (l *List) findInterrupted(ctx context.Context, counts func(state.Job) bool) (found run, _ error) {
	claims, err := list(ctx, l.Blobs, l.folder+claimsFolder)
	if err != nil || len(claims) == 0 {
		return run{}, err
	}
	splits, err := list(ctx, l.Blobs, l.folder+splitsFolder)
	if err != nil {
		return run{}, err
	}
	if _, err := l.refresh(ctx); err != nil {
		return run{}, err
	}
	for _, claim := range claims {
		job, pipeline, _ := owner(claim)
		r, err := l.runOf(ctx, job, pipeline)
		if err != nil {
			return run{}, err
		}
		if !r.claim.Open || !counts(r.job) {
			continue
		}
		r.claim.Exact = r.job.Status != state.Canceled || slices.Contains(splits, splitsOf(claim))
		switch {
		case !found.claim.Appended:
			found = r
		case r.job.ID == found.job.ID && r.claim.Appended: // another pipeline
			found.claim.Exact = found.claim.Exact && r.claim.Exact
		}
	}
	return found, nil
}

// Refusal returns the error of a new run that would duplicate the rows of an interrupted one. exact is feed.Claim.Exact.
func Refusal(ctx context.Context, jobs *state.Jobs, interrupted state.Job, exact bool) error {
	id := interrupted.ID
	command := "seikan jobs restore " + id + " -m cluster"
	started, isLocal, err := jobs.Command(ctx, id)
	if err != nil {
		return err
	}
	if isLocal {
		command = started.Message + " --restore " + id
	}
	resume := advice.New("%s", advice.Plain(command)).For(advice.Copy, "add --restart to this command")
	remedy := advice.New("Resume it first: %s", resume)
	if interrupted.Status == state.Canceled && !exact {
		remedy = advice.New("Resume it first, which may repeat those rows: %s", resume)
	}
	if !isLocal {
		remedy = advice.New("%s\nThat runs the job file as it was. If you have changed the file, name it after the ID", remedy)
	}
	return retry.Permanent(advice.Errorf("job %s ended %s, and a target that only appends may have a part of its rows. %s\nOr %s",
		advice.Plain(id), advice.Plain(string(interrupted.Status)), remedy, advice.Text(StartOver)))
}
