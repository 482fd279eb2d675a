package checkpoint

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"seikan/engine/record"
)

// A store that answers late must not give its number, whose row says what kind it is, to a checkpoint
// of another kind: retention would take a savepoint for a periodic one.
func TestLateCheckpointNumberIsNotReused(t *testing.T) {
	t.Parallel()
	p := NewProtocol(Config{Subtasks: 1, Interval: time.Second, Timeout: time.Second, Tolerable: 3}, 0)
	steps := []struct {
		at   time.Duration
		e    Event
		want string
	}{
		{1 * time.Second, Tick{}, "[{checkpoint 0 1}]"},
		{2 * time.Second, Tick{}, "[{0 [] Checkpoint expired"}, // the store has not answered
		{3 * time.Second, SavepointAsked{}, "[{savepoint 0 2}]"},
		{3 * time.Second, Allocated{7, 1}, "[{7 aborted before"},
		{3 * time.Second, Failed{Err: errors.New("of the first"), Try: 1}, "[]"},
		{3 * time.Second, Failed{Checkpoint: 6, Err: errors.New("of one before")}, "[]"},
		{4 * time.Second, Allocated{8, 2}, "[{{8 " + string(record.Savepoint)},
	}
	for _, s := range steps {
		if got := fmt.Sprint(p.Step(s.at, s.e)); len(got) < len(s.want) || got[:len(s.want)] != s.want {
			t.Fatalf("%T at %v: %s, want %s", s.e, s.at, got, s.want)
		}
	}
}
