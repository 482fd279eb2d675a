package state

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"seikan/db"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/schemachange"
)

// TableRequest asks the source of a pipeline to copy a table again, or to stop it. See plugin.TableRequest.
type TableRequest struct {
	Number  int64
	Table   string
	Prune   bool
	Failure string
	Change  RequestChange
	// A request with a Decision is about the SchemaChange with that ID.
	Decision     schemachange.Decision
	SchemaChange string
	attempt      int64 // that ended with Failure
}

// TableRequests returns the requests for a pipeline that no checkpoint is known to reflect, oldest first.
func (j *Jobs) TableRequests(ctx context.Context, jobID string, pipeline int64) ([]TableRequest, error) {
	rows, err := j.query(ctx, `SELECT number, name, prune, failure, attempt, change, '', '' FROM table_request WHERE job_id = ? AND pipeline_id = ?
		UNION ALL SELECT request, name, 0, '', 0, '', decision, change_id FROM schema_change
		WHERE owner = ? AND pipeline_id = ? AND request > 0 ORDER BY 1`, jobID, pipeline, jobID, pipeline)
	var out []TableRequest
	for _, r := range rows {
		request := TableRequest{Number: r.number(), Table: r.text(), Prune: r.number() != 0, Failure: r.text(), attempt: r.number()}
		r.decode(&request.Change)
		request.Decision = schemachange.Decision(r.text())
		request.SchemaChange = r.text()
		out = append(out, request)
	}
	return out, err
}

// handledRequests returns the statements that delete a pipeline's requests up to a number. After a restore from a backup, the number can be
// higher than any in the state; new requests must exceed it.
func (j *Jobs) handledRequests(ctx context.Context, jobID string, pipeline, handled int64) ([]db.Statement, error) {
	const those = "FROM table_request WHERE job_id = ? AND pipeline_id = ? AND number <= ?"
	rows, err := j.query(ctx, "SELECT EXISTS (SELECT 1 "+those+") OR (SELECT last_table_request FROM job WHERE id = ?) < ?", jobID, pipeline, handled, jobID, handled)
	if err != nil || rows[0].number() == 0 {
		return nil, err
	}
	return []db.Statement{db.S("DELETE "+those, jobID, pipeline, handled),
		db.S("UPDATE job SET last_table_request = max(last_table_request, ?) WHERE id = ?", handled, jobID)}, nil
}

// addRequest returns the statements that store a request under the job's next number.
func addRequest(jobID string, pipeline int64, r TableRequest) []db.Statement {
	return []db.Statement{db.S("UPDATE job SET last_table_request = last_table_request + 1 WHERE id = ?", jobID),
		db.S(`INSERT INTO table_request(job_id, number, pipeline_id, name, prune, failure, attempt)
			SELECT id, last_table_request, ?, ?, ?, ?, ? FROM job WHERE id = ?`, pipeline, r.Table, r.Prune, r.Failure, r.attempt, jobID)}
}

// ResyncTargets returns the table of a job that name means, once for each pipeline that reads it. name is its full name, or the parts after
// a dot if no other table ends in them. The error is ErrNotFound if there is no such table, and ErrConflict if it cannot be resynced.
func ResyncTargets(job Job, tables []Table, name string) ([]Table, error) {
	if job.Status == Finished || job.Status == Canceled {
		return nil, refused{ErrConflict, fmt.Sprintf("job %s has ended %s", job.ID, job.Status)}
	}
	if len(tables) == 0 {
		return nil, refused{ErrConflict, fmt.Sprintf("job %s has no tables to resync: it does not use change data capture, or its source has not started yet", job.ID)}
	}
	found := slices.DeleteFunc(slices.Clone(tables), func(t Table) bool { return t.Name != name })
	if len(found) == 0 {
		found = slices.DeleteFunc(slices.Clone(tables), func(t Table) bool { return !strings.HasSuffix(t.Name, "."+name) })
	}
	if len(found) == 0 {
		return nil, refused{ErrNotFound, fmt.Sprintf("job %s has no table %s; its tables are %s", job.ID, name, tableNames(tables))}
	}
	for _, t := range found {
		if t.Name != found[0].Name {
			return nil, refused{ErrConflict, fmt.Sprintf("%s is ambiguous; choose one of %s", name, tableNames(found))}
		}
	}
	for _, t := range found {
		if t.NoResync != "" {
			return nil, refused{ErrConflict, fmt.Sprintf("table %s cannot be resynced: %s", t.Name, t.NoResync)}
		}
	}
	return found, nil
}

// tableNames lists the first names of sorted tables.
func tableNames(tables []Table) string {
	const shown = 10
	var names []string
	for _, t := range tables {
		names = append(names, t.Name)
	}
	names = slices.Compact(names)
	if len(names) > shown {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:shown], ", "), len(names)-shown)
	}
	return strings.Join(names, ", ")
}

// Resync is a resync that has been requested.
type Resync struct {
	Table  string   `json:"table"`  // its full name
	Prunes []string `json:"prunes"` // target tables from which it deletes the rows that the source does not have
}

// RequestResync asks a job to copy a table again, see ResyncTargets. With prune, the rows that the source does not have are deleted from the
// table's Prunes. A job that is stopped begins when it is restored. The request replaces a pending resync of the same table.
func (j *Jobs) RequestResync(ctx context.Context, jobID, table string, prune bool) (Resync, error) {
	return once(ctx, j, "request a resync", j.newOp(), func() (d decision[Resync], err error) {
		job, err := j.mustFind(ctx, jobID)
		if err != nil {
			return d, err
		}
		tables, err := j.Tables(ctx, jobID)
		if err == nil {
			tables, err = ResyncTargets(job, tables, table)
		}
		if err != nil {
			return d, err
		}
		d.result = Resync{Table: tables[0].Name, Prunes: []string{}}
		// A request with a change stays, because the source must still learn what the change has left behind.
		const replace = "DELETE FROM table_request WHERE job_id = ? AND name = ? AND failure = '' AND change = ''"
		d.statements = append(db.Guard("(SELECT version FROM job WHERE id = ?) = ?", jobID, job.Version),
			db.S(replace, jobID, d.result.Table))
		for _, t := range tables {
			if prune {
				d.result.Prunes = append(d.result.Prunes, t.Prunes...)
			}
			d.statements = append(d.statements, addRequest(jobID, t.Pipeline, TableRequest{Table: t.Name, Prune: prune && len(t.Prunes) > 0})...)
		}
		by, _ := ActorOf(ctx)
		d.statements = append(d.statements, j.audit(ResyncRequested, jobID, AuditDetail{Actor: by, Table: d.result.Table, Prunes: strings.Join(d.result.Prunes, ", ")}))
		return d, nil
	})
}

// StopTable asks a pipeline to stop a table because of which an attempt has failed. Several tasks of the attempt may ask. It returns
// ErrConflict if the attempt has been replaced, or if stopping the table has not helped: an earlier attempt has asked already, or the table
// is stopped and no resync is pending.
func (j *Jobs) StopTable(ctx context.Context, jobID string, pipeline, attempt int64, table, failure string, parts advice.Packed) error {
	return j.do(ctx, "stop table "+table, func() ([]db.Statement, error) {
		guard, err := j.currentAttempt(ctx, jobID, pipeline, attempt)
		if err != nil {
			return nil, err
		}
		requests, err := j.TableRequests(ctx, jobID, pipeline)
		if err != nil {
			return nil, err
		}
		tables, err := j.Tables(ctx, jobID)
		if err != nil {
			return nil, err
		}
		stopped := slices.ContainsFunc(tables, func(t Table) bool { return t.Pipeline == pipeline && t.Name == table && t.State == TableFailed })
		for _, r := range requests {
			if r.Table == table && r.attempt == attempt {
				return nil, nil
			}
			if r.Table == table {
				stopped = r.Failure != ""
			}
		}
		if stopped {
			return nil, refused{ErrConflict, "it has failed again after it was stopped"}
		}
		guard = append(guard, db.Guard("NOT EXISTS (SELECT 1 FROM table_request WHERE job_id = ? AND pipeline_id = ? AND name = ? AND attempt = ?)", jobID, pipeline, table, attempt)...)
		out := append(guard, addRequest(jobID, pipeline, TableRequest{Table: table, Failure: storable(failure), attempt: attempt})...)
		if parts != "" {
			out = append(out, setChange(jobID, RequestChange{FailureParts: parts}))
		}
		return out, nil
	})
}
