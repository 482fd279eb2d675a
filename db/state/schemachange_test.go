package state

import (
	"testing"

	"seikan/engine/foundation/schemachange"
)

func foundChange(owner, jobID, id string) FoundSchemaChanges {
	return FoundSchemaChanges{Owner: owner, JobID: jobID, Pipeline: 1, Accepted: []byte("definitions"),
		Changes: []SchemaChange{{Table: "s.a", Change: schemachange.Change{ID: id}}}}
}

func TestADecisionIsARequestUntilACheckpointHasIt(t *testing.T) {
	t.Parallel()
	j, ctx := withTables(t), t.Context()
	waiting := func() int { return len(must[[]WaitingSchemaChanges](t)(j.WaitingSchemaChanges(ctx))) }
	ok(t, j.SaveSchemaChanges(ctx, foundChange("1", "1", "old")))
	found := foundChange("1", "1", "new")
	ok(t, j.SaveSchemaChanges(ctx, found))
	_, err := j.DecideSchemaChanges(ctx, "1", []string{"old"}, schemachange.Approved)
	want(t, err, ErrConflict)
	if waiting() != 1 {
		t.Error("the change does not wait")
	}
	must[[]SchemaChange](t)(j.DecideSchemaChanges(ctx, "1", []string{"new"}, schemachange.Approved))
	_, err = j.DecideSchemaChanges(ctx, "1", []string{"new"}, schemachange.Ignored)
	want(t, err, ErrConflict)
	ok(t, j.SaveSchemaChanges(ctx, found))
	requests := must[[]TableRequest](t)(j.TableRequests(ctx, "1", 1))
	approval := TableRequest{Number: 1, Table: "s.a", Decision: schemachange.Approved, SchemaChange: "new"}
	if len(requests) != 1 || requests[0] != approval {
		t.Errorf("requests are %+v", requests)
	}
	if waiting() != 0 {
		t.Error("the change still waits")
	}
	found.Handled = 1 // the source could not apply the change
	ok(t, j.SaveSchemaChanges(ctx, found))
	if waiting() != 1 || len(must[[]TableRequest](t)(j.TableRequests(ctx, "1", 1))) != 0 {
		t.Error("the change does not wait again")
	}
}

func TestAnApprovalDoesNotChangeARunInProgress(t *testing.T) {
	t.Parallel()
	j, ctx := withTables(t), t.Context()
	name := must[Job](t)(j.Job(ctx, "1")).Name
	ok(t, j.SaveSchemaChanges(ctx, foundChange(name, "1", "x")))
	must[[]SchemaChange](t)(j.DecideSchemaChanges(ctx, "1", []string{"x"}, schemachange.Approved))
	for jobID, decision := range map[string]schemachange.Decision{"1": "", "2": schemachange.Approved} {
		if got := must[AcceptedSchemas](t)(j.AcceptedSchemas(ctx, name, jobID, 1)); got.Decisions["x"] != decision || got.Late {
			t.Errorf("job %s starts from %+v", jobID, got)
		}
	}
}
