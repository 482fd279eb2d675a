package backupcmd

import (
	"context"
	"testing"
	"testing/synctest"

	"seikan/db/state"
)

// replacing is a job with checkpoints whose lists change from one look to the next.
type replacing struct {
	checkpointStore
	lists [][]int64 // the last one stays
}

func (r *replacing) Checkpoints(context.Context, string, int) (out []state.Checkpoint, err error) {
	for _, id := range r.lists[0] {
		out = append(out, state.Checkpoint{Key: state.Key{JobID: "7", PipelineID: 1, ID: id}, Status: state.CheckpointCompleted})
	}
	if len(r.lists) > 1 {
		r.lists = r.lists[1:]
	}
	return out, nil
}

func TestAReplacedCheckpointIsNotBad(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		lists [][]int64
		want  bool
	}{
		"its row is gone":             {[][]int64{{6, 5}}, true},
		"its row goes after its file": {[][]int64{{5, 4}, {5, 4}, {6, 5}}, true},
		"it is kept, but damaged":     {[][]int64{{5, 4}}, false},
		"it is the newest":            {[][]int64{{4, 3}, {6, 5}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				if got := replaced(t.Context(), &replacing{lists: c.lists}, state.Key{JobID: "7", PipelineID: 1, ID: 4}); got != c.want {
					t.Errorf("replaced: %t", got)
				}
			})
		})
	}
}
