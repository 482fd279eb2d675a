package jobmetrics

import (
	"fmt"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"seikan/db/state"
	"seikan/db/views"
)

func hour(n int) time.Time { return time.Date(2026, 3, 1, n, 0, 0, 0, time.UTC) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newHistory returns a history, and a function that records a run of the job "a". A run ends in the hour after its start.
func newHistory(t *testing.T) (from Sources, put func(start int, status state.Status, rows int64)) {
	path := filepath.Join(t.TempDir(), views.File)
	writer, err := views.Create(path, "test", slog.New(slog.DiscardHandler))
	must(t, err)
	t.Cleanup(func() { must(t, writer.Close()) })
	from.History, err = views.Open(path)
	must(t, err)
	t.Cleanup(func() { must(t, from.History.Close()) })
	return from, func(start int, status state.Status, rows int64) {
		run := views.Run{StartKey: views.StartKey{JobID: fmt.Sprint(start), StartNo: 1}, JobKey: "a", Name: "a", Mode: "BATCH", Status: string(status),
			SubmitMS: hour(start).UnixMilli(), Tables: []views.TableCounters{{Side: views.Sink, Counters: views.Counters{Rows: rows}}}}
		if status.Ended() {
			run.FinishMS = hour(start + 1).UnixMilli()
		}
		must(t, writer.Put(t.Context(), views.Batch{Runs: []views.Run{run}}))
	}
}

func TestTheHistoryAloneTellsWhetherAJobIsLateOrFailed(t *testing.T) {
	type runs = map[int]state.Status
	for name, c := range map[string]struct {
		runs    runs
		saved   state.SavedJob
		overdue time.Duration
		failed  bool
	}{
		"just scheduled":          {},
		"on time":                 {runs: runs{24: state.Failed, 48: state.Finished}},
		"still running":           {runs: runs{24: state.Finished, 48: state.Running}, overdue: 5 * time.Hour},
		"running after a failure": {runs: runs{0: state.Finished, 24: state.Failed, 48: state.Running}, overdue: 29 * time.Hour, failed: true},
		"running after a pause":   {runs: runs{0: state.Finished, 48: state.Running}, overdue: 5 * time.Hour},
		"never finished":          {runs: runs{24: state.Failed, 48: state.Failed}, overdue: 29 * time.Hour, failed: true},
		"an extra run canceled":   {runs: runs{48: state.Finished, 50: state.Canceled}},
		"not started":             {runs: runs{24: state.Finished}, saved: state.SavedJob{Problem: "no"}, overdue: 5 * time.Hour},
		"paused":                  {runs: runs{24: state.Canceled}, saved: state.SavedJob{Paused: true}},
	} {
		from, put := newHistory(t)
		for start, status := range c.runs {
			put(start, status, 1)
		}
		c.saved.Times, c.saved.Zone = "@daily", "UTC"
		c.saved.Changed, c.saved.Done = hour(-1), hour(48)
		jobs := map[string]*job{"a": {saved: c.saved}}
		must(t, addHistory(t.Context(), from.History, jobs))
		if overdue := *jobs["a"].overdue(hour(53)); overdue != c.overdue || jobs["a"].failed() != c.failed {
			t.Errorf("%s: overdue by %s, failed: %t", name, overdue, jobs["a"].failed())
		}
	}
}

func TestEachRowCountsOnce(t *testing.T) {
	from, put := newHistory(t)
	var counter rowCounter
	expect := func(at int, want int64) {
		t.Helper()
		jobs := map[string]*job{"a": {}}
		must(t, counter.count(t.Context(), from, jobs, hour(at)))
		if got := jobs["a"].total.written; got != want {
			t.Errorf("at %d: %d rows, want %d", at, got, want)
		}
	}
	put(0, state.Running, 100)
	expect(0, 0)
	put(0, state.Running, 90) // a retry
	expect(0, 0)
	put(0, state.Finished, 110)
	put(2, state.Finished, 5)
	expect(3, 15)
	expect(4, 15)
	expect(5, 15)
	put(6, state.Finished, 7) // under another master
	from.Epoch += 2
	expect(7, 0)
}
