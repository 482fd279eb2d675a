package worker

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"seikan/engine/runtime/rpc"
)

// Drain accepts no more tasks and tells the master, which moves the running ones from a checkpoint. Tasks that
// still run after patience are stopped. Drain returns when the master knows that nothing runs here any more, so
// that all tasks can restart on other nodes without waiting for the lease.
func (w *Worker) Drain(ctx context.Context, patience time.Duration) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	w.mu.Lock()
	running := false
	for _, r := range w.tasks {
		running = running || !r.Ended()
	}
	if !w.draining { // else this call waits for the same end as the earlier one
		w.draining, w.resumed = true, make(chan struct{})
		w.idle.in = nil
		w.idle.seq = 0
		w.idle.heard = make(chan struct{})
	}
	heard, resumed := w.idle.heard, w.resumed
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
	err := w.awaitTasks(ctx, patience)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if err != nil {
		w.cfg.Log.Warn("node is draining: stopping tasks without a checkpoint", "error", err)
	}
	w.stopAll("the node is draining")
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		select {
		case <-heard:
			return nil
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-tick.C:
			w.mu.Lock()
			lapsed := w.rules.Lapsed(w.now())
			w.mu.Unlock()
			if lapsed { // a later master will conclude the same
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
		w.draining, w.idle.in = false, nil
		close(w.resumed)
	}
}

// noteIdle remembers the first report of a session in which nothing runs.
func (w *Worker) noteIdle(r *rpc.Report, sent *sendTimes) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.draining || w.idle.in == sent || slices.ContainsFunc(r.Tasks, func(t rpc.TaskReport) bool { return !t.State.Ended() }) {
		return
	}
	select {
	case <-w.idle.heard:
	default:
		w.idle.in, w.idle.seq = sent, r.Seq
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
