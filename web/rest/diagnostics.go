package rest

import (
	"context"
	"errors"
	"strconv"

	"seikan/db/state"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/master"
)

// diagnostics says when a running job and its pipelines reached their states, and how often they were restarted.
type diagnostics struct {
	JobID           string                `json:"jobId"`
	GeneratedAt     int64                 `json:"generatedAt"`     // ms
	StateTimestamps map[string]int64      `json:"stateTimestamps"` // ms, by state
	Restores        int64                 `json:"totalPipelineRestoreCount"`
	Pipelines       []pipelineDiagnostics `json:"pipelines"`
}

type pipelineDiagnostics struct {
	PipelineID      int64                `json:"pipelineId"`
	Status          state.PipelineStatus `json:"pipelineStatus"`
	Restores        int64                `json:"restoreCount"`
	MaxRestores     int64                `json:"maxRestoreCount"`
	StateTimestamps map[string]int64     `json:"stateTimestamps"`
}

// manyEvents is more than a run has between its first status and RUNNING.
const manyEvents = 1000

func (a *API) diagnose(ctx context.Context, j state.Job) (*diagnostics, error) {
	out := &diagnostics{JobID: j.ID, GeneratedAt: a.cfg.Clock().UnixMilli(), StateTimestamps: map[string]int64{}, Pipelines: []pipelineDiagnostics{}}
	events, err := a.b.Jobs().Events(ctx, j.ID, 0, manyEvents)
	if err != nil {
		return nil, err
	}
	for _, e := range events {
		if e.Kind == "STATUS" && e.RunNo == j.RunNo {
			out.StateTimestamps[e.Message] = e.At.UnixMilli()
		}
	}
	pipelines, err := a.b.Jobs().Pipelines(ctx, j.ID)
	if err != nil {
		return nil, err
	}
	var retries int64
	if shape, err := master.ReadPlanSummary(j.Shape); err == nil { // else the job is not planned yet
		retries = shape.RetryTimes
	}
	for _, p := range pipelines {
		if p.ID == 0 || p.RunNo != j.RunNo { // the preparation of the tables is no pipeline to SeaTunnel
			continue
		}
		v := pipelineDiagnostics{PipelineID: p.ID, Status: p.Status, Restores: p.Restores, MaxRestores: retries, StateTimestamps: map[string]int64{}}
		if !p.Started.IsZero() {
			v.StateTimestamps[string(state.PipelineRunning)] = p.Started.UnixMilli()
		}
		if !p.Finished.IsZero() {
			v.StateTimestamps[string(p.Status)] = p.Finished.UnixMilli()
		}
		out.Restores += p.Restores
		out.Pipelines = append(out.Pipelines, v)
	}
	return out, nil
}

// addProgress adds what a running job has committed, and the rows in its queues, as far as they are known.
func (a *API) addProgress(ctx context.Context, j state.Job, m *jobMetrics) {
	if sums, known := a.committed(ctx, j.ID); known {
		m.committedMetrics = metricsOf(sums, master.BaselineCounters(j), a.cfg.Clock().Sub(j.Started)).committed()
	}
	samples, err := a.b.Samples(ctx, j.ID)
	if err != nil || len(samples) == 0 {
		return
	}
	var rows int64
	for _, v := range samples[len(samples)-1].Vertices {
		rows += v.QueueRows
	}
	m.IntermediateQueueSize = strconv.FormatInt(rows, 10)
}

// committed adds up the counters in the newest checkpoints of a job's pipelines. They are unknown if a manifest is too large to be
// kept in its row.
func (a *API) committed(ctx context.Context, jobID string) (sums map[string]int64, known bool) {
	pipelines, err := a.b.Jobs().Pipelines(ctx, jobID)
	if err != nil {
		return nil, false
	}
	sums = map[string]int64{}
	for _, p := range pipelines {
		c, err := a.b.Jobs().LatestCheckpoint(ctx, jobID, p.ID)
		if errors.Is(err, state.ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, false
		}
		manifest, err := checkpoint.Decode(c.Manifest.Inline)
		if err != nil {
			return nil, false
		}
		for key, n := range manifest.Counters {
			sums[key] += n
		}
	}
	return sums, true
}
