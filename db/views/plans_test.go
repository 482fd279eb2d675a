package views

import (
	"strings"
	"testing"
)

// TestConditionsUseIndexes: users filter by IDs, status and time, as text or as a number. Over a long history, such a query must not
// read a whole table.
func TestConditionsUseIndexes(t *testing.T) {
	t.Parallel()
	w, _ := newWriter(t)
	for _, from := range []string{
		"job_runs WHERE run_id = '1-1'", "job_runs WHERE job_id = '1'", "job_runs WHERE job_key = 'a'", "job_runs WHERE submitted_at > '2026-03-01'",
		"job_runs WHERE finished_at > '2026-03-01'", "job_runs WHERE submitted_ms > 1", "job_runs WHERE finished_ms > 1", "job_runs WHERE status = 'FAILED'", "job_runs WHERE status = 'FAILED' AND finished_ms > 1",
		"job_runs ORDER BY submitted_at DESC LIMIT 10", "job_runs ORDER BY submitted_ms DESC LIMIT 10", "daily_job_stats WHERE date_utc > '2026-03-01'",
		"pipelines WHERE run_id = '1-1'", "vertices WHERE run_id = '1-1'", "edges WHERE run_id = '1-1'", "tasks WHERE run_id = '1-1'", "table_stats WHERE run_id = '1-1'",
		"checkpoints WHERE run_id = '1-1'", "checkpoints WHERE job_id = '1'", "checkpoints WHERE triggered_ms > 1", "exceptions WHERE run_id = '1-1'",
		"events WHERE event_at > '2026-03-01'", "events WHERE event_ms > 1", "events WHERE job_id = '1'", "events WHERE event_type = 'job_canceled'", "events ORDER BY event_ms DESC LIMIT 10",
		"metrics_1m WHERE run_id = '1-1'", "metrics_1m WHERE job_id = '1'", "metrics_1m WHERE bucket_at > '2026-03-01'", "metrics_1m WHERE bucket_ms > 1",
		"metrics_1m WHERE run_id = '1-1' AND bucket_ms > 1", "metrics_5s WHERE run_id = '1-1'", "node_metrics_1m WHERE bucket_at > '2026-03-01'", "node_metrics_1m WHERE bucket_ms > 1",
		"metrics_1m JOIN job_runs USING (run_id) WHERE job_runs.job_key = 'a'", "tasks JOIN job_runs USING (run_id) WHERE job_runs.finished_ms > 1",
		"report_tables WHERE run_id = '1-1'", "report_differences WHERE job_id = '1'",
		"skipped_starts WHERE skipped_ms > 1",
		"events WHERE event_no > 1 ORDER BY event_no LIMIT 100",
		"events WHERE node_id = 'n1'", "table_stats JOIN job_runs USING (run_id) WHERE job_runs.submitted_at > '2026-03-01'",
	} {
		if plan := w.plan(t, "SELECT * FROM "+from); strings.Contains(plan, "SCAN") && !strings.Contains(plan, "SCAN r USING INDEX run_by_submit") && !strings.Contains(plan, "SCAN e USING INDEX event_by_time") {
			t.Errorf("%s reads a whole table:\n%s", from, plan)
		}
	}
}

// plan returns how SQLite runs a query, without subqueries of columns.
func (w *Writer) plan(t *testing.T, query string) string {
	t.Helper()
	rows, err := w.conn.QueryContext(t.Context(), "EXPLAIN QUERY PLAN "+query)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = rows.Close() }()
	var out strings.Builder
	for rows.Next() {
		var id, parent, other int
		var step string
		if err := rows.Scan(&id, &parent, &other, &step); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(step, "(subquery") { // of daily_job_stats
			out.WriteString(step + "\n")
		}
	}
	return out.String()
}
