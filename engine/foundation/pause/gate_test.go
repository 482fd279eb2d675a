package pause

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
)

func TestPauseNamesWorkUntilAllOfItHasEnded(t *testing.T) {
	g := NewGate(func() {})
	if err := errors.Join(g.Begin(t.Context(), "a write"), g.Begin(t.Context(), "a write"), g.Wait(t.Context())); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if got := g.Pause(); got != "a write" {
			t.Errorf("Pause = %q during a write", got)
		}
		g.End("a write")
	}
	if got := g.Pause(); got != "" {
		t.Errorf("Pause = %q without work", got)
	}
}

func TestAnUnnoticedExpiryHoldsWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g *Gate
		g = NewGate(func() { g.Pause() })
		ctx, cancel := context.WithCancel(t.Context())
		began := make(chan error)
		go func() { began <- g.Begin(ctx, "a write") }()
		synctest.Wait()
		g.Resume() // the lease expires again before the task wakes
		synctest.Wait()
		cancel()
		if err := <-began; !errors.Is(err, context.Canceled) {
			t.Errorf("Begin = %v without a lease", err)
		}
	})
}
