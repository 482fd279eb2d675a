package node

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

const (
	// A node has room for the garbage of one collectionInterval, up to mostGarbage.
	collectionInterval = 10 * time.Second
	mostGarbage        = 64 << 20
	// garbageShare is the divisor of a memory limit that gives the most garbage within it.
	garbageShare = 16
)

// PaceCollector raises GOGC while the process makes much garbage and has a small heap, unless the user has set it. Each collection
// scans the ten megabytes that a node always holds, and Go would start one after every ten more. Idle nodes and large heaps keep
// Go's setting.
func PaceCollector() {
	if os.Getenv("GOGC") == "" {
		collection{percent: 100, at: time.Now()}.awaitNext()
	}
}

// collection is the state after a run of the collector.
type collection struct {
	percent   int // GOGC
	at        time.Time
	allocated uint64 // bytes since the start of the process
}

func (c collection) awaitNext() { runtime.AddCleanup(new([64]byte), adjustCollector, c) }

func adjustCollector(last collection) {
	samples := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}, {Name: "/gc/gomemlimit:bytes"}}
	metrics.Read(samples)
	next := collection{percent: last.percent, at: time.Now(), allocated: samples[0].Value.Uint64()}
	if last.allocated > 0 { // the garbage of the start is no sign of work
		next.percent = gcPercent(liveHeap(), next.allocated-last.allocated, next.at.Sub(last.at), samples[1].Value.Uint64())
	}
	if next.percent != last.percent {
		debug.SetGCPercent(next.percent)
	}
	next.awaitNext()
}

// gcPercent returns GOGC for a process with live bytes in use, in steps of 50: each change stops all goroutines for a moment.
func gcPercent(live, allocated uint64, elapsed time.Duration, limit uint64) int {
	perInterval := float64(allocated) * float64(collectionInterval) / float64(max(elapsed, time.Millisecond))
	room := min(uint64(perInterval), mostGarbage, limit/garbageShare)
	return 50 * int(max(2*room/max(live, 1), 2))
}
