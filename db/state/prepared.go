package state

import (
	"context"
	"crypto/sha256"
	"fmt"

	"seikan/db"
)

// AddPrepared records definitions of tables with which a pipeline prepares its targets. Equal definitions are recorded once.
func (j *Jobs) AddPrepared(ctx context.Context, jobID string, pipeline int64, definitions []byte) error {
	return j.changePrepared(ctx, jobID, db.S("INSERT INTO prepared_tables(job_id, pipeline_id, digest, definitions) VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING",
		jobID, pipeline, preparedDigest(definitions), definitions))
}

// RemovePrepared undoes AddPrepared.
func (j *Jobs) RemovePrepared(ctx context.Context, jobID string, pipeline int64, definitions []byte) error {
	return j.changePrepared(ctx, jobID, db.S("DELETE FROM prepared_tables WHERE job_id = ? AND pipeline_id = ? AND digest = ?",
		jobID, pipeline, preparedDigest(definitions)))
}

// Prepared returns what AddPrepared has recorded for a pipeline, oldest first.
func (j *Jobs) Prepared(ctx context.Context, jobID string, pipeline int64) ([][]byte, error) {
	return list(ctx, j, (*row).blob, "SELECT definitions FROM prepared_tables WHERE job_id = ? AND pipeline_id = ? ORDER BY rowid", jobID, pipeline)
}

func (j *Jobs) changePrepared(ctx context.Context, jobID string, statement db.Statement) error {
	return j.do(ctx, "record the prepared tables of job "+jobID, func() ([]db.Statement, error) {
		if _, err := j.mustFind(ctx, jobID); err != nil {
			return nil, err
		}
		return []db.Statement{statement}, nil
	})
}

func preparedDigest(definitions []byte) string {
	return fmt.Sprintf("%.16x", sha256.Sum256(definitions))
}
