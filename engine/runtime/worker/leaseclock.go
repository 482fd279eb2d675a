package worker

import (
	"time"

	"seikan/engine/foundation/platform"
)

// leaseClock is time.Now plus the time that the system has slept, during which leases expire and the monotonic
// clock stands still. A master may use the monotonic clock, since at worst it waits longer.
func leaseClock() time.Time { return time.Now().Add(platform.Suspended()) }
