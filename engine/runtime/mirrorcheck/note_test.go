package mirrorcheck

import (
	"context"
	"testing"
	"time"

	"seikan/engine/foundation/notekey"
	"seikan/engine/plugin"
)

type notes map[notekey.Key]string

func (n notes) Get(_ context.Context, key notekey.Key) (string, error) { return n[key], nil }

func (n notes) Set(_ context.Context, key notekey.Key, text string) error {
	n[key] = text
	return nil
}

func TestASuspicionOutlastsAStopUntilItIsSettled(t *testing.T) {
	stored := notes{}
	stopped, stop := context.WithCancel(t.Context())
	stop()
	attempt := func(tables map[string]*watched) *Watch {
		w := &Watch{Task: plugin.Task{Notes: stored}, tables: tables}
		w.keepNote(stopped)
		return w
	}
	attempt(map[string]*watched{"compared": {}, "interrupted": {unsettled: true}})

	w := attempt(map[string]*watched{})
	if table, _ := w.next(time.Unix(0, 0)); table != "" {
		t.Fatalf("table %s is compared before the job has begun to read", table)
	}
	later := time.Now().Add(firstPause)
	if table, _ := w.next(later); table != "interrupted" || len(w.tables) != 1 {
		t.Fatalf("the next attempt compares %q, of %d tables", table, len(w.tables))
	}
	w.postpone("interrupted", later, time.Second, true)
	w.keepNote(stopped)

	if w := attempt(map[string]*watched{}); len(w.tables) != 0 {
		t.Errorf("a settled table is suspected again: %v", stored)
	}
}
