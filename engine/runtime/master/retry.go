package master

import (
	"time"

	"seikan/db/state"
)

// restartPolicy is how often, and after which delay, a failed pipeline is started again.
type restartPolicy struct {
	times int64         // job.retry.times: how many failures the pipeline survives in one window
	wait  time.Duration // job.retry.interval.seconds: the first delay
}

func (s *PlanSummary) retry() restartPolicy {
	return restartPolicy{s.RetryTimes, time.Duration(s.RetryWaitMS) * time.Millisecond}
}

const (
	minRetryWindow = time.Hour
	maxRetryWait   = time.Minute // unless job.retry.interval.seconds is longer
	maxDoublings   = 20          // keeps the doubled delay from overflowing
)

// pause is the delay before the n-th retry in a window, counted from 1. It doubles each time.
func (r restartPolicy) pause(n int64) time.Duration {
	if n < 1 {
		return 0
	}
	doubled := r.wait << min(n-1, maxDoublings)
	return min(doubled, max(r.wait, maxRetryWait))
}

// window is the period in which failures are counted together, long enough that a permanent failure uses up all
// retries.
func (r restartPolicy) window() time.Duration {
	var waits time.Duration
	for n := int64(1); n <= min(r.times, maxDoublings); n++ {
		waits += r.pause(n)
	}
	waits += time.Duration(max(0, r.times-maxDoublings)) * r.pause(r.times)
	return max(minRetryWindow, 2*waits)
}

// after returns the delay before the next start, or that the pipeline has no retries left. A lost or draining
// node is not the job's failure, but repeated losses delay the restart: the job itself may be crashing the
// nodes.
func (r restartPolicy) after(history state.FailureHistory) (wait time.Duration, giveUp bool) {
	switch {
	case history.Failures > r.times:
		return 0, true
	case history.Last == state.ReasonOffline:
		return r.pause(history.Offline - 1), false
	case history.Last == state.ReasonMoved:
		return 0, false
	}
	return r.pause(max(1, history.Failures)), false
}
