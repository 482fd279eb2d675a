package master

import (
	"maps"
	"slices"
	"testing"
	"time"

	"seikan/appliance/testbed/seeds"
	"seikan/db/state"
)

// The simulation with streaming jobs: a fourth node joins, nodes announce restarts, and pipelines are rebalanced under all faults.
// The sources end when rebalancing has, and then the sinks are judged as usual.

var simBalanceTimes = balanceTimes{stable: time.Second, cooldown: 6 * time.Second, settle: 200 * time.Millisecond, limit: 4 * time.Second,
	overload: 3 * time.Second, measure: time.Second}

type simStreams struct {
	ended            bool
	movedAt          map[pipelineKey]time.Duration // the events
	restless         time.Duration                 // when a pipeline last did not simply run
	moves, abandoned int
	undisturbed      int            // moves since the last fault
	demand           map[string]int // see shareProcessor; nil: the nodes measure nothing
}

func (s *simStreams) endless() bool { return s != nil && !s.ended }

func newStreamingWorld(seed uint64, m mutant) *world {
	w := newWorld(seed, m)
	w.streams = &simStreams{movedAt: map[pipelineKey]time.Duration{}}
	fourth := &simNode{w: w, index: simVoters, addr: "d", id: "d", rate: 1, slots: w.nodes[0].slots}
	w.nodes = append(w.nodes, fourth)
	for _, n := range w.nodes {
		n.slots *= 6
		n.processors = 2
		if seed%5 == 0 {
			n.processors = 1 + w.random.IntN(4)
		}
	}
	w.after(w.between(3*time.Second, 8*time.Second), fourth.start)
	for i := 2; i < 5; i++ {
		w.waiting++
		w.after(w.between(0, 2*time.Second), func() { w.submit(i) })
	}
	w.after(simCalm, w.awaitBalance)
	return w
}

// addBalance does what balancer.current does.
func (r *simLeadership) addBalance(f *Snapshot) {
	w := r.n.w
	if !w.streams.endless() {
		return
	}
	if r.balance == nil {
		r.balance = newBalance(simBalanceTimes)
		for key, at := range w.streams.movedAt {
			if w.now-at < simBalanceTimes.cooldown && w.mutant != mutantMovesForgotten {
				r.balance.moves[key] = move{at: f.Now}
			}
		}
	}
	r.balance.observe(*f)
	f.Balance = r.balance
}

func (r *simLeadership) noteMoves(f Snapshot, actions []Action) []Action {
	w := r.n.w
	if f.Balance == nil {
		return actions
	}
	for i, a := range actions {
		switch a := a.(type) {
		case AbandonMove:
			w.note("the move of %s/%d is abandoned: %s", a.Pipeline.JobID, a.Pipeline.ID, a.Reason)
			w.streams.abandoned++
		case Rebalance:
			w.note("%s/%d is asked to move from %v to %v", a.Pipeline.JobID, a.Pipeline.ID, a.From.addrs(), a.To.addrs())
			w.streams.restless = w.now
			if w.mutant == mutantRestless {
				a.To = a.From
				actions[i] = a
			}
		}
	}
	f.Balance.note(actions, f.Now)
	return actions
}

// rebalanced checks a move that is recorded. (Invariant 13)
func (w *world) rebalanced(p state.Pipeline) {
	s := w.streams
	if w.sink(p.JobID, int(p.ID)).bound {
		w.fail("%s/%d is moved although it is bound to its node", p.JobID, p.ID)
	}
	// Clocks differ, and the earlier event may have been written late.
	if at, moved := s.movedAt[keyOf(p)]; moved && w.calm && w.now-at < simBalanceTimes.cooldown*9/10 {
		w.fail("%s/%d is moved again after %v", p.JobID, p.ID, w.now-at)
	}
	s.movedAt[keyOf(p)] = w.now
	s.moves++
	if !w.faulty {
		s.undisturbed++
	}
	const pipelines = 10 // at most
	if s.undisturbed > 2*pipelines {
		w.fail("rebalancing does not end: %d moves after the last fault", s.undisturbed)
	}
}

// checkReleased checks that readers continue after an abandoned move.
func (h *simCoordinator) checkReleased() {
	if h.barrier.Hold && h.t.abandoned != "" {
		h.t.w.n.w.fail("the readers of %s/%d wait after an abandoned move", h.t.spec.JobID, h.t.spec.Pipeline)
	}
}

// awaitBalance ends the sources once nothing has happened for longer than any move could be postponed.
func (w *world) awaitBalance() {
	s := w.streams
	if !w.allStreamsRun() {
		s.restless = w.now
	}
	if w.now-max(s.restless, simCalm) < simBalanceTimes.cooldown+2*time.Second {
		w.after(500*time.Millisecond, w.awaitBalance)
		return
	}
	w.judgeBalance()
	s.ended = true
}

func (w *world) allStreamsRun() bool {
	if w.raft.leader < 0 || slices.ContainsFunc(w.nodes, func(n *simNode) bool { return n.draining || !n.alive || n.worker.session.hangs() }) {
		return false
	}
	r := w.nodes[w.raft.leader].leadership
	if r == nil || r.balance == nil || r.now() < r.balance.notBefore {
		return false
	}
	return len(w.hung) > 0 || len(r.agenda.resting) == len(r.rows())
}

// judgeBalance checks that equal nodes differ by at most one subtask, if all pipelines can move.
func (w *world) judgeBalance() {
	if w.streams.demand != nil {
		w.judgeLoad()
		return
	}
	if len(w.hung) > 0 || w.nodes[0].slots > 0 || w.seed%5 == 0 {
		return
	}
	subtasks := map[*simNode]int{}
	for _, n := range w.nodes {
		subtasks[n] = 0
		for _, t := range n.worker.tasks {
			if t.chain == nil || !t.working() {
				continue
			}
			if t.chain.sink.bound {
				return
			}
			subtasks[n]++
		}
	}
	counts := slices.Sorted(maps.Values(subtasks))
	if counts[len(counts)-1]-counts[0] > 1 {
		w.fail("rebalancing has ended with %v subtasks", counts)
	}
}

func TestRebalancingEndsAndKeepsTheInvariants(t *testing.T) {
	t.Parallel()
	usual := seeds.Of(16, 48)
	if testing.Short() {
		usual = seeds.Of(2, 8)
	}
	var moves, abandoned int
	for _, seed := range seeds.List(t, usual, 10_000) {
		w := newStreamingWorld(seed, mutantNone)
		if seeds.Replaying() {
			w.trace = t.Logf
		}
		if problem := w.run(); problem != "" {
			seeds.Failed(t, seed)
			t.Fatal(problem)
		}
		moves += w.streams.moves
		abandoned += w.streams.abandoned
	}
	t.Logf("%d moves, %d abandoned", moves, abandoned)
}

func TestSimulationFindsEachMutantOfRebalancing(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	findMutants(t, newStreamingWorld, []knownMutant{
		{mutantUnanswered, "renewals keep tasks running while no report is answered", 740},
		{mutantHoldIgnored, "readers continue behind the barrier of an offered move", 0},
		{mutantNeverReleased, "readers keep waiting after an abandoned move", 3},
		{mutantRestless, "a move does not improve the balance", 0},
		{mutantMovesForgotten, "a new master does not know the recent moves", 119},
	})
}
