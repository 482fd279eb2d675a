package views

import (
	"context"
	_ "embed"
	"fmt"

	"seikan/engine/foundation/report"
)

//go:embed tables_report.sql
var reportTables string

// ofReport are the tables that hold the report of a run. Its rows are replaced together.
var ofReport = []string{"report", "report_table", "report_difference"}

// Report is the report of a run. The history leaves out the examples of its differences.
type Report struct {
	StartKey
	Change int64 // a later version has a higher one
	report.Report
}

// putReport replaces the report of a run, unless the history does not have that run.
func (w *Writer) putReport(ctx context.Context, r Report) error {
	run, err := w.number(ctx, "SELECT n FROM run WHERE run_id = ?", r.RunID())
	if err != nil || run == 0 {
		return err
	}
	for _, table := range ofReport {
		if err := w.exec(ctx, "DELETE FROM "+table+" WHERE run = ?", run); err != nil {
			return err
		}
	}
	for i, t := range r.Tables {
		if err := w.exec(ctx, "INSERT INTO report_table VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
			run, i, t.Pipeline, t.Sink, t.Table, t.Target, t.Read, t.Filtered, t.Written, t.Rejected, t.Replaced, t.Deleted,
			t.InTarget, string(t.Comparison), t.Note); err != nil {
			return err
		}
	}
	for i, d := range r.Differences {
		if err := w.exec(ctx, "INSERT INTO report_difference VALUES (?, ?, ?, ?, ?, ?, ?, ?)",
			run, i, string(d.Code), d.Table, d.Column, d.Count, d.Cause, d.Remedy); err != nil {
			return err
		}
	}
	if err := w.exec(ctx, "INSERT INTO report VALUES (?, ?, ?, ?)", run, r.Change, len(r.Differences), r.TablesOmitted); err != nil {
		return err
	}
	interrupted, err := w.number(ctx, "SELECT finish_ms FROM run WHERE n = ? AND status IN ('FAILED', 'CANCELED') AND finish_ms IS NOT NULL", run)
	if err != nil || interrupted == 0 {
		return err
	}
	w.endedRun(interrupted)
	return w.takeReportedRows(ctx, r.RunID())
}

// mergeReports returns the steps of a merge that take each report from the file with its later version. columns lists those of
// a table, except one.
func mergeReports(columns func(table string, except ...string) string) []string {
	out := []string{
		"DROP TABLE IF EXISTS temp.newer",
		`CREATE TEMP TABLE newer AS SELECT o.old, o.new FROM of_run o CROSS JOIN src.report s ON s.run = o.old
			WHERE NOT EXISTS (SELECT 1 FROM main.report m WHERE m.run = o.new AND m.change >= s.change)`,
	}
	for _, t := range ofReport {
		out = append(out, "DELETE FROM main."+t+" WHERE run IN (SELECT new FROM newer)",
			fmt.Sprintf("INSERT INTO main.%s(run, %s) SELECT o.new, %[2]s FROM newer o CROSS JOIN src.%[1]s t ON t.run = o.old",
				t, columns(t, "run")))
	}
	return out
}

var reportViews = []view{
	{"report_tables", "Row counts in the report of each run: one row for each table and sink.", [][]column{
		text("run_id", "r.run_id", "the run"),
		text("job_id", "r.job_id", "ID of its job"),
		count("pipeline_id", "t.pipeline", "the pipeline"),
		text("sink_name", "t.sink", "the sink, such as Sink[0]-Jdbc"),
		text("table_path", "t.table_path", "name of the table in the rows that reach the sink"),
		text("target_table", "t.target", "table, index, topic or directory that gets the rows; empty if the sink has none"),
		count("read_rows", "t.read_rows", "rows read, including rejected ones"),
		count("filtered_rows", "t.filtered_rows", "rows that a transform dropped"),
		count("written_rows", "t.written_rows", "rows that the target accepted, including replaced ones and deletes"),
		count("rejected_rows", "t.rejected_rows", "rows that could not be read, converted or written"),
		count("replaced_rows", "t.replaced_rows", "written rows that a later row of the run with the same key replaced"),
		count("deleted_rows", "t.deleted_rows", "written rows that are deletes"),
		count("target_rows", "t.target_rows", "rows in the target at the end; NULL if they were not counted"),
		text("comparison", "t.comparison", "counts_match, counts_differ, keys_checked or not_compared"),
		text("note", "t.note", "why the comparison was not made or is incomplete"),
	}, "run r JOIN report_table t ON t.run = r.n"},

	{"report_differences", "Where the targets of each run differ from its sources: one row for each difference.", [][]column{
		text("run_id", "r.run_id", "the run"),
		text("job_id", "r.job_id", "ID of its job"),
		text("code", "d.code", "kind of the difference, such as values_rounded"),
		text("table_path", "d.table_path", "the table; empty if it concerns all tables"),
		text("column_name", "d.column_name", "the column; empty if it concerns no single column"),
		count("affected_count", "d.affected", "rows or values that differ; 0 if they are not counted"),
		text("cause", "d.cause", "what differs and why, without values of rows"),
		text("remedy", "d.remedy", "what to change so that the difference does not arise"),
	}, "run r JOIN report_difference d ON d.run = r.n"},
}
