package hazard

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/notekey"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

const (
	// earlierRuns is how many runs of a job are examined for unfinished loads, and runsSinceCutover how many for a cutover.
	earlierRuns      = 100
	runsSinceCutover = 1000
)

// history is what the state knows about a run and the earlier ones of the same job. It is empty unless the run is new.
type history struct {
	isNew             bool
	runs              []state.Job // the newest first, without this one
	cutOver           time.Time   // when the run that LastFinished returns was cut over, or zero
	cutoverIsRecorded bool        // see notekey.RecordedCutover()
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
	runs, err := g.Jobs.SameJob(ctx, g.Name, g.File, earlierRuns)
	h.runs = slices.DeleteFunc(runs, func(run state.Job) bool { return run.ID == g.JobID })
	if err != nil || g.Intent.Follower == "" {
		return h, err
	}
	err = g.readCutover(ctx, &h, g.Intent.Follower, "")
	hasStartedOver := func(run state.Job) bool { return run.Status == state.Finished && run.Submitted.After(h.cutOver) }
	if slices.ContainsFunc(h.runs, hasStartedOver) {
		h.cutOver = time.Time{}
	}
	return h, err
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
	h.cutOver = last.Finished
	h.cutoverIsRecorded = recorded != ""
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

// LastFinished returns the last run of a job that has finished, provided that no later run has read a row or taken a checkpoint.
// name and file are as for state.Jobs.SameJob.
func LastFinished(ctx context.Context, jobs *state.Jobs, name, file string) (_ state.Job, found bool, _ error) {
	runs, err := jobs.SameJob(ctx, name, file, runsSinceCutover)
	for _, run := range runs {
		if run.Status == state.Finished {
			return run, true, nil
		}
		if begun, err := hasRead(ctx, jobs, run); err != nil || begun {
			return state.Job{}, false, err
		}
	}
	return state.Job{}, false, err
}

func hasRead(ctx context.Context, jobs *state.Jobs, run state.Job) (bool, error) {
	var counters map[string]int64
	if err := json.Unmarshal([]byte(cmp.Or(run.Metrics, "{}")), &counters); err != nil {
		return false, fmt.Errorf("read the counters of job %s: %w", run.ID, err)
	}
	for key, count := range counters {
		if name, _, _ := strings.Cut(key, "#"); name == "SourceReceivedCount" && count > 0 {
			return true, nil
		}
	}
	checkpoints, err := jobs.Checkpoints(ctx, run.ID, 1)
	return len(checkpoints) > 0, err
}

// RecordCutover lets the targets of a pipeline record its cutover, so that a guard on any machine finds it. It is idempotent.
func RecordCutover(ctx context.Context, jobs *state.Jobs, p *plan.Pipeline, task plugin.Task) error {
	everywhere := true
	for _, sink := range p.Sinks {
		for _, group := range sink.Groups() {
			if group.Surveyor == nil {
				everywhere = false
				continue
			}
			recorded, err := group.Surveyor.RecordCutover(ctx, task, p.Source.Source)
			if err != nil {
				return advice.Errorf("record the cutover in the target: %w", err)
			}
			everywhere = everywhere && recorded
		}
	}
	if !everywhere {
		return nil
	}
	return jobs.Notes(task.JobID).Set(ctx, notekey.RecordedCutover(), "true")
}

// CutOverAt returns when targets of the job that still have rows were cut over, or the zero time.
func (g *Guard) CutOverAt(ctx context.Context) (time.Time, error) {
	found, err := g.gather(ctx, false)
	if err != nil {
		return time.Time{}, err
	}
	for _, t := range found.targets {
		if !t.cutOver.IsZero() {
			return t.cutOver, nil
		}
	}
	return time.Time{}, nil
}
