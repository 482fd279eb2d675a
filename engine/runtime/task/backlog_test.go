package task

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

func TestLagIsTheAgeOfTheOldestUnwrittenRow(t *testing.T) {
	t.Parallel()
	var l backlog
	clock := &fakeClock{time.Unix(100_000, 0)}
	want := func(when string, lag, waited time.Duration) {
		t.Helper()
		if gotLag, gotWaited := l.read(clock.now()); gotLag != lag || gotWaited != waited {
			t.Errorf("%s: lag %v after waiting %v, want %v after %v", when, gotLag, gotWaited, lag, waited)
		}
	}
	changed := func(ago time.Duration) {
		l.enqueue(&record.Batch{Schema: table("t"), Events: &record.TimeRange{Min: clock.now().Add(-ago)}}, clock.now(), clock.now())
	}
	want("without rows", 0, 0)
	changed(time.Minute)
	clock.pass(time.Second)
	want("in the queue", 61*time.Second, time.Second)
	l.take()
	changed(0)
	clock.pass(time.Minute)
	want("while a write hangs", 121*time.Second, 61*time.Second)
	l.written(true, clock.now())
	want("with the next batch", time.Minute, 0)
	l.take()
	l.written(true, clock.now())
	clock.pass(time.Hour)
	want("with a quiet source", 0, 0)
	changed(-time.Hour)
	clock.pass(time.Second)
	want("with a source whose clock is ahead", time.Second, time.Second)
}

func TestHangingSinkIsStalled(t *testing.T) {
	t.Parallel()
	source := &fakeSource{schema: table("t"), rounds: splits(1, 10)}
	sink := newSink(plugin.AtLeastOnce)
	a := newPipeline(t, source, 1, sink).next()
	var seconds atomic.Int64
	a.cfg.Task.Now = func() time.Time { return time.Unix(1000+seconds.Load(), 0) }
	sink.write = func(context.Context, *fakeWriter) error {
		for _, step := range []struct{ seconds, stalledMS int64 }{{59, 0}, {86_400, 86_400_000}} {
			seconds.Store(step.seconds)
			if l := a.Loads()[0].Load[1]; l.Lag != 1000*step.seconds || l.Stalled != step.stalledMS {
				t.Errorf("after %d s: %+v", step.seconds, l)
			}
			if lag := a.Loads()[0].Progress.Tables["t"].Lag; lag != 1000*step.seconds {
				t.Errorf("after %d s, the table lags %d ms", step.seconds, lag)
			}
		}
		return errTest
	}
	if _, err := a.Run(t.Context()); !errors.Is(err, errTest) {
		t.Fatal(err)
	}
}
