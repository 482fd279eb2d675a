package influxdb

import (
	"cmp"
	"hash/maphash"
	"log/slog"
	"sync"
	"sync/atomic"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
)

// maxSlots limits a pointSet to 64 MiB, which hold 6 million points.
const maxSlots = 1 << 23

// pointSet has the hashes of points, in a table with linear probing. A Go map would need more than twice the memory. It is safe for
// concurrent use.
type pointSet struct {
	mu    sync.Mutex
	slots []uint64 // 0 is free; the length is a power of two, or 0
	used  int
}

// add reports whether the set already has a hash, and whether it is too full to keep it.
func (s *pointSet) add(hash uint64) (found, full bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.full() && len(s.slots) < maxSlots {
		s.grow()
	}
	hash = max(hash, 1)
	slot := s.find(hash)
	if *slot == hash {
		return true, false
	}
	if s.full() {
		return false, true
	}
	*slot = hash
	s.used++
	return false, false
}

func (s *pointSet) full() bool { return s.used >= len(s.slots)/4*3 }

// find returns the slot of a hash, or else the free slot where it belongs.
func (s *pointSet) find(hash uint64) *uint64 {
	mask := uint64(len(s.slots) - 1)
	i := hash & mask
	for s.slots[i] != hash && s.slots[i] != 0 {
		i = (i + 1) & mask
	}
	return &s.slots[i]
}

func (s *pointSet) grow() {
	old := s.slots
	s.slots = make([]uint64, max(2*len(old), 256))
	for _, hash := range old {
		if hash != 0 {
			*s.find(hash) = hash
		}
	}
}

// mergeWatch finds the points that overwrite earlier ones. The tables of a block share it, because they may share a measurement.
type mergeWatch struct {
	seed maphash.Seed
	// written has the points of a batch job. A stream has no bound, so it relies on recentPoints.
	written *pointSet
	stopped sync.Once
}

// finder returns the test for the points of one batch, by the hashes of their time and tags, and of their fields. A restart writes
// points again, so those of earlier attempts count only with other fields.
func (w *mergeWatch) finder(task plugin.Task, log *slog.Logger) func(identity, fields uint64) bool {
	written := cmp.Or(w.written, &pointSet{})
	attempt := maphash.String(w.seed, task.AttemptID())
	return func(identity, fields uint64) bool {
		found, full := written.add(identity ^ attempt)
		if full {
			w.stopped.Do(func() {
				report.LogStep(log, "after 6 million points, only recent ones are checked for the same time and tags")
			})
		}
		return overwritesRecent(identity, fields) || found
	}
}

const recentSlots = 1 << 20

// recentPoints is a direct-mapped cache of hashes. All sinks share its 8 MiB, each with its own seed.
var recentPoints = sync.OnceValue(func() []atomic.Uint64 { return make([]atomic.Uint64, recentSlots) })

// overwritesRecent records a point by the hashes of its time and tags, and of its fields. It reports whether the point replaces a recent
// one that has other fields, so a replay after a restart does not count. It may miss one, the likelier the older it is.
func overwritesRecent(identity, fields uint64) bool {
	const mask = recentSlots - 1
	entry := identity&^mask | fields&mask // the slot implies the low bits of identity
	old := recentPoints()[identity&mask].Swap(entry)
	return old != entry && old&^mask == entry&^mask
}

var pointsMerge = report.Difference{Code: report.RowsReplaced,
	Cause:  "rows with the same time and tags overwrite each other",
	Remedy: "add the columns that tell them apart to key_tags"}
