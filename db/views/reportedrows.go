package views

import "context"

// rowsOut is SQL for the rows that vertex v has sent on. A sink of an ended run has the count of the report, unless the rows of
// earlier runs, which a report includes, cannot be divided among several sinks.
const rowsOut = `COALESCE((SELECT max(0, sum(t.written_rows) - r.sink_rows_before) FROM report p JOIN report_table t ON t.run = p.run
  WHERE p.run = r.n AND p.tables_omitted = 0 AND r.finish_ms IS NOT NULL AND v.name = 'pipeline-' || t.pipeline || ' [' || t.sink || ']'
  AND (r.sink_rows_before = 0 OR (SELECT count(1) FROM graph_vertex s WHERE s.graph = r.graph AND s.kind = 'sink') = 1)),
  (SELECT sum(l.rows_out) FROM task_load l WHERE l.run = r.n AND l.pipeline = v.pipeline AND l.vertex = v.vertex))`

const insertTableStat = "INSERT INTO table_stat(run, side, table_path, rows, bytes, rejected_rows, rows_before, bytes_before) "

// reportedRows are the statements that copy the row counts of run ?1 from its report.
var reportedRows = []string{
	insertTableStat + `SELECT ?1, 'sink', table_path, sum(written_rows), 0, 0, 0, 0 FROM report_table WHERE run = ?1 GROUP BY table_path
		ON CONFLICT DO UPDATE SET rows = excluded.rows, rows_before = min(rows_before, excluded.rows)`,
	// Several sinks of a pipeline may get the same rows.
	insertTableStat + `SELECT ?1, 'source', read, sum(n), 0, 0, 0, 0 FROM (SELECT g.read, max(t.read_rows) AS n FROM report_table t
		JOIN (SELECT read, wrote FROM graph_route WHERE graph = (SELECT graph FROM run WHERE n = ?1) GROUP BY wrote HAVING count(DISTINCT read) = 1) g
		ON g.wrote = t.table_path WHERE t.run = ?1 GROUP BY t.pipeline, g.read) GROUP BY read
		ON CONFLICT DO UPDATE SET rows = excluded.rows, rows_before = min(rows_before, excluded.rows)`,
	`UPDATE table_stat SET rejected_rows = (SELECT COALESCE(sum(affected), 0) FROM report_difference d
		WHERE d.run = ?1 AND d.code = 'rows_rejected' AND d.table_path = table_stat.table_path) WHERE run = ?1 AND side = 'sink'`,
	`UPDATE run SET (source_rows, sink_rows, rejected_rows) = (SELECT sum(iif(side = 'source', rows, 0)), sum(iif(side = 'sink', rows, 0)),
		sum(rejected_rows) FROM table_stat WHERE run = ?1) WHERE n = ?1`,
}

// takeReportedRows replaces the row counts of a failed or canceled run with those of its report, if that has all tables. The
// counters are those of the last stored checkpoint, which the report may precede or follow.
func (w *Writer) takeReportedRows(ctx context.Context, runID string) error {
	run, err := w.number(ctx, `SELECT r.n FROM run r JOIN report p ON p.run = r.n JOIN graph g ON g.n = r.graph
		WHERE r.run_id = ? AND r.status IN ('FAILED', 'CANCELED') AND r.finish_ms IS NOT NULL AND p.tables_omitted = 0
		AND max(1, g.pipelines) = (SELECT count(DISTINCT pipeline) FROM report_table WHERE run = r.n)`, runID)
	if err != nil || run == 0 {
		return err
	}
	for _, statement := range reportedRows {
		if err := w.exec(ctx, statement, run); err != nil {
			return err
		}
	}
	return nil
}
