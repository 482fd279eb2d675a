package local

import "testing"

func TestLargeHeapsGetLessRoomForGarbage(t *testing.T) {
	t.Parallel()
	for megabytes, want := range map[uint64]int{0: 100, 48: 100, 60: 80, 96: 50, 10_000: 50} {
		if got := gcPercent(megabytes << 20); got != want {
			t.Errorf("GOGC for %d MiB is %d, want %d", megabytes, got, want)
		}
	}
}

func TestRoomForGarbageShrinksOnlyWhileCollectingIsCheap(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		live, scanned, perInterval uint64 // MiB
		want                       int
	}{{40, 4, 1, 100}, {100, 4, 1, 15}, {100, 4, 30, 30}, {100, 40, 1, 50}} {
		if got := cheapPercent(streamingPacing.smallHeap, c.live<<20, c.scanned<<20, c.perInterval<<20); got != c.want {
			t.Errorf("%+v: GOGC is %d", c, got)
		}
	}
}
