package savedjob

import (
	"testing"

	"seikan/db/state"
	"seikan/engine/jobfile/change"
	"seikan/engine/manage/schedule"
	"seikan/engine/manage/submit"
)

func TestP13ARunWroteNothingOnlyIfThatIsCertain(t *testing.T) {
	t.Parallel()
	const none, some = `{"SinkWriteCount#t":0}`, `{"SinkWriteCount#t":3}`
	reported := []state.Pipeline{{ID: 1, Permanent: true}}
	restarted := []state.Pipeline{{ID: 1, Permanent: true, Restores: 1}}
	for name, c := range map[string]struct {
		status     state.Status
		metrics    string
		pipelines  []state.Pipeline
		checkpoint int64 // the newest of pipeline 1
		want       schedule.Effect
	}{
		"not planned":          {state.Failed, "", nil, 7, schedule.WroteNothing},
		"a save mode failed":   {state.Failed, "", []state.Pipeline{{ID: 0, Restores: 3}}, 7, schedule.WroteNothing},
		"the first row failed": {state.Failed, none, reported, 7, schedule.WroteNothing},
		"a later row failed":   {state.Failed, some, reported, 7, schedule.MayHaveWritten},
		"without counters":     {state.Failed, "", reported, 7, schedule.MayHaveWritten},
		"a lost task":          {state.Failed, none, []state.Pipeline{{ID: 1}}, 7, schedule.MayHaveWritten},
		"a second attempt":     {state.Failed, none, restarted, 7, schedule.MayHaveWritten},
		"starting":             {state.Running, "", nil, 7, schedule.MayHaveWritten},
		"checkpointed":         {state.Failed, none, reported, 8, schedule.CarriedOut},
		"one of two pipelines": {state.Failed, none, []state.Pipeline{{ID: 1}, {ID: 2, Permanent: true}}, 8, schedule.MayHaveWritten},
	} {
		h := submit.History{
			Job:         state.Job{Status: c.status, Metrics: c.metrics},
			Pipelines:   c.pipelines,
			Checkpoints: []state.Checkpoint{{Key: state.Key{PipelineID: 1, ID: c.checkpoint}, Status: state.CheckpointCompleted}},
		}
		if got := effectOfStream(h, map[int64]int64{1: 7}); got != c.want {
			t.Errorf("%s: effect %d, want %d", name, got, c.want)
		}
	}
}

func TestP13ADeletionBelongsToTheChangeOfItsTable(t *testing.T) {
	t.Parallel()
	tables := func(digest string) []TriedTable {
		offered := []change.Deletion{{Kind: change.DeleteRows, Target: "t"}, {Kind: change.DropColumn, Target: "t", Column: "c"}}
		return []TriedTable{{TableChange: change.TableChange{Deletions: offered}, Digest: digest}}
	}
	_, earlier := requestedDeletions(tables("first filter"), []string{"rows:t"}, nil)
	for name, c := range map[string]struct {
		digest string
		ids    []string
		want   string
	}{
		"the same change": {"first filter", nil, "rows:t"},
		"another change":  {"second filter", nil, ""},
		"another request": {"first filter", []string{"column:t.c"}, "column:t.c"},
		"withdrawn":       {"first filter", []string{NoDeletion}, ""},
	} {
		deletions, _ := requestedDeletions(tables(c.digest), c.ids, earlier)
		got := ""
		for _, d := range deletions {
			got += d.ID()
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
