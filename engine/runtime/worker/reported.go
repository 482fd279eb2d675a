package worker

import (
	"context"
	"fmt"
	"slices"
	"time"

	"seikan/engine/runtime/rpc"
)

// reportWaiter waits until the master knows the node's present state.
type reportWaiter struct {
	session *sendTimes // the session that reports it
	seq     uint64     // first report of that session made since
	heard   chan struct{}
}

// WaitReported reports at once and returns when the master has received what Config.Info returns now.
func (w *Worker) WaitReported(ctx context.Context) error {
	t := &reportWaiter{heard: make(chan struct{})}
	w.mu.Lock()
	w.reportWaiters = append(w.reportWaiters, t)
	w.mu.Unlock()
	w.reportSoon()
	select {
	case <-t.heard:
		return nil
	case <-ctx.Done():
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.reportWaiters = slices.DeleteFunc(w.reportWaiters, func(other *reportWaiter) bool { return other == t })
	return fmt.Errorf("wait for the master's answer: %w", context.Cause(ctx))
}

// Report makes the worker report to the master soon.
func (w *Worker) Report() { w.reportSoon() }

// nextReport makes the next report of a session.
func (w *Worker) nextReport(sent *sendTimes) *rpc.Report {
	w.mu.Lock()
	before := slices.Clone(w.reportWaiters) // a later waiter may have changed what this report does not contain
	w.mu.Unlock()
	r := w.report()
	r.Seq = sent.next(w.now())
	w.noteIdle(r, sent)
	if now := w.now(); now.Sub(sent.lastLoad) >= loadEvery(len(r.Tasks)) {
		sent.lastLoad = now
		w.addLoad(r)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, t := range before {
		if t.session != sent {
			t.session, t.seq = sent, r.Seq
		}
	}
	return r
}

// loadEvery is how often a session reports the load of tasks: about every second, and less often if they are many.
func loadEvery(tasks int) time.Duration {
	return min(renewEvery*time.Duration(1+tasks/200), 5*time.Second) - renewEvery/10
}

// addLoad adds the load of the subtasks to a report.
func (w *Worker) addLoad(r *rpc.Report) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for i, t := range r.Tasks {
		if s := w.tasks[t.TaskKey]; s != nil && t.State == rpc.Running {
			r.Tasks[i].Load, r.Tasks[i].Progress = s.load(), s.progress()
		}
	}
}

// reportAnswered ends the waits for report seq of a session, which the master has answered; w.mu is held.
func (w *Worker) reportAnswered(sent *sendTimes, seq uint64) {
	w.reportWaiters = slices.DeleteFunc(w.reportWaiters, func(t *reportWaiter) bool {
		heard := t.session == sent && seq >= t.seq
		if heard {
			close(t.heard)
		}
		return heard
	})
}
