package views

import (
	"errors"
	"testing"
	"time"

	"seikan/engine/foundation/report"
)

func TestAMergeKeepsTheLaterReportUntilItsRunExpires(t *testing.T) {
	t.Parallel()
	with := func(change int64, codes ...report.Code) Batch {
		run := StartKey{"1", 1}
		r := Report{StartKey: run, Change: change}
		for _, code := range codes {
			r.Differences = append(r.Differences, report.Difference{Code: code})
		}
		return Batch{Runs: []Run{{StartKey: run, JobKey: "a", SubmitMS: 1000, FinishMS: 2000}}, Reports: []Report{r}}
	}
	ctx := t.Context()
	joined, _ := newWriter(t)
	other, path := newWriter(t)
	put(t, joined, "0") // so that the files number their runs differently
	const codes = "SELECT COALESCE(group_concat(run_id || ' ' || code), '') FROM report_differences"
	for _, step := range []struct {
		merged Batch
		want   string
	}{
		{with(5, report.OutOfSync), "1-1 out_of_sync"},
		{with(4, report.RowsExtra, report.TypePoorer), "1-1 out_of_sync"},
		{with(6, report.RowsMissing), "1-1 rows_missing"},
	} {
		if err := errors.Join(other.Put(ctx, step.merged), joined.Merge(ctx, path)); err != nil {
			t.Fatal(err)
		}
		if got := joined.text(t, codes); got != step.want {
			t.Errorf("the differences are %q, want %q", got, step.want)
		}
	}
	if err := errors.Join(joined.Expire(ctx, Limits{Runs: time.UnixMilli(3000)}), other.Tidy(ctx)); err != nil {
		t.Fatal(err)
	}
	const rows = "SELECT (SELECT count(*) FROM report) + (SELECT count(*) FROM report_difference)"
	if expired, kept := joined.text(t, rows), other.text(t, rows); expired != "0" || kept != "2" {
		t.Errorf("an expired run has %s rows, and another one %s", expired, kept)
	}
}

func TestAFailedRunHasTheCountsOfItsReport(t *testing.T) {
	t.Parallel()
	key := StartKey{"1", 1}
	graph := &Graph{Vertices: []Vertex{{ID: 2, Pipeline: 1, Kind: Sink, Name: "pipeline-1 [Sink[0]-Jdbc]"}}, Routes: make([]Route, 1)}
	graph.Routes[0].Source.Path = "a"
	graph.Routes[0].Target.Path = "b"
	running := Batch{Runs: []Run{{StartKey: key, Status: "RUNNING", Graph: graph}}}
	failed := Batch{Runs: []Run{{StartKey: key, Status: "FAILED", FinishMS: 2000, Tables: []TableCounters{}}}}
	reported := Batch{Reports: []Report{{StartKey: key}}}
	reported.Reports[0].Tables = []report.Table{{Pipeline: 1, Sink: "Sink[0]-Jdbc", Table: "b", Read: 54, Written: 53}}
	const counts = `SELECT concat_ws(' ', source_rows, sink_rows, rows_out, run_rows)
		FROM job_runs JOIN vertices USING (run_id) JOIN table_stats USING (run_id) WHERE side = 'sink'`
	for _, batches := range [][]Batch{{running, reported, failed}, {running, failed, reported}} {
		w, _ := newWriter(t)
		for _, b := range batches {
			if err := w.Put(t.Context(), b); err != nil {
				t.Fatal(err)
			}
		}
		if got := w.text(t, counts); got != "54 53 53 53" {
			t.Errorf("the counts are %s", got)
		}
	}
}
