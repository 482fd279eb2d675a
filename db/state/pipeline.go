package state

import (
	"context"
	"fmt"
	"strings"
	"time"

	"seikan/db"
)

// Pipeline is a connected part of a job's plan in the current run.
type Pipeline struct {
	JobID          string         `json:"JobID"`
	ID             int64          `json:"ID"` // from 1
	RunNo          int64          `json:"RunNo"`
	Status         PipelineStatus `json:"Status"`
	Allowed        time.Duration  `json:"Allowed"`        // how long Status may last before the master escalates; 0: no limit
	Restores       int64          `json:"Restores"`       // how often it was restarted in this run
	Attempt        int64          `json:"Attempt"`        // increases with each start, over all runs
	LastCheckpoint int64          `json:"LastCheckpoint"` // highest checkpoint number so far, over all runs
	Started        time.Time      `json:"Started"`
	Finished       time.Time      `json:"Finished"`
	Error          string         `json:"Error"`
	Permanent      bool           `json:"Permanent"` // retrying cannot fix Error
	FinalKind      Kind           `json:"FinalKind"` // kind of the checkpoint that ended the pipeline
	Placement      string         `json:"Placement"` // node of each task of the current attempt, as JSON
	Failure        *Failure       `json:"-"`         // details of Error for SavePipeline, which records them with the event
	lastOp         string         // ID of the last operation that changed the row
}

const pipelineColumns = `p.job_id, p.id, p.run_no, p.status, p.allowed_ms, p.restores, p.attempt, p.last_checkpoint, p.start_ms,
	p.finish_ms, p.error, p.permanent, p.final_kind, p.placement, p.op_id`

func scanPipeline(r *row) Pipeline {
	return Pipeline{
		JobID: r.text(), ID: r.number(), RunNo: r.number(), Status: PipelineStatus(r.text()), Allowed: r.duration(), Restores: r.number(),
		Attempt: r.number(), LastCheckpoint: r.number(), Started: r.time(), Finished: r.time(), Error: r.text(), Permanent: r.number() != 0,
		FinalKind: Kind(r.text()), Placement: r.text(), lastOp: r.text(),
	}
}

// Pipelines returns the pipelines that were started in the job's current run, ordered by ID.
func (j *Jobs) Pipelines(ctx context.Context, jobID string) ([]Pipeline, error) {
	rows, err := j.query(ctx, "SELECT "+pipelineColumns+` FROM pipeline p JOIN job ON job.id = p.job_id
		AND job.run_no = p.run_no WHERE p.job_id = ? ORDER BY p.id`, jobID)
	var out []Pipeline
	for _, r := range rows {
		out = append(out, scanPipeline(r))
	}
	return out, err
}

// findPipeline reads the row, whichever run it belongs to.
func (j *Jobs) findPipeline(ctx context.Context, jobID string, id int64) (Pipeline, bool, error) {
	rows, err := j.query(ctx, "SELECT "+pipelineColumns+" FROM pipeline p WHERE job_id = ? AND id = ?", jobID, id)
	if err != nil || len(rows) == 0 {
		return Pipeline{}, false, err
	}
	return scanPipeline(rows[0]), true, nil
}

// StartAttempt records the intent to start or restart a pipeline and assigns the number of the new
// attempt. From then on, reports of earlier attempts are ignored and their pending checkpoint is
// aborted. The status starts as CREATED.
func (j *Jobs) StartAttempt(ctx context.Context, jobID string, id int64) (Pipeline, error) {
	return j.startAttempt(ctx, jobID, id, nil, "", 0)
}

// PlaceAttempt is StartAttempt that also records the node of each task, as JSON, and how long the
// attempt may take until it runs. after is the attempt on which the placement is based, 0 if there
// is none in this run. If another one has replaced it, PlaceAttempt returns ErrConflict: that may
// have been an earlier write of the same master whose response was lost.
func (j *Jobs) PlaceAttempt(ctx context.Context, jobID string, id, after int64, placement string, allowed time.Duration) (Pipeline, error) {
	return j.startAttempt(ctx, jobID, id, &after, placement, allowed)
}

// settling begins the placement of an attempt that only cleans up after a failed or canceled pipeline. It is not a restart.
const settling = `{"settle":`

func (j *Jobs) startAttempt(ctx context.Context, jobID string, id int64, after *int64, placement string, allowed time.Duration) (Pipeline, error) {
	op := j.newOp()
	return guarded(ctx, j, fmt.Sprintf("start pipeline %d of job %s", id, jobID), op, func(ctx context.Context) (d decision[Pipeline], err error) {
		job, err := j.mustFind(ctx, jobID)
		if err != nil {
			return d, err
		}
		if job.Status.Ended() {
			return d, fmt.Errorf("%w: job %s has ended %s", ErrConflict, jobID, job.Status)
		}
		old, found, err := j.findPipeline(ctx, jobID, id)
		if err != nil {
			return d, err
		}
		present := old.Attempt
		if old.RunNo != job.RunNo {
			present = 0
		}
		if after != nil && *after != present {
			return d, fmt.Errorf("%w: attempt %d of pipeline %d has replaced attempt %d", ErrConflict, present, id, *after)
		}
		out := Pipeline{JobID: jobID, ID: id, RunNo: job.RunNo, Status: PipelineCreated, Attempt: max(old.Attempt, job.Attempt) + 1,
			LastCheckpoint: old.LastCheckpoint, Placement: placement, Allowed: allowed}
		if found && old.RunNo == job.RunNo {
			out.Restores, out.Started = old.Restores+1, old.Started
			if strings.HasPrefix(placement, settling) {
				out.Restores = old.Restores
				out.Error = old.Error
				out.Permanent = old.Permanent
			}
		}
		batch := append(notEnded(jobID), db.Guard("(SELECT run_no FROM job WHERE id = ?) = ?", jobID, job.RunNo)...)
		batch = append(batch, db.Guard("COALESCE((SELECT attempt FROM pipeline WHERE job_id = ? AND id = ?), 0) = ?",
			jobID, id, old.Attempt)...)
		d.result = out
		d.statements = append(batch,
			db.S(`INSERT INTO pipeline(job_id, id, run_no, status, allowed_ms, restores, attempt, last_checkpoint, start_ms, finish_ms,
				error, placement, epoch, op_id) VALUES (?, ?, ?, ?, ?, ?, ?, 0, ?, NULL, '', ?, ?, ?)
				ON CONFLICT (job_id, id) DO UPDATE SET run_no = excluded.run_no, status = excluded.status, allowed_ms = excluded.allowed_ms,
				restores = excluded.restores, attempt = excluded.attempt, start_ms = excluded.start_ms, finish_ms = NULL,
				error = ?, permanent = ?, final_kind = '', placement = excluded.placement, epoch = excluded.epoch, op_id = excluded.op_id`,
				jobID, id, job.RunNo, string(out.Status), allowed.Milliseconds(), out.Restores, out.Attempt, ms(out.Started), placement, j.epoch, op, out.Error, out.Permanent),
			db.S(`UPDATE checkpoint SET status = 'ABORTED', error = 'the pipeline was started again'
				WHERE job_id = ? AND pipeline_id = ? AND status = 'PENDING'`, jobID, id))
		return d, nil
	})
}

// SavePipeline records the status, its allowed time and the error of the pipeline's current
// attempt, p.Attempt. It returns ErrConflict if another attempt has replaced it or it has already
// ended; saving the same end twice is not an error. It sets the times of the first RUNNING and of
// the end. reasons tells why the attempt ended early, if it did; each is recorded as an event.
func (j *Jobs) SavePipeline(ctx context.Context, p Pipeline, reasons ...FailureReason) (Pipeline, error) {
	p.Error = storable(p.Error)
	op := j.newOp()
	return guarded(ctx, j, fmt.Sprintf("save pipeline %d of job %s", p.ID, p.JobID), op, func(ctx context.Context) (d decision[Pipeline], err error) {
		old, found, err := j.findPipeline(ctx, p.JobID, p.ID)
		d.result = old
		switch {
		case err != nil:
			return d, err
		case !found:
			return d, fmt.Errorf("pipeline %d of job %s: %w", p.ID, p.JobID, ErrNotFound)
		case old.Attempt != p.Attempt:
			return d, fmt.Errorf("%w: attempt %d of pipeline %d has replaced attempt %d", ErrConflict, old.Attempt, p.ID, p.Attempt)
		case old.Status == p.Status && old.Error == p.Error && old.Allowed == p.Allowed:
			return d, nil
		case old.Status.Ended():
			return d, fmt.Errorf("%w: attempt %d of pipeline %d has ended %s", ErrConflict, p.Attempt, p.ID, old.Status)
		}
		d.result.Status = p.Status
		d.result.Error = p.Error
		d.result.Allowed = p.Allowed
		d.result.Permanent = p.Permanent
		d.result.FinalKind = p.FinalKind
		if p.Status == PipelineRunning && d.result.Started.IsZero() {
			d.result.Started = j.now()
		}
		if p.Status.Ended() {
			d.result.Finished = j.now()
		}
		d.statements = append(db.Guard("(SELECT op_id FROM pipeline WHERE job_id = ? AND id = ?) = ?", p.JobID, p.ID, old.lastOp),
			db.S(`UPDATE pipeline SET status = ?, allowed_ms = ?, error = ?, permanent = ?, final_kind = ?, start_ms = ?, finish_ms = ?,
				epoch = ?, op_id = ? WHERE job_id = ? AND id = ?`,
				string(p.Status), p.Allowed.Milliseconds(), p.Error, p.Permanent, string(p.FinalKind), ms(d.result.Started), ms(d.result.Finished), j.epoch, op, p.JobID, p.ID))
		for _, f := range reasons {
			d.statements = append(d.statements, j.failureEvent(p, f))
		}
		d.statements, err = j.withParts(ctx, d.statements, messageOf(p.Error, p.Failure).keep("pipeline", "job_id = ? AND id = ?", p.JobID, p.ID))
		return d, err
	})
}

func notEnded(jobID string) []db.Statement {
	return db.Guard("(SELECT status NOT IN ('FAILED', 'SAVEPOINT_DONE', 'CANCELED', 'FINISHED') FROM job WHERE id = ?)", jobID)
}
