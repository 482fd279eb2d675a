package schedule

import (
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
)

const (
	// MaxQueued is how many starts of a job may wait.
	MaxQueued = 100
	// missedAfter is the delay from which a start counts as missed. A change of the master takes less.
	missedAfter = time.Minute
)

// takeDue advances s.Done over the planned starts that have come, and queues those that have to wait. It reports whether the
// start at s.Done is to happen at once, or else not at all.
func takeDue(s *state.SavedJob, f Facts, times Times) bool {
	newest, due := times.Due(s.Done, f.Now)
	if !due {
		return false
	}
	beginCoverage(s, times)
	if catchesUp(*s) {
		s.Done = newest.UTC()
		return false
	}
	missed := f.Now.Sub(newest) > missedAfter
	behind := missed || s.Queued != "" || times.Next(s.Done).Before(newest)
	if behind && s.Missed == state.RunAll {
		// What does not fit into the queue stays due.
		for next := times.Next(s.Done); !next.After(newest) && enqueue(s, state.Start{At: next}); next = times.Next(next) {
			s.Done = next.UTC()
		}
		return false
	}
	skips := missed && s.Missed == state.SkipStart
	missedUntil := newest.Add(-time.Second)
	if skips {
		missedUntil = newest
	}
	SkipUntil(s, times, missedUntil, state.SkipMissed)
	s.Done = newest.UTC()
	if skips {
		s.SetProblem(advice.New("the start of %s was missed and is skipped", newest.Format("2006-01-02 15:04 MST")))
		return false
	}
	var waits bool
	switch {
	case s.Overlap == state.QueueStart:
		waits = true
	case !f.Running: // it must neither overtake a waiting start nor be taken for a run with other values
		waits = s.Queued != "" || s.RequestGiven != ""
	default:
		waits = runsBackfill(*s, f) && s.Queued == ""
	}
	if waits && !enqueue(s, state.Start{At: newest}) {
		s.Skipped++
		s.Step.SkipOne(state.SkipQueueFull, newest)
	}
	return !waits
}

// beginCoverage lets the periods of a job begin with the first start that is yet to come, because even that one may be skipped.
func beginCoverage(s *state.SavedJob, times Times) {
	if c := &s.Origin.Coverage; c.Until == 0 && !s.Done.IsZero() {
		c.Until = times.Last(s.Done).Unix()
		c.Since = c.Until
	}
}

// runsBackfill reports whether the last run belongs to a backfill and has not ended.
func runsBackfill(s state.SavedJob, f Facts) bool {
	return s.Origin.Backfill && f.Last.ID != "" && !f.Last.Status.Ended()
}

// enqueue lets a start wait, unless too many do.
func enqueue(s *state.SavedJob, start state.Start) (ok bool) {
	starts := s.Queued.Starts()
	if len(starts) >= MaxQueued {
		return false
	}
	s.Queued = state.QueueOf(append(starts, start))
	return true
}

// dequeue removes and returns the oldest waiting start, if there is one.
func dequeue(s *state.SavedJob) state.Start {
	starts := s.Queued.Starts()
	if len(starts) == 0 {
		return state.Start{}
	}
	s.Queued = state.QueueOf(starts[1:])
	return starts[0]
}

// skipQueued drops the starts that another job has queued for a running job that skips overlapping starts, and reports whether
// there were any. One start stays if the run is a backfill's, or was resumed for that start.
func skipQueued(s *state.SavedJob) bool {
	if s.After == "" || s.Overlap != state.SkipStart {
		return false
	}
	kept := 0
	if s.Origin.Backfill || s.Request == state.RequestCatchUp {
		kept = 1
	}
	starts := s.Queued.Starts()
	if len(starts) <= kept {
		return false
	}
	s.Skipped += int64(len(starts) - kept)
	for _, start := range starts[kept:] {
		s.Step.SkipOne(state.SkipStillRunning, start.At)
	}
	s.Queued = state.QueueOf(starts[:kept])
	return true
}
