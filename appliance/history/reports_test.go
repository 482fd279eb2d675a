package history

import (
	"bytes"
	"fmt"
	"os"
	"testing"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/report"
)

// save stores the report of a job's pipeline 1, and first starts that job if it is new.
func (c *copied) save(id string, r report.Report) {
	c.t.Helper()
	ctx := c.t.Context()
	_, err := c.Jobs.Job(ctx, id)
	if err != nil {
		if _, err = c.Jobs.CreateJob(ctx, state.Submit{ID: id, Mode: "STREAMING"}, "s"+id); err == nil {
			_, err = c.Jobs.StartAttempt(ctx, id, 1)
		}
	}
	if err == nil {
		err = c.Jobs.SaveReport(ctx, id, 1, 1, r)
	}
	if err != nil {
		c.t.Fatal(err)
	}
}

func TestViewsHaveTheCurrentReportWithoutExamples(t *testing.T) {
	t.Parallel()
	c := newCopied(t, 1)
	orders := report.Table{Pipeline: 1, Sink: "Sink[0]-Jdbc", Table: "shop.orders", Target: "orders", Read: 9, Filtered: 1,
		Written: 6, Rejected: 2, Replaced: 3, Deleted: 4, InTarget: new(int64(5)), Comparison: report.CountsDiffer, Note: "n"}
	rounded := report.Difference{Code: report.ValuesRounded, Table: "shop.orders", Column: "price", Count: 7,
		Cause: "rounded", Remedy: "widen", Example: "PRIVATE"}
	c.save("7", report.Report{Tables: []report.Table{orders}, Differences: []report.Difference{rounded}})
	c.pass()
	const runs = "SELECT run_id, difference_count FROM job_runs ORDER BY run_id"
	c.expect(runs, "0-1 <nil>", "7-1 1")
	c.expect("SELECT * FROM report_tables", "7-1 7 1 Sink[0]-Jdbc shop.orders orders 9 1 6 2 3 4 5 counts_differ n")
	c.expect("SELECT * FROM report_differences", "7-1 7 values_rounded shop.orders price 7 rounded widen")
	for _, path := range []string{c.path, c.path + "-wal"} {
		if file, err := os.ReadFile(path); err != nil || bytes.Contains(file, []byte("PRIVATE")) {
			t.Errorf("%s has the example, or cannot be read: %v", path, err)
		}
	}

	c.reopen()
	c.save("7", report.Report{Tables: []report.Table{{Table: "shop.orders", Written: 8}}})
	c.pass()
	c.expect(runs, "0-1 <nil>", "7-1 0")
	c.expect("SELECT count(*) FROM report_differences", "0")

	if _, err := c.Jobs.Move(t.Context(), "7", state.Move{Via: []state.Status{state.Failing}, To: state.Failed}); err != nil {
		t.Fatal(err)
	}
	c.pass()
	c.past.now = c.past.now.Add(time.Hour)
	expire := Retention{Jobs: c.Jobs, Blobs: c.past.blobs, Log: c.Log, Now: c.Now, Policy: state.RetentionPolicy{MaxEvents: 99}}
	if err := expire.Pass(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Jobs.ReportOfRun(t.Context(), "7", 1); err == nil {
		t.Error("the state has the report of an expired job")
	}
	c.pass()
	c.expect("SELECT run_id, written_rows, target_rows FROM report_tables", "7-1 8 <nil>")
}

func TestANewHistoryGetsAllStoredReports(t *testing.T) {
	t.Parallel()
	c := newCopied(t, 0)
	const jobs = reportsAtOnce + 1
	for i := range jobs {
		c.save(fmt.Sprint(i), report.Report{})
	}
	c.pass()
	c.expect("SELECT count(difference_count) FROM job_runs", fmt.Sprint(jobs))
}
