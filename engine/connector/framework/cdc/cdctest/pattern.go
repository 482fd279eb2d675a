package cdctest

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
)

// NewTables creates and drops tables while a job runs. block has a table-pattern for the names that begin with "found_".
func NewTables(t *testing.T, name, block string, exec func(statements ...string)) {
	t.Helper()
	block += ", table-discovery.interval-millis = 50"
	running := Job
	running.Started = true
	exec("CREATE TABLE found_a (id int PRIMARY KEY)", "INSERT INTO found_a VALUES (1)")
	r := Start(t, name, block, nil)
	r.Rows(1)
	// replan reads until the source wants a new plan, and continues with one until the rows have come.
	replan := func(tables int, want ...string) {
		t.Helper()
		var got []string
		for end := time.Now().Add(wait.Timeout); !r.Outdated; {
			rows, err := r.Step()
			got = append(got, rows...)
			if err != nil || time.Now().After(end) {
				t.Fatalf("the source does not want a new plan: %v", err)
			}
		}
		saved := r.Checkpoint()
		r.Stop()
		r = StartJob(t, running, name, block, saved)
		got = append(got, r.Rows(len(want)-len(got))...)
		slices.Sort(got)
		if !slices.Equal(got, want) || len(r.Source.Tables()) != tables {
			t.Fatalf("%q of %d tables, want %q of %d", got, len(r.Source.Tables()), want, tables)
		}
	}
	exec("CREATE TABLE found_without_key (id int)", "INSERT INTO found_a VALUES (2)", "CREATE TABLE found_b (id int PRIMARY KEY)", "INSERT INTO found_b VALUES (3)")
	replan(2, "+I|2", "+I|3")
	exec("INSERT INTO found_b VALUES (4)")
	r.Rows(1)
	exec("INSERT INTO found_a VALUES (5)", "DROP TABLE found_a", "INSERT INTO found_b VALUES (6)")
	replan(1, "+I|5", "+I|6")

	saved := r.Checkpoint()
	r.Stop()
	restored := Job
	restored.Saved = func(context.Context, int) (*plugin.State, error) { return &saved.State, nil }
	restored.Differences = new(report.Set)
	if _, err := New(t, restored, name, block); err != nil {
		t.Errorf("a table that the job has left out fails its restore: %v", err)
	}
	if found := restored.Differences.List(); len(found) != 1 || !strings.HasSuffix(found[0].Table, "found_without_key") {
		t.Errorf("the restore reports %v", found)
	}

	exec("CREATE TABLE found_c (id int PRIMARY KEY)", "DROP TABLE found_b", "CREATE TABLE found_b (id int)")
	_, err := New(t, restored, name, block)
	WantError(t, err, "found_b", "no primary key")
	WantError(t, StartJob(t, running, name, block, saved).Err(), "found_b can no longer be followed", "no primary key")
}
