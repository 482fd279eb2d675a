package views

import "slices"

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

	{"lineage", "Which job writes which table from which: the tables of each job's last planned run.", [][]column{
		text("job_key", "r.job_key", "the job in jobs"),
		text("run_id", "r.run_id", "its last planned run"),
		routeColumns("source"),
		routeColumns("target"),
		instant("last_write", `(SELECT CASE WHEN o.finish_ms < t.last_ms THEN o.finish_ms ELSE COALESCE(t.last_ms, o.finish_ms, o.start_ms) END
			FROM run o JOIN table_stat s ON s.run = o.n AND s.side = 'sink' AND s.table_path = g.wrote
			LEFT JOIN table_span t ON t.run = o.n AND t.side = 'sink' AND t.table_path = g.wrote
			WHERE o.job_key = r.job_key AND s.rows > s.rows_before AND EXISTS (SELECT 1 FROM graph_route e
				WHERE e.graph = o.graph AND e.wrote = g.wrote AND e.target_table = g.target_table AND e.target_system = g.target_system)
			ORDER BY o.submit_ms DESC LIMIT 1)`, "when the job last wrote to the target, to 5 seconds"),
	}, `(SELECT DISTINCT job_key FROM run) j
		JOIN run r ON r.n = (SELECT o.n FROM run o WHERE o.job_key = j.job_key AND o.graph IS NOT NULL ORDER BY o.submit_ms DESC LIMIT 1)
		JOIN graph_route g ON g.graph = r.graph`},
}
