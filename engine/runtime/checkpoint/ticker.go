package checkpoint

import (
	"context"
	"time"

	"seikan/engine/foundation/pause"
)

const (
	// stalledAfter is how late a tick must be for the process to count as suspended.
	stalledAfter = 2 * time.Second
	// longestQuiet is the time between the ticks of a protocol that waits only for events.
	longestQuiet = time.Hour
)

// ticker tells a protocol the time when it needs it. Ticks fall on multiples of every from origin, so that the coordinators of a node
// wake together.
type ticker struct {
	origin time.Time
	every  time.Duration
	due    time.Time // of a tick that is yet to be delivered, or zero
}

// await waits for wake, or for the first tick after quiet, and then for as long as the task is paused. It returns the events that say
// how the time has passed.
func (t *ticker) await(ctx context.Context, wake <-chan struct{}, quiet time.Duration) ([]Event, error) {
	if now := time.Now(); t.due.IsZero() || t.due.After(now) {
		earliest := now.Add(max(quiet-1, 0)) // a tick at the very end of quiet is in time
		t.due = earliest.Add(t.every - earliest.Sub(t.origin)%t.every)
	}
	timer := time.NewTimer(time.Until(t.due))
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-wake:
	case <-timer.C:
	}
	gate := pause.From(ctx)
	paused := gate.Closed()
	if err := gate.Wait(ctx); err != nil {
		return nil, err
	}
	var events []Event
	late := time.Since(t.due)
	if paused || late >= stalledAfter {
		events = append(events, Suspended{For: max(late, 0) + t.every})
	}
	if late >= 0 {
		t.due = time.Time{}
		events = append(events, Tick{})
	}
	return events, nil
}

// quiet returns for how long a Tick would have no effect, unless another event comes first.
func (p *Protocol) quiet(now time.Duration) time.Duration {
	switch {
	case p.pending != nil || p.offer != nil || p.notBefore > 0:
		return 0
	case p.cfg.Interval > 0:
		return p.nextPeriodic - now
	}
	return longestQuiet
}

// excuse gives the pending checkpoint back the time of a suspension. Its requests may have timed out meanwhile, so its failure does not
// count.
func (p *Protocol) excuse(now time.Duration, e Suspended) {
	if p.probe != nil {
		p.probe.since = min(p.probe.since+e.For, now)
	}
	if cp := p.pending; cp != nil {
		cp.since = min(cp.since+e.For, now)
		cp.excused = true
	}
}
