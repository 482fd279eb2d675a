package state

import (
	"context"
	"time"

	"seikan/db"
)

// AuditPage is the next part of the audit log for a target.
type AuditPage struct {
	Events []Event // audit events, oldest first
	// After and Until are the IDs of the events of all kinds that the page covers: After < ID <= Until.
	After, Until int64
	// Expired means that the page covers events that have left the state. It has no Events then.
	Expired bool
	More    bool // there may be further events after Until
}

// NextAuditPage returns up to limit audit events after a target's cursor. A new target begins with the oldest event of the state.
func (j *Jobs) NextAuditPage(ctx context.Context, target string, limit int) (AuditPage, error) {
	rows, err := j.query(ctx, `SELECT COALESCE((SELECT event_id FROM audit_cursor WHERE target = ?), (SELECT min(id) - 1 FROM event), 0),
		COALESCE((SELECT max(id) FROM event), 0)`, target)
	if err != nil {
		return AuditPage{}, err
	}
	page := AuditPage{After: rows[0].number(), Until: rows[0].number()}
	if page.Until <= page.After {
		return page, nil
	}
	rows, err = j.query(ctx, "SELECT "+eventColumns+" FROM event WHERE id > ? AND id <= ? AND kind = ? ORDER BY id LIMIT ?",
		page.After, page.Until, AuditKind, int64(limit))
	if err != nil {
		return AuditPage{}, err
	}
	first, err := j.FirstEvent(ctx) // after the events, because retention may delete some meanwhile
	if err != nil {
		return AuditPage{}, err
	}
	if first > page.After+1 {
		return AuditPage{After: page.After, Until: first - 1, Expired: true, More: true}, nil
	}
	page.Events = scanEvents(rows)
	if len(page.Events) == limit {
		page.Until, page.More = page.Events[limit-1].ID, true
	}
	return page, nil
}

// AdvanceAudit records that a target has all audit events up to an ID, and clears its problem.
func (j *Jobs) AdvanceAudit(ctx context.Context, target string, id int64) error {
	return j.do(ctx, "record the delivery of audit events", func() ([]db.Statement, error) {
		return []db.Statement{db.S(`INSERT INTO audit_cursor(target, event_id, problem) VALUES (?, ?, '')
			ON CONFLICT (target) DO UPDATE SET event_id = max(event_id, excluded.event_id), problem = '', failing_ms = NULL`, target, id)}, nil
	})
}

// FailAudit records why the audit events after an ID cannot be delivered to a target.
func (j *Jobs) FailAudit(ctx context.Context, target string, after int64, problem string) error {
	return j.do(ctx, "record a failed delivery of audit events", func() ([]db.Statement, error) {
		return []db.Statement{db.S(`INSERT INTO audit_cursor(target, event_id, problem, failing_ms) VALUES (?, ?, ?, ?)
			ON CONFLICT (target) DO UPDATE SET problem = excluded.problem, failing_ms = COALESCE(failing_ms, excluded.failing_ms)`,
			target, after, storable(problem), j.now().UnixMilli())}, nil
	})
}

// AuditFailure is a target to which audit events cannot be delivered.
type AuditFailure struct {
	Target, Problem string
	Since           time.Time
	After           int64 // the ID up to which it has the events
}

// AuditFailures lists the targets whose last delivery has failed.
func (j *Jobs) AuditFailures(ctx context.Context) ([]AuditFailure, error) {
	rows, err := j.query(ctx, "SELECT target, problem, failing_ms, event_id FROM audit_cursor WHERE failing_ms IS NOT NULL ORDER BY target")
	var out []AuditFailure
	for _, r := range rows {
		out = append(out, AuditFailure{Target: r.text(), Problem: r.text(), Since: r.time(), After: r.number()})
	}
	return out, err
}
