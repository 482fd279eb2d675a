package worker

import (
	"context"
	"fmt"
	"slices"
)

// reportWaiter waits until the master has received a report with the node's present state.
type reportWaiter struct {
	session *session      // the session that sends the report; nil until there is one
	seq     uint64        // the report's number in that session
	heard   chan struct{} // closed when the master has answered it
}

// answeredBy reports whether the answer to report seq of a session ends the wait.
func (r *reportWaiter) answeredBy(s *session, seq uint64) bool {
	return r.session == s && seq >= r.seq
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

// awaitAnswer makes the waiters wait for the newest report of a session, unless an earlier one serves them; w.mu is held.
func (w *Worker) awaitAnswer(s *session, allEnded bool) {
	for _, waiter := range w.reportWaiters {
		if waiter.session != s {
			waiter.session = s
			waiter.seq = s.seq
		}
	}
	if allEnded {
		w.noteIdle(s)
	}
}

// reportAnswered ends the waits for report seq of a session, which the master has answered; w.mu is held.
func (w *Worker) reportAnswered(s *session, seq uint64) {
	if w.draining && w.idle.answeredBy(s, seq) {
		w.idle.session = nil
		close(w.idle.heard)
	}
	w.reportWaiters = slices.DeleteFunc(w.reportWaiters, func(waiter *reportWaiter) bool {
		heard := waiter.answeredBy(s, seq)
		if heard {
			close(waiter.heard)
		}
		return heard
	})
}
