package master

import (
	"context"
	"sync"
	"time"

	"seikan/engine/foundation/clock"
)

// attentiveClock counts the time of a leadership without the stalls of its process, during which no renewal could arrive. A clock
// that is slow only delays decisions, so it is always safe.
type attentiveClock struct {
	mu      sync.Mutex
	last    time.Duration // real time of the newest reading
	counted time.Duration
}

// longestGap is how much of the time between two readings counts.
func longestGap(lease time.Duration) time.Duration { return lease / 8 }

// read returns the time, given the real time since the leadership began.
func (c *attentiveClock) read(elapsed, lease time.Duration) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	if elapsed > c.last {
		c.counted += min(elapsed-c.last, longestGap(lease))
		c.last = elapsed
	}
	return c.counted
}

// now is the time since the leadership began, on its attentiveClock.
func (t *term) now() time.Duration { return t.clock.read(time.Since(t.began), t.cluster.Lease) }

// keepTime reads the clock so often that only a stall leaves a gap, until ctx ends.
func (t *term) keepTime(ctx context.Context) error {
	for clock.Sleep(ctx, max(longestGap(t.cluster.Lease)/2, time.Millisecond)) == nil {
		t.now()
	}
	return nil
}
