package rest

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"seikan/db/state"
	"seikan/engine/runtime/master"
)

type jobCheckpoints struct {
	JobID       string                `json:"jobId"`
	GeneratedAt int64                 `json:"generatedAt"`         // ms
	UpdatedAt   int64                 `json:"updatedAt,omitempty"` // ms, of the last change
	Pipelines   []pipelineCheckpoints `json:"pipelines,omitempty"`
}

type pipelineCheckpoints struct {
	PipelineID      int64              `json:"pipelineId"`
	Counts          checkpointCounts   `json:"counts"`
	LatestCompleted any                `json:"latestCompleted"` // a checkpointView, or {}
	LatestFailed    any                `json:"latestFailed"`
	LatestSavepoint any                `json:"latestSavepoint"`
	InProgress      []checkpointNow    `json:"inProgress"`
	History         []checkpointRecord `json:"history"`
}

type checkpointCounts struct {
	Triggered  int64 `json:"triggered"`
	Completed  int64 `json:"completed"`
	Failed     int64 `json:"failed"`
	InProgress int64 `json:"inProgress"`
	Restored   int64 `json:"restored"`
}

type checkpointNow struct {
	ID           int64      `json:"checkpointId"`
	Type         state.Kind `json:"checkpointType"`
	Triggered    int64      `json:"triggerTimestamp"`
	Acknowledged int        `json:"acknowledged"` // 0 until it completes: only the pipeline's coordinator knows
	Total        int        `json:"total"`
}

type checkpointRecord struct {
	PipelineID int64          `json:"pipelineId"`
	Checkpoint checkpointView `json:"checkpoint"`
}

type checkpointView struct {
	ID        int64      `json:"checkpointId"`
	Type      state.Kind `json:"checkpointType"`
	Status    string     `json:"status"`
	Triggered int64      `json:"triggerTimestamp"`
	Completed int64      `json:"completedTimestamp,omitempty"`
	Duration  *int64     `json:"durationMillis,omitempty"`
	Size      int64      `json:"stateSize"`
	Reason    string     `json:"failureReason,omitempty"`
}

// Entries of a checkpoint history: by default, and those that are read at most.
const (
	historyOfPipeline = 32
	historyByDefault  = 20
	historyMax        = 1000
)

// Checkpoints shows the checkpoints of a job. The argument is its ID, or "history/" and its ID for the history alone.
func (a *API) Checkpoints(c *Call) error {
	if id, history := strings.CutPrefix(c.Arg, "history/"); history {
		return a.checkpointHistory(c, id)
	}
	id, err := jobID(c.Arg)
	if err != nil {
		return err
	}
	out := jobCheckpoints{JobID: id, GeneratedAt: a.cfg.Clock().UnixMilli()}
	j, err := a.b.Jobs().Job(c.ctx(), id)
	if errors.Is(err, state.ErrNotFound) {
		return c.json(out)
	}
	if err != nil {
		return err
	}
	pipelines, err := a.b.Jobs().Pipelines(c.ctx(), id)
	if err != nil {
		return err
	}
	failed, err := a.b.FailedCheckpoints(c.ctx(), id)
	if err != nil {
		a.log.Debug("the history did not tell how many checkpoints have failed", "job", id, "error", err)
	}
	var current master.CurrentCheckpoints
	if j.Status == state.Running {
		if current, err = a.b.CurrentCheckpoints(c.ctx(), id); err != nil {
			a.log.Debug("the master did not tell which checkpoints are current", "job", id, "error", err)
		}
	}
	for _, p := range pipelines {
		all, err := a.b.Jobs().CheckpointsOf(c.ctx(), id, p.ID, historyMax)
		if err != nil {
			return err
		}
		if len(all) == 0 {
			continue
		}
		for _, one := range all {
			out.UpdatedAt = max(out.UpdatedAt, one.Triggered.UnixMilli(), completedMS(one))
		}
		summary := checkpointsOf(j, p, all, failed[p.ID])
		if latest, ok := summary.LatestCompleted.(checkpointView); ok && current.ByJob[id][p.ID] != 0 {
			// Monitors compare these times with the clock. The history says when the checkpoint was stored.
			latest.Triggered += out.GeneratedAt - latest.Completed
			latest.Completed = out.GeneratedAt
			summary.LatestCompleted = latest
			out.UpdatedAt = out.GeneratedAt
		}
		out.Pipelines = append(out.Pipelines, summary)
	}
	return c.json(out)
}

// checkpointsOf summarizes the recorded checkpoints of a pipeline, which are ordered newest first. Old ones are deleted, so their number
// comes from that of the last one and from failed, which the history has counted.
func checkpointsOf(j state.Job, p state.Pipeline, all []state.Checkpoint, failed int64) pipelineCheckpoints {
	none := struct{}{}
	out := pipelineCheckpoints{PipelineID: p.ID, LatestCompleted: none, LatestFailed: none, LatestSavepoint: none, InProgress: []checkpointNow{}, History: []checkpointRecord{}}
	out.Counts.Triggered = max(p.LastCheckpoint, all[0].ID)
	for _, c := range slices.Backward(all) {
		switch v := viewOf(c); {
		case c.Status == state.CheckpointPending:
			out.Counts.InProgress++
			out.InProgress = append(out.InProgress, checkpointNow{ID: c.ID, Type: c.Kind, Triggered: c.Triggered.UnixMilli(), Total: subtasksOf(j, p)})
		case c.Status == state.CheckpointCompleted:
			out.LatestCompleted = v
			if c.Kind == state.Savepoint {
				out.LatestSavepoint = v
			}
		default:
			out.Counts.Failed++
			out.LatestFailed = v
		}
	}
	out.Counts.Failed = max(out.Counts.Failed, failed)
	out.Counts.Completed = out.Counts.Triggered - out.Counts.Failed - out.Counts.InProgress
	if out.Counts.Completed > 0 {
		out.Counts.Restored = p.Restores
		if j.RestoredFrom != "" {
			out.Counts.Restored++
		}
	}
	out.History = historyOf(all, historyOfPipeline)
	return out
}

// subtasksOf returns how many subtasks acknowledge a checkpoint, 0 if the plan cannot be read.
func subtasksOf(j state.Job, p state.Pipeline) int {
	if shape, err := master.ReadPlanSummary(j.Shape); err == nil {
		for _, s := range shape.Pipelines {
			if int64(s.ID) == p.ID {
				return s.Parallelism
			}
		}
	}
	return 0
}

// historyOf returns the newest checkpoints that have ended.
func historyOf(all []state.Checkpoint, limit int) []checkpointRecord {
	out := []checkpointRecord{}
	for _, c := range all {
		if c.Status != state.CheckpointPending && len(out) < limit {
			out = append(out, checkpointRecord{c.PipelineID, viewOf(c)})
		}
	}
	return out
}

func completedMS(c state.Checkpoint) int64 {
	if c.Completed.IsZero() {
		return 0
	}
	return c.Completed.UnixMilli()
}

func viewOf(c state.Checkpoint) checkpointView {
	out := checkpointView{ID: c.ID, Type: c.Kind, Status: "FAILED", Triggered: c.Triggered.UnixMilli(), Completed: completedMS(c), Size: c.Manifest.Size, Reason: c.Error}
	if c.Status == state.CheckpointCompleted {
		out.Status = "COMPLETED"
	}
	if out.Completed > 0 {
		took := max(0, out.Completed-out.Triggered)
		out.Duration = &took
	}
	return out
}

func (a *API) checkpointHistory(c *Call, text string) error {
	id, err := jobID(text)
	if err != nil {
		return err
	}
	query, err := c.query()
	if err != nil {
		return err
	}
	limit := historyByDefault
	if query.Has("limit") {
		if limit, err = positive(query, "limit"); err != nil {
			return err
		}
	}
	all, err := a.recorded(c.ctx(), id, query.Get("pipelineId"))
	if err != nil {
		return err
	}
	if want := query.Get("status"); want != "" {
		all = slices.DeleteFunc(all, func(one state.Checkpoint) bool { return !strings.EqualFold(viewOf(one).Status, want) })
	}
	return c.json(historyOf(all, limit))
}

// recorded returns the checkpoints of a job, or of one of its pipelines.
func (a *API) recorded(ctx context.Context, id, pipeline string) ([]state.Checkpoint, error) {
	if pipeline == "" {
		return a.b.Jobs().Checkpoints(ctx, id, historyMax)
	}
	n, err := strconv.ParseInt(pipeline, 10, 64)
	if err != nil {
		return nil, bad("pipelineId %q: expected a whole number", clip(pipeline))
	}
	return a.b.Jobs().CheckpointsOf(ctx, id, n, historyMax)
}
