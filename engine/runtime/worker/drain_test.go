package worker

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"seikan/engine/foundation/pause"
	"seikan/engine/runtime/rpc"
)

// draining is a worker that runs one task, which ends when it is told to.
func draining(t *testing.T) (w *Worker, r *runningTask) {
	t.Helper()
	w = New(Config{Info: func() rpc.NodeInfo { return rpc.NodeInfo{} }, Log: slog.New(slog.DiscardHandler)})
	w.now = time.Now
	ctx, cancel := context.WithCancelCause(t.Context())
	r = &runningTask{w: w, log: w.cfg.Log, cancel: cancel, state: rpc.Running, ended: make(chan struct{})}
	r.gate = pause.NewGate(func() { w.lease.check() })
	w.tasks[rpc.TaskKey{JobID: "1"}] = r
	w.lease.tasks[r] = true
	go func() {
		<-ctx.Done()
		r.mu.Lock()
		r.state = rpc.Stopped
		r.mu.Unlock()
		close(r.ended)
	}()
	return w, r
}

func (r *runningTask) isTold() bool { return r.stopReason.Load() != nil }

// TestDrainStopsTasksAfterItsTimeout: the master is given time to move them, says so
// in each report, and what is left is stopped.
func TestDrainStopsTasksAfterItsTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, r := draining(t)
		confirm(w, newSession(), time.Hour)
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		done := make(chan error, 1)
		go func() { done <- w.Drain(ctx, time.Minute) }()
		time.Sleep(59 * time.Second)
		if r.isTold() || !w.nextReport(newSession(), false).Node.Draining {
			t.Fatalf("told to stop: %v; reports that it is drained: %v", r.isTold(), w.nextReport(newSession(), false).Node.Draining)
		}
		time.Sleep(2 * time.Second)
		if !r.isTold() {
			t.Fatal("the task runs on")
		}
		hear(w)
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
}

// hear is a session's report that all tasks are over, and the master's answer.
func hear(w *Worker) {
	sent := newSession()
	report := w.nextReport(sent, false)
	w.apply(&rpc.DesiredTasks{Epoch: 1, Seq: report.Seq}, sent)
}

// TestSecondDrainWaitsForTheFirst: an operator's drain and the end of the
// process may come together, and taking it back counts for both.
func TestSecondDrainWaitsForTheFirst(t *testing.T) {
	for name, end := range map[string]struct {
		with func(w *Worker)
		want error
	}{"heard": {hear, nil}, "taken back": {(*Worker).Resume, ErrResumed}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w, r := draining(t)
				ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
				defer cancel()
				done := make(chan error, 2)
				for range 2 {
					go func() { done <- w.Drain(ctx, time.Minute) }()
					time.Sleep(time.Second)
				}
				r.stop("it is over")
				<-r.ended
				synctest.Wait()
				end.with(w)
				for range 2 {
					if err := <-done; !errors.Is(err, end.want) {
						t.Error(err)
					}
				}
			})
		})
	}
}

func TestResumedNodeStopsNoTask(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, r := draining(t)
		done := make(chan error, 1)
		go func() { done <- w.Drain(t.Context(), time.Minute) }()
		time.Sleep(time.Second)
		w.Resume()
		if err := <-done; !errors.Is(err, ErrResumed) {
			t.Error(err)
		}
		time.Sleep(time.Hour)
		if r.isTold() || w.nextReport(newSession(), false).Node.Draining {
			t.Errorf("told to stop: %v", r.isTold())
		}
		r.cancel(errStopped)
	})
}

// TestDrainWithoutAMasterEndsWithTheLease: nobody is there to hear of it.
func TestDrainWithoutAMasterEndsWithTheLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, r := draining(t)
		sent := newSession()
		confirm(w, sent, 8*time.Second)
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		began := time.Now()
		if err := w.Drain(ctx, 20*time.Second); err == nil || ctx.Err() != nil || !r.isTold() {
			t.Errorf("%v, told to stop: %v", err, r.isTold())
		}
		if took := time.Since(began); took > 21*time.Second {
			t.Errorf("it took %v", took)
		}
	})
}
