package state

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"

	"seikan/db"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/secret"
)

// CleanupKind says what a Cleanup deletes.
type CleanupKind string

// The kinds of cleanups. A change of a job requests the first two, and its removal leaves the others.
const (
	CleanupColumn    CleanupKind = "column"
	CleanupTable     CleanupKind = "table"
	CleanupSlot      CleanupKind = "replication_slot"
	CleanupWorkTable CleanupKind = "work_tables"
)

// CleanupStatus says why a Cleanup is not done.
type CleanupStatus string

// The statuses of a cleanup.
const (
	CleanupWaiting  CleanupStatus = "waiting"  // its time has not come
	CleanupRetrying CleanupStatus = "retrying" // it has failed, and is tried again
	CleanupStopped  CleanupStatus = "stopped"  // it is left to the user
)

// Cleanup is something that the master has yet to delete in another system for a saved job.
type Cleanup struct {
	ID          string        `json:"id"`
	Job         string        `json:"job"` // name of the saved job, which may have been removed
	Kind        CleanupKind   `json:"kind"`
	Name        string        `json:"name"`                // of what is deleted, with its kind and system
	Statement   string        `json:"statement,omitempty"` // does the cleanup by hand
	RequestedBy Actor         `json:"-"`
	CreatedMS   int64         `json:"created_ms"`
	Status      CleanupStatus `json:"status"`
	Problem     string        `json:"problem,omitempty"` // of the last attempt
	Attempts    int64         `json:"attempts"`          // that have failed
	NextMS      int64         `json:"next_attempt_ms,omitempty"`
	// ProblemParts is stored in Detail, where earlier releases ignore it.
	ProblemParts advice.Packed `json:"-"`
	// Begun indicates that the system may have received the deletion.
	Begun bool `json:"-"`
	// Detail is JSON that depends on Kind.
	Detail string `json:"-"`
	// File is the job file, with sealed secrets, that leads to the system. Only a new cleanup has it; see CleanupFile.
	File Source `json:"-"`

	digest   string // of File
	revision int64  // of the row
}

// IsIssue reports whether the cleanup needs attention.
func (c Cleanup) IsIssue() bool { return c.Status != CleanupWaiting }

const cleanupColumns = `id, job_name, kind, name, statement, detail, file, created_ms, status, problem, attempts, next_ms, begun,
	revision, requested_by`

func scanCleanup(r *row) Cleanup {
	c := Cleanup{ID: r.text(), Job: r.text(), Kind: CleanupKind(r.text()), Name: r.text(), Statement: r.text(), Detail: r.text(),
		digest: r.text(), CreatedMS: r.number(), Status: CleanupStatus(r.text()), Problem: r.text(), Attempts: r.number(),
		NextMS: r.number(), Begun: r.number() != 0, revision: r.number()}
	r.decode(&c.RequestedBy)
	var detail struct {
		Parts advice.Packed `json:"problem_parts"`
	}
	if json.Unmarshal([]byte(c.Detail), &detail) == nil {
		c.ProblemParts = detail.Parts
	}
	return c
}

// Cleanups returns the cleanups that are not done, the oldest first.
func (j *Jobs) Cleanups(ctx context.Context) ([]Cleanup, error) {
	return list(ctx, j, scanCleanup, "SELECT "+cleanupColumns+" FROM cleanup ORDER BY created_ms, id")
}

// CleanupFile returns the File with which a cleanup was stored.
func (j *Jobs) CleanupFile(ctx context.Context, c Cleanup) (Source, error) {
	rows, err := j.query(ctx, "SELECT text, text_format FROM cleanup_file WHERE digest = ?", c.digest)
	if err != nil {
		return Source{}, err
	}
	if len(rows) == 0 {
		return Source{}, fmt.Errorf("the job file of cleanup %s: %w", c.ID, ErrNotFound)
	}
	return Source{Text: rows[0].text(), Format: rows[0].text()}, nil
}

// addCleanups returns the statements that store new cleanups, which the actor of ctx has requested.
func (j *Jobs) addCleanups(ctx context.Context, cleanups []Cleanup) (out []db.Statement) {
	by, _ := ActorOf(ctx)
	digests := map[Source]string{}
	for _, c := range cleanups {
		if digests[c.File] == "" {
			digests[c.File] = fmt.Sprintf("%x", sha256.Sum256([]byte(c.File.Text)))
			out = append(out, db.S("INSERT OR IGNORE INTO cleanup_file(digest, text, text_format) VALUES (?, ?, ?)",
				digests[c.File], c.File.Text, c.File.Format))
		}
		c.Name = secret.Mask(c.Name)
		c.RequestedBy = by
		out = append(out, j.auditOfCleanup(CleanupRequested, c),
			db.S("INSERT INTO cleanup("+cleanupColumns+") VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, 0, 1, ?)",
				c.ID, c.Job, string(c.Kind), c.Name, secret.Mask(c.Statement), c.Detail, digests[c.File], ms(j.now()),
				string(c.Status), storable(c.Problem), c.Attempts, c.NextMS, detailOf(by)))
	}
	return out
}

func (j *Jobs) auditOfCleanup(action string, c Cleanup) db.Statement {
	return j.audit(action, "", AuditDetail{Actor: c.RequestedBy, Schedule: c.Job, Data: c.Name})
}

// cleanupUnchanged returns the guard that a cleanup is as it was read, or ErrConflict.
func (j *Jobs) cleanupUnchanged(ctx context.Context, c Cleanup) ([]db.Statement, error) {
	const same = "SELECT 1 FROM cleanup WHERE id = ? AND revision = ?"
	rows, err := j.query(ctx, same, c.ID, c.revision)
	if err == nil && len(rows) == 0 {
		err = fmt.Errorf("%w: the cleanup has changed", ErrConflict)
	}
	return db.Guard("EXISTS ("+same+")", c.ID, c.revision), err
}

// CheckCleanup returns ErrConflict if a cleanup has changed or ended since it was read.
func (j *Jobs) CheckCleanup(ctx context.Context, c Cleanup) error {
	_, err := j.cleanupUnchanged(ctx, c)
	return err
}

// UpdateCleanup stores Status, Problem with its parts, Attempts, NextMS and Begun. It returns ErrConflict if the cleanup has
// changed or ended since it was read.
func (j *Jobs) UpdateCleanup(ctx context.Context, c *Cleanup) error {
	parts := string(c.ProblemParts)
	err := j.do(ctx, "update cleanup "+c.ID, func() ([]db.Statement, error) {
		guard, err := j.cleanupUnchanged(ctx, *c)
		return append(guard, db.S(`UPDATE cleanup SET status = ?, problem = ?, attempts = ?, next_ms = ?, begun = ?,
			detail = iif(? <> '' AND json_valid(detail), json_set(detail, '$.problem_parts', ?), detail),
			revision = revision + 1 WHERE id = ?`,
			string(c.Status), storable(c.Problem), c.Attempts, c.NextMS, c.Begun, parts, parts, c.ID)), err
	})
	if err == nil {
		c.revision++
	}
	return err
}

// EndCleanup deletes a cleanup, and audits that as CleanupDone, CleanupCanceled or CleanupDismissed. The event names the actor of
// ctx, or else whoever has requested the cleanup. A cleanup that was dismissed while it was carried out is audited, too.
func (j *Jobs) EndCleanup(ctx context.Context, c Cleanup, action string) error {
	if by, known := ActorOf(ctx); known {
		c.RequestedBy = by
	}
	return j.do(ctx, "end cleanup "+c.ID, func() ([]db.Statement, error) { return j.endCleanups(action, c), nil })
}

func (j *Jobs) endCleanups(action string, cleanups ...Cleanup) (out []db.Statement) {
	for _, c := range cleanups {
		out = append(out, db.S("DELETE FROM cleanup WHERE id = ?", c.ID), j.auditOfCleanup(action, c))
	}
	if len(out) == 0 {
		return nil
	}
	return append(out, db.S("DELETE FROM cleanup_file WHERE digest NOT IN (SELECT file FROM cleanup)"))
}

// Deletions returns the cleanups that changes of a saved job have requested.
func (j *Jobs) Deletions(ctx context.Context, job string) ([]Cleanup, error) {
	const query = "SELECT " + cleanupColumns + " FROM cleanup WHERE job_name = ? AND kind IN (?, ?) ORDER BY created_ms, id"
	return list(ctx, j, scanCleanup, query, job, string(CleanupColumn), string(CleanupTable))
}

// noteTableReport returns the statement which records that an attempt has stored the tables of its pipeline, unless that is known.
func (j *Jobs) noteTableReport(ctx context.Context, jobID string, pipeline, attempt int64) ([]db.Statement, error) {
	reported, err := j.TablesReported(ctx, jobID, pipeline, attempt)
	if err != nil || reported {
		return nil, err
	}
	const note = "INSERT OR REPLACE INTO table_report(job_id, pipeline_id, attempt) VALUES (?, ?, ?)"
	return []db.Statement{db.S(note, jobID, pipeline, attempt)}, nil
}

// TablesReported reports whether the stored tables of a pipeline are those of an attempt, and not left from an earlier one.
func (j *Jobs) TablesReported(ctx context.Context, jobID string, pipeline, attempt int64) (bool, error) {
	const query = "SELECT 1 FROM table_report WHERE job_id = ? AND pipeline_id = ? AND attempt = ?"
	rows, err := j.query(ctx, query, jobID, pipeline, attempt)
	return len(rows) > 0, err
}
