package task

import (
	"context"
	"time"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// flushTimer says when a sink writes what it has collected of an unbounded source, although no checkpoint asks for it: when nothing
// has come for a moment, or when the first rows have waited for long enough.
type flushTimer struct {
	timer  *time.Timer
	wanted bool
	since  time.Time // when the first rows came that wait; zero if there are none
	within bool      // the rest of a batch or of a transaction follows
}

const (
	moment  = 10 * time.Millisecond
	longest = 250 * time.Millisecond
)

// heard is called for each event.
func (s *flushTimer) heard(e record.Event) {
	switch {
	case !s.wanted:
	case e.Batch != nil:
		now := time.Now()
		s.within = e.Batch.IsPart() || e.Batch.Continues
		if s.since.IsZero() && e.Batch.Rows() > 0 {
			s.since = now
		}
		if !s.since.IsZero() {
			s.timer.Reset(min(moment, max(0, longest-now.Sub(s.since))))
		}
	case e.Barrier != nil:
		s.since = time.Time{} // everything is written
	}
}

// over reports whether the rows should be written, when the timer has fired.
func (s *flushTimer) over() bool {
	if s.since.IsZero() || s.within {
		return false
	}
	s.since = time.Time{}
	return true
}

// again asks for another flush.
func (s *flushTimer) again() {
	s.since = time.Now()
	s.timer.Reset(longest / 2)
}

// flush lets the writers write what they have collected.
func (r *sinkRunner) flush(ctx context.Context, timer *flushTimer) error {
	r.activity.Store("writing")
	defer r.meter.enter(r.meter.enter(writing))
	for _, g := range r.groups {
		if f, ok := g.writer.(plugin.Flusher); ok {
			if err := f.Flush(ctx); err != nil {
				return r.wrap(g, err)
			}
			if paced, ok := f.(plugin.PacedFlusher); ok && paced.Postponed() {
				timer.again()
			}
		}
	}
	return nil
}
