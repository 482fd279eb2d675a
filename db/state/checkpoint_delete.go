package state

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"seikan/db"
)

// DeleteCheckpoint deletes the row after its manifest was deleted. It returns ErrUnacknowledged for
// a completed checkpoint with uncommitted data that no later manifest contains, and ErrConflict for
// a pending one, which must be aborted first. A missing row is not an error.
func (j *Jobs) DeleteCheckpoint(ctx context.Context, k Key) error {
	const may = `NOT EXISTS (SELECT 1 FROM checkpoint c WHERE job_id = ? AND pipeline_id = ? AND id = ? AND (status = 'PENDING'
		OR status = 'COMPLETED' AND commits_acknowledged = 0 AND NOT EXISTS (SELECT 1 FROM checkpoint n
		WHERE n.job_id = c.job_id AND n.pipeline_id = c.pipeline_id AND n.id > c.id AND n.status = 'COMPLETED')))`
	return j.do(ctx, "delete "+k.String(), func() ([]db.Statement, error) {
		c, err := j.Checkpoint(ctx, k)
		if errors.Is(err, ErrNotFound) {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		if c.Status == CheckpointPending {
			return nil, fmt.Errorf("%w: it is PENDING", ErrConflict)
		}
		rows, err := j.query(ctx, "SELECT "+may, k.JobID, k.PipelineID, k.ID)
		if err != nil {
			return nil, err
		}
		if rows[0].number() == 0 {
			return nil, fmt.Errorf("%w: no later checkpoint contains them", ErrUnacknowledged)
		}
		return append(db.Guard(may, k.JobID, k.PipelineID, k.ID),
			db.S("DELETE FROM checkpoint WHERE job_id = ? AND pipeline_id = ? AND id = ?", k.JobID, k.PipelineID, k.ID)), nil
	})
}

// DeleteCheckpoints deletes several rows of a pipeline in one write, after their manifests were
// deleted. It skips those that DeleteCheckpoint would refuse.
func (j *Jobs) DeleteCheckpoints(ctx context.Context, jobID string, pipelineID int64, ids []int64) error {
	if len(ids) == 0 {
		return nil
	}
	var keys values
	for _, id := range ids {
		keys = append(keys, Key{jobID, pipelineID, id}.row())
	}
	run := func(ctx context.Context, all []values) ([]outcome[struct{}], error) {
		return make([]outcome[struct{}], len(all)), j.do(ctx, "delete checkpoints", func() (out []db.Statement, _ error) {
			for some := range slices.Chunk(slices.Concat(all...), inOneQuery) {
				out = append(out, some.in(`DELETE FROM checkpoint WHERE (job_id, pipeline_id, id) IN (SELECT * FROM $v)
					AND status <> 'PENDING' AND NOT (status = 'COMPLETED' AND commits_acknowledged = 0 AND NOT EXISTS (SELECT 1 FROM checkpoint n
					WHERE n.job_id = checkpoint.job_id AND n.pipeline_id = checkpoint.pipeline_id AND n.id > checkpoint.id AND n.status = 'COMPLETED'))`))
			}
			return out, nil
		})
	}
	_, err := inBatch(ctx, j, "delete", Key{JobID: jobID, PipelineID: pipelineID}, keys, run)
	return err
}

// Surplus lists, newest first, the checkpoints of a pipeline up to newest that retention may delete: aborted ones, and completed ones
// beyond the retained number, but no savepoints. It lists none while there are fewer than retained, or while the job is stopping with a
// savepoint, because it may be on its way back to one of them.
func (j *Jobs) Surplus(ctx context.Context, newest Key, retained int) ([]Checkpoint, error) {
	return inBatch(ctx, j, "surplus", newest, newest.row(int64(retained), string(WantSavepoint)), func(ctx context.Context, all [][]any) ([]outcome[[]Checkpoint], error) {
		rows, err := values(all).query(ctx, j, `SELECT `+checkpointColumns+` FROM (SELECT *, count(*) OVER (PARTITION BY job_id, pipeline_id) AS surplus FROM (
				SELECT `+checkpointColumns+`, column4 AS retained, sum(status = 'COMPLETED') OVER (PARTITION BY job_id, pipeline_id ORDER BY id DESC) AS nth
				FROM $v CROSS JOIN checkpoint ON job_id = column1 AND pipeline_id = column2 AND id <= column3
				WHERE (SELECT desired FROM job WHERE id = column1) <> column5 AND kind <> 'savepoint' AND status <> 'PENDING'
			) WHERE status = 'ABORTED' OR nth > retained) WHERE surplus >= retained ORDER BY id DESC`)
		out := make([]outcome[[]Checkpoint], len(all))
		for _, r := range rows {
			c := scanCheckpoint(r)
			i := slices.IndexFunc(all, func(asked []any) bool { return asked[0] == c.JobID && asked[1] == c.PipelineID })
			out[i].value = append(out[i].value, c)
		}
		return out, err
	})
}

// DiscardCheckpoints makes the COMPLETED checkpoints of a job, except savepoints, ABORTED: the job
// is never restored from them again, and they can be deleted. It returns ErrConflict unless the job
// has ended with one of the given statuses; it may have been restarted.
func (j *Jobs) DiscardCheckpoints(ctx context.Context, jobID string, ended ...Status) error {
	return j.do(ctx, "discard the checkpoints of job "+jobID, func() ([]db.Statement, error) {
		job, err := j.mustFind(ctx, jobID)
		if err != nil {
			return nil, err
		}
		if !job.Status.Ended() || !slices.Contains(ended, job.Status) {
			return nil, fmt.Errorf("%w: it is %s", ErrConflict, job.Status)
		}
		const completed = "job_id = ? AND status = 'COMPLETED' AND kind <> 'savepoint'"
		rows, err := j.query(ctx, "SELECT count(*) FROM checkpoint WHERE "+completed, jobID)
		if err != nil || rows[0].number() == 0 {
			return nil, err
		}
		return append(db.Guard("(SELECT version FROM job WHERE id = ?) = ?", jobID, job.Version),
			db.S("UPDATE checkpoint SET status = 'ABORTED', error = ? WHERE "+completed, fmt.Sprintf("discarded: the job ended %s", job.Status), jobID)), nil
	})
}

// DiscardProgress makes the COMPLETED periodic checkpoints of a pipeline that follow base ABORTED. It returns ErrConflict if an
// attempt after the given one has begun, which may have restored one of them.
func (j *Jobs) DiscardProgress(ctx context.Context, base Key, attempt int64) error {
	const current = "NOT EXISTS (SELECT 1 FROM pipeline WHERE job_id = ? AND id = ? AND attempt > ?)"
	return j.do(ctx, "discard the progress of job "+base.JobID, func() ([]db.Statement, error) {
		rows, err := j.query(ctx, "SELECT "+current, base.JobID, base.PipelineID, attempt)
		if err != nil {
			return nil, err
		}
		if rows[0].number() == 0 {
			return nil, fmt.Errorf("%w: attempt %d has been replaced", ErrConflict, attempt)
		}
		discard := db.S(`UPDATE checkpoint SET status = 'ABORTED', error = 'discarded: its rows were never published'
			WHERE job_id = ? AND pipeline_id = ? AND id > ? AND status = 'COMPLETED' AND kind = 'checkpoint'`,
			base.JobID, base.PipelineID, base.ID)
		return append(db.Guard(current, base.JobID, base.PipelineID, attempt), discard), nil
	})
}

// EndedWithCheckpoints lists jobs that FINISHED or were CANCELED and still have checkpoints other
// than savepoints, which should have been deleted. It returns up to limit job IDs greater than
// after, in order. It looks only at the jobs that have ended since a time, or at all for the zero time.
func (j *Jobs) EndedWithCheckpoints(ctx context.Context, since time.Time, after string, limit int) ([]string, error) {
	rows, err := j.query(ctx, `SELECT id FROM job WHERE status IN (?, ?) AND finish_ms >= ? AND +id > ?
		AND EXISTS (SELECT 1 FROM checkpoint c WHERE c.job_id = job.id AND c.kind <> ?) ORDER BY +id LIMIT ?`,
		string(Finished), string(Canceled), since.UnixMilli(), after, string(Savepoint), int64(limit))
	var out []string
	for _, r := range rows {
		out = append(out, r.text())
	}
	return out, err
}
