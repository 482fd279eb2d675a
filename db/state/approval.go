package state

import (
	"context"

	"seikan/db"
	"seikan/engine/foundation/keyring"
)

// Approval returns Submit.Approval of a job's newest run. It is empty if there is none, or no such job.
func (j *Jobs) Approval(ctx context.Context, jobID string) (string, error) {
	rows, err := j.query(ctx, "SELECT approval FROM job WHERE id = ?", jobID)
	if err != nil || len(rows) == 0 {
		return "", err
	}
	return rows[0].text(), nil
}

// keepApproval returns the statements that store the approval of a run. It must come before those that change the job's text:
// a job that is restored with its stored text keeps its approval, because the previous run may have ended before acting on it.
func (j *Jobs) keepApproval(ctx context.Context, s Submit) []db.Statement {
	rows, _ := j.query(db.Stale(ctx), "SELECT text FROM job WHERE id = ? AND approval <> ''", s.ID) // without it, the texts must be equal
	if len(rows) > 0 {
		if stored := rows[0].text(); keyring.Identity(stored) == keyring.Identity(s.Text) { // one of them may be resealed
			s.Text = stored
		}
	}
	const update = "UPDATE job SET approval = ? WHERE id = ? AND (? <> '' OR text <> ?)"
	return []db.Statement{db.S(update, s.Approval, s.ID, s.Approval, s.Text)}
}
