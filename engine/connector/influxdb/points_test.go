package influxdb

import (
	"hash/maphash"
	"testing"
)

func TestOnlyPointsAmongForgottenOnesAreInDoubt(t *testing.T) {
	seed := maphash.MakeSeed()
	for _, streaming := range []bool{false, true} {
		m := newPointMemory(streaming)
		m.slots = 256
		add := func(series uint64, at int64, fields uint64) verdict {
			identity := maphash.Comparable(seed, [2]uint64{series, uint64(at)})
			return m.add(point{series: series, at: at, identity: identity, content: maphash.Comparable(seed, [2]uint64{identity, fields})})
		}
		for series := uint64(1); series <= 3; series++ {
			for at := range int64(1000) {
				if found := add(series, at^1, 0); found != isNew { // slightly out of order
					t.Fatalf("point %d of series %d has the verdict %d", at^1, series, found)
				}
			}
		}
		repeat := map[bool]verdict{false: merges, true: isNew}[streaming]
		got := [...]verdict{add(3, 990, 0), add(3, 991, 1), add(1, 500, 1), add(1, 1000, 0), add(4, 500, 0)}
		if want := [...]verdict{repeat, merges, mayMerge, isNew, isNew}; got != want {
			t.Errorf("streaming %t: got %v, want %v", streaming, got, want)
		}
		if size := len(m.newer.hashes.slots) + len(m.older.hashes.slots); size > 2*m.slots {
			t.Errorf("the memory has %d slots", size)
		}
	}
}

func TestFurtherSeriesShareASpan(t *testing.T) {
	s := spans{}
	for i := range int64(maxSeries + 10) {
		s.add(uint64(i+1), span{i, i})
	}
	if len(s) > maxSeries+1 || !s.has(maxSeries+5, maxSeries+4) || !s.has(1, 0) || s.has(1, 1) {
		t.Errorf("%d spans, of which the shared one is %v", len(s), s[anySeries])
	}
}
