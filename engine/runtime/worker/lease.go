package worker

import (
	"context"
	"time"
)

// How often the lease is checked.
const (
	checkIdle   = time.Second            // without tasks, nothing depends on it
	checkBusy   = 250 * time.Millisecond // a lease can expire while the system sleeps, without a timer firing
	checkLapsed = 20 * time.Millisecond  // after the lease has expired, to repeat the stop request to remaining tasks
)

// watchLease stops all tasks shortly before the lease expires, so that they have stopped when it does.
// (Invariant 7)
func (w *Worker) watchLease(ctx context.Context) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	wasLapsed := false
	for {
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		case <-w.checkLease:
		}
		w.mu.Lock()
		w.lastCheck.Store(int64(time.Since(w.began)))
		lapsed := w.rules.Lapsed(w.now())
		if lapsed && !wasLapsed {
			w.cfg.Log.Warn("lease expired without contact with a master; stopping all tasks on this node")
		}
		wasLapsed = lapsed
		if lapsed {
			w.stopTasks("the lease ran out")
		}
		timer.Reset(w.untilNextCheck(lapsed))
		w.mu.Unlock()
	}
}

// untilNextCheck returns how long watchLease may sleep; w.mu is held.
func (w *Worker) untilNextCheck(lapsed bool) time.Duration {
	busy := w.busy()
	if lapsed && busy {
		return checkLapsed
	}
	wait := checkIdle
	if busy {
		wait = checkBusy
	}
	if expires := w.rules.Expires(); !lapsed && !expires.IsZero() { // a renewal can only make this later
		wait = min(wait, max(expires.Sub(w.now()), time.Millisecond))
	}
	return wait
}

// busy reports whether any task is still running; w.mu is held.
func (w *Worker) busy() bool {
	for _, r := range w.tasks {
		if !r.Ended() {
			return true
		}
	}
	return false
}
