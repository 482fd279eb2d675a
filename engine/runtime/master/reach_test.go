package master

import (
	"fmt"
	"testing"
	"time"

	"seikan/db/state"
)

const databaseAddr = "db:5432"

func usesDatabase(j *JobSnapshot) { j.Summary.Servers = []string{databaseAddr} }

func TestARetryPrefersAnotherNode(t *testing.T) {
	t.Parallel()
	failedOn := func(counts map[string]int) func(*JobSnapshot) {
		return placed(state.PipelineFailed, 2*time.Minute, onlyOnA, func(p *PipelineSnapshot) { p.FailedOn = counts })
	}
	nodes := func() *table { return facts().node("b").start(1, 1).node("a") }
	nodes().job("x", state.Running, streaming(1), failedOn(nil)).want(t, "x/1 begins on a:5801")
	nodes().job("x", state.Running, streaming(1), failedOn(map[string]int{"a:5801": 1})).want(t, "x/1 begins on b:5801")
	nodes().job("x", state.Running, streaming(1), failedOn(map[string]int{"a:5801": 1, "b:5801": 1})).want(t, "x/1 begins on a:5801")
}

func TestANodeRanksLastOnlyForTheServerThatItMisses(t *testing.T) {
	t.Parallel()
	misses := func(n *NodeSnapshot) { n.Unreachable = []string{databaseAddr} }
	nodes := func() *table { return facts().node("b").start(1, 1).node("a", misses) }
	nodes().job("x", state.Running, streaming(2), usesDatabase).want(t, "x/1 begins on b:5801")
	nodes().job("x", state.Running, streaming(1)).want(t, "x/1 begins on a:5801")
	facts().node("a", misses).job("x", state.Running, usesDatabase).want(t, "x/1 begins on a:5801")

	uneven := joined().node("b", misses).after(time.Minute)
	for i := range uneven.Jobs {
		usesDatabase(&uneven.Jobs[i])
	}
	uneven.want(t, "")
}

// probeAll does what prober.examine does, in a network where works tells. It returns the number of probes that succeed.
func (m routeMemory) probeAll(nodes []string, works func(route) bool, now time.Duration) (successes int) {
	ask := func(routes []route) map[route]bool {
		answers := map[route]bool{}
		for _, r := range routes {
			if answers[r] = works(r); answers[r] {
				successes++
			}
		}
		return answers
	}
	var members []Member
	for _, addr := range nodes {
		members = append(members, Member{Addr: addr, Online: true})
	}
	due := m.due(now)
	m.blame(ask(routesTo(m.noteProbes(ask(due), now), due, members)), now)
	return successes
}

func TestANodeIsBlamedOnlyWhileOthersReachTheServer(t *testing.T) {
	t.Parallel()
	m := routeMemory{}
	for i, step := range []struct {
		failsOn string // "": no job fails
		reach   map[string]bool
		want    string
	}{
		{"a", nil, "map[]"},
		{"", map[string]bool{"b": true, "c": true}, "map[]"},
		{"a", map[string]bool{"c": true}, "map[a:[db:5432] b:[db:5432]]"},
		{"c", nil, "map[a:[db:5432] b:[db:5432]]"},
		{"", map[string]bool{"b": true, "c": true}, "map[a:[db:5432]]"},
	} {
		now := time.Duration(i) * time.Minute
		if step.failsOn != "" {
			m.suspect(step.failsOn, []string{databaseAddr}, now)
		}
		m.probeAll([]string{"a", "b", "c"}, func(r route) bool { return step.reach[r.node] }, now)
		if got := fmt.Sprint(m.unreachable()); got != step.want {
			t.Errorf("step %d: got %s, want %s", i, got, step.want)
		}
	}
}

func TestAJobThatKeepsFailingCausesFewProbes(t *testing.T) {
	t.Parallel()
	m, successes := routeMemory{}, 0
	for now := time.Duration(0); now < 72*time.Hour; now += time.Minute {
		m.suspect("a", []string{databaseAddr}, now)
		successes += m.probeAll([]string{"a", "b"}, func(route) bool { return true }, now)
	}
	if successes >= 100 {
		t.Errorf("%d probes in three days would make MySQL block the node", successes)
	}
}
