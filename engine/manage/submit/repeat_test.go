package submit

import (
	"errors"
	"strings"
	"testing"
	"time"

	"seikan/db/state"
	_ "seikan/engine/connector/jdbc"
	_ "seikan/engine/connector/localfile"
	_ "seikan/engine/connector/streamload"
)

// TestWhichRowsARestoreWritesAgain has one sink of each guarantee, and the runs before the restore.
func TestWhichRowsARestoreWritesAgain(t *testing.T) {
	t.Parallel()
	const text = `{"env": {}, "source": [{"plugin_name": "FakeSource"}], "sink": [
		{"plugin_name": "LocalFile", "path": "/out"},
		{"plugin_name": "Jdbc", "generate_sink_sql": true, "database": "shop", "table": "added"},
		{"plugin_name": "Jdbc", "generate_sink_sql": true, "table": "ledger", "is_exactly_once": true},
		{"plugin_name": "Jdbc", "generate_sink_sql": true, "table": "by_key", "primary_keys": ["id"]}]}`
	at := func(minute int) time.Time { return time.Date(2026, 1, 2, 3, minute, 0, 0, time.UTC) }
	// A run from one minute to another. started is false if it never got so far.
	run := func(from, to int, status state.Status, restored string) state.Run {
		return state.Run{Submitted: at(from), Started: at(from), Finished: at(to), Status: status, RestoredFrom: restored}
	}
	unstarted := func(minute int) state.Run {
		return state.Run{Submitted: at(minute), Finished: at(minute), Status: state.Failed, RestoredFrom: "latest"}
	}
	point := func(id int64, minute int, kind state.Kind) state.Checkpoint {
		return state.Checkpoint{Key: state.Key{JobID: "7", PipelineID: 1, ID: id}, Kind: kind, Status: state.CheckpointCompleted, Triggered: at(minute)}
	}
	saved := run(0, 10, state.SavepointDone, "")
	savepoint := []state.Checkpoint{point(5, 9, state.Savepoint)}
	for name, c := range map[string]struct {
		runs        []state.Run
		checkpoints []state.Checkpoint
		last        int64 // the highest number of a checkpoint
		from        int64
		want        string
	}{
		"stopped with a savepoint":              {[]state.Run{saved}, savepoint, 5, 0, ""},
		"restored from it, then canceled":       {[]state.Run{saved, run(11, 20, state.Canceled, "latest")}, savepoint, 9, 0, "LocalFile /out, Jdbc shop.added"},
		"canceled before another checkpoint":    {[]state.Run{saved, run(11, 20, state.Canceled, "latest")}, savepoint, 5, 0, "Jdbc shop.added"},
		"restored from it, but not started":     {[]state.Run{saved, unstarted(11)}, savepoint, 5, 0, ""},
		"restored, canceled, restored, failed":  {[]state.Run{saved, run(11, 20, state.Canceled, "latest"), run(21, 22, state.Failed, "latest")}, savepoint, 9, 0, "LocalFile /out, Jdbc shop.added"},
		"failed":                                {[]state.Run{run(0, 10, state.Failed, "")}, []state.Checkpoint{point(5, 9, state.Periodic)}, 6, 0, "Jdbc shop.added"},
		"failed before the first checkpoint":    {[]state.Run{run(0, 10, state.Failed, "")}, nil, 1, 0, "Jdbc shop.added"},
		"canceled without a savepoint":          {[]state.Run{run(0, 10, state.Canceled, "")}, nil, 5, 0, "LocalFile /out, Jdbc shop.added"},
		"from an older checkpoint":              {[]state.Run{saved}, append(savepoint, point(4, 8, state.Periodic)), 5, 4, "LocalFile /out, Jdbc shop.added, Jdbc ledger"},
		"from the newest, by its number":        {[]state.Run{saved}, append(savepoint, point(4, 8, state.Periodic)), 5, 5, ""},
		"from an older one, then failed early":  {[]state.Run{saved, run(11, 12, state.Failed, "checkpoint 4")}, []state.Checkpoint{point(4, 8, state.Periodic)}, 6, 0, "LocalFile /out, Jdbc shop.added"},
		"from an older one, then a newer saved": {[]state.Run{saved, run(11, 20, state.SavepointDone, "checkpoint 4")}, []state.Checkpoint{point(9, 19, state.Savepoint)}, 9, 0, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := History{Job: state.Job{ID: "7", Status: c.runs[len(c.runs)-1].Status, Text: text, TextFormat: "json"},
				Checkpoints: c.checkpoints, Pipelines: []state.Pipeline{{JobID: "7", ID: 1, LastCheckpoint: c.last}}, Runs: c.runs}
			r, err := CanRestore(h, c.from, nil)
			var names []string
			for _, sink := range r.Repeats {
				names = append(names, sink.String())
			}
			if got := strings.Join(names, ", "); err != nil || got != c.want {
				t.Errorf("written again to %q, want %q; %v", got, c.want, err)
			}
			if err := r.CheckNoRepeat("7"); (err == nil) != (c.want == "") || (err != nil && !errors.Is(err, state.ErrConflict)) {
				t.Errorf("with --no-repeat: %v", err)
			}
		})
	}
}

func TestASinkThatStagesOnlyTablesWithoutAKeyRepeatsNoRows(t *testing.T) {
	t.Parallel()
	for shape, overwrites := range map[string]int{
		`{"pipelines": [], "delivery": "exactly-once"}`:                           0,
		`{"pipelines": [], "delivery": "at-least-once", "overwrites": ["Doris"]}`: 1,
	} {
		h := History{Job: state.Job{ID: "7", Status: state.Failed, TextFormat: "json", Shape: shape,
			Text: `{"env": {}, "source": [{"plugin_name": "FakeSource"}], "sink": [{"plugin_name": "Doris", "table": "t", "sink.enable-2pc": true}]}`},
			Runs: []state.Run{{Status: state.Failed, Started: time.Unix(1, 0), Finished: time.Unix(2, 0)}}}
		if r, err := CanRestore(h, 0, nil); err != nil || len(r.Repeats) > 0 || len(r.Overwrites) != overwrites {
			t.Errorf("%s: %+v, %v", shape, r, err)
		}
	}
}

func TestKeysOfTheSourceOverwriteRows(t *testing.T) {
	t.Parallel()
	h := History{Job: state.Job{ID: "7", Status: state.Failed, TextFormat: "json", Shape: `{"pipelines": [], "overwrites": ["Jdbc"]}`,
		Text: `{"env": {}, "source": [{"plugin_name": "FakeSource"}], "sink": [{"plugin_name": "Jdbc", "generate_sink_sql": true, "table": "t", "primary_keys": ["${primary_key}"]}]}`},
		Runs: []state.Run{{Status: state.Failed, Started: time.Unix(1, 0), Finished: time.Unix(2, 0)}}}
	if r, err := CanRestore(h, 0, nil); err != nil || r.Warning() != "" || len(r.Overwrites) != 1 {
		t.Errorf("%+v, %v", r, err)
	}
}
