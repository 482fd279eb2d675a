package checkpoint

import (
	"errors"
	"testing"
	"time"
)

func TestAProvisionalCheckpointWaitsForSlowSinksAndNeverFailsTheJob(t *testing.T) {
	t.Parallel()
	p := NewProtocol(Config{Subtasks: 1, Interval: time.Minute, Timeout: time.Second, Provisional: &Provisional{}}, 0)
	p.Step(time.Minute, Tick{})
	if sent := p.Step(time.Minute, Allocated{1, 1})[0].(Send); !sent.Barrier.Provisional {
		t.Errorf("a periodic barrier: %+v", sent)
	}
	if got := p.Step(time.Hour, Tick{}); len(got) > 0 {
		t.Errorf("while a sink is slow: %v", got)
	}
	p.Step(time.Hour, Failed{Checkpoint: 1, Err: errors.New("the storage is down")})
	if p.ended {
		t.Fatal("the attempt has failed")
	}
	p.Step(2*time.Hour, Drained{})
	if sent := p.Step(2*time.Hour, Allocated{2, 2})[0].(Send); sent.Barrier.Provisional {
		t.Errorf("the last barrier: %+v", sent)
	}
}
