package checkpoint

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestAnIdleCoordinatorWakesOnlyForItsNextCheckpoint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := NewProtocol(Config{Subtasks: 1, Interval: 10 * time.Second}, 0)
		ticks := ticker{origin: time.Now(), every: time.Second}
		events, err := ticks.await(t.Context(), nil, p.quiet(0))
		if err != nil || len(events) != 1 || len(p.Step(time.Since(ticks.origin), events[0])) == 0 {
			t.Errorf("the first tick starts no checkpoint: %v, %v", events, err)
		}
	})
}

func TestAStallOfTheProcessDoesNotExpireACheckpoint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const stall = 30 * time.Second
		p := NewProtocol(Config{Subtasks: 1, Timeout: 5 * time.Second}, 0)
		p.Step(0, SavepointAsked{})
		origin := time.Now().Add(-stall)
		ticks := ticker{origin: origin, every: time.Second, due: origin.Add(time.Second)}
		events, err := ticks.await(t.Context(), nil, 0)
		if err != nil || !slices.Contains(events, Event(Tick{})) {
			t.Fatal(events, err)
		}
		for _, e := range events {
			if d := p.Step(stall, e); len(d) > 0 {
				t.Errorf("after the stall: %v", d)
			}
		}
		if len(p.Step(2*stall, Tick{})) == 0 {
			t.Error("the checkpoint never expires")
		}
	})
}
