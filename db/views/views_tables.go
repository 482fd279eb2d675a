package views

import (
	"context"
	"fmt"
	"slices"
)

func (w *Writer) putSavedRoutes(ctx context.Context, byJob map[string][]Route) error {
	for name, routes := range byJob {
		if err := w.replaceSavedRoutes(ctx, name, routes); err != nil {
			return fmt.Errorf("tables of saved job %s: %w", name, err)
		}
	}
	return nil
}

func (w *Writer) replaceSavedRoutes(ctx context.Context, name string, routes []Route) error {
	if routes == nil {
		return w.exec(ctx, "DELETE FROM saved_graph WHERE name = ?", name)
	}
	hash, err := w.putGraph(ctx, &Graph{Routes: routes})
	if err != nil {
		return err
	}
	return w.exec(ctx, "INSERT OR REPLACE INTO saved_graph VALUES (?, ?)", name, hash)
}

// lineageJobs is SQL for the jobs that may have a lineage. The runs of a saved job have other keys if its name has a date.
const lineageJobs = `SELECT DISTINCT job_key FROM run
	UNION SELECT s.name FROM saved_job s WHERE NOT EXISTS (SELECT 1 FROM run o WHERE o.job_id = s.job_id AND o.graph IS NOT NULL)`

// lineageOf is SQL for the routes g of some jobs j, with their last planned run r if they have one.
func lineageOf(jobs string) string {
	return jobs + ` j
		LEFT JOIN run r ON r.n = (SELECT o.n FROM run o WHERE o.job_key = j.job_key AND o.graph IS NOT NULL ORDER BY o.submit_ms DESC LIMIT 1)
		JOIN graph_route g ON g.graph = COALESCE(r.graph,
			(SELECT h.n FROM saved_graph v JOIN graph h ON h.sha256 = v.sha256 WHERE v.name = j.job_key))`
}

func routeColumns(side string) []column {
	return slices.Concat(
		text(side+"_plugin", "g."+side+"_plugin", "connector of the "+side),
		text(side+"_connection", "g."+side+"_connection", "its named connection; empty if it has none"),
		text(side+"_system", "g."+side+"_system", "address of its server or database"),
		text(side+"_table", "g."+side+"_table", "its table, topic or path; empty if it stores nothing"))
}

var tableViews = []view{
	{"run_tables", "Tables of each run: one row for each source table and target.", [][]column{
		text("run_id", "r.run_id", "the run"),
		text("table_path", "g.read", "the source table in table_stats"),
		text("sink_table_path", "g.wrote", "the target table in table_stats"),
		routeColumns("source"),
		routeColumns("target"),
		text("state", "COALESCE(p.state, CASE r.status WHEN 'FINISHED' THEN 'done' ELSE '' END)", "waiting, copying, following, done, out_of_sync or failed; empty if unknown"),
		count("copied_rows", "nullif(p.copied, 0)", "rows of the copy in progress"),
		count("estimated_rows", "nullif(p.estimate, 0)", "rows that it is expected to have"),
		millis("time_left_ms", "nullif(p.left_ms, 0)", "time until it is expected to end"),
		millis("lag_ms", "p.lag_ms", "age of the oldest unwritten change, while the table follows changes"),
	}, "run r JOIN graph_route g ON g.graph = r.graph LEFT JOIN table_progress p ON p.job_id = r.job_id AND p.table_path = g.read AND r.finish_ms IS NULL"},

	{"lineage", "Which job writes which table from which: the tables of each job's last planned run, or else of its saved version.", [][]column{
		text("job_key", "CAST(j.job_key AS TEXT)", "the job in jobs or saved_jobs"),
		text("run_id", "COALESCE(r.run_id, '')", "its last planned run; empty for a saved job that has none"),
		routeColumns("source"),
		routeColumns("target"),
		instant("last_write", `(SELECT CASE WHEN o.finish_ms < t.last_ms THEN o.finish_ms ELSE COALESCE(t.last_ms, o.finish_ms, o.start_ms) END
			FROM run o JOIN table_stat s ON s.run = o.n AND s.side = 'sink' AND s.table_path = g.wrote
			LEFT JOIN table_span t ON t.run = o.n AND t.side = 'sink' AND t.table_path = g.wrote
			WHERE o.job_key = r.job_key AND s.rows > s.rows_before AND EXISTS (SELECT 1 FROM graph_route e
				WHERE e.graph = o.graph AND e.wrote = g.wrote AND e.target_table = g.target_table AND e.target_system = g.target_system)
			ORDER BY o.submit_ms DESC LIMIT 1)`, "when the job last wrote to the target, to 5 seconds"),
	}, lineageOf("(" + lineageJobs + ")")},
}
