package checkpoint

import (
	"testing"
	"time"
)

func TestAPostponedBarrierTimesOutOnlyWhenItsSubtaskIsSilent(t *testing.T) {
	p := NewProtocol(Config{Subtasks: 1, Interval: time.Second, Timeout: 2 * time.Second, Tolerable: 1}, 0)
	p.Step(time.Second, Tick{})
	p.Step(time.Second, Allocated{Checkpoint: 1, Try: 1})
	for now := 2 * time.Second; now <= time.Minute; now += time.Second {
		decisions := append(p.Step(now, Tick{}), p.Step(now, Ack{Checkpoint: 1, Change: Postponed})...)
		if len(decisions) > 0 || p.pending == nil {
			t.Fatalf("after %v: %+v", now, decisions)
		}
	}
	if p.Step(time.Minute+2*time.Second, Tick{}); p.pending != nil {
		t.Error("the checkpoint is still pending")
	}
}
