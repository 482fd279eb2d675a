package worker

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"
)

// Drain accepts no more tasks and tells the master, which moves the running ones from a checkpoint. Tasks that
// still run after the grace period are stopped. Drain returns when the master knows that nothing runs here any more, so
// that all tasks can restart on other nodes without waiting for the lease.
func (w *Worker) Drain(ctx context.Context, grace time.Duration) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	w.mu.Lock()
	running := w.busy()
	w.beginDrain()
	heard := w.idle.heard
	resumed := w.resumed
	w.mu.Unlock()
	go func() {
		select {
		case <-resumed:
			cancel(ErrResumed)
		case <-ctx.Done():
		}
	}()
	w.reportSoon()
	if !running {
		return nil
	}
	err := w.awaitTasks(ctx, grace)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if err != nil {
		w.cfg.Log.Warn("node is draining: stopping tasks without a checkpoint", "error", err)
	}
	w.stopAll("the node is draining")
	return w.awaitHeard(ctx, heard)
}

// beginDrain has no effect during a drain, so that all callers wait for the same end; w.mu is held.
func (w *Worker) beginDrain() {
	if !w.draining {
		w.draining = true
		w.resumed = make(chan struct{})
		w.idle = reportWaiter{heard: make(chan struct{})}
	}
}

// CompleteSplits begins a drain that has no time limit for the jobs whose move would repeat rows. It returns their IDs, and a function
// that waits until their tasks have ended. The function returns false if the node accepts tasks again.
func (w *Worker) CompleteSplits() (jobs []string, wait func() bool) {
	defer w.reportSoon()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.beginDrain()
	resumed := w.resumed
	var tasks []*runningTask
	for _, t := range w.tasks {
		if t.moveWaits.Load() && !t.Ended() {
			tasks = append(tasks, t)
			jobs = append(jobs, t.spec.JobID)
		}
	}
	slices.Sort(jobs)
	return slices.Compact(jobs), func() bool {
		for _, t := range tasks {
			select {
			case <-t.ended:
			case <-resumed:
			}
		}
		select {
		case <-resumed:
			return false
		default:
			return true
		}
	}
}

// awaitHeard waits until the master has received a report, or the lease has expired.
func (w *Worker) awaitHeard(ctx context.Context, heard <-chan struct{}) error {
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		select {
		case <-heard:
			return nil
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-tick.C:
			if w.lease.check() != Confirmed { // a later master will conclude the same
				return errors.New("no master: the lease expired")
			}
		}
	}
}

// ErrResumed indicates that a draining node accepts tasks again.
var ErrResumed = errors.New("the node accepts tasks again")

// Resume accepts tasks again after Drain.
func (w *Worker) Resume() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.draining {
		w.draining = false
		w.idle.session = nil
		close(w.resumed)
	}
}

// noteIdle remembers the first report of a session in which nothing runs; w.mu is held.
func (w *Worker) noteIdle(s *session) {
	if !w.draining || w.idle.session == s {
		return
	}
	select {
	case <-w.idle.heard: // an earlier session has told the master
	default:
		w.idle.session = s
		w.idle.seq = s.seq
	}
}

// awaitTasks waits until no task runs any more.
func (w *Worker) awaitTasks(ctx context.Context, within time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	w.mu.Lock()
	tasks := slices.Collect(maps.Values(w.tasks))
	w.mu.Unlock()
	for _, t := range tasks {
		select {
		case <-t.ended:
		case <-ctx.Done():
			return fmt.Errorf("%s of job %s did not stop: %s", t.spec.Title(), t.spec.JobID, t.report().Activity)
		}
	}
	return nil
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
