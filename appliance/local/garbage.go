package local

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"
)

const (
	// garbageBytes is the most garbage between two runs of the collector, while that is at least half of the data in use.
	garbageBytes = 48 << 20
	leastRoom    = 16 << 20
)

// pacing says how much garbage a job may keep. Above smallHeap, which includes the ballast, the job gets only the room that keeps the
// collector cheap: for the garbage of one interval, and for one and a half times the memory that the collector must scan.
type pacing struct {
	smallHeap uint64
	interval  time.Duration
}

var (
	batchPacing     = pacing{smallHeap: 64 << 20, interval: 500 * time.Millisecond}
	streamingPacing = pacing{smallHeap: 88 << 20, interval: 100 * time.Millisecond}
)

// limitGarbage lowers GOGC while a job holds much data, unless the user has set it. Go would let the heap grow to twice the data in
// use. That data is mostly columns without pointers, so collecting more often costs little.
func limitGarbage(streaming bool) {
	limiting.Do(func() {
		pace := batchPacing
		if streaming {
			pace = streamingPacing
		}
		if os.Getenv("GOGC") == "" {
			adjustCollector(collection{pacing: pace, percent: 100, at: time.Now()})
		}
	})
}

var limiting sync.Once

// collection is the state after a run of the collector.
type collection struct {
	pacing
	percent   int // GOGC
	at        time.Time
	allocated uint64 // bytes since the start of the process
}

// adjustCollector sets GOGC, and does so again after each run of the collector.
func adjustCollector(last collection) {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/total:bytes"}, {Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(samples)
	next := collection{pacing: last.pacing, at: time.Now(), allocated: samples[2].Value.Uint64()}
	intervals := float64(max(next.at.Sub(last.at), time.Millisecond)) / float64(last.interval)
	perInterval := uint64(float64(next.allocated-last.allocated) / intervals)
	live := samples[0].Value.Uint64()
	next.percent = cheapPercent(next.smallHeap, live, samples[1].Value.Uint64(), perInterval)
	if next.percent != last.percent {
		debug.SetGCPercent(next.percent)
	}
	runtime.AddCleanup(new([64]byte), adjustCollector, next)
}

// gcPercent returns GOGC for so many bytes in use, in steps of ten: each change stops all goroutines for a moment.
func gcPercent(live uint64) int {
	return int(min(max(10*garbageBytes/max(live, 1), 5), 10)) * 10
}

// cheapPercent lowers gcPercent while collecting stays cheap. scanned bytes have pointers, and
// perInterval are allocated in one interval of the pacing.
func cheapPercent(smallHeap, live, scanned, perInterval uint64) int {
	room := max(smallHeap-min(live, smallHeap), scanned*3/2, perInterval, leastRoom)
	return min(int(max(20*room/max(live, 1), 2))*5, gcPercent(live))
}
