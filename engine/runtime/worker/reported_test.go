package worker

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"seikan/engine/runtime/rpc"
)

func TestWaitReportedNeedsALaterReport(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := New(Config{Info: func() rpc.NodeInfo { return rpc.NodeInfo{} }, Log: slog.New(slog.DiscardHandler)})
		w.now = time.Now
		broken := newSession()
		session := newSession()
		before := w.nextReport(broken, false)
		done := make(chan error, 1)
		go func() { done <- w.WaitReported(t.Context()) }()
		synctest.Wait()
		w.apply(&rpc.DesiredTasks{Epoch: 1, Seq: before.Seq}, broken)
		w.nextReport(broken, false) // is lost with its session
		since := w.nextReport(session, false)
		w.apply(&rpc.DesiredTasks{Epoch: 1}, session) // of a master that has confirmed nothing yet
		synctest.Wait()
		select {
		case err := <-done:
			t.Fatalf("it counts as heard before the master answered: %v", err)
		default:
		}
		w.apply(&rpc.DesiredTasks{Epoch: 1, Seq: since.Seq}, session)
		if err := <-done; err != nil {
			t.Error(err)
		}

		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := w.WaitReported(ctx); !errors.Is(err, context.DeadlineExceeded) || len(w.reportWaiters) > 0 {
			t.Errorf("without a master: %v, %d wait on", err, len(w.reportWaiters))
		}
	})
}
