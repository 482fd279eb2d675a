package state

import (
	"crypto/sha256"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"seikan/engine/foundation/report"
)

func reportOf(pipeline int, table string, differences ...report.Difference) report.Report {
	return report.Report{Tables: []report.Table{{Pipeline: pipeline, Table: table, Read: 3, Written: 3}}, Differences: differences}
}

func TestReportMergesPipelinesAndMasksSecrets(t *testing.T) {
	t.Parallel()
	j, ctx := withTables(t), t.Context()
	_, err := j.Report(ctx, "1")
	want(t, err, ErrNoReport)
	_, err = j.Report(ctx, "2")
	want(t, err, ErrNotFound)

	ok(t, j.SaveReport(ctx, "1", 1, 1, report.Report{}))
	if got := must[report.Report](t)(j.Report(ctx, "1")); got.Tables == nil || got.Differences == nil {
		t.Errorf("a report without differences: %#v", got)
	}
	must[Pipeline](t)(j.StartAttempt(ctx, "1", 2))
	skipped := report.Difference{Code: report.InputSkipped, Count: 2, Cause: "skipped", Example: "ftp://ann:hunter2@host/a"}
	ok(t, j.SaveReport(ctx, "1", 1, 1, reportOf(1, "a", skipped)))
	summary := func(complete bool) {
		t.Helper()
		got := must[ReportSummary](t)(j.SummarizeReport(ctx, "1", 1))
		if !reflect.DeepEqual(got, ReportSummary{[]string{"input_skipped"}, complete}) {
			t.Errorf("the summary is %+v, want complete = %t", got, complete)
		}
	}
	summary(false)
	ok(t, j.SaveReport(ctx, "1", 2, 1, reportOf(2, "b", skipped)))
	summary(true)
	writes := must[int64](t)(j.Changes(ctx))
	ok(t, j.SaveReport(ctx, "1", 2, 1, reportOf(2, "b", skipped)))
	if changes := must[[]ReportChange](t)(j.ReportsAfter(ctx, writes-1, 10)); !reflect.DeepEqual(changes, []ReportChange{{"1", 1, writes}}) {
		t.Errorf("after write %d and an unchanged report, the changes are %v", writes, changes)
	}
	skipped.Count = 4
	skipped.Example = "ftp://ann:******@host/a"
	merged := report.Report{Tables: append(reportOf(1, "a").Tables, reportOf(2, "b").Tables...), Differences: []report.Difference{skipped}}
	if got := must[report.Report](t)(j.Report(ctx, "1")); !reflect.DeepEqual(got, merged) {
		t.Errorf("got %+v, want %+v", got, merged)
	}
	must[Pipeline](t)(j.StartAttempt(ctx, "1", 1))
	want(t, j.SaveReport(ctx, "1", 1, 1, report.Report{}), ErrConflict)
	ok(t, j.SaveFirstReport(ctx, "1", 1, report.Report{}))
	if got := must[report.Report](t)(j.Report(ctx, "1")); !reflect.DeepEqual(got, merged) {
		t.Errorf("a first report has replaced a later one: %+v", got)
	}
}

func TestEarlierRunKeepsItsReportUntilItIsArchived(t *testing.T) {
	t.Parallel()
	j, ctx := withTables(t), t.Context()
	ok(t, j.SaveReport(ctx, "1", 1, 1, reportOf(1, "first")))
	must[Job](t)(j.Move(ctx, "1", Move{Via: []Status{Failing}, To: Failed}))
	must[Job](t)(j.Restart(ctx, submit("1"), "again"))
	_, err := j.Report(ctx, "1")
	want(t, err, ErrNoReport)
	second := must[Pipeline](t)(j.StartAttempt(ctx, "1", 1))
	ok(t, j.SaveReport(ctx, "1", 1, second.Attempt, reportOf(1, "second")))
	must[Job](t)(j.Move(ctx, "1", Move{Via: []Status{Failing}, To: Failed}))
	if got := must[report.Report](t)(j.ReportOfRun(ctx, "1", 1)); got.Tables[0].Table != "first" {
		t.Errorf("the first run has %+v", got)
	}

	ok(t, j.DropBatch(ctx, must[Batch](t)(j.NextBatch(ctx, ArchiveRuns, everything(), 100))))
	_, err = j.ReportOfRun(ctx, "1", 1)
	want(t, err, ErrNoReport)
	if got := must[report.Report](t)(j.Report(ctx, "1")); got.Tables[0].Table != "second" {
		t.Errorf("the last run has %+v", got)
	}
}

func TestLargeReportSaysWhatWasCut(t *testing.T) {
	t.Parallel()
	const tables, limit = 300, 4096
	var large report.Report
	for i := range tables {
		name := fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, i)))
		large.Tables = append(large.Tables, report.Table{Table: name})
		large.Differences = append(large.Differences, report.Difference{Code: report.TypePoorer, Table: name})
	}
	large.Differences[tables-1].Code = report.RowsMissing
	packed := must[[]byte](t)(packWithin(storedReport{Report: large}, limit))
	got := must[storedReport](t)(unpackReport(packed)).Report
	counts := map[report.Code]int64{}
	for _, d := range got.Differences {
		counts[d.Code] += max(d.Count, 1)
	}
	if len(packed) > limit || counts[report.RowsMissing] != 1 || counts[report.TypePoorer]+counts[report.TooMany] != tables-1 {
		t.Errorf("%d bytes have the differences %v", len(packed), counts)
	}
	if _, equal := got.SplitTables(); got.TablesOmitted == 0 || len(got.Tables)+got.TablesOmitted != tables || len(equal) > 0 {
		t.Errorf("%d tables are stored, %d of them without differences, and %d omitted", len(got.Tables), len(equal), got.TablesOmitted)
	}
}

func TestReportFollowsRetriesAndHidesNoOtherRow(t *testing.T) {
	t.Parallel()
	j, ctx := withTables(t), t.Context()
	counted := func(n int64) error {
		return j.SaveReport(ctx, "1", 1, 1, reportOf(1, "a", report.Difference{Code: report.RowsRejected, Table: "a", Count: n}))
	}
	retried := func(written, kept int64) error {
		return j.ReportRetry(ctx, "1", 1, map[string]Retry{"a": {Written: written, Kept: kept}})
	}
	leaves := func(want int64, err error) {
		t.Helper()
		ok(t, err)
		got := storedReport{Report: must[report.Report](t)(j.Report(ctx, "1"))}
		codes := must[ReportSummary](t)(j.SummarizeReport(ctx, "1", 1)).Codes
		if got.rejected("a") != want || (len(codes)+len(got.Differences) == 0) != (want == 0) {
			t.Fatalf("the report has %v and the codes %v, want %d rejected rows", got.Differences, codes, want)
		}
	}
	leaves(3, counted(3))
	leaves(1, retried(2, 1))
	leaves(1, counted(3))
	leaves(1, retried(1, 1)) // a row that was never counted
	leaves(0, retried(1, 0))
	leaves(0, counted(3))
	leaves(1, counted(4))
	leaves(1, counted(2)) // a restart
	leaves(2, counted(3))
}

func TestRetriedRowsOfSeveralJobs(t *testing.T) {
	t.Parallel()
	j, ctx := withTables(t), t.Context()
	ok(t, j.SaveReport(ctx, "1", 1, 1, reportOf(1, "a", report.Difference{Code: report.RowsRejected, Table: "a", Count: 3})))
	ok(t, j.ReportRetry(ctx, "1", 1, map[string]Retry{"a": {Written: 2, Kept: 1}}))
	got, err := j.RetriedRows(ctx, "2", "1")
	if err != nil || len(got) != 1 || got["1"]["a"] != 2 {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestAStatementIsStoredWholeOrNotAtAll(t *testing.T) {
	t.Parallel()
	const short = `SELECT setval('"a: b"', 7)`
	long := "SELECT " + strings.Repeat("1 + ", longestReportText) + "1"
	got := storableReport(reportOf(1, "a", report.Difference{Statement: short}, report.Difference{Statement: long})).Differences
	if got[0].Statement != short || got[1].Statement != "" {
		t.Errorf("stored %q and %.20q", got[0].Statement, got[1].Statement)
	}
}

func TestEarlyRetryCountsOnlyInTheAttemptThatHasRejectedTheRow(t *testing.T) {
	t.Parallel()
	j, ctx := withTables(t), t.Context()
	retry := func(attempt, kept int64) {
		t.Helper()
		r := Retry{Kept: kept}
		r.AddWritten(attempt)
		ok(t, j.ReportRetry(ctx, "1", 1, map[string]Retry{"a": r}))
	}
	leaves := func(attempt, counted, want int64) {
		t.Helper()
		rejected := report.Difference{Code: report.RowsRejected, Table: "a", Count: counted}
		ok(t, j.SaveReport(ctx, "1", 1, attempt, reportOf(1, "a", rejected)))
		if got := (storedReport{Report: must[report.Report](t)(j.Report(ctx, "1"))}); got.rejected("a") != want {
			t.Fatalf("the report has %v, want %d rejected rows", got.Differences, want)
		}
	}
	leaves(1, 1, 1)
	retry(1, 2)
	retry(1, 1)
	leaves(1, 1, 1)
	leaves(1, 2, 1)
	leaves(1, 3, 1)
	leaves(1, 4, 2)

	retry(1, 2) // the attempt ends before it counts this row
	second := must[Pipeline](t)(j.StartAttempt(ctx, "1", 1)).Attempt
	leaves(second, 5, 3)
	retry(1, 3)
	leaves(second, 6, 4)
}

// A run that fails before a checkpoint keeps rows that no report counts.
func TestRejectedRowsAreCountedAgainAfterAFailure(t *testing.T) {
	t.Parallel()
	j, ctx := withTables(t), t.Context()
	_, mark, err := j.RejectionsSince(ctx, RejectionsMark{})
	ok(t, err)
	if changed, _, err := j.RejectionsSince(ctx, mark); changed || err != nil {
		t.Errorf("without a write: changed %v, error %v", changed, err)
	}
	must[Job](t)(j.SetStatus(ctx, "1", []Status{Running}, Failing))
	must[Job](t)(j.FinishJob(ctx, "1", Failed, "broken", ""))
	if changed, _, err := j.RejectionsSince(ctx, mark); !changed || err != nil {
		t.Errorf("after a failure: changed %v, error %v", changed, err)
	}
}
