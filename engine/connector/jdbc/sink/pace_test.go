package sink

import (
	"slices"
	"testing"
	"time"
)

func TestTransactionsGrowWhileTheServerIsSlower(t *testing.T) {
	t.Parallel()
	var p commitPacer
	now := time.Unix(1000, 0)
	var sizes []int
	for _, step := range []struct {
		waited time.Duration // for rows; each transaction takes a second
		plain  bool
	}{{0, true}, {0, true}, {0, true}, {0, true}, {0, true}, {time.Minute, true}, {0, true}, {0, false}} {
		began := now.Add(step.waited)
		now = began.Add(time.Second)
		p = p.after(began, now, step.plain)
		rows := 100
		for !p.full(100, rows, 0, false) {
			rows += 100
		}
		sizes = append(sizes, rows)
		if !p.full(100, 100, 0, true) || !p.full(100, 1, grownBytes, false) {
			t.Errorf("with %d rows, the end of a split or the limit of bytes does not end a transaction", rows)
		}
	}
	if want := []int{100, 200, 400, 800, 800, 400, 800, 100}; !slices.Equal(sizes, want) {
		t.Errorf("%v rows, want %v", sizes, want)
	}
}

func TestOnlyADistantServerGetsTheLargestTransactions(t *testing.T) {
	t.Parallel()
	for _, nearby := range []bool{false, true} {
		p := commitPacer{doublings: mostDoublings, nearby: nearby}
		if got := p.full(100, 1, nearbyBytes, false); got != nearby {
			t.Errorf("nearby = %t: %d bytes end a transaction: %t", nearby, nearbyBytes, got)
		}
	}
}
