package views

import (
	"database/sql"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

func newWriter(t *testing.T) (*Writer, string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), File)
	w, err := Create(path, "1.2.3", slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = w.Close() })
	return w, path
}

// TestViewsKeepTheirColumns: whoever queries version 1 finds every view and column of testdata/schema_v1.txt. Add new
// ones to the end of a view's lines; never remove one.
func TestViewsKeepTheirColumns(t *testing.T) {
	t.Parallel()
	w, _ := newWriter(t)
	rows, err := w.conn.QueryContext(t.Context(), "SELECT view, column, type FROM schema_docs WHERE column <> ''")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = rows.Close() }()
	var now strings.Builder
	for rows.Next() {
		var view, column, kind string
		if err := rows.Scan(&view, &column, &kind); err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(&now, "%s.%s %s\n", view, column, kind)
	}
	stored, err := os.ReadFile("testdata/schema_v1.txt")
	if err != nil {
		t.Error(err)
	}
	if string(stored) != now.String() {
		t.Errorf("the views have changed; if columns were only added, store this in testdata/schema_v1.txt:\n%s", now.String())
	}
}

// TestColumnsHaveTheirTypes: programs that open the file, such as DuckDB, ask SQLite for the type of each column.
func TestColumnsHaveTheirTypes(t *testing.T) {
	t.Parallel()
	w, _ := newWriter(t)
	const wrong = `SELECT COALESCE(group_concat(d.view || '.' || d.column || ' is ' || i.type || ', not ' || d.type, char(10)), '')
		FROM schema_docs d JOIN pragma_table_info(d.view) i ON i.name = d.column WHERE i.type <> upper(d.type) AND (i.type, d.type) <> ('INT', 'integer')`
	if got := w.text(t, wrong); got != "" {
		t.Error(got)
	}
}

func TestEveryViewCanBeRead(t *testing.T) {
	t.Parallel()
	w, path := newWriter(t)
	if err := w.Put(t.Context(), Batch{AsOf: time.UnixMilli(5000), Runs: []Run{{StartKey: StartKey{"7", 1}, JobKey: "a", SubmitMS: 1000, StartMS: 2000}}}); err != nil {
		t.Fatal(err)
	}
	history, err := Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = history.Close() }()
	for _, v := range all() {
		rows, err := history.Query("SELECT * FROM " + v.name)
		if err != nil {
			t.Errorf("%s: %v", v.name, err)
			continue
		}
		for rows.Next() { //nolint:revive // reading them is the test
		}
		if err := rows.Err(); err != nil {
			t.Errorf("%s: %v", v.name, err)
		}
		_ = rows.Close()
	}
	if _, err := history.Exec("DELETE FROM run"); err == nil {
		t.Error("a query can change the history")
	}
}

// put adds a run, and returns how many there are.
func put(t *testing.T, w *Writer, job string) string {
	t.Helper()
	if err := w.Put(t.Context(), Batch{Runs: []Run{{StartKey: StartKey{job, 1}, JobKey: job, SubmitMS: 1000}}}); err != nil {
		t.Fatal(err)
	}
	return w.text(t, "SELECT count(*) FROM job_runs")
}

func TestAFileThatCannotBeUsedIsPutAside(t *testing.T) {
	t.Parallel()
	for name, spoil := range map[string]func(w *Writer, path string) error{
		"damaged": func(_ *Writer, path string) error {
			return os.WriteFile(path, []byte(strings.Repeat("x", 5000)), 0o600)
		},
		"newer": func(_ *Writer, path string) error {
			w, err := open(path, "")
			if err == nil {
				_, err = w.conn.ExecContext(t.Context(), "PRAGMA user_version = 1000")
				_ = w.Close()
			}
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, path := newWriter(t)
			put(t, w, "1")
			if err := w.Close(); err != nil {
				t.Fatal(err)
			}
			if err := spoil(w, path); err != nil {
				t.Fatal(err)
			}
			var log strings.Builder
			again, err := Create(path, "1.2.3", slog.New(slog.NewTextHandler(&log, nil)))
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = again.Close() }()
			if got := put(t, again, "2"); got != "1" || strings.Count(log.String(), "WARN") != 1 {
				t.Errorf("%s runs, log: %s", got, log.String())
			}
			if _, err := os.Stat(path + ".damaged"); err != nil {
				t.Error(err)
			}
		})
	}
}

// TestFilesOfEarlierVersionsOpen: each file of testdata is a history as that version of the tables has it. Never change one: later
// versions must open it with everything that it has.
func TestFilesOfEarlierVersionsOpen(t *testing.T) {
	t.Parallel()
	sinceVersion3 := []string{"daily_checkpoint_stats", "saved_jobs", "schedules", "job_versions", "connections", "alert_channels", "alert_rules", "alerts", "run_tables", "lineage"}
	for i := range steps {
		name := fmt.Sprintf("history_v%d.sql", i+1)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			stored, err := os.ReadFile("testdata/" + name)
			if err != nil {
				t.Fatal(err)
			}
			path := filepath.Join(t.TempDir(), File)
			old, err := sql.Open("sqlite", path)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := old.ExecContext(t.Context(), string(stored)); err != nil {
				t.Fatal(err)
			}
			if err := old.Close(); err != nil {
				t.Fatal(err)
			}
			w, err := Create(path, "1.2.3", slog.New(slog.DiscardHandler))
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = w.Close() }()
			for more := true; more; {
				if more, err = w.Upkeep(t.Context(), time.Now()); err != nil {
					t.Fatal(err)
				}
			}
			for _, v := range all() {
				added := strings.HasPrefix(v.name, "report_") || v.name == "cleanups" || v.name == "skipped_starts" || (i < 2 && slices.Contains(sinceVersion3, v.name))
				if got := w.text(t, "SELECT count(*) FROM "+v.name); got == "0" && !added {
					t.Errorf("%s has no rows", v.name)
				}
			}
			const runs = "SELECT group_concat(run_id || ' ' || status || ' ' || failed_node_id, ', ') FROM (SELECT * FROM job_runs ORDER BY run_id)"
			if got := w.text(t, runs); got != "7-1 RUNNING , 8-1 FAILED n1" {
				t.Errorf("runs are %s", got)
			}
			for _, view := range []string{"metrics_1m", "metrics_5s", "node_metrics_1m", "node_metrics_5s"} {
				if got := w.text(t, "SELECT min(COALESCE(bucket_at, '')) FROM "+view); got != "2026-01-01 00:00:00.000" {
					t.Errorf("%s begins at %q", view, got)
				}
			}
		})
	}
}
