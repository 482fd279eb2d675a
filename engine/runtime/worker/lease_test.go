package worker

import (
	"context"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/runtime/rpc"
)

// TestTasksStopBeforeTheLeaseExpires: those that cannot pause, at seven eighths of it, whatever renewals came before,
// and also of a lease that is shorter than the pauses between two looks. (Invariant 7)
func TestTasksStopBeforeTheLeaseExpires(t *testing.T) {
	for _, lease := range []time.Duration{200 * time.Millisecond, time.Second, 8 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			w, r := writing(t)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			go w.watchLease(ctx)
			sent := newSession()
			renew := func() {
				confirm(w, sent, lease)
			}
			time.Sleep(time.Second + 10*time.Millisecond) // the watch has looked in vain
			renew()
			time.Sleep(lease / 2)
			renew()
			time.Sleep(lease*7/8 - time.Millisecond)
			if r.isTold() {
				t.Errorf("with a lease of %v the task is stopped early", lease)
			}
			time.Sleep(2 * time.Millisecond)
			synctest.Wait()
			if !r.isTold() {
				t.Errorf("with a lease of %v the task runs on near its end", lease)
			}
		})
	}
}

// TestLeaseExpiresWhileTheSystemSleeps: timers stand still then, and the next look shows it.
func TestLeaseExpiresWhileTheSystemSleeps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, r := draining(t)
		var slept atomic.Int64
		w.now = func() time.Time { return time.Now().Add(time.Duration(slept.Load())) }
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go w.watchLease(ctx)
		sent := newSession()
		confirm(w, sent, 8*time.Second)
		time.Sleep(time.Second)
		if r.isTold() {
			t.Error("the task is stopped early")
		}
		slept.Store(int64(time.Hour))
		time.Sleep(250 * time.Millisecond)
		synctest.Wait()
		if !r.isTold() {
			t.Error("the task runs on when the system is awake again")
		}
	})
}

// TestFirstTaskOfAnIdleWorkerIsWatched: from then on, since the system may sleep at once; and
// so is a first lease that is shorter than the pause of an idle worker.
func TestFirstTaskOfAnIdleWorkerIsWatched(t *testing.T) {
	for _, lease := range []time.Duration{200 * time.Millisecond, 8 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			w, _ := draining(t)
			clear(w.tasks)
			clear(w.lease.tasks)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			w.cfg.Jobs = state.New(stalled{}, time.Now, state.RandomID)
			w.cfg.JobLog = func(string) *slog.Logger { return w.cfg.Log }
			var slept atomic.Int64
			w.now = func() time.Time { return time.Now().Add(time.Duration(slept.Load())) }
			go w.watchLease(ctx)
			time.Sleep(10 * time.Millisecond)
			sent := newSession()
			confirm(w, sent, lease)
			synctest.Wait()
			r := w.tasks[rpc.TaskKey{JobID: "1"}]
			if r == nil || r.Ended() {
				t.Fatal("the task does not run")
			}
			if lease > time.Second {
				slept.Store(int64(time.Hour))
			}
			time.Sleep(checkBusy)
			synctest.Wait()
			if !r.isTold() {
				t.Errorf("with a lease of %v the task runs on", lease)
			}
		})
	}
}

// TestIdleWorkerChecksItsLeaseEverySecond: looking more often takes CPU for nothing.
func TestIdleWorkerChecksItsLeaseEverySecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, _ := draining(t)
		clear(w.tasks)
		clear(w.lease.tasks)
		looks := 0
		w.now = func() time.Time {
			looks++
			return time.Now()
		}
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go w.watchLease(ctx)
		time.Sleep(10*time.Second + time.Millisecond)
		synctest.Wait()
		if looks > 3*11 {
			t.Errorf("the clock was read %d times in ten seconds", looks)
		}
		if w.SinceLastStep() > time.Second {
			t.Errorf("it last looked %v ago", w.SinceLastStep())
		}
	})
}

// stalled is a state store that does not answer.
type stalled struct{ db.Store }

func (stalled) Query(ctx context.Context, _ db.Statement) (*db.Rows, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

// confirm renews the lease, and assigns the task of job 1.
func confirm(w *Worker, s *session, lease time.Duration) {
	w.lease.renew(rpc.Grant{Epoch: 1, Lease: lease.Milliseconds()}, w.now())
	tasks := []rpc.TaskSpec{{TaskKey: rpc.TaskKey{JobID: "1"}}}
	w.apply(&rpc.DesiredTasks{Epoch: 1, Seq: s.next(w.now()), Changes: true, Tasks: tasks}, s)
}

// writing is a worker whose task could pause, but is in the middle of a write.
func writing(t *testing.T) (*Worker, *runningTask) {
	w, r := draining(t)
	r.pausable.Store(true)
	if err := r.gate.Begin(t.Context(), "a write"); err != nil {
		t.Fatal(err)
	}
	return w, r
}

// Invariant 7.
func TestPausedTaskContinuesOnlyIfItIsConfirmed(t *testing.T) {
	tasks := []rpc.TaskSpec{{TaskKey: rpc.TaskKey{JobID: "1"}}}
	for name, c := range map[string]struct {
		pause     time.Duration
		answer    rpc.DesiredTasks
		continues bool
	}{
		"confirmed":      {30 * time.Second, rpc.DesiredTasks{Changes: true, Tasks: tasks}, true},
		"after a minute": {time.Minute, rpc.DesiredTasks{Changes: true, Tasks: tasks}, false},
		"reassigned":     {time.Second, rpc.DesiredTasks{Changes: true}, false},
		"declared lost":  {time.Second, rpc.DesiredTasks{Changes: true, Tasks: []rpc.TaskSpec{{TaskKey: tasks[0].TaskKey, Lost: true}}}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			w, r := writing(t)
			now := time.Now()
			w.now = func() time.Time { return now }
			s := newSession()
			confirm(w, s, 8*time.Second)
			now = now.Add(6900 * time.Millisecond)
			w.lease.check()
			r.gate.End("a write")
			now = now.Add(c.pause)
			w.lease.renew(grant(1), now)
			if !r.gate.Closed() {
				t.Errorf("%s: the renewal has resumed the task", name)
			}
			c.answer.Epoch = 1
			c.answer.Seq = s.next(now)
			w.apply(&c.answer, s)
			if r.gate.Closed() == c.continues || r.isTold() == c.continues {
				t.Errorf("%s: paused %v, stopped %v", name, r.gate.Closed(), r.isTold())
			}
		})
	}
}
