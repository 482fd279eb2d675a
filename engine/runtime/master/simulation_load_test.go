package master

import (
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/engine/runtime/rpc"
)

// newUnevenWorld has five streaming jobs on four nodes, under all faults. No node has enough processor time for two of the four heavy ones.
func newUnevenWorld(seed uint64, m mutant) *world {
	w := newStreamingWorld(seed, m)
	w.streams.demand = map[string]int{"job0": 60, "job1": 60, "job2": 60, "job3": 60}
	for _, n := range w.nodes {
		n.slots = 0
	}
	w.nodes[0].processors = 8 // by count, it should have most of the jobs
	return w
}

// addWork adds to a report what the worker has measured.
func (sw *simWorker) addWork(r *rpc.Report) {
	w := sw.n.w
	if w.streams == nil || w.streams.demand == nil {
		return
	}
	r.Node.Millicores = 1000
	r.Node.CPU = shareProcessor(r.Tasks, w.streams.demand)
	if w.mutant == mutantWorkIgnored || (w.mutant == mutantLoadUndone && r.Node.CPU < overloadedFrom) {
		for i := range r.Tasks {
			r.Tasks[i].Work = 0
		}
	}
}

// judgeLoad checks that each heavy job has a node of its own when rebalancing has ended.
func (w *world) judgeLoad() {
	for _, n := range w.nodes {
		demand := 0
		for _, t := range n.worker.tasks {
			if t.chain != nil && t.working() {
				demand += w.streams.demand[t.spec.JobID]
			}
		}
		if demand > 100 && len(w.hung) == 0 {
			w.fail("rebalancing has ended while %s has jobs for %d%% of its processor", n.id, demand)
		}
	}
}

func TestRebalancingByLoadEndsAndKeepsTheInvariants(t *testing.T) {
	t.Parallel()
	for _, seed := range seeds.List(t, 12, 5000) {
		w := newUnevenWorld(seed, mutantNone)
		if seeds.Replaying() {
			w.trace = t.Logf
		}
		if problem := w.run(); problem != "" {
			seeds.Failed(t, seed)
			t.Fatal(problem)
		}
	}
	findMutants(t, newUnevenWorld, []knownMutant{
		{mutantWorkIgnored, "an overloaded node keeps its jobs", 0},
		{mutantLoadUndone, "a move by count undoes one by load", 0},
	})
}
