package views

import (
	"testing"
	"time"
)

func TestSumsCountTheRowsOfAResumedJobOnce(t *testing.T) {
	t.Parallel()
	w, _ := newWriter(t)
	run := func(start int64, from string, c Counters) Run {
		return Run{StartKey: StartKey{"7", start}, JobKey: "a", RestoredFrom: from, SubmitMS: start * 1000, FinishMS: start*1000 + 500,
			Tables: []TableCounters{{Side: Source, Table: "t", Counters: Counters{Rows: c.Rows, RowsBefore: c.RowsBefore}}, {Sink, "t", c}}}
	}
	runs := []Run{
		run(1, "", Counters{Rows: 100, Bytes: 1000, Rejected: 2}),
		run(2, "savepoint 1", Counters{Rows: 130, RowsBefore: 100, Bytes: 1300, BytesBefore: 1000, Rejected: 2}),
		run(3, "savepoint 2", Counters{Rows: 135, RowsBefore: 130, Bytes: 1350, BytesBefore: 1300, Rejected: 3}),
	}
	if err := w.Put(t.Context(), Batch{AsOf: time.UnixMilli(5000), Runs: runs}); err != nil {
		t.Fatal(err)
	}
	const sums = `SELECT concat_ws(' ', sum(run_source_rows), sum(run_sink_rows), sum(run_sink_bytes), sum(run_rejected_rows),
		(SELECT sum(rows) FROM daily_job_stats), sum(sink_rows)) FROM job_runs`
	if got, want := w.text(t, sums), "135 135 1350 3 135 365"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
