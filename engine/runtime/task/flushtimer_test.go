package task

import (
	"testing"
	"testing/synctest"
	"time"

	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func TestRowsAreWrittenAfterAMoment(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := flushTimer{timer: time.NewTimer(time.Hour), wanted: true}
		rows := record.Event{Batch: plugintest.Batch(plugintest.Schema(), "s", 0, 1)}
		defer rows.Batch.Release()
		waited := func() time.Duration {
			start := time.Now()
			<-s.timer.C
			return time.Since(start)
		}
		s.heard(rows)
		if d := waited(); d != moment || !s.over() || s.over() {
			t.Errorf("one batch: written after %s, once", d)
		}
		start, n := time.Now(), 0
		for done := false; !done; n++ { // without a pause
			s.heard(rows)
			select {
			case <-s.timer.C:
				done = s.over()
			case <-time.After(moment / 2):
			}
		}
		if d := time.Since(start); d < longest || d > longest+moment {
			t.Errorf("a stream of %d batches: written after %s", n, d)
		}
		part := *rows.Batch
		part.To = part.From
		s.heard(record.Event{Batch: &part})
		waited()
		if s.over() {
			t.Error("written in the middle of a batch")
		}
		s.heard(record.Event{Barrier: &record.Barrier{}})
		s.within = false
		if s.over() {
			t.Error("a checkpoint has written everything")
		}
	})
}
