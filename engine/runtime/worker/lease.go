package worker

import (
	"context"
	"time"
)

// How often the lease is checked. While tasks run, often: the system may have slept, so that the lease expired
// without a timer firing. Without tasks nothing depends on it. Once it has expired, remaining tasks are told to
// stop again.
const (
	checkIdle   = time.Second
	checkBusy   = 250 * time.Millisecond
	checkLapsed = 20 * time.Millisecond
)

// watchLease stops all tasks shortly before the lease expires, so that they have stopped when it does.
// (Invariant 7)
func (w *Worker) watchLease(ctx context.Context) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	lost := false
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
		if lapsed && !lost {
			w.cfg.Log.Warn("lease expired without contact with a master; stopping all tasks on this node")
		}
		lost = lapsed
		if lost {
			w.stopTasks("the lease ran out")
		}
		next := checkIdle
		if w.busy() {
			next = checkBusy
		}
		if ends := w.rules.Expires(); !lost && !ends.IsZero() { // a renewal only extends it
			next = min(next, max(ends.Sub(w.now()), time.Millisecond))
		} else if lost && next == checkBusy {
			next = checkLapsed
		}
		timer.Reset(next)
		w.mu.Unlock()
	}
}

// busy says whether any task is still running; w.mu is held.
func (w *Worker) busy() bool {
	for _, r := range w.tasks {
		if !r.Ended() {
			return true
		}
	}
	return false
}
