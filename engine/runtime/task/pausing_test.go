package task

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"seikan/engine/foundation/pause"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// pausableSink has writers that declare whether they are quiescent.
type pausableSink struct {
	*fakeSink
	quiescent bool
}

type pausableWriter struct {
	plugin.Writer
	quiescent bool
}

func (s pausableSink) Join([]plugin.Sink) plugin.JoinedSink { return s }

func (s pausableSink) Writer(ctx context.Context, task plugin.Task, states [][]plugin.State) (plugin.Writer, error) {
	w, err := s.fakeSink.Writer(ctx, task, states)
	return pausableWriter{w, s.quiescent}, err
}

func (w pausableWriter) Quiescent() bool { return w.quiescent }

// gatedStream is a stream of 30 rows with a checkpoint every 10 s, none of which may fail. All of its tasks share a gate.
type gatedStream struct {
	*pipeline
	target *fakeSink
	gate   *pause.Gate
}

func newGatedStream(t *testing.T) *gatedStream {
	source := &fakeSource{schema: table("t"), rounds: splits(1, 30), traits: plugin.SourceTraits{Unbounded: true, Stored: true}}
	s := &gatedStream{target: newSink(plugin.TwoPhaseCommit), gate: pause.NewGate(func() {})}
	s.pipeline = newPipeline(t, source, 1, s.target)
	s.interval, s.timeout = 10*time.Second, 8*time.Second
	s.plan.Env.TolerableFailures = 0
	return s
}

func (s *gatedStream) declare(quiescent bool) {
	s.plan.Pipelines[0].Sinks[0].Tables[0].ResolvedSink = plugin.ResolveSink(pausableSink{s.target, quiescent})
}

// start runs an attempt, which must last until the end of the test.
func (s *gatedStream) start() {
	ctx := pause.With(s.t.Context(), s.gate)
	ended := make(chan struct{})
	s.t.Cleanup(func() { <-ended })
	go func() {
		defer close(ended)
		if _, err := s.next().Run(ctx); ctx.Err() == nil {
			s.t.Errorf("the attempt has ended: %v", err)
		}
	}()
}

// elapse advances the clock of a synctest bubble.
func elapse(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

func untilStopped(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

func TestWhatKeepsATaskFromPausing(t *testing.T) {
	t.Parallel()
	hangInPrepare := func(n int) func(*gatedStream) {
		return func(s *gatedStream) {
			s.declare(true)
			s.target.prepare = func(ctx context.Context, _ *fakeWriter) error {
				if n--; n > 0 {
					return nil
				}
				return untilStopped(ctx)
			}
		}
	}
	for name, c := range map[string]struct {
		barriers int
		want     string
		setUp    func(*gatedStream)
	}{
		"rows since the checkpoint":    {0, busyWriting, func(*gatedStream) {}},
		"no rows since the checkpoint": {1, "", func(*gatedStream) {}},
		"a quiescent writer":           {0, "", func(s *gatedStream) { s.declare(true) }},
		"a request in flight":          {0, busyWriting, func(s *gatedStream) { s.declare(false) }},
		"preparing rows":               {1, busyWriting, hangInPrepare(1)},
		"preparing nothing":            {2, "", hangInPrepare(2)},
		"committing": {1, busyCommitting, func(s *gatedStream) {
			s.target.prepare = func(context.Context, *fakeWriter) error { // after Recover, which commits too
				s.target.commit = untilStopped
				return nil
			}
		}},
		"a queue": {1, busyConsuming, func(s *gatedStream) { s.source.traits.Stored = false }},
		"writing": {0, busyWriting, func(s *gatedStream) {
			s.declare(true)
			s.target.write = func(ctx context.Context, _ *fakeWriter) error { return untilStopped(ctx) }
		}},
		"polling": {0, "", func(s *gatedStream) {
			s.source.poll = func(ctx context.Context, _ string, _ int64) (record.Event, error) {
				return record.Event{}, untilStopped(ctx)
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newGatedStream(t)
				c.setUp(s)
				s.start()
				elapse(time.Duration(c.barriers)*s.interval + 3*time.Second)
				if got := s.gate.Pause(); got != c.want {
					t.Errorf("Pause = %q, want %q", got, c.want)
				}
			})
		})
	}
}

// The lease expires at each of the first passages of the gate in turn, as if the process had stalled there.
func TestAPausedTaskHasNoEffectAndContinues(t *testing.T) {
	t.Parallel()
	pauses := 0
	for passage := range int64(50) {
		synctest.Test(t, func(t *testing.T) {
			s := newGatedStream(t)
			s.source.traits.Unbounded = false
			s.declare(true)
			var passages atomic.Int64
			var paused atomic.Bool
			s.gate = pause.NewGate(func() {
				if passages.Add(1) == passage+1 {
					paused.Store(s.gate.Pause() == "")
				}
			})
			s.target.commit = func(context.Context) error {
				if paused.Load() {
					t.Errorf("passage %d: the sink was called during the pause", passage)
				}
				return nil
			}
			s.target.write = func(ctx context.Context, _ *fakeWriter) error { return s.target.commit(ctx) }
			s.target.prepare = s.target.write
			defer time.AfterFunc(time.Minute, func() {
				if paused.Swap(false) {
					pauses++
				}
				s.gate.Resume()
			}).Stop()
			if _, err := s.next().Run(pause.With(t.Context(), s.gate)); err != nil {
				t.Errorf("passage %d: %v", passage, err)
			}
			wantOnce(t, s.target.rows(), 1, 30, nil)
		})
	}
	if pauses == 0 {
		t.Error("the task never paused")
	}
}

func TestACheckpointThatFailsDuringAPauseDoesNotCount(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newGatedStream(t)
		s.rows.recorded = func(id int64) error {
			if id > 1 {
				return nil
			}
			<-time.After(30 * time.Second)
			return fmt.Errorf("no master: %w", errTest)
		}
		s.start()
		elapse(s.interval + 3*time.Second)
		if busy := s.gate.Pause(); busy != "" {
			t.Errorf("busy with %s while waiting for the state store", busy)
		}
		elapse(time.Minute)
		s.gate.Resume()
		elapse(2 * s.interval)
		wantOnce(t, s.target.rows(), 1, 30, nil)
	})
}

// A reconnect would end the session of the attempt that has replaced the paused one.
func TestAPausedReaderDoesNotReconnectToTheLog(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newCopying(t, 1, plugin.Ledger)
		c.rows.recorded = nil
		s := &gatedStream{pipeline: c.pipeline, gate: pause.NewGate(func() {})}
		var evicted atomic.Bool
		var lostSessions atomic.Int64
		c.d.broken = func() bool {
			if !evicted.Load() {
				return false
			}
			s.gate.Pause()
			lostSessions.Add(1)
			return true
		}
		c.plan()
		s.start()
		elapse(10 * time.Second)
		evicted.Store(true)
		elapse(time.Minute)
		if n, busy := lostSessions.Load(), s.gate.Pause(); n != 1 || busy != "" {
			t.Errorf("%d sessions were lost, and the task is busy with %q", n, busy)
		}
		evicted.Store(false)
		s.gate.Resume()
		for range 10 {
			c.d.change()
		}
		elapse(10 * time.Second)
		if err := c.equal(); err != nil {
			t.Error(err)
		}
	})
}

func TestAPausedSourceIsIdle(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		gate := pause.NewGate(func() {})
		gate.Pause()
		ctx, cancel := context.WithTimeout(pause.With(t.Context(), gate), time.Minute)
		defer cancel()
		c := &Subtask{meter: newReadMeter(time.Now, branching())}
		c.meter.enter(workOf(0))
		_, err := c.work(ctx, ctx)
		if spent, elapsed := c.meter.read(); err == nil || spent[idle] != elapsed {
			t.Errorf("idle for %v of %v: %v", spent[idle], elapsed, err)
		}
	})
}
