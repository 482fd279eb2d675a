package state

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"seikan/db"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/secret"
)

// TableState says how the target of a source's table relates to that table. The values are those of plugin.TableState.
type TableState string

// The states of a table.
const (
	TableWaiting   TableState = "waiting"
	TableCopying   TableState = "copying"
	TableFollowing TableState = "following"
	TableDone      TableState = "done"
	TableOutOfSync TableState = "out_of_sync"
	TableFailed    TableState = "failed"
)

// TableStates are all states of a table.
var TableStates = []TableState{TableWaiting, TableCopying, TableFollowing, TableDone, TableOutOfSync, TableFailed}

// NeedsResync reports whether the target may differ from the table until it is copied again.
func (s TableState) NeedsResync() bool { return s == TableOutOfSync || s == TableFailed }

// Table is a table of a pipeline's source. See plugin.TableStatus.
type Table struct {
	Pipeline    int64         `json:"pipeline"`
	Name        string        `json:"table"`
	State       TableState    `json:"state"`
	Since       time.Time     `json:"since"` // when it got its state
	Reason      string        `json:"reason,omitempty"`
	ReasonParts advice.Packed `json:"reason_parts,omitempty" jsonschema:"-"` // stored in its event; see ExplainTables
	Prunes      []string      `json:"prunes,omitempty"`                      // target tables from which a resync can delete the rows that the source does not have
	NoResync    string        `json:"no_resync,omitempty"`                   // why it cannot be resynced
	// ResyncRequested indicates that State does not reflect a requested resync yet.
	ResyncRequested bool `json:"resync_requested,omitempty"`

	resyncing bool // it waits or is copied, and not for the first time
}

// The kinds of the events of a table. Message has its name and the reason, and Detail a TableDetail as JSON.
const (
	TableOutOfSyncKind = "TABLE_OUT_OF_SYNC"
	TableFailedKind    = "TABLE_FAILED"
	TableResyncKind    = "TABLE_RESYNC_STARTED"
	TableInSyncKind    = "TABLE_IN_SYNC" // again
)

// TableDetail is the detail of an event of a table.
type TableDetail struct {
	Pipeline int64         `json:"pipeline"`
	Table    string        `json:"table"`
	Reason   string        `json:"reason,omitempty"`
	Parts    advice.Packed `json:"parts,omitempty"` // of Reason
}

// ExplainTables sets ReasonParts of the tables whose reasons have an event.
func (j *Jobs) ExplainTables(ctx context.Context, jobID string, tables []Table) error {
	rows, err := j.query(ctx, "SELECT detail FROM event WHERE job_id = ? AND kind IN (?, ?) ORDER BY id",
		jobID, TableOutOfSyncKind, TableFailedKind)
	byReason := map[string]advice.Packed{}
	for _, r := range rows {
		var d TableDetail
		r.decode(&d)
		byReason[d.Reason] = d.Parts
	}
	for i, t := range tables {
		tables[i].ReasonParts = byReason[t.Reason]
	}
	return err
}

// reportedTables returns the tables as the sources have reported them.
func (j *Jobs) reportedTables(ctx context.Context, jobID string) ([]Table, error) {
	rows, err := j.query(ctx, `SELECT pipeline_id, name, state, since_ms, reason, no_resync, resyncing, (job_id, pipeline_id, name) IN
		(SELECT job_id, pipeline_id, name FROM table_request WHERE job_id = ? AND failure = ''), prunes
		FROM source_table WHERE job_id = ? ORDER BY name, pipeline_id`, jobID, jobID)
	var out []Table
	for _, r := range rows {
		t := Table{Pipeline: r.number(), Name: r.text(), State: TableState(r.text()), Since: r.time(), Reason: r.text(), NoResync: r.text(),
			resyncing: r.number() != 0, ResyncRequested: r.number() != 0}
		if err := json.Unmarshal([]byte(r.text()), &t.Prunes); err != nil {
			return nil, fmt.Errorf("read table %s of job %s: %w", t.Name, jobID, err)
		}
		out = append(out, t)
	}
	return out, err
}

// TableCounts is how many tables of a job have each state.
type TableCounts map[TableState]int

// DeferredTables is no state. In TableCounts, it counts those of the waiting tables that are only copied at a cutover.
const DeferredTables TableState = "deferred"

// Copying returns the number of tables that are being copied, or are about to be.
func (c TableCounts) Copying() int { return c[TableWaiting] - c[DeferredTables] + c[TableCopying] }

// CountTables counts the tables of the jobs that have not ended, by job. Jobs without tables are left out.
func (j *Jobs) CountTables(ctx context.Context) (map[string]TableCounts, error) {
	live, args := Live().where()
	// CROSS JOIN keeps SQLite from walking the tables of all jobs that have ended.
	rows, err := j.query(ctx, `SELECT job.id, t.state, count(*), sum(t.reason <> '')
		FROM job CROSS JOIN source_table t ON t.job_id = job.id WHERE job.`+live+" GROUP BY 1, 2", args...)
	out := map[string]TableCounts{}
	for _, r := range rows {
		id, state := r.text(), TableState(r.text())
		if out[id] == nil {
			out[id] = TableCounts{}
		}
		out[id][state] = int(r.number())
		if withReason := int(r.number()); state == TableWaiting && withReason > 0 {
			out[id][DeferredTables] = withReason
		}
	}
	if len(out) > 0 {
		err = j.countDifferences(ctx, out)
	}
	return out, err
}

// SaveTables replaces the tables of a pipeline, records the events of their changes, and deletes the pipeline's requests up to the number
// handled. It writes only what has changed. It returns ErrConflict if attempt is no longer the pipeline's current one.
func (j *Jobs) SaveTables(ctx context.Context, jobID string, pipeline, attempt int64, tables []Table, handled int64) error {
	return j.do(ctx, fmt.Sprintf("save the tables of pipeline %d of job %s", pipeline, jobID), func() ([]db.Statement, error) {
		guard, err := j.currentAttempt(ctx, jobID, pipeline, attempt)
		if err != nil {
			return nil, err
		}
		out, err := j.handledRequests(ctx, jobID, pipeline, handled)
		if err != nil {
			return nil, err
		}
		note, err := j.noteTableReport(ctx, jobID, pipeline, attempt)
		if err != nil {
			return nil, err
		}
		out = append(out, note...)
		stored, err := j.reportedTables(ctx, jobID)
		if err != nil {
			return nil, err
		}
		old := map[string]Table{}
		for _, t := range stored {
			if t.Pipeline == pipeline {
				old[t.Name] = t
			}
		}
		var parts []db.Statement
		for _, t := range tables {
			t.Pipeline = pipeline
			t.Reason = storable(t.Reason)
			t.ReasonParts = advice.Pack(t.ReasonParts.In(t.Reason))
			t.NoResync = secret.Mask(t.NoResync)
			if change := j.tableChange(jobID, old[t.Name], t); change != nil {
				out = append(out, change...)
				reason := messageOf(t.Reason, &Failure{Parts: t.ReasonParts})
				parts = append(parts, reason.keep("source_table", "job_id = ? AND pipeline_id = ? AND name = ?", jobID, pipeline, t.Name)...)
			}
			delete(old, t.Name)
		}
		for _, name := range slices.Sorted(maps.Keys(old)) {
			out = append(out, db.S("DELETE FROM source_table WHERE job_id = ? AND pipeline_id = ? AND name = ?", jobID, pipeline, name))
		}
		if len(out) == 0 {
			return nil, nil
		}
		return j.withParts(ctx, append(guard, out...), parts)
	})
}

// currentAttempt returns the guard that attempt is the pipeline's current one, or ErrConflict.
func (j *Jobs) currentAttempt(ctx context.Context, jobID string, pipeline, attempt int64) ([]db.Statement, error) {
	p, _, err := j.findPipeline(ctx, jobID, pipeline)
	if err == nil && p.Attempt != attempt {
		err = fmt.Errorf("%w: attempt %d of pipeline %d has replaced attempt %d", ErrConflict, p.Attempt, pipeline, attempt)
	}
	return db.Guard("(SELECT attempt FROM pipeline WHERE job_id = ? AND id = ?) = ?", jobID, pipeline, attempt), err
}

// tableChange returns the statements that replace old, which is zero for a new table, by t.
func (j *Jobs) tableChange(jobID string, old, t Table) []db.Statement {
	if old.Name != "" && old.State == t.State && old.Reason == t.Reason && old.NoResync == t.NoResync && slices.Equal(old.Prunes, t.Prunes) {
		return nil
	}
	t.Since = old.Since
	if old.State != t.State {
		t.Since = j.now()
	}
	var kind string
	t.resyncing, kind = tableTransition(old, t)
	out := []db.Statement{db.S(`INSERT OR REPLACE INTO source_table(job_id, pipeline_id, name, state, reason, prunes, no_resync, resyncing, since_ms)
		VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)`, jobID, t.Pipeline, t.Name, string(t.State), t.Reason, detailOf(t.Prunes), t.NoResync, t.resyncing, t.Since.UnixMilli())}
	if kind == "" {
		return out
	}
	message := t.Name
	if t.Reason != "" {
		message += ": " + t.Reason
	}
	return append(out, j.event(jobID, kind, message, detailOf(TableDetail{t.Pipeline, t.Name, t.Reason, t.ReasonParts})))
}

// tableTransition reports whether a table is being resynced after a change from old to t, and the kind of the change's event, if it has one.
func tableTransition(old, t Table) (resyncing bool, kind string) {
	copies := func(s TableState) bool { return s == TableWaiting || s == TableCopying }
	resyncing = copies(t.State) && (old.resyncing || (old.State != "" && !copies(old.State)))
	hasNewParts := t.Reason != old.Reason && t.ReasonParts.In(t.Reason).IsAboutRows() // nodes of 0.4.0 find them only in an event
	switch {
	case resyncing && !old.resyncing:
		kind = TableResyncKind
	case copies(t.State), t.State == old.State && !hasNewParts:
	case t.State == TableOutOfSync:
		kind = TableOutOfSyncKind
	case t.State == TableFailed:
		kind = TableFailedKind
	case old.resyncing || old.State.NeedsResync():
		kind = TableInSyncKind
	}
	return resyncing, kind
}
