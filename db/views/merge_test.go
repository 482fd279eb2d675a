package views

import (
	"errors"
	"path/filepath"
	"testing"
	"time"
)

func (w *Writer) text(t *testing.T, query string) string {
	t.Helper()
	var out string
	if err := w.conn.QueryRowContext(t.Context(), query).Scan(&out); err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	return out
}

// someHistory has a run of two days ago, one that runs since then, and metrics of both days.
func someHistory(now int64, finish int64) Batch {
	const day = 24 * 3600_000
	old := StartKey{"1", 1}
	long := StartKey{"2", 1}
	g := &Graph{Vertices: []Vertex{{ID: 1, Pipeline: 1, Kind: Source, Plugin: "Jdbc", Parallelism: 1, Tables: []string{"a"}}}}
	b := Batch{AsOf: time.UnixMilli(now), Nodes: []Node{{ID: "n1", Addr: "a:1", State: "online"}, {ID: "n2", Addr: "b:1", State: "online"}},
		Runs: []Run{{StartKey: old, JobKey: "k", Status: "FINISHED", SubmitMS: now - 2*day, FinishMS: now - 2*day + 5, Config: &Config{"json", "{}", "{}"}, Graph: g, Tables: []TableCounters{{Sink, "a", Counters{Rows: 7}}}},
			{StartKey: long, JobKey: "k", Status: "RUNNING", SubmitMS: now - 2*day, Config: &Config{"json", "{}", "{}"}, Graph: g}},
		Pipelines: []Pipeline{{StartKey: long, Pipeline: 1, Status: "RUNNING", Attempt: 1}},
		Events:    []Event{{N: 1, AtMS: now - 2*day, StartKey: old}, {N: 2, AtMS: now - 10, StartKey: long}}}
	if finish > 0 {
		b.Runs[1].Status = "FINISHED"
		b.Runs[1].FinishMS = finish
		b.Pipelines[0].Status = "FINISHED"
	}
	for _, at := range []int64{now - 2*day, now - 60_000} {
		b.Measures = append(b.Measures, Measures{Node: "n2", AtMS: at, Minute: true, Jobs: []Sample{{JobID: "2", Pipeline: 1, Vertex: 1, Table: "a", RowsOut: new(int64(5))}}})
		b.Checkpoints = append(b.Checkpoints, Checkpoint{JobID: "2", Pipeline: 1, ID: at, Status: "COMPLETED", TriggerMS: at})
	}
	return b
}

func TestANodeGetsWhatItMissed(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 5, 12, 0, 0, 0, time.UTC).UnixMilli()
	complete, path := newWriter(t)
	if err := complete.Put(t.Context(), someHistory(now, now-5)); err != nil {
		t.Fatal(err)
	}
	joined, _ := newWriter(t)
	// It knows the run that was running, with other numbers.
	other := someHistory(now, 0)
	other.Runs = other.Runs[1:]
	other.Events = nil
	other.Measures = nil
	other.Checkpoints = nil
	if err := joined.Put(t.Context(), other); err != nil {
		t.Fatal(err)
	}
	const counts = `SELECT (SELECT count(*) FROM job_runs) || ' runs, ' || (SELECT count(*) FROM events) || ' events, ' || (SELECT count(*) FROM metrics_1m) || ' metrics, ' ||
		(SELECT count(*) FROM checkpoints) || ' checkpoints, ' || (SELECT count(*) FROM vertices) || ' vertices'`
	at := time.UnixMilli(now)
	for i, want := range []string{"1 runs, 1 events, 1 metrics, 1 checkpoints, 1 vertices", "2 runs, 2 events, 2 metrics, 2 checkpoints, 2 vertices", "2 runs, 2 events, 2 metrics, 2 checkpoints, 2 vertices"} {
		part := filepath.Join(t.TempDir(), "part.db")
		since := at.AddDate(0, 0, -1-3*i)
		if err := Extract(t.Context(), path, part, "1.2.3", since, at); err != nil {
			t.Fatal(err)
		}
		if err := joined.Merge(t.Context(), part); err != nil {
			t.Fatal(err)
		}
		if got := joined.text(t, counts); got != want {
			t.Errorf("since %v: %s, want %s", since, got, want)
		}
	}
	if got := joined.text(t, "SELECT group_concat(run_id || ' ' || run_no || ' ' || status || ' ' || sink_rows, ', ') FROM (SELECT * FROM job_runs ORDER BY run_id)"); got != "1-1 1 FINISHED 7, 2-1 2 FINISHED 0" {
		t.Errorf("runs are %s", got)
	}
	if got := joined.text(t, "SELECT group_concat(DISTINCT node_id || table_path || vertex_id) FROM metrics_1m"); got != "n2a1" {
		t.Errorf("metrics are of %s", got)
	}
	if got := joined.text(t, "SELECT status FROM pipelines"); got != "FINISHED" {
		t.Errorf("the pipeline is %s", got)
	}
}

func TestAMergeKeepsTasksThatOnlyThisNodeKnows(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 5, 12, 0, 0, 0, time.UTC).UnixMilli()
	other, path := newWriter(t)
	joined, _ := newWriter(t)
	own := someHistory(now, 0)
	task := Task{JobID: "2", Pipeline: 1, Attempt: 1, Role: "chain", Node: "n1", Status: "RUNNING", StartMS: now - 20, Vertices: []TaskLoad{{Vertex: 1}}}
	ended := task
	ended.Subtask = 1
	ended.Status = "FINISHED"
	ended.FinishMS = now - 10
	own.Tasks = []Task{task, ended}
	if err := errors.Join(other.Put(t.Context(), someHistory(now, now-5)), joined.Put(t.Context(), own), joined.Merge(t.Context(), path)); err != nil {
		t.Fatal(err)
	}
	const subtasks = "SELECT coalesce((SELECT group_concat(subtask) FROM task), '') || ' ' || coalesce((SELECT group_concat(subtask) FROM task_load), '')"
	if got := joined.text(t, subtasks); got != "1 1" {
		t.Errorf("the subtasks with tasks and with loads are %q", got)
	}
}

func TestDaysStayRightWhenTheirRunsChange(t *testing.T) {
	t.Parallel()
	w, _ := newWriter(t)
	now := time.Date(2026, 3, 5, 12, 0, 0, 0, time.UTC)
	run := func(id string, daysAgo int, took int64) Run {
		end := now.AddDate(0, 0, -daysAgo).UnixMilli()
		return Run{StartKey: StartKey{id, 1}, JobKey: "a", Status: "FINISHED", SubmitMS: end - took, StartMS: end - took, FinishMS: end}
	}
	const days = "SELECT COALESCE(group_concat(date_utc || ' ' || runs || ' ' || p95_ms, ', '), '') FROM (SELECT * FROM daily_job_stats ORDER BY 1)"
	for _, step := range []struct {
		runs []Run
		want string
	}{
		{[]Run{run("1", 0, 10), run("2", 2, 20)}, "2026-03-03 1 20, 2026-03-05 1 10"},
		{[]Run{run("3", 2, 30), run("4", 4, 40)}, "2026-03-01 1 40, 2026-03-03 2 30, 2026-03-05 1 10"},
		{[]Run{run("5", 1, 50)}, "2026-03-01 1 40, 2026-03-03 2 30, 2026-03-04 1 50, 2026-03-05 1 10"},
	} {
		if err := w.Put(t.Context(), Batch{Runs: step.runs}); err != nil {
			t.Fatal(err)
		}
		for _, when := range []string{"computed from runs", "stored"} {
			if got := w.text(t, days); got != step.want {
				t.Errorf("%s: the days are %s, want %s", when, got, step.want)
			}
			for more := true; more; {
				var err error
				if more, err = w.Upkeep(t.Context(), now); err != nil {
					t.Fatal(err)
				}
			}
		}
		if got := w.text(t, "SELECT count(*) FROM day WHERE date_utc < '2026-03-05'"); got == "0" {
			t.Error("no day is stored")
		}
	}
	if err := w.Put(t.Context(), Batch{Files: []JobFile{{JobID: "4", Path: "/b"}}}); err != nil {
		t.Fatal(err)
	}
	if got := w.text(t, "SELECT group_concat(date_utc || job_key) FROM (SELECT * FROM daily_job_stats ORDER BY 1)"); got != "2026-03-01/b,2026-03-03a,2026-03-04a,2026-03-05a" {
		t.Errorf("after a job got its file, the days are %s", got)
	}
}

func TestARunGetsTheVersionAndIDsOfNodesThatAreKnownLater(t *testing.T) {
	t.Parallel()
	w, _ := newWriter(t)
	run := StartKey{"1", 1}
	for _, b := range []Batch{
		{Runs: []Run{{StartKey: run, JobKey: "a", Status: "FAILED", SubmitMS: 5, Master: "n1"}}, Exceptions: []Exception{{N: 1, StartKey: run, Node: "10.0.0.1:5801"}}, Events: []Event{{N: 1, StartKey: run, Node: "10.0.0.1:5801"}}},
		{Nodes: []Node{{ID: "n1", Addr: "10.0.0.1:5801"}}},
		{Nodes: []Node{{ID: "n1", Version: "1.2.3"}}},
	} {
		if err := w.Put(t.Context(), b); err != nil {
			t.Fatal(err)
		}
	}
	if got := w.text(t, "SELECT engine_version || ' ' || failed_node_id || ' ' || (SELECT node_id FROM events) FROM job_runs"); got != "1.2.3 n1 n1" {
		t.Errorf("the run has %s", got)
	}
}

func TestAMergeCompletesARunThatWasCopiedAfterItsRestore(t *testing.T) {
	t.Parallel()
	other, path := newWriter(t)
	joined, _ := newWriter(t)
	seen := someHistory(time.Now().UnixMilli(), 0)
	late := Batch{Runs: []Run{seen.Runs[0]}}
	late.Runs[0].Graph = nil
	seen.Runs[0].Restarts = 2
	if err := errors.Join(other.Put(t.Context(), seen), joined.Put(t.Context(), late), joined.Merge(t.Context(), path)); err != nil {
		t.Fatal(err)
	}
	if got := joined.text(t, "SELECT restart_count || ' ' || count(*) FROM job_runs JOIN vertices USING (run_id) WHERE run_id = '1-1'"); got != "2 1" {
		t.Errorf("restarts and vertices: %s", got)
	}
}
