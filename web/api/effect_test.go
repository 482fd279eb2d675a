package api

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/engine/manage/submit"
)

func TestWhatCanBeDoneWithAJob(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		status  state.Status
		desired state.Desired
		saved   bool
		want    string
	}{
		{state.Pending, state.WantRun, false, "savepoint cancel"},
		{state.Running, state.WantRun, false, "savepoint cancel"},
		{state.Running, state.WantSavepoint, false, "cancel"},
		{state.DoingSavepoint, state.WantSavepoint, false, "cancel"},
		{state.DoingSavepoint, state.WantCancel, false, ""},
		{state.Failing, state.WantRun, false, ""},
		{state.Failed, state.WantRun, true, "restore rerun"},
		{state.Failed, state.WantRun, false, "rerun"},
		{state.Finished, state.WantRun, false, "rerun"},
	} {
		if got := strings.Join(actionsOf(state.Job{Status: c.status, Desired: c.desired}, c.saved), " "); got != c.want {
			t.Errorf("%s, %s: %q, want %q", c.status, c.desired, got, c.want)
		}
	}
}

// TestTheEffectDependsOnTheGuarantee has the cases that are hard to produce with a real job.
func TestTheEffectDependsOnTheGuarantee(t *testing.T) {
	t.Parallel()
	saved := []state.Checkpoint{{Key: state.Key{JobID: "7", PipelineID: 1, ID: 3}, Kind: state.Periodic, Status: state.CheckpointCompleted}}
	facts := func(status state.Status, delivery string, checkpoints []state.Checkpoint) jobFacts {
		return jobFacts{job: Job{SourceRows: 9}, delivery: delivery, history: submit.History{Job: state.Job{Status: status}, Checkpoints: checkpoints}}
	}
	restored := facts(state.Pending, "exactly-once", saved)
	restored.history.Job.RestoredFrom = "latest"
	replacing := facts(state.Failed, "exactly-once", nil)
	replacing.replaces = true
	replacing.job.SinkPlugins = []string{"LocalFile"}
	for name, c := range map[string]struct {
		got  []EffectLine
		want string
	}{
		"cancel before the first checkpoint": {facts(state.Running, "exactly-once", nil).cancel(), "rows_uncovered savepoint_instead"},
		"cancel before the start":            {facts(state.Pending, "exactly-once", nil).cancel(), "not_started"},
		"stop before the start":              {facts(state.Pending, "exactly-once", nil).savepoint(), "not_started"},
		"stop before it resumes":             {restored.savepoint(), "checkpoints_kept"},
		"a savepoint at best effort":         {facts(state.Running, "best-effort", nil).savepoint(), "in_flight_written savepoint_kept"},
		"restore exactly once":               {facts(state.Failed, "", saved).restore(0, submit.Restore{}), "reads_from_checkpoint no_rows_repeated"},
		"restore at least once":              {facts(state.Failed, "", saved).restore(0, submit.Restore{Repeats: []submit.Target{{Plugin: "Console"}}}), "reads_from_checkpoint rows_repeated"},
		"restore before the first rows":      {facts(state.Failed, "", nil).restore(0, submit.Restore{}), "starts_over no_rows_repeated"},
		"restore without a checkpoint":       {facts(state.Failed, "", nil).restore(0, submit.Restore{Repeats: []submit.Target{{Plugin: "Console"}}}), "starts_over writes_again"},
		"rerun a job that replaces its data": {replacing.startOver(), "starts_over replaces_data"},
	} {
		var codes []string
		for _, l := range c.got {
			codes = append(codes, l.Code)
		}
		if got := strings.Join(codes, " "); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestARestoreSaysWhatIsWrittenAgain(t *testing.T) {
	t.Parallel()
	f := jobFacts{written: []rewritten{{"Jdbc", "shop.a", 10}, {"Jdbc", "shop.b", 30}, {"Console", "", 5}}}
	text := `{"env": {}, "source": [{"plugin_name": "FakeSource"}], "sink": [{"plugin_name": "Jdbc", "generate_sink_sql": true, "primary_keys": ["id"]}, {"plugin_name": "Console"}]}`
	f.history = submit.History{Job: state.Job{ID: "7", Text: text, TextFormat: "json", Status: state.Running, Desired: state.WantRun}, Pipelines: []state.Pipeline{{JobID: "7", ID: 1}}}
	for id := int64(3); id > 0; id-- {
		f.history.Checkpoints = append(f.history.Checkpoints, state.Checkpoint{Key: state.Key{JobID: "7", PipelineID: 1, ID: id}, Kind: state.Periodic, Status: state.CheckpointCompleted})
	}
	r, err := canGoBack(f.history, 2)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, l := range f.restore(2, r) {
		got = append(got, fmt.Sprintf("%s%v%v", l.Code, l.Names, l.Values["rows"]))
	}
	want := "stops_first[]0 reads_from_checkpoint[]0 rows_repeated[Console]5 rows_overwritten[Jdbc]40 tables_affected[shop.b shop.a]0 checkpoints_deleted[3]0"
	if text := strings.Join(got, " "); text != want {
		t.Errorf("%s\nwant %s", text, want)
	}
	if _, err := canGoBack(f.history, 0); !errors.Is(err, state.ErrConflict) {
		t.Errorf("a running job without a chosen checkpoint: %v", err)
	}
	f.history.Job.Desired = state.WantSavepoint
	if _, err := canGoBack(f.history, 2); !errors.Is(err, state.ErrConflict) {
		t.Errorf("a job that somebody is stopping: %v", err)
	}
}

func TestAStoppedJobIsRestoredUnlessOthersChangedIt(t *testing.T) {
	t.Parallel()
	before := state.Job{RunNo: 2, Status: state.Running}
	for _, c := range []struct {
		status  state.Status
		run     int64
		stopped bool
		want    string
	}{
		{state.DoingSavepoint, 2, false, ""},
		{state.SavepointDone, 2, true, ""},
		{state.Failed, 2, true, ""}, // the savepoint took too long
		{state.Canceled, 2, false, "canceled"},
		{state.Finished, 2, false, "finished"},
		{state.Running, 3, false, "somebody else"},
	} {
		stopped, err := stoppedFor(before, state.Job{RunNo: c.run, Status: c.status})
		if stopped != c.stopped || (err == nil) != (c.want == "") || (err != nil && !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s, run %d: %v, %v", c.status, c.run, stopped, err)
		}
	}
}
