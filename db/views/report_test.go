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
