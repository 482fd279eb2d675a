//go:build faults

package faults

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
)

// oneRow is the smallest possible job.
const oneRow = `
env { job.name = "short", parallelism = 1 }
source { FakeSource { row.num = 1, schema { fields { id = bigint } } } }
sink { Assert { rules { row_rules = [ { rule_type = MIN_ROW, rule_value = 1 }, { rule_type = MAX_ROW, rule_value = 1 } ] } } }
`

// room is how much each metric of a node may grow in a round of jobs,
// independent of their number. Nodes connect to each other on demand, which takes about 14 goroutines and 2
// descriptors per pair.
var room = map[string]float64{
	"go_goroutines":                 50,
	"process_open_fds":              16,
	"go_memstats_next_gc_bytes":     16 << 20, // twice the live memory
	"process_resident_memory_bytes": 64 << 20,
}

// leakRounds is in how many rounds in a row a metric must exceed its room. A single step is no leak: a node that becomes the master
// gains about 60 goroutines and 18 descriptors.
const leakRounds = 2

// TestShortJobsLeaveNothingBehind runs many short jobs in sequence. (P5)
func TestShortJobsLeaveNothingBehind(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	jobs := seeds.Count(120, 10_000) // each round has more jobs than there is room for goroutines
	c := testbed.StartCluster(t, 3, calm())
	var took []time.Duration
	run := func(n int) {
		for i := range n {
			began := time.Now()
			at := c.Nodes[i%3]
			c.WaitStatus(c.Submit(at, oneRow), "FINISHED", at)
			took = append(took, time.Since(began))
		}
	}
	names := slices.Sorted(maps.Keys(room))
	measure := func() (figures []map[string]float64, stacks []map[string]int) {
		for _, n := range c.Nodes {
			figures = append(figures, testbed.Answer(c, func() (map[string]float64, error) { return n.Metrics(names...) }))
			stacks = append(stacks, testbed.Answer(c, func() (map[string]int, error) { return goroutines(n) }))
		}
		return figures, stacks
	}
	run(jobs / 2)
	before, stacksBefore := measure()
	grownRounds := map[string]int{}
	for round := 1; round <= leakRounds; round++ {
		run(jobs / 2)
		after, stacksAfter := measure()
		var growing []string
		for i := range before {
			for _, name := range names {
				metric := fmt.Sprintf("node %d, %s", i, name)
				t.Logf("measured: %s: %.0f, then %.0f", metric, before[i][name], after[i][name])
				if after[i][name] > before[i][name]+room[name] {
					grownRounds[metric]++
				}
				if grownRounds[metric] == round {
					growing = append(growing, metric)
					logNewGoroutines(t, stacksBefore[i], stacksAfter[i])
				}
			}
		}
		if len(growing) == 0 {
			break
		}
		if round == leakRounds {
			t.Errorf("grown in each of %d rounds of %d jobs: %q", leakRounds, jobs/2, growing)
		}
		before, stacksBefore = after, stacksAfter
	}
	t.Logf("measured: one-row job, submit to FINISHED: %v at first, %v later", median(took[:jobs/2]), median(took[jobs/2:]))
}

func logNewGoroutines(t *testing.T, before, after map[string]int) {
	for location, count := range after {
		if more := count - before[location]; more > 1 {
			t.Logf("%d more goroutines at %s", more, location)
		}
	}
}

func median(d []time.Duration) time.Duration {
	d = slices.Sorted(slices.Values(d))
	return d[len(d)/2].Round(time.Millisecond)
}

// goroutines counts a node's goroutines by their location.
func goroutines(n *testbed.Node) (map[string]int, error) {
	var threads []struct{ ThreadName, StackTrace string }
	err := n.REST(http.MethodGet, "/thread-dump", "", &threads)
	out := map[string]int{}
	for _, t := range threads {
		top, _, _ := strings.Cut(t.StackTrace, "\n")
		out[t.ThreadName+": "+top]++
	}
	return out, err
}
