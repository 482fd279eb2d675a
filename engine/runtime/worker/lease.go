package worker

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"seikan/engine/foundation/clock"
	"seikan/engine/runtime/rpc"
)

// lease pauses, resumes and stops tasks as the Rules demand. (Invariant 7) It has its own lock, so that a renewal waits for no
// report and no task.
type lease struct {
	now func() time.Time
	log *slog.Logger

	mu       sync.Mutex
	rules    Rules
	enforced Standing
	pausing  bool                  // the gates are closed, and tasks may still finish their calls
	tasks    map[*runningTask]bool // that have not ended
	renewals int64
}

// check makes the tasks follow the present standing, and returns it.
func (l *lease) check() Standing {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.enforce(l.now())
}

// enforce is check for a caller that holds l.mu. It never resumes a task.
func (l *lease) enforce(now time.Time) Standing {
	standing := l.rules.Check(now)
	if standing != Confirmed && l.enforced == Confirmed {
		l.log.Warn("lease expired without contact with a master; pausing the tasks on this node", "tasks", len(l.tasks))
		l.pausing = true
		for r := range l.tasks {
			r.beginPause()
		}
	}
	if l.pausing && !now.Before(l.rules.pauseDeadline()) {
		l.pausing = false
		for r := range l.tasks {
			r.stopUnlessPaused()
		}
	}
	if standing == Revoked && l.enforced != Revoked {
		l.stopAll("the lease expired more than a minute ago")
	}
	l.enforced = min(l.enforced, standing)
	return standing
}

// stopAll stops the tasks; l.mu is held.
func (l *lease) stopAll(reason string) {
	for r := range l.tasks {
		r.stop(reason)
	}
}

// resume continues the paused tasks if the master has confirmed them, and reports whether tasks may run. The tasks that are no
// longer assigned must have been stopped.
func (l *lease) resume() (mayRun bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.enforce(l.now()) != Confirmed {
		return false
	}
	if l.enforced == Paused {
		l.log.Info("lease renewed; the tasks that the master has confirmed continue")
		for r := range l.tasks {
			if r.stopReason.Load() == nil {
				r.gate.Resume()
			}
		}
	}
	l.enforced = Confirmed
	l.pausing = false
	return true
}

// cover puts a new task under the lease.
func (l *lease) cover(r *runningTask) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.tasks[r] = true
	if l.enforce(l.now()) != Confirmed {
		r.beginPause()
	}
}

// release forgets a task that has ended.
func (l *lease) release(r *runningTask) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.tasks, r)
}

// renew is Rules.Renew, and returns the standing.
func (l *lease) renew(grant rpc.Grant, sent time.Time) Standing {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := l.now()
	if l.rules.Renew(grant, sent, now) {
		l.renewals++
	}
	return l.enforce(now)
}

// accept is Rules.Accept.
func (l *lease) accept(desired *rpc.DesiredTasks, sent time.Time) (obey bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := l.now()
	l.enforce(now)
	return l.rules.Accept(desired, sent, now)
}

// current returns a copy of the rules.
func (l *lease) current() *Rules {
	l.mu.Lock()
	defer l.mu.Unlock()
	return new(l.rules)
}

// left implements pause.Lease.
func (l *lease) left() time.Duration {
	rules := l.current()
	return rules.Expires().Add(rules.timeToPause()).Sub(l.now())
}

// interval is the time between renewals, and between periodic reports: a second, or a quarter of a short lease.
func (l *lease) interval() time.Duration {
	length := l.current().Lease()
	if length <= 0 {
		return firstRenewal
	}
	return min(renewEvery, length/4)
}

const (
	renewEvery   = time.Second
	firstRenewal = 50 * time.Millisecond
	checkIdle    = time.Second            // without tasks, nothing depends on the lease
	checkBusy    = 250 * time.Millisecond // a lease can expire while the system sleeps, without a timer firing
)

// untilNextCheck returns how long watchLease may sleep.
func (l *lease) untilNextCheck() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	wait := checkIdle
	if len(l.tasks) > 0 {
		wait = checkBusy
	}
	now := l.now()
	l.enforce(now)
	if left := l.rules.Expires().Sub(now); left > 0 { // a renewal can only make this later
		wait = min(wait, left)
	}
	if l.pausing {
		wait = min(wait, l.rules.pauseDeadline().Sub(now))
	}
	return wait
}

// watchLease enforces the lease on time, until ctx ends.
func (w *Worker) watchLease(ctx context.Context) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		case <-w.checkLease:
		}
		timer.Reset(w.lease.untilNextCheck())
		w.lastCheck.Store(int64(time.Since(w.began)))
	}
}

// renewLease renews the lease with the master at addr until a renewal fails.
func (w *Worker) renewLease(ctx context.Context, addr string) error {
	conn, err := w.cfg.DialLease(addr)
	if err != nil {
		return err
	}
	info := w.cfg.Info()
	for {
		sent := w.now()
		grant, err := rpc.Renew(ctx, conn, rpc.Renewal{Node: info.ID, Incarnation: info.Incarnation})
		if err != nil {
			return err
		}
		if w.lease.renew(grant, sent) != Confirmed {
			w.reportSoon() // the answer confirms the tasks
		}
		if err := clock.Sleep(ctx, w.lease.interval()-w.now().Sub(sent)); err != nil {
			return err
		}
	}
}
