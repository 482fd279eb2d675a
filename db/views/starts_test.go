package views

import (
	"errors"
	"slices"
	"testing"
	"time"
)

const (
	startsAndCauses = `SELECT (SELECT count(planned_ms) FROM job_runs) || ' planned, ' || (SELECT count(*) FROM skipped_starts) || ' skipped, ' ||
		COALESCE((SELECT group_concat(cause_code) FROM job_runs), 'no runs')`
	// asOfRelease050 leaves a file as release 0.5.0 has it, apart from the views.
	asOfRelease050 = "DROP TABLE run_plan; DROP TABLE skipped_start; DROP TABLE exception_cause; DROP TABLE saved_graph"
)

func TestStartsAndCausesAreMergedAndExpire(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ change, want string }{
		"from this release":  {"SELECT 1", "1 planned, 1 skipped, unreachable"},
		"from release 0.5.0": {asOfRelease050, "0 planned, 0 skipped, unknown"},
	} {
		other, path := newWriter(t)
		run := StartKey{"7", 1}
		failed := Batch{
			Runs:       []Run{{StartKey: run, JobKey: "a", Status: "FAILED", SubmitMS: 2000, FinishMS: 3000}},
			Events:     []Event{{N: 1, AtMS: 2000, Type: EventSubmitted, StartKey: run, PlannedMS: 1000}},
			Exceptions: []Exception{{N: 2, AtMS: 3000, StartKey: run, Cause: Cause{Code: "unreachable"}}},
			Skips:      []Skip{{N: 3, AtMS: 3000, JobKey: "a", Reason: "missed", Starts: 1}},
		}
		if err := other.Put(t.Context(), failed); err != nil {
			t.Fatal(err)
		}
		if got := other.text(t, "PRAGMA user_version"); got != "3" {
			t.Errorf("the file has version %s, which release 0.5.0 can neither merge nor keep", got)
		}
		joined, _ := newWriter(t)
		_, err := other.conn.ExecContext(t.Context(), c.change)
		if err = errors.Join(err, joined.Merge(t.Context(), path), joined.Tidy(t.Context())); err != nil {
			t.Fatal(err)
		}
		if got := joined.text(t, startsAndCauses); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
		if err := joined.Expire(t.Context(), Limits{Runs: time.UnixMilli(4000)}); err != nil {
			t.Fatal(err)
		}
		const left = "SELECT (SELECT count(*) FROM run_plan) + (SELECT count(*) FROM skipped_start) + (SELECT count(*) FROM exception_cause)"
		if got := joined.text(t, left); got != "0" {
			t.Errorf("%s: %s rows have not expired", name, got)
		}
	}
}

func TestARunReplacesTheSavedLineage(t *testing.T) {
	t.Parallel()
	w, _ := newWriter(t)
	to := func(table string) []Route { return []Route{{Target: Table{Name: table}}} }
	saved := func(name, jobID string) []any { return []any{name, "manual", "", "", 0, 1, "", 0, 0, jobID, 0, ""} }
	b := Batch{
		Runs: []Run{
			{StartKey: StartKey{"1", 1}, JobKey: "ran", Graph: &Graph{Routes: to("new")}},
			{StartKey: StartKey{"2", 1}, JobKey: "dated 2026-03-01", Graph: &Graph{Routes: to("new")}},
			{StartKey: StartKey{"3", 1}, JobKey: "failed in planning"},
		},
		Lists:       map[List][][]any{SavedJobs: {saved("ran", "1"), saved("dated ${run_date}", "2"), saved("failed in planning", "3")}},
		SavedRoutes: map[string][]Route{"ran": to("old"), "dated ${run_date}": to("old"), "failed in planning": to("old")},
	}
	if err := w.Put(t.Context(), b); err != nil {
		t.Fatal(err)
	}
	got := w.text(t, "SELECT group_concat(job_key || ': ' || target_table, ', ' ORDER BY job_key) FROM lineage")
	if got != "dated 2026-03-01: new, failed in planning: old, ran: new" {
		t.Errorf("the lineage is %s", got)
	}
}

func TestEachViewIsInOneGroup(t *testing.T) {
	t.Parallel()
	var names, grouped []string
	for _, v := range all() {
		names = append(names, v.name)
	}
	for _, g := range Groups() {
		grouped = append(grouped, g.Views...)
	}
	slices.Sort(names)
	slices.Sort(grouped)
	if !slices.Equal(names, grouped) {
		t.Errorf("the groups have %v, want %v", grouped, names)
	}
}
