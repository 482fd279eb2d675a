package state

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"seikan/db"
	"seikan/engine/foundation/schemachange"
)

// SchemaChange is a change of a source's table that has not reached its targets.
type SchemaChange struct {
	JobID    string    `json:"job_id"` // the newest run that has found it
	JobName  string    `json:"job_name"`
	Pipeline int64     `json:"pipeline"`
	Table    string    `json:"table"`
	Since    time.Time `json:"since"`
	schemachange.Change
	// Decision is empty while the change waits. An approved change is listed until it has been applied.
	Decision schemachange.Decision `json:"decision,omitempty"`

	stored storedChange
}

// storedChange has the other columns of schema_change.
type storedChange struct {
	owner      string
	change     string
	ignored    bool
	decision   schemachange.Decision
	request    int64
	unfinished map[string]int64
}

// streaming reports whether the change is one of change data capture.
func (c SchemaChange) streaming() bool { return c.stored.owner == c.JobID }

// currentChange holds for the rows c of schema_change, with their job j, that still matter. A job with change data capture may
// end for good or be started anew. A batch run that finishes without finding the change no longer follows env.schema-changes.
const currentChange = `NOT (c.owner = j.id AND j.status IN ('FINISHED', 'CANCELED'))
	AND NOT (j.status IN ('FINISHED', 'CANCELED', 'FAILED', 'SAVEPOINT_DONE') AND j.name NOT IN ('', '` + DefaultName + `') AND EXISTS (
		SELECT 1 FROM job n WHERE n.name = j.name AND n.submit_ms > j.submit_ms AND (n.status = 'FINISHED' OR c.owner = j.id)))`

func (j *Jobs) schemaChanges(ctx context.Context, where string, args ...any) ([]SchemaChange, error) {
	scan := func(r *row) SchemaChange {
		c := SchemaChange{JobID: r.text(), JobName: r.text(), Pipeline: r.number(), Table: r.text(), Since: r.time()}
		r.decode(&c.Change)
		c.stored = storedChange{owner: r.text(), change: r.text(), ignored: r.number() != 0,
			decision: schemachange.Decision(r.text()), request: r.number()}
		r.decode(&c.stored.unfinished)
		c.Decision = c.stored.decision
		if c.Decision == "" && c.stored.ignored {
			c.Decision = schemachange.Ignored
		}
		return c
	}
	return list(ctx, j, scan, `SELECT j.id, j.name, c.pipeline_id, c.name, c.since_ms, c.change, c.owner, c.change, c.ignored,
		c.decision, c.request, c.unfinished FROM schema_change c CROSS JOIN job j ON j.id = c.job_id
		WHERE `+where+" ORDER BY c.owner, c.name, c.pipeline_id", args...)
}

// SchemaChanges returns the changes of a job by table. All runs of a batch job have the same.
func (j *Jobs) SchemaChanges(ctx context.Context, jobID string) ([]SchemaChange, error) {
	job, err := j.mustFind(ctx, jobID)
	if err != nil {
		return nil, err
	}
	name, file, err := j.Identity(ctx, job)
	if err != nil {
		return nil, err
	}
	return j.schemaChanges(ctx, "c.owner IN (?, ?) AND "+currentChange, jobID, name+file)
}

// WaitingSchemaChanges is the number of a job's tables whose changes wait for a decision.
type WaitingSchemaChanges struct {
	JobID, JobName string
	Tables         int
	Since          time.Time // of the oldest change
}

// WaitingSchemaChanges lists the jobs with changes that wait for a decision.
func (j *Jobs) WaitingSchemaChanges(ctx context.Context) ([]WaitingSchemaChanges, error) {
	scan := func(r *row) WaitingSchemaChanges {
		return WaitingSchemaChanges{r.text(), r.text(), int(r.number()), r.time()}
	}
	return list(ctx, j, scan, `SELECT j.id, j.name, count(*), min(c.since_ms)
		FROM schema_change c CROSS JOIN job j ON j.id = c.job_id
		WHERE c.decision = '' AND NOT c.ignored AND `+currentChange+" GROUP BY c.owner ORDER BY c.owner")
}

// FoundSchemaChanges is what a pipeline reports of its tables.
type FoundSchemaChanges struct {
	// Owner is the name or the file of a batch job, and the JobID for change data capture.
	Owner, JobID string
	Pipeline     int64
	// Changes need only Table, Change, and the Decision Ignored if the run does not wait for one.
	Changes []SchemaChange
	// Handled is the number of the newest TableRequest that Changes reflects.
	Handled int64
	// Accepted, unless nil, replaces the result of AcceptedSchemas.
	Accepted []byte
}

// SaveSchemaChanges replaces the changes of a pipeline. A decision stays as long as its change does.
func (j *Jobs) SaveSchemaChanges(ctx context.Context, found FoundSchemaChanges) error {
	return j.do(ctx, "save the schema changes of job "+found.JobID, func() (out []db.Statement, err error) {
		stored, err := j.schemaChanges(ctx, "c.owner = ? AND c.pipeline_id = ?", found.Owner, found.Pipeline)
		if err != nil {
			return nil, err
		}
		old := map[string]SchemaChange{}
		for _, c := range stored {
			old[c.Table] = c
		}
		for _, c := range found.Changes {
			out = append(out, j.saveSchemaChange(found, old[c.Table], c)...)
			delete(old, c.Table)
		}
		for _, table := range slices.Sorted(maps.Keys(old)) {
			out = append(out, db.S("DELETE FROM schema_change WHERE "+oneChange, found.Owner, found.Pipeline, table))
		}
		if found.Accepted != nil {
			out = append(out, db.S("INSERT OR REPLACE INTO accepted_schema VALUES (?, ?, ?)", found.Owner, found.Pipeline, found.Accepted))
		}
		return out, nil
	})
}

const oneChange = "owner = ? AND pipeline_id = ? AND name = ?"

// saveSchemaChange returns the statements that replace old, which is zero for a table without a change, by c.
func (j *Jobs) saveSchemaChange(found FoundSchemaChanges, old, c SchemaChange) (out []db.Statement) {
	ignored := c.Decision == schemachange.Ignored
	text := detailOf(c.Change)
	if old.ID != c.ID {
		return []db.Statement{db.S(`INSERT OR REPLACE INTO schema_change(owner, pipeline_id, name, job_id, change_id, change, ignored,
			since_ms) VALUES (?, ?, ?, ?, ?, ?, ?, ?)`, found.Owner, found.Pipeline, c.Table, found.JobID, c.ID, text, ignored, ms(j.now()))}
	}
	if old.JobID != found.JobID || old.stored.ignored != ignored || old.stored.change != text {
		out = append(out, db.S("UPDATE schema_change SET job_id = ?, ignored = ?, change = ? WHERE "+oneChange,
			found.JobID, ignored, text, found.Owner, found.Pipeline, c.Table))
	}
	if request := old.stored.request; request > 0 && request <= found.Handled {
		out = append(out, db.S("UPDATE schema_change SET decision = '', request = 0 WHERE request = ? AND "+oneChange,
			request, found.Owner, found.Pipeline, c.Table))
	}
	return out
}

// DecideSchemaChanges records a decision about the changes of a job that have some IDs, and returns them. A running job with
// change data capture follows it at once, and any other job in its next run. The error is ErrConflict if the job does not have
// one of the changes, as after a further change of the table; then nothing is recorded.
func (j *Jobs) DecideSchemaChanges(
	ctx context.Context, jobID string, ids []string, choice schemachange.Decision,
) ([]SchemaChange, error) {
	return once(ctx, j, "decide about schema changes", j.newOp(), func() (d decision[[]SchemaChange], err error) {
		all, err := j.SchemaChanges(ctx, jobID)
		if err != nil {
			return d, err
		}
		if d.result, err = chooseSchemaChanges(all, ids, choice); err != nil {
			return d, err
		}
		for i, c := range d.result {
			d.result[i].Decision = choice
			if c.Decision != choice {
				d.statements = append(d.statements, j.decideSchemaChange(ctx, c, choice)...)
			}
		}
		return d, nil
	})
}

// chooseSchemaChanges returns the changes with some IDs, if a decision is possible for all of them.
func chooseSchemaChanges(all []SchemaChange, ids []string, choice schemachange.Decision) (chosen []SchemaChange, _ error) {
	if choice != schemachange.Ignored && !choice.Approves() {
		return nil, refused{ErrConflict, fmt.Sprintf("invalid decision %q", choice)}
	}
	for _, id := range ids {
		if !slices.ContainsFunc(all, func(c SchemaChange) bool { return c.ID == id }) {
			return nil, refused{ErrConflict, fmt.Sprintf("the job has no schema change %s: "+
				"it was applied, or the table has changed again; review the present changes", id)}
		}
	}
	for _, c := range all {
		switch {
		case !slices.Contains(ids, c.ID):
			continue
		case c.Decision.Approves() && c.Decision != choice:
			return nil, refused{ErrConflict, fmt.Sprintf("the change of table %s is approved already", c.Table)}
		case c.NeedsDrop && choice == schemachange.Approved:
			return nil, refused{ErrConflict, fmt.Sprintf("the change of table %s can only be approved with dropping columns: "+
				"a dropped column is in the key, or another one has its name", c.Table)}
		}
		chosen = append(chosen, c)
	}
	return chosen, nil
}

// decideSchemaChange returns the statements that record a decision, unless the change is no longer as it was read.
func (j *Jobs) decideSchemaChange(ctx context.Context, c SchemaChange, choice schemachange.Decision) []db.Statement {
	owner := c.stored.owner
	out := db.Guard("EXISTS (SELECT 1 FROM schema_change WHERE change_id = ? AND decision = ? AND "+oneChange+")",
		c.ID, string(c.stored.decision), owner, c.Pipeline, c.Table)
	if c.streaming() {
		out = append(out, db.S("UPDATE job SET last_table_request = last_table_request + 1 WHERE id = ?", c.JobID),
			db.S("UPDATE schema_change SET decision = ?, request = (SELECT last_table_request FROM job WHERE id = ?) WHERE "+oneChange,
				string(choice), c.JobID, owner, c.Pipeline, c.Table))
	} else {
		out = append(out, db.S(`UPDATE schema_change SET decision = ?, unfinished = (SELECT json_group_object(id, run_no) FROM job
			WHERE job.name = ? AND status NOT IN ('FINISHED', 'CANCELED')) WHERE `+oneChange,
			string(choice), c.JobName, owner, c.Pipeline, c.Table))
	}
	action := SchemaChangeIgnored
	if choice.Approves() {
		action = SchemaChangeApproved
	}
	by, _ := ActorOf(ctx)
	detail := AuditDetail{Actor: by, Table: c.Table, Data: storable(c.Summary)}
	detail.DropsColumns = choice == schemachange.ApprovedAll && c.Drops()
	return append(out, j.audit(action, c.JobID, detail))
}

// AcceptedSchemas is what a run of a batch job starts from.
type AcceptedSchemas struct {
	Definitions []byte                           // see FoundSchemaChanges.Accepted; nil before the first run has finished
	Decisions   map[string]schemachange.Decision // by the ID of the change
	// Late indicates that the job has begun before one of the approvals, and was restored after it.
	Late bool
}

// AcceptedSchemas returns the definitions and the decisions for a pipeline of a batch job, which need not be recorded yet. A
// decision does not apply to a run that was in progress, so that all tasks of a run have the same plan.
func (j *Jobs) AcceptedSchemas(ctx context.Context, owner, jobID string, pipeline int64) (AcceptedSchemas, error) {
	out := AcceptedSchemas{Decisions: map[string]schemachange.Decision{}}
	const definitions = "SELECT definitions FROM accepted_schema WHERE owner = ? AND pipeline_id = ?"
	stored, err := list(ctx, j, (*row).blob, definitions, owner, pipeline)
	if err != nil {
		return out, err
	}
	if len(stored) > 0 { // otherwise the decisions are about tables that have moved here from another pipeline
		out.Definitions = stored[0]
	}
	changes, err := j.schemaChanges(ctx, "c.owner = ? AND c.pipeline_id = ? AND c.decision <> ''", owner, pipeline)
	if err != nil || len(changes) == 0 {
		return out, err
	}
	job, _, err := j.find(ctx, jobID)
	for _, c := range changes {
		runNo, hadBegun := c.stored.unfinished[jobID]
		switch {
		case !c.Decision.Approves():
		case hadBegun && job.RunNo <= runNo:
			continue
		case hadBegun:
			out.Late = true
		}
		out.Decisions[c.ID] = c.Decision
	}
	return out, err
}

// forgetSchemas returns the statements that delete the schema changes and definitions of a saved job.
func forgetSchemas(s SavedJob) []db.Statement {
	return []db.Statement{
		db.S("DELETE FROM schema_change WHERE owner IN (?, ?)", s.Name, s.JobID),
		db.S("DELETE FROM accepted_schema WHERE owner = ?", s.Name),
		db.S("DELETE FROM accepted_difference WHERE owner = ?", s.Name),
	}
}
