package state

import (
	"context"

	"seikan/db"
)

// AcceptedDifference is a difference of a job's report that a user has accepted.
type AcceptedDifference struct {
	ID    string // names the difference, whatever its count
	Count int64  // as it was accepted
}

// AcceptedDifferences lists what was accepted for an owner, which is the name of a saved job, or else a job ID.
func (j *Jobs) AcceptedDifferences(ctx context.Context, owner string) ([]AcceptedDifference, error) {
	scan := func(r *row) AcceptedDifference { return AcceptedDifference{r.text(), r.number()} }
	return list(ctx, j, scan, "SELECT id, row_count FROM accepted_difference WHERE owner = ?", owner)
}

// Acceptance accepts a difference, or takes that back.
type Acceptance struct {
	AcceptedDifference
	Owner    string
	Accepted bool
	// JobID, Code and Table describe the difference in the audit log.
	JobID, Code, Table string
}

// AcceptDifference stores and audits an acceptance.
func (j *Jobs) AcceptDifference(ctx context.Context, a Acceptance) error {
	by, _ := ActorOf(ctx)
	action := DifferenceReopened
	change := db.S("DELETE FROM accepted_difference WHERE owner = ? AND id = ?", a.Owner, a.ID)
	if a.Accepted {
		action = DifferenceAccepted
		change = db.S("INSERT OR REPLACE INTO accepted_difference VALUES (?, ?, ?)", a.Owner, a.ID, a.Count)
	}
	forgetExpired := db.S(`DELETE FROM accepted_difference
		WHERE owner <> ? AND owner NOT IN (SELECT id FROM job) AND owner NOT IN (SELECT name FROM schedule)`, a.Owner)
	return j.do(ctx, "accept a difference of "+a.Owner, func() ([]db.Statement, error) {
		event := j.audit(action, a.JobID, AuditDetail{Actor: by, Data: a.Code, Table: a.Table})
		return []db.Statement{forgetExpired, change, event}, nil
	})
}
