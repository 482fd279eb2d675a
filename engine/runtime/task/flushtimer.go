package task

import (
	"context"
	"time"

	"seikan/engine/record"
)

// flushTimer says when a sink writes what it has collected of an unbounded source, although no checkpoint asks for it:
// when nothing has come for a moment, or when the first rows have waited for long enough.
type flushTimer struct {
	timer      *time.Timer
	enabled    bool      // the source is unbounded
	since      time.Time // when the first rows came that wait; zero if there are none
	incomplete bool      // the rest of a batch or of a transaction follows
}

const (
	flushWhenIdleFor   = 10 * time.Millisecond
	flushAtLatestAfter = 250 * time.Millisecond // counted from the first rows that wait
)

// observe is called for each event.
func (s *flushTimer) observe(e record.Event) {
	switch {
	case !s.enabled:
	case e.Batch != nil:
		now := time.Now()
		s.incomplete = e.Batch.IsPart() || e.Batch.Continues
		if s.since.IsZero() && e.Batch.Rows() > 0 {
			s.since = now
		}
		if !s.since.IsZero() {
			s.timer.Reset(min(flushWhenIdleFor, max(0, flushAtLatestAfter-now.Sub(s.since))))
		}
	case e.Barrier != nil:
		s.since = time.Time{} // everything is written
	}
}

// due reports whether the rows should be written, when the timer has fired.
func (s *flushTimer) due() bool {
	if s.since.IsZero() || s.incomplete {
		return false
	}
	s.since = time.Time{}
	return true
}

// rearm asks for another flush.
func (s *flushTimer) rearm() {
	s.since = time.Now()
	s.timer.Reset(flushAtLatestAfter / 2)
}

// flush lets the writers write what they have collected.
func (r *sinkRunner) flush(ctx context.Context, timer *flushTimer) error {
	if err := r.gate.enter(ctx, record.Event{}); err != nil {
		return err
	}
	r.activity.Store("writing")
	defer r.meter.enter(r.meter.enter(writing))
	for _, g := range r.groups {
		f := g.Flusher
		if f == nil {
			continue
		}
		if err := f.Flush(ctx); err != nil {
			return r.wrap(g, err)
		}
		r.measure(g)
		if paced := g.PacedFlusher; paced != nil && paced.Postponed() {
			timer.rearm()
		}
	}
	return nil
}
