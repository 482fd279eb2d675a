package master

import (
	"os"
	"strconv"
	"testing"

	"seikan/appliance/testbed/seeds"
)

// TestInvariantsHoldUnderFaults (P1 to P5). A seed that is replayed logs its events, and runs the mutant in SEIKAN_SIM_MUTANT.
func TestInvariantsHoldUnderFaults(t *testing.T) {
	t.Parallel()
	usual := seeds.Of(300, 1000)
	if testing.Short() {
		usual = seeds.Of(50, 200)
	}
	var sum simStats
	all := seeds.List(t, usual, 60_000)
	for _, seed := range all {
		w := newWorld(seed, mutantNone)
		if seeds.Replaying() {
			m, _ := strconv.Atoi(os.Getenv("SEIKAN_SIM_MUTANT"))
			w = newWorld(seed, mutant(m))
			w.trace = t.Logf
		}
		if problem := w.run(); problem != "" {
			seeds.Failed(t, seed)
			t.Fatal(problem)
		}
		sum.events += w.stats.events
		sum.writes += w.stats.writes
		sum.checkpoints += w.stats.checkpoints
		sum.restarts += w.stats.restarts
		sum.moves += w.stats.moves
		sum.leaderships += w.stats.leaderships
		sum.resumes += w.stats.resumes
		sum.stops += w.stats.stops
		sum.checkpointWrites += w.stats.checkpointWrites
	}
	if sum.resumes == 0 && !seeds.Replaying() {
		t.Error("no paused task was resumed")
	}
	t.Logf("%d seeds: %+v", len(all), sum)
}

// TestSeedReplaysIdentically.
func TestSeedReplaysIdentically(t *testing.T) {
	t.Parallel()
	for seed := range uint64(20) {
		a, b := newWorld(seed, mutantNone), newWorld(seed, mutantNone)
		pa, pb := a.run(), b.run()
		if a.sum != b.sum || pa != pb || a.stats != b.stats {
			t.Errorf("seed %d runs in two ways: %+v %q, %+v %q", seed, a.stats, pa, b.stats, pb)
		}
	}
}
