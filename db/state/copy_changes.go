package state

import (
	"context"
	"fmt"
)

// LiveIDs returns the IDs of the jobs that have not ended.
func (j *Jobs) LiveIDs(ctx context.Context) ([]string, error) {
	live, args := Live().where()
	return j.jobIDsOf(ctx, "SELECT id FROM job WHERE "+live, args...)
}

// CheckpointedAfter returns the IDs of the jobs to which a write after the number seq (see Changes) has added a checkpoint. It knows
// only the last keptOps writes, and its cost does not depend on the other jobs.
func (j *Jobs) CheckpointedAfter(ctx context.Context, seq int64) ([]string, error) {
	// The op_id of a checkpoint is the ID of its operation, or that ID with a hyphen and a number. The period follows the hyphen.
	return j.jobIDsOf(ctx, `SELECT DISTINCT c.job_id FROM op CROSS JOIN checkpoint c ON c.op_id >= op.id AND c.op_id < op.id || '.'
		WHERE op.seq > ?`, seq)
}

func (j *Jobs) jobIDsOf(ctx context.Context, query string, args ...any) ([]string, error) {
	rows, err := j.query(ctx, query, args...)
	if err != nil {
		return nil, fmt.Errorf("list jobs: %w", err)
	}
	ids := make([]string, len(rows))
	for i, r := range rows {
		ids[i] = r.text()
	}
	return ids, nil
}

// RecordVersions returns, for each of the jobs that exists, a text that changes with its row and those of its pipelines.
func (j *Jobs) RecordVersions(ctx context.Context, ids []string) (map[string]string, error) {
	rows, err := j.query(ctx, `SELECT job.id, concat(version, ' ',
		(SELECT group_concat(p.op_id) FROM pipeline p WHERE p.job_id = job.id AND p.run_no = job.run_no))
		FROM json_each(?) CROSS JOIN job ON job.id = value`, detailOf(append([]string{}, ids...)))
	if err != nil {
		return nil, fmt.Errorf("read the versions of jobs: %w", err)
	}
	versions := make(map[string]string, len(rows))
	for _, r := range rows {
		id := r.text()
		versions[id] = r.text()
	}
	return versions, nil
}
