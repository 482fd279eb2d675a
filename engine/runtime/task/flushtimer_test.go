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
		s := flushTimer{timer: time.NewTimer(time.Hour), enabled: true}
		rows := record.Event{Batch: plugintest.Batch(plugintest.Schema(), "s", 0, 1)}
		defer rows.Batch.Release()
		waited := func() time.Duration {
			start := time.Now()
			<-s.timer.C
			return time.Since(start)
		}
		s.observe(rows)
		if d := waited(); d != flushWhenIdleFor || !s.due() || s.due() {
			t.Errorf("one batch: written after %s, once", d)
		}
		start, n := time.Now(), 0
		for done := false; !done; n++ { // without a pause
			s.observe(rows)
			select {
			case <-s.timer.C:
				done = s.due()
			case <-time.After(flushWhenIdleFor / 2):
			}
		}
		if d := time.Since(start); d < flushAtLatestAfter || d > flushAtLatestAfter+flushWhenIdleFor {
			t.Errorf("a stream of %d batches: written after %s", n, d)
		}
		part := *rows.Batch
		part.To = part.From
		s.observe(record.Event{Batch: &part})
		waited()
		if s.due() {
			t.Error("written in the middle of a batch")
		}
		s.observe(record.Event{Barrier: &record.Barrier{}})
		s.incomplete = false
		if s.due() {
			t.Error("a checkpoint has written everything")
		}
	})
}
