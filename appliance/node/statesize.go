package node

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/config"
	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/clock"
)

// stateSize monitors the size of the state database on this node.
type stateSize struct {
	limits atomic.Pointer[config.StateSize] // replaced by a reload
	log    *slog.Logger
	bytes  atomic.Int64
	level  atomic.Int32 // a sizeLevel
}

// refuses returns the error for new jobs if the state has reached its maximum size, else nil.
func (s *stateSize) refuses() error {
	if api.SizeLevel(s.level.Load()) != api.SizeFull {
		return nil
	}
	return fmt.Errorf("%w: it has %d MiB of at most %d MiB (seatunnel.seikan.state.max-bytes), so new jobs are rejected; running jobs continue, and stopped ones can be restored. "+
		"Shorten history-job-expire-minutes, lower seikan.history.max-jobs, or raise the limit", api.ErrStateFull, s.bytes.Load()>>20, s.limits.Load().Max>>20)
}

func (s *stateSize) status() api.StateStatus {
	limits := s.limits.Load()
	return api.StateStatus{Bytes: s.bytes.Load(), Warn: limits.Warn, Max: limits.Max}
}

func (s *stateSize) take(bytes int64) {
	s.bytes.Store(bytes)
	was := api.SizeLevel(s.level.Load())
	limits := *s.limits.Load()
	now := api.LevelOf(bytes, limits, was)
	s.level.Store(int32(now))
	switch {
	case now == was:
	case now == api.SizeFull:
		s.log.Error("rejecting new jobs", "error", s.refuses())
	case now == api.SizeLarge && was == api.SizeFine:
		s.log.Warn("the state database is large", "bytes", bytes, "warn_bytes", limits.Warn, "max_bytes", limits.Max)
	default:
		s.log.Info("the state database is below its limit again", "bytes", bytes)
	}
}

// stateEvery is how often the size is checked. That is cheap: it reads three numbers from the file header.
const stateEvery = 5 * time.Second

func (s *stateSize) watch(ctx context.Context, jobs *state.Jobs, interval func(time.Duration) time.Duration) {
	for {
		if bytes, err := jobs.Bytes(db.Stale(ctx)); err == nil { // otherwise the store is not open yet, or the node has not joined a cluster
			s.take(bytes)
		}
		if clock.Sleep(ctx, interval(stateEvery)) != nil {
			return
		}
	}
}
