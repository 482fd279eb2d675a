package schedule

import (
	"time"

	"seikan/db/state"
)

// maxCounted limits the work of counting the starts of a long outage.
const maxCounted = 100_000

// SkipUntil records in s.Step that the planned starts after s.Done, up to and including a time, do not happen.
func SkipUntil(s *state.SavedJob, times Times, until time.Time, reason state.SkipReason) {
	if s.Done.IsZero() {
		return
	}
	if n := times.Count(s.Done, until, maxCounted); n > 0 {
		s.Step.Skip(state.Skip{Reason: reason, First: times.Next(s.Done), Last: times.Last(until), Count: n})
	}
}

// plannedTime returns state.Step.Planned for a start or a resume at start.At, which is now unless the trigger has chosen it. s is the
// job after the decision.
func plannedTime(s state.SavedJob, action Action, start state.Start, now time.Time, onRequest bool) time.Time {
	at := start.At
	if waiting := s.Queued.Starts(); action == Resume && !onRequest && at.Equal(now) && len(waiting) > 0 {
		at = waiting[0].At // the run is resumed for that start
	}
	isRequested := onRequest && at.Equal(now)
	isOnSchedule := s.Times != "" && PeriodAt(s, at).To == at.Unix() // a request may have waited in the queue, too
	if isRequested || (!isOnSchedule && s.After == "") {
		return time.Time{}
	}
	return at.UTC()
}
