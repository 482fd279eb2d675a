package influxdb

import (
	"math"
	"sync"
)

// The slots of a generation of points. A batch job remembers at least 3 million points and forgets none of its first 6 million, in
// 64 MiB. A stream needs two slots for a point, and remembers at least 390,000 in 16 MiB.
const batchSlots, streamSlots = 1 << 22, 1 << 20

// hashSet is a table with linear probing. A Go map would need more than twice the memory.
type hashSet struct {
	slots []uint64 // 0 is free; the length is a power of two, or 0
	used  int
}

func (s *hashSet) has(hash uint64) bool { return s.used > 0 && *s.find(max(hash, 1)) != 0 }

// add reports whether the set already has a hash.
func (s *hashSet) add(hash uint64) bool {
	if s.used >= len(s.slots)/4*3 {
		s.grow()
	}
	hash = max(hash, 1)
	slot := s.find(hash)
	if *slot == hash {
		return true
	}
	*slot = hash
	s.used++
	return false
}

// find returns the slot of a hash, or else the free slot where it belongs.
func (s *hashSet) find(hash uint64) *uint64 {
	mask := uint64(len(s.slots) - 1)
	i := hash & mask
	for s.slots[i] != hash && s.slots[i] != 0 {
		i = (i + 1) & mask
	}
	return &s.slots[i]
}

func (s *hashSet) grow() {
	old := s.slots
	s.slots = make([]uint64, max(2*len(old), 256))
	for _, hash := range old {
		if hash != 0 {
			*s.find(hash) = hash
		}
	}
}

// span is a range of times that includes both ends.
type span struct{ first, last int64 }

var allTimes = span{math.MinInt64, math.MaxInt64}

func (s span) has(at int64) bool { return s.first <= at && at <= s.last }

func (s span) with(other span) span { return span{min(s.first, other.first), max(s.last, other.last)} }

// maxSeries limits the series that have a span of their own.
const maxSeries = 50_000

// anySeries is the key of the span that the further series share.
const anySeries = 0

// spans has the range in which the points of each series lie, by the hash of the series.
type spans map[uint64]span

func (s spans) add(series uint64, times span) {
	known, found := s[series]
	if !found && len(s) >= maxSeries {
		series = anySeries
		known, found = s[series]
	}
	if found {
		times = times.with(known)
	}
	s[series] = times
}

func (s spans) has(series uint64, at int64) bool {
	own, hasOwn := s[series]
	shared, hasShared := s[anySeries]
	return (hasOwn && own.has(at)) || (hasShared && shared.has(at))
}

// point describes a point by hashes.
type point struct {
	series   uint64 // of the place, the measurement and the tags
	at       int64
	identity uint64 // of the attempt, series and at
	content  uint64 // of identity and the fields
}

// verdict says whether a point overwrites an earlier one.
type verdict int

const (
	isNew verdict = iota
	merges
	mayMerge
)

// generation has consecutive points.
type generation struct {
	hashes hashSet
	times  spans
}

// pointMemory has the newest points of a sink, and the ranges of those that it has forgotten. So a series that is written in the
// order of its times never raises a doubt. It is safe for concurrent use.
type pointMemory struct {
	slots int
	// allowsRepeats is for a stream, whose source may deliver a row again. A point that equals an earlier one then does not count.
	allowsRepeats bool

	mu           sync.Mutex
	newer, older generation
	forgotten    spans
}

func newPointMemory(streaming bool) *pointMemory {
	m := &pointMemory{slots: batchSlots, allowsRepeats: streaming, forgotten: spans{}}
	m.newer.times = spans{}
	if streaming {
		m.slots = streamSlots
	}
	return m
}

// add remembers a point, and compares it with the earlier ones.
func (m *pointMemory) add(p point) verdict {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.newer.hashes.used+2 > m.slots/4*3 {
		m.forget()
	}
	m.newer.times.add(p.series, span{p.at, p.at})
	isKnown := m.remember(p.identity)
	isRepeat := m.allowsRepeats && m.remember(p.content)
	switch {
	case isRepeat:
		return isNew
	case isKnown:
		return merges
	case m.forgotten.has(p.series, p.at):
		return mayMerge
	}
	return isNew
}

// remember reports whether a hash was known.
func (m *pointMemory) remember(hash uint64) bool {
	return m.newer.hashes.add(hash) || m.older.hashes.has(hash)
}

// forget keeps only the ranges of the older generation, and begins a new one.
func (m *pointMemory) forget() {
	for series, times := range m.older.times {
		m.forgotten.add(series, times)
	}
	emptied := hashSet{slots: m.older.hashes.slots}
	clear(emptied.slots)
	m.older = m.newer
	m.newer = generation{hashes: emptied, times: spans{}}
}
