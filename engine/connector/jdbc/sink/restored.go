package sink

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/ledger"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Each transaction notices a target that was restored. An idle stream has none, so it reads its positions now and then.
const (
	idleCheckInterval = 5 * time.Minute
	// lostChecks is the number of consecutive checks that must miss a position, so that a restore has time to finish.
	lostChecks = 2
)

// errRestored restarts the pipeline, whose next attempt copies the tables again.
var errRestored = errors.New("the target was restored or has failed over: its ledger lacks a position that the job has committed")

// idleCheck reads the ledger in the background and on another connection, so that an outage delays no checkpoint.
type idleCheck struct {
	due     time.Time // zero until the writer is idle
	cancel  context.CancelFunc
	running sync.WaitGroup
	misses  atomic.Int32
}

var _ plugin.DeferringWriter = (*resumer)(nil)

// PrepareDue implements plugin.DeferringWriter.
func (w resumer) PrepareDue() bool {
	c := &w.idleCheck
	if c.misses.Load() >= lostChecks {
		return true
	}
	if !w.first.block.fenceable || time.Now().Before(c.due) {
		return false
	}
	isFirst := c.due.IsZero()
	c.due = time.Now().Add(idleCheckInterval)
	if mark := w.positions.Watermark(); mark != nil && !isFirst {
		w.checkIdle(mark)
	}
	return false
}

// checkIdle starts a check. One that gets no answer does not count.
func (w resumer) checkIdle(mark *ledger.Watermark) {
	c := &w.idleCheck
	s, log := w.first, w.task.Log
	ctx, cancel := context.WithTimeout(context.Background(), askWithin)
	c.cancel = cancel
	c.running.Go(func() {
		defer cancel()
		switch isLost, err := s.hasLost(ctx, mark); {
		case err != nil:
			log.Debug("cannot read the ledger of the idle target", "error", err)
		case isLost:
			c.misses.Add(1)
		default:
			c.misses.Store(0)
		}
	})
}

func (s *sink) hasLost(ctx context.Context, mark *ledger.Watermark) (isLost bool, err error) {
	db, conn, err := s.openToRead(ctx, false)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, connection.Release(conn, err == nil), db.Close()) }()
	return mark.IsLost(ctx, conn)
}

// Prepare implements plugin.Writer.
func (w resumer) Prepare(ctx context.Context, barrier record.Barrier) ([]plugin.Prepared, error) {
	if w.idleCheck.misses.Load() >= lostChecks {
		w.failed = true
		return nil, errRestored
	}
	return w.writer.Prepare(ctx, barrier)
}

// Close implements plugin.Writer.
func (w resumer) Close() error {
	if c := &w.idleCheck; c.cancel != nil {
		c.cancel()
		c.running.Wait()
	}
	return w.writer.Close()
}
