package worker

import (
	"strings"
	"testing"

	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/rpc"
)

// TestOlderSubtaskGetsNoUnreadableState: to it the reference would be an empty state.
func TestOlderSubtaskGetsNoUnreadableState(t *testing.T) {
	t.Parallel()
	inline := checkpoint.WriterState{Table: "t"}
	piece := checkpoint.WriterState{Blob: &checkpoint.StateBlob{}}
	streamed := checkpoint.WriterState{Streamed: true}
	for _, c := range []struct {
		knows   bool
		writers []checkpoint.WriterState
		refused bool
	}{
		{false, nil, false},
		{false, []checkpoint.WriterState{inline}, false},
		{false, []checkpoint.WriterState{inline, piece}, true},
		{false, []checkpoint.WriterState{streamed}, true},
		{true, []checkpoint.WriterState{inline, piece, streamed}, false},
	} {
		w, err := welcomeFor(&rpc.SubtaskMessage{Task: rpc.TaskKey{Subtask: 3}, StateBlobs: c.knows}, c.writers, 5)
		if (err != nil) != c.refused || err != nil && !strings.Contains(err.Error(), "subtask 3 runs on a node of an older version") {
			t.Errorf("%+v: %v", c, err)
		}
		if err == nil && (len(w.Writers) != len(c.writers) || w.StateBlobLimit != 5) {
			t.Errorf("%+v: welcomed with %+v", c, w)
		}
	}
}
