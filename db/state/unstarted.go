package state

import (
	"context"

	"seikan/db"
)

// keptUnstarted is how many jobs RecordUnstarted keeps for a name. Without a limit, a command that keeps failing would push the
// last real run out of the history.
const keptUnstarted = 20

// RecordUnstarted adds a failed job for a command that could not start its job. The name gets a suffix, so that no release takes
// the record for a run of that job.
func (j *Jobs) RecordUnstarted(ctx context.Context, s Submit, cause string) error {
	s.Name += " (not started)"
	if _, err := j.CreateJob(ctx, s, j.newID()); err != nil {
		return err
	}
	for _, status := range []Status{Failing, Failed} {
		if _, err := j.Move(ctx, s.ID, Move{To: status, Error: cause}); err != nil {
			return err
		}
	}
	const prune = `DELETE FROM job WHERE id IN (SELECT id FROM job WHERE name = ? AND text = ? AND finish_ms IS NOT NULL
		ORDER BY submit_ms DESC, id DESC LIMIT -1 OFFSET ?)`
	return j.do(ctx, "delete old jobs that have not started", func() ([]db.Statement, error) {
		return []db.Statement{db.S(prune, s.Name, s.Text, int64(keptUnstarted))}, nil
	})
}
