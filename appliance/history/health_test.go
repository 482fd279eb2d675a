package history

import (
	"fmt"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"seikan/db/local"
	"seikan/db/state"
	"seikan/db/views"
)

// Release 0.5.0 keeps nothing in the state of the runs that have expired.
func TestFailuresOutlastRunsThatExpiredBeforeTheUpgrade(t *testing.T) {
	t.Parallel()
	ctx, dir := t.Context(), t.TempDir()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	store, err := local.Open(filepath.Join(dir, "state.db"), local.Options{})
	check(err)
	defer store.Close()
	jobs := state.New(store, time.Now, state.RandomID)
	writer, err := views.Create(filepath.Join(dir, views.File), "test", slog.New(slog.DiscardHandler))
	check(err)
	defer writer.Close()
	ended := func(run int64) time.Time { return time.UnixMilli(10*run + 5).UTC() }
	cases := map[string]struct {
		mode string
		runs []state.Status
		want state.Outcome
	}{
		"weekly": {"BATCH", []state.Status{state.Failed, state.Finished, state.Failed, state.Failed, state.Canceled},
			state.Outcome{Success: ended(1), FailingSince: ended(2), Failed: ended(3), JobID: "weekly3"}},
		"repaired": {"BATCH", []state.Status{state.Failed, state.Finished}, state.Outcome{Success: ended(1)}},
		"resumed":  {"STREAMING", []state.Status{state.Failed, state.Canceled}, state.Outcome{}},
		"stream":   {"STREAMING", []state.Status{state.Failed, state.Failed}, state.Outcome{FailingSince: ended(1), Failed: ended(1), JobID: "stream1"}},
	}
	for name, c := range cases {
		_, err := jobs.SaveJob(ctx, name, func(s *state.SavedJob) error {
			s.Job, s.JobID = "{}", "expired"
			return nil
		})
		check(err)
		for i, status := range c.runs {
			run := views.Run{StartKey: views.StartKey{JobID: fmt.Sprint(name, i), StartNo: 1}, JobKey: name, Name: name, Mode: c.mode,
				Status: string(status), SubmitMS: int64(10*i + 1), FinishMS: ended(int64(i)).UnixMilli()}
			check(writer.Put(ctx, views.Batch{Runs: []views.Run{run}}))
		}
	}
	past, err := views.Open(filepath.Join(dir, views.File))
	check(err)
	defer past.Close()
	check(RestoreOutcomes(ctx, past, jobs))
	got, err := jobs.Outcomes(ctx)
	check(err)
	for name, c := range cases {
		if got[name] != c.want {
			t.Errorf("%s: %+v, want %+v", name, got[name], c.want)
		}
	}
}
