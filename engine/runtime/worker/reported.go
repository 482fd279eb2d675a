package worker

import (
	"context"
	"fmt"
	"slices"
	"time"

	"seikan/engine/runtime/rpc"
)

// reportWaiter waits until the master has received a report with the node's present state.
type reportWaiter struct {
	session *sendTimes    // the session that sends the report; nil until there is one
	seq     uint64        // the report's number in that session
	heard   chan struct{} // closed when the master has answered it
}

// answeredBy reports whether the answer to report seq of a session ends the wait.
func (r *reportWaiter) answeredBy(session *sendTimes, seq uint64) bool {
	return r.session == session && seq >= r.seq
}

// WaitReported reports at once and returns when the master has received what Config.Info returns now.
func (w *Worker) WaitReported(ctx context.Context) error {
	waiter := &reportWaiter{heard: make(chan struct{})}
	w.mu.Lock()
	w.reportWaiters = append(w.reportWaiters, waiter)
	w.mu.Unlock()
	w.reportSoon()
	select {
	case <-waiter.heard:
		return nil
	case <-ctx.Done():
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.reportWaiters = slices.DeleteFunc(w.reportWaiters, func(other *reportWaiter) bool { return other == waiter })
	return fmt.Errorf("wait for the master's answer: %w", context.Cause(ctx))
}

// Report makes the worker report to the master soon.
func (w *Worker) Report() { w.reportSoon() }

// nextReport makes the next report of a session.
func (w *Worker) nextReport(sent *sendTimes) *rpc.Report {
	w.mu.Lock()
	waiters := slices.Clone(w.reportWaiters) // a later waiter may have changed what this report does not contain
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
	for _, waiter := range waiters {
		if waiter.session != sent {
			waiter.session = sent
			waiter.seq = r.Seq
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
			r.Tasks[i].Load = s.load()
			r.Tasks[i].Progress = s.progress()
		}
	}
}

// reportAnswered ends the waits for report seq of a session, which the master has answered; w.mu is held.
func (w *Worker) reportAnswered(sent *sendTimes, seq uint64) {
	w.reportWaiters = slices.DeleteFunc(w.reportWaiters, func(waiter *reportWaiter) bool {
		heard := waiter.answeredBy(sent, seq)
		if heard {
			close(waiter.heard)
		}
		return heard
	})
}
