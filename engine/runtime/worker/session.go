package worker

import (
	"context"
	"errors"
	"maps"
	"time"

	"seikan/engine/foundation/clock"
	"seikan/engine/runtime/rpc"
)

// masterRetry is the pause before the master is called again after a failure.
const masterRetry = 100 * time.Millisecond

// followMaster calls talk with the address of the current master, again and again until ctx ends.
func (w *Worker) followMaster(ctx context.Context, what string, talk func(ctx context.Context, addr string) error) {
	for more := true; more; more = clock.Sleep(ctx, masterRetry) == nil {
		if err := w.withMaster(ctx, talk); err != nil && ctx.Err() == nil {
			w.cfg.Log.Debug(what, "error", err)
		}
	}
}

// withMaster calls talk, and cancels it when another node becomes master. The old master's host may not respond at all, and
// connecting to it would outlast the lease.
func (w *Worker) withMaster(ctx context.Context, talk func(ctx context.Context, addr string) error) error {
	addr := w.cfg.Master()
	if addr == "" {
		return errors.New("no master is known")
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		changes, unsubscribe := w.cfg.MasterChanges()
		defer unsubscribe()
		for {
			if current := w.cfg.Master(); current != "" && current != addr {
				cancel()
				return
			}
			select {
			case <-ctx.Done():
				return
			case <-changes:
			}
		}
	}()
	return talk(ctx, addr)
}

// session is what a worker and a master have told each other on one stream. Worker.mu guards it.
type session struct {
	seq      uint64
	sentAt   map[uint64]time.Time // of the reports that the master may still answer
	answered bool                 // by the master, so further reports are partial
	node     rpc.NodeInfo         // as last sent
	reported map[rpc.TaskKey]*sentTask
	assigned rpc.Assignments
}

func newSession() *session {
	return &session{sentAt: map[uint64]time.Time{}, reported: map[rpc.TaskKey]*sentTask{}, assigned: rpc.Assignments{}}
}

// next numbers a report that is sent now.
func (s *session) next(now time.Time) uint64 {
	s.seq++
	s.sentAt[s.seq] = now
	return s.seq
}

// take returns when a report was sent, zero if that is not known any more.
func (s *session) take(seq uint64) time.Time {
	maps.DeleteFunc(s.sentAt, func(n uint64, _ time.Time) bool { return n < seq })
	return s.sentAt[seq]
}

// runSession reports to the master at addr and applies its answers until the stream breaks.
func (w *Worker) runSession(ctx context.Context, addr string) error {
	conn, err := w.cfg.Dial(addr)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stream, err := rpc.OpenSession(ctx, conn)
	if err != nil {
		return err
	}
	s := newSession()
	if err := stream.Send(w.nextReport(s, true)); err != nil {
		return err
	}
	for first := true; ; first = false {
		desired, err := stream.Recv()
		if err != nil {
			return errors.Join(err, context.Cause(ctx))
		}
		w.apply(desired, s)
		if first { // the next report shows the master its epoch
			go func() { cancel(w.sendReports(ctx, stream, s)) }()
		}
	}
}

// sendReports reports each change of a task's state at once, and samples all tasks periodically.
func (w *Worker) sendReports(ctx context.Context, stream rpc.Stream[rpc.Report, rpc.DesiredTasks], s *session) error {
	timer := time.NewTimer(w.lease.interval())
	defer timer.Stop()
	for sample := false; ; {
		report := w.nextReport(s, sample)
		if err := stream.Send(report); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-w.wake:
			sample = false
		case <-timer.C:
			sample = true
			timer.Reset(w.lease.interval())
		}
	}
}
