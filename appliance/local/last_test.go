package local

import (
	"log/slog"
	"testing"

	"seikan/db/state"
	"seikan/engine/manage/submit"
	"seikan/engine/runtime/hazard"
)

func TestAFailureBeforeTheFirstRowIsNotTheLastRun(t *testing.T) {
	ctx := t.Context()
	check := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	l, err := Open(ctx, t.TempDir(), slog.New(slog.DiscardHandler))
	check(l, err)
	defer l.Close()
	same := submit.Identity{Name: "copy"}
	run := func(id, metrics string, statuses ...state.Status) {
		check(l.Jobs.CreateJob(ctx, state.Submit{ID: id, Name: same.Name, Mode: "STREAMING", TextFormat: "json"}, id))
		for _, s := range statuses {
			check(l.Jobs.Move(ctx, id, state.Move{To: s, Metrics: metrics}))
		}
	}
	run("1", "", state.Created, state.Pending, state.Scheduled, state.Running, state.Finished)
	for range 22 {
		check(nil, l.RecordUnstarted(ctx, same.Name, "STREAMING", "no connection"))
	}
	if last, _, err := l.Last(ctx, same); last.ID != "1" {
		t.Errorf("the last run is %q: %v", last.ID, err)
	}
	if all, _, err := l.Jobs.Jobs(ctx, state.Filter{}, "", 100); len(all) != 21 {
		t.Errorf("%d jobs are kept: %v", len(all), err)
	}
	run("2", "", state.Failing, state.Failed)
	if _, found, err := hazard.LastFinished(ctx, l.Jobs, same.Name, ""); !found {
		t.Errorf("a run without rows hides the finished one: %v", err)
	}
	run("3", `{"SourceReceivedCount#t":1}`, state.Failing, state.Failed)
	if _, found, err := hazard.LastFinished(ctx, l.Jobs, same.Name, ""); found || err != nil {
		t.Errorf("a run with rows does not count: %v", err)
	}
}
