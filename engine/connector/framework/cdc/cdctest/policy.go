package cdctest

import (
	"slices"
	"strings"
	"testing"

	"seikan/engine/foundation/schemachange"
	"seikan/engine/plugin"
)

// Policies adds a column to a table under each schema-changes.policy. start returns a job that follows the table "changing";
// from is nil for a new one.
func Policies(t *testing.T, exec func(statements ...string), start func(options string, from *Saved) *Run) {
	t.Helper()
	for options, want := range map[string]string{
		"schema-changes.enabled = true":   "+I|2|2|5",
		"schema-changes.policy = evolve":  "+I|2|2|5",
		"schema-changes.policy = discard": "+I|2|2",
		"schema-changes.enabled = false":  "+I|2|2",
		"schema-changes.policy = pause":   "+I|2|2|5",
		"schema-changes.policy = freeze":  "b is new), and schema-changes.policy is freeze",
	} {
		exec("DROP TABLE IF EXISTS changing", "CREATE TABLE changing (id int PRIMARY KEY, a int)", "INSERT INTO changing VALUES (1, 1)")
		r := start(options, nil)
		r.Rows(1)
		exec("ALTER TABLE changing ADD b int DEFAULT 5", "INSERT INTO changing (id, a) VALUES (2, 2)")
		if strings.HasSuffix(options, "pause") {
			saved := r.paused()
			r.Stop()
			r = start("schema-changes.policy = evolve", saved)
		}
		if strings.HasSuffix(options, "freeze") {
			if err := r.Err(); err == nil || (!strings.Contains(err.Error(), want) && !strings.Contains(err.Error(), "ALTER TABLE changing ADD b int DEFAULT 5")) {
				t.Errorf("%s: %v", options, err)
			}
		} else if got := r.Rows(1); !slices.Equal(got, []string{want}) || (len(r.Changes) > 0) != strings.HasSuffix(want, "5") {
			t.Errorf("%s: %q after %d changes of columns", options, got, len(r.Changes))
		}
		r.Stop()
	}
}

// Approvals adds a column to a table and then drops one, under each value of env.schema-changes. start returns a job that
// follows the table "changing".
func Approvals(t *testing.T, exec func(statements ...string), start func(job plugin.Job) *Run) {
	t.Helper()
	for policy, want := range map[schemachange.Policy][]string{
		schemachange.Apply:  {"+I|2|2|5", "+I|3|∅|5"},
		schemachange.Ask:    {"+I|2|2", "+I|3|∅"},
		schemachange.Ignore: {"+I|2|2", "+I|3|∅"},
	} {
		exec("DROP TABLE IF EXISTS changing", "CREATE TABLE changing (id int PRIMARY KEY, a int)", "INSERT INTO changing VALUES (1, 1)")
		job := Job
		job.SchemaChanges = policy
		r := start(job)
		r.Rows(1)
		exec("ALTER TABLE changing ADD b int DEFAULT 5", "INSERT INTO changing (id, a) VALUES (2, 2)")
		got := r.Rows(1)
		exec("ALTER TABLE changing DROP a", "INSERT INTO changing (id) VALUES (3)")
		got = append(got, r.Rows(1)...)
		status := plugin.ResolveEnumerator(r.enumerator).ChangeEnumerator.TableReport().Tables[0]
		isReported := status.Change != nil && status.Change.Drops() && status.Ignored == (policy == schemachange.Ignore)
		if !slices.Equal(got, want) || !isReported {
			t.Errorf("%s: got %q, want %q; the table has the status %+v", policy, got, want, status)
		}
		r.Stop()
	}
}

// paused reads until the job waits, and returns its checkpoint. No row may come.
func (r *Run) paused() *Saved {
	r.t.Helper()
	for idle := 0; idle < 3; {
		if rows, err := r.Step(); err != nil || len(rows) > 0 {
			r.t.Fatalf("the job does not wait: %q, %v", rows, err)
		}
		idle++
		if len(r.splits) > 0 {
			idle = 0
		}
	}
	return r.Checkpoint()
}
