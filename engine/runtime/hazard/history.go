package hazard

import (
	"context"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/notekey"
)

// history is what the state knows about a run and the earlier ones of the same job. It is empty unless the run is new.
type history struct {
	isNew             bool
	runs              []state.Job     // of a batch job, back to the last finished one; the newest first, without this one
	cutOver           time.Time       // when the run that LastFinished returns was cut over, or zero
	cutoverIsRecorded bool            // see notekey.RecordedCutover()
	cutoverTables     map[string]bool // of that run; empty if they are not known
}

func (h history) lastFinished() bool { return len(h.runs) > 0 && h.runs[0].Status == state.Finished }

func (g *Guard) readHistory(ctx context.Context) (h history, err error) {
	if h.isNew, err = g.isNew(ctx); err != nil || !h.isNew || g.Jobs == nil || g.Name+g.File == "" {
		return h, err
	}
	if g.Plan.Env.Streaming {
		err = g.readCutover(ctx, &h, g.Name, g.File)
		return h, err
	}
	if h.runs, err = g.runsSinceFinished(ctx, g.Name, g.File); err != nil || g.Intent.Follower == "" {
		return h, err
	}
	err = g.readCutover(ctx, &h, g.Intent.Follower, "")
	hasStartedOver := func(run state.Job) bool { return run.Status == state.Finished && run.Submitted.After(h.cutOver) }
	if slices.ContainsFunc(h.runs, hasStartedOver) {
		h.cutOver = time.Time{}
	}
	return h, err
}

// runsSinceFinished returns history.runs for the job with a name or file.
func (g *Guard) runsSinceFinished(ctx context.Context, name, file string) (runs []state.Job, _ error) {
	for run, err := range g.Jobs.EachRun(ctx, name, file) {
		if err != nil {
			return nil, err
		}
		if run.ID != g.JobID {
			runs = append(runs, run)
		}
		if run.Status == state.Finished {
			break
		}
	}
	return runs, nil
}

// readCutover adds to a history the cutover with which the job with a name or file has ended, if it has.
func (g *Guard) readCutover(ctx context.Context, h *history, name, file string) error {
	last, found, err := LastFinished(ctx, g.Jobs, name, file)
	if err != nil || !found {
		return err
	}
	isCutOver, err := g.Jobs.IsCutOver(ctx, last)
	if err != nil || !(isCutOver || g.Intent.Copy) { // only a cutover finishes a copy, and release 0.2.0 recorded no more than that
		return err
	}
	recorded, err := g.Jobs.Notes(last.ID).Get(ctx, notekey.RecordedCutover())
	if err != nil {
		return err
	}
	h.cutOver = last.Finished
	h.cutoverIsRecorded = recorded != ""
	tables, err := g.Jobs.Tables(ctx, last.ID)
	h.cutoverTables = map[string]bool{}
	for _, t := range tables {
		h.cutoverTables[t.Name] = true
	}
	return err
}

// isNew reports whether the run has neither prepared a table nor taken a checkpoint. So restoring a refused run evades no guard.
func (g *Guard) isNew(ctx context.Context) (bool, error) {
	if g.Plan.HandedOver {
		return false, nil
	}
	if g.Jobs == nil || g.JobID == "" {
		return true, nil
	}
	for _, pipeline := range g.Plan.Pipelines {
		for _, sink := range pipeline.Sinks {
			if done, err := g.Jobs.SaveModesDone(ctx, g.JobID, sink.SaveModeKey()); err != nil || len(done) > 0 {
				return false, err
			}
		}
	}
	checkpoints, err := g.Jobs.Checkpoints(ctx, g.JobID, 1)
	return len(checkpoints) == 0, err
}

// LastFinished returns the last run of a job that has finished, provided that no later run has read a row or taken a checkpoint
// before its end. name and file are the results of state.Jobs.Identity.
func LastFinished(ctx context.Context, jobs *state.Jobs, name, file string) (_ state.Job, found bool, _ error) {
	run, _, err := jobs.LastRun(ctx, name, file, state.EndedRuns, state.EffectiveRuns)
	return run, run.Status == state.Finished, err
}
