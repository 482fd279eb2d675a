package master

import (
	"time"

	"seikan/db/state"
)

// restartPolicy is how often, and after which delay, a failed pipeline is started again.
type restartPolicy struct {
	times int64 // job.retry.times: failures that it survives in one window
	wait  time.Duration
}

func (s *PlanSummary) retry() restartPolicy {
	return restartPolicy{s.RetryTimes, time.Duration(s.RetryWaitMS) * time.Millisecond}
}

const (
	minRetryWindow = time.Hour
	maxRetryWait   = time.Minute // unless job.retry.interval.seconds is longer
)

// pause is the delay before the n-th retry in a window, counted from 1. It doubles each time.
func (r restartPolicy) pause(n int64) time.Duration {
	if n < 1 {
		return 0
	}
	return min(r.wait<<min(n-1, 20), max(r.wait, maxRetryWait))
}

// window is the period in which failures are counted together, long enough that a permanent failure uses up all
// retries.
func (r restartPolicy) window() time.Duration {
	var waits time.Duration
	for n := int64(1); n <= min(r.times, 20); n++ {
		waits += r.pause(n)
	}
	waits += time.Duration(max(0, r.times-20)) * r.pause(r.times)
	return max(minRetryWindow, 2*waits)
}

// after returns the delay before the next start, or that the pipeline has no retries left. A lost or draining
// node is not the job's failure, but repeated losses delay the restart: the job itself may be crashing the
// nodes.
func (r restartPolicy) after(f state.FailureHistory) (wait time.Duration, giveUp bool) {
	switch {
	case f.Failures > r.times:
		return 0, true
	case f.Last == state.ReasonOffline:
		return r.pause(f.Offline - 1), false
	case f.Last == state.ReasonMoved:
		return 0, false
	}
	return r.pause(max(1, f.Failures)), false
}
