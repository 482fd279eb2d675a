package api

import (
	"database/sql"
	"strings"
	"time"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/runtime/master"
)

// checkpoints lists the checkpoints of all pipelines of a job, the newest first.
func (a *API) checkpoints(c *Call) error {
	e, err := a.find(c)
	if err != nil {
		return err
	}
	p, err := pageOf(c, "checkpoints")
	if err != nil {
		return err
	}
	kept := map[state.Key]bool{}
	stored, err := a.b.Jobs().Checkpoints(db.Stale(c.ctx()), e.job.JobID, 10_000)
	if err != nil {
		return err
	}
	for _, s := range stored {
		if s.Status == state.CheckpointCompleted {
			kept[s.Key] = true
		}
	}
	out := Checkpoints{Checkpoints: []Checkpoint{}, Kept: len(kept), StoredIn: a.b.Settings().CheckpointStorage, IntervalMS: a.intervalOf(e).Milliseconds()}
	at, pipeline := int64(1)<<60, int64(0)
	if p.after != nil {
		at, pipeline = p.after.At, int64(p.after.N)
	}
	err = a.query(c.ctx(), func(r *sql.Rows) error {
		var k Checkpoint
		var took, total, acked sql.NullInt64
		if err := r.Scan(&k.CheckpointID, &k.PipelineID, &k.Type, &k.Status, &k.TriggeredMS, &took, &k.StateBytes, &total, &acked, &k.FailureReason); err != nil {
			return err
		}
		k.Type = strings.ToLower(strings.ReplaceAll(k.Type, "_", "-"))
		k.Status = strings.ToLower(k.Status)
		k.DurationMS = took.Int64
		k.TasksTotal = int(total.Int64)
		k.TasksAcked = int(acked.Int64)
		if k.Status == "running" {
			k.DurationMS = max(0, a.now().UnixMilli()-k.TriggeredMS)
		}
		k.Restorable = k.Status == "completed" && kept[state.Key{JobID: e.job.JobID, PipelineID: int64(k.PipelineID), ID: k.CheckpointID}]
		out.Checkpoints = append(out.Checkpoints, k)
		return nil
	}, `SELECT checkpoint_id, pipeline_id, type, status, triggered_ms, duration_ms, state_bytes, tasks_total, tasks_acked, failure_reason
		FROM checkpoints WHERE job_id = ? AND (triggered_ms < ? OR triggered_ms = ? AND pipeline_id > ?) ORDER BY triggered_ms DESC, pipeline_id LIMIT ?`,
		e.job.JobID, at, at, pipeline, p.limit+1)
	if err != nil {
		return err
	}
	if len(out.Checkpoints) > p.limit {
		out.Checkpoints = out.Checkpoints[:p.limit]
		last := out.Checkpoints[p.limit-1]
		out.Next = rowCursor{Sort: "checkpoints", At: last.TriggeredMS, N: float64(last.PipelineID)}.cursor()
	}
	err = a.query(c.ctx(), func(r *sql.Rows) error {
		var status string
		var n int
		if err := r.Scan(&status, &n); err != nil {
			return err
		}
		switch status {
		case "COMPLETED":
			out.Completed = n
		case "FAILED":
			out.Failed = n
		}
		return nil
	}, "SELECT status, count(*) FROM checkpoints WHERE job_id = ? GROUP BY status", e.job.JobID)
	if err != nil {
		return err
	}
	return c.answer(out)
}

// intervalOf returns how often the job takes checkpoints; 0: not at intervals.
func (a *API) intervalOf(e *entry) time.Duration {
	if shape, err := master.ReadPlanSummary(e.row.Shape); err == nil {
		if own, err := time.ParseDuration(shape.EnvOptions["checkpoint.interval"] + "ms"); err == nil {
			return own
		}
	}
	if e.job.JobMode == "BATCH" {
		return 0
	}
	return a.b.Settings().CheckpointInterval
}
