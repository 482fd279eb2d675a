package submit

import (
	"cmp"
	"context"
	"time"

	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/engine/plugin/incremental"
	"seikan/engine/plugin/recovery"
	"seikan/storage"
)

// Recovery is what the next start of an incremental job does about a run that was interrupted.
type Recovery struct {
	Run state.Job // without an ID if there is no such run
	way recovery.Way
}

// Is reports whether there is an interrupted run, and the job continues in this way: ReadAgain, Continue or Refuse.
func (r Recovery) Is(way recovery.Way) bool { return r.Run.ID != "" && r.way == way }

// NextStart decides how a job recovers, and changes nothing. file is nil if it is the same as before. A new run that starts
// without asking is refused when it claims its data, unless the way is ReadAgain.
func NextStart(ctx context.Context, jobs *state.Jobs, blobs storage.Store, same Identity, file *job.File) (Recovery, error) {
	if same == (Identity{}) {
		return Recovery{}, nil
	}
	success, interrupted, err := lastSuccess(ctx, jobs, same)
	if err != nil || !interrupted {
		return Recovery{}, err
	}
	run, facts, err := incremental.Interrupted(ctx, jobs, blobs, same.Name, same.File, success)
	if err != nil || run.ID == "" {
		return Recovery{}, err
	}
	if facts.Exact, err = keepsPosition(run, file); err != nil {
		return Recovery{}, err
	}
	return Recovery{Run: run, way: recovery.Decide(recovery.NextStart, facts)}, nil
}

// recentRuns is how far back lastSuccess looks.
const recentRuns = 100

// lastSuccess returns when the last run began that has moved the cursors of a job, and whether a run was interrupted since. The
// job has got past earlier interruptions, for example with another target.
func lastSuccess(ctx context.Context, jobs *state.Jobs, same Identity) (began time.Time, interrupted bool, _ error) {
	runs, err := jobs.SameJob(ctx, same.Name, same.File, recentRuns)
	if err != nil {
		return began, false, err
	}
	for _, run := range runs {
		if run.Status != state.Finished {
			interrupted = interrupted || (run.Status.Ended() && !run.Finished.Before(began))
			continue
		}
		if !began.IsZero() || run.RunNo > 1 { // a resumed run has delivered only its own claim
			continue
		}
		noCursors, err := jobs.NoCursors(ctx, run.ID)
		if err != nil {
			return began, false, err
		}
		if !noCursors {
			began = run.Submitted
		}
	}
	return began, interrupted || (began.IsZero() && len(runs) == recentRuns), nil
}

// keepsPosition reports whether a run can continue from where it has ended, with a file.
func keepsPosition(run state.Job, file *job.File) (bool, error) {
	if run.Status == state.Canceled { // its checkpoints are deleted, and a ledger does not know the splits of a new plan
		return false, nil
	}
	before, err := ParseStored(run, nil)
	if err != nil {
		return false, err
	}
	return len(Misfits(before, cmp.Or(file, before))) == 0, nil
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
	next, err := NextStart(ctx, jobs, blobs, Identity{Name: name, File: path}, nil)
	return next.Run.ID == run.ID && !next.Is(recovery.ReadAgain), err
}
