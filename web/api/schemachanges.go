package api

import (
	"context"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/schemachange"
)

// The operations on schema changes.
var (
	GetSchemaChanges = Operation{Summary: "Lists the changes of a job's source tables that have not reached the targets.",
		Answer: SchemaChanges{}, Do: (*API).schemaChanges}
	DecideSchemaChanges = Operation{Summary: "Approves or ignores schema changes. Refused if a table has changed again.",
		Body: SchemaDecision{}, Answer: SchemaChanges{}, Do: (*API).decideSchemaChanges}
)

// SchemaChanges are changes of source tables that have not reached the targets.
type SchemaChanges struct {
	Changes []TableSchemaChange `json:"changes"`
}

// TableSchemaChange is the change of one table.
type TableSchemaChange struct {
	Pipeline int64  `json:"pipeline"`
	Table    string `json:"table"`
	SinceMS  int64  `json:"since_ms"`
	schemachange.Change
	// Decision is ignore, approve or approve_drop, and absent while the change waits. An approved change is listed until it has been
	// applied.
	Decision schemachange.Decision `json:"decision,omitempty"`
}

// SchemaDecision approves or ignores schema changes.
type SchemaDecision struct {
	// Changes are the ids of the changes as they were shown.
	Changes []string `json:"changes"`
	// Decision is approve, approve_drop or ignore. Only approve_drop drops columns from the targets.
	Decision schemachange.Decision `json:"decision"`
}

func schemaChangesOf(stored []state.SchemaChange) SchemaChanges {
	out := SchemaChanges{Changes: []TableSchemaChange{}}
	for _, c := range stored {
		out.Changes = append(out.Changes, TableSchemaChange{c.Pipeline, c.Table, c.Since.UnixMilli(), c.Change, c.Decision})
	}
	return out
}

// schemaChanges implements GetSchemaChanges.
func (a *API) schemaChanges(c *Call) error {
	stored, err := a.b.Jobs().SchemaChanges(c.ctx(), c.Param("job"))
	if err != nil {
		return refused(err)
	}
	return c.answer(schemaChangesOf(stored))
}

// decideSchemaChanges implements DecideSchemaChanges.
func (a *API) decideSchemaChanges(c *Call) error {
	var q SchemaDecision
	if err := c.strictBody(&q); err != nil {
		return err
	}
	if len(q.Changes) == 0 || (q.Decision != schemachange.Ignored && !q.Decision.Approves()) {
		return badParameter("Name the changes, and choose approve, approve_drop or ignore.")
	}
	decided, err := a.b.Jobs().DecideSchemaChanges(c.ctx(), c.Param("job"), q.Changes, q.Decision)
	if err != nil {
		return refused(err)
	}
	return c.answer(schemaChangesOf(decided))
}

// schemaIssues returns an issue for each job whose schema changes wait for a decision.
func (a *API) schemaIssues(ctx context.Context) (issues []Issue, _ error) {
	waiting, err := a.b.Jobs().WaitingSchemaChanges(db.Stale(ctx))
	for _, w := range waiting {
		issues = append(issues, Issue{Kind: IssueSchemaChanged, AtMS: w.Since.UnixMilli(), JobID: w.JobID,
			JobName: w.JobName, Count: w.Tables})
	}
	return issues, err
}
