package incremental

import (
	"context"
	"log/slog"
	"math"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/recovery"
	"seikan/storage"
)

// Interrupted returns a run of a job that has ended after a time without delivering its claim, and its facts except for Exact. It
// prefers a run that keeps new ones from starting. The run has no ID if there is none.
func Interrupted(
	ctx context.Context, jobs *state.Jobs, blobs storage.Store, name, file string, after time.Time,
) (state.Job, recovery.Facts, error) {
	l := List{Jobs: jobs, Blobs: blobs, Log: slog.New(slog.DiscardHandler), folder: folderOf(name, file)}
	if err := l.reconcile(ctx); err != nil { // the claims may be lost; the run reports that
		return state.Job{}, recovery.Facts{}, err
	}
	r, err := l.findInterrupted(ctx, after)
	return r.job, r.facts, err
}

func (l *List) findInterrupted(ctx context.Context, after time.Time) (found run, _ error) {
	claims, err := list(ctx, l.Blobs, l.folder+claimsFolder)
	if err != nil || len(claims) == 0 {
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
		if !r.interrupted() || r.job.Finished.Before(after) {
			continue
		}
		if verdictOn(r, math.MaxInt64) == unfinished {
			return r, nil
		}
		found = r
	}
	return found, nil
}

// Refusal returns the error of a new run that would duplicate the rows of an interrupted one.
func Refusal(ctx context.Context, jobs *state.Jobs, interrupted state.Job) error {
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
	if interrupted.Status == state.Canceled {
		remedy = advice.New("Resume it first, which may repeat those rows: %s", resume)
	}
	return retry.Permanent(advice.Errorf("job %s ended %s, and a target that only appends may have a part of its rows. %s\nOr %s",
		advice.Plain(id), advice.Plain(string(interrupted.Status)), remedy, advice.Text(startOver)))
}
