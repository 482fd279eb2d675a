package savedjob

import (
	"context"
	"encoding/json"
	"maps"
	"slices"

	"seikan/db/state"
	"seikan/engine/manage/schedule"
	"seikan/engine/manage/submit"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/task"
)

// handOver gives a run of the current version the approval of the pending change, and notes in s that the run has it.
func (v *Service) handOver(ctx context.Context, s *state.SavedJob, run *state.Submit, resume bool) error {
	c := &s.Change
	c.Started = false
	if c.Version == 0 || c.Version != s.RunVersion || run.NoCursors {
		return nil
	}
	if run.Mode == streaming && !resume { // the change was planned for the position that this run discards
		*c = state.PendingChange{}
		return nil
	}
	run.Approval = c.Approval
	c.Started = true
	c.Problem = ""
	if !resume {
		return nil
	}
	h, err := submit.ReadHistory(ctx, v.Jobs, s.JobID)
	if err != nil {
		return err
	}
	from, err := json.Marshal(newestCheckpoints(h))
	c.From = string(from)
	return err
}

// newestCheckpoints returns the number of the newest completed checkpoint of each pipeline.
func newestCheckpoints(h submit.History) map[int64]int64 {
	newest := map[int64]int64{}
	for _, c := range h.Checkpoints {
		if c.Status == state.CheckpointCompleted {
			newest[c.PipelineID] = max(newest[c.PipelineID], c.ID)
		}
	}
	return newest
}

// effect returns how far the last run of a job has carried out its pending change.
func (v *Service) effect(ctx context.Context, s state.SavedJob, last state.Job) (schedule.Effect, error) {
	switch {
	case !s.Change.Started || last.ID == "":
		return schedule.MayHaveWritten, nil
	case last.Status == state.Finished:
		return schedule.CarriedOut, nil
	case last.Mode != streaming:
		return schedule.MayHaveWritten, nil
	}
	var from map[int64]int64
	if err := json.Unmarshal([]byte(s.Change.From), &from); err != nil {
		return schedule.MayHaveWritten, err
	}
	h, err := submit.ReadHistory(ctx, v.Jobs, last.ID)
	return effectOfStream(h, from), err
}

// effectOfStream returns the effect of a streaming run, which has started from the checkpoints in from.
func effectOfStream(h submit.History, from map[int64]int64) schedule.Effect {
	pipelines := slices.DeleteFunc(slices.Clone(h.Pipelines), func(p state.Pipeline) bool { return p.ID < 1 }) // not the save modes
	taken := newestCheckpoints(h)
	maps.DeleteFunc(taken, func(pipeline, newest int64) bool { return newest <= from[pipeline] })
	lacksCheckpoint := func(p state.Pipeline) bool { return taken[p.ID] == 0 }
	switch {
	case len(pipelines) > 0 && !slices.ContainsFunc(pipelines, lacksCheckpoint):
		return schedule.CarriedOut
	case h.Job.Status != state.Failed || len(taken) > 0:
		return schedule.MayHaveWritten
	case len(pipelines) == 0 || countedNothing(h.Job, pipelines):
		return schedule.WroteNothing
	}
	return schedule.MayHaveWritten
}

// countedNothing reports whether the counters of a failed run prove that it wrote no row. They do only if its first attempt has
// reported the failure itself: a lost or restarted task takes its counts with it.
func countedNothing(run state.Job, pipelines []state.Pipeline) bool {
	restarted := slices.ContainsFunc(pipelines, func(p state.Pipeline) bool { return p.Restores > 0 })
	reported := slices.ContainsFunc(pipelines, func(p state.Pipeline) bool { return p.Permanent })
	var counters map[string]int64
	if restarted || !reported || json.Unmarshal([]byte(run.Metrics), &counters) != nil {
		return false
	}
	const written = "SinkWriteCount"
	return task.Sum(counters, written) <= task.Sum(master.BaselineCounters(run), written)
}
