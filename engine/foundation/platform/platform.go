// Package platform wraps the system calls that differ between Linux and macOS. Start with platform_linux.go;
// platform_darwin.go must declare the same names, even where a function does nothing.
package platform

import (
	"time"

	"golang.org/x/sys/unix"
)

// lowestPriority is the highest nice value.
const lowestPriority = 19

// Usage is the memory, in bytes, and the load of the machine. Unknown values are 0.
type Usage struct {
	MemoryTotal, MemoryFree uint64
	SwapTotal, SwapFree     uint64
	LoadAverage             float64 // over one minute
}

// Suspended returns how long the system has been suspended since it booted, or 0 if that is unknown. The result is never too large.
func Suspended() time.Duration {
	var elapsed, awake unix.Timespec
	if unix.ClockGettime(elapsedClock, &elapsed) != nil || unix.ClockGettime(awakeClock, &awake) != nil {
		return 0
	}
	return time.Duration(elapsed.Nano() - awake.Nano())
}
