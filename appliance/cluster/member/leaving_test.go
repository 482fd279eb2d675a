package member

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// scaleIn simulates a cluster whose nodes stop cleanly, faster than a lost voter is replaced.
type scaleIn struct {
	nodes       []Node
	backupCount int
}

func (c *scaleIn) node(id string) *Node {
	return &c.nodes[slices.IndexFunc(c.nodes, func(n Node) bool { return n.ID == id })]
}

// step does what the leader does next, and reports whether there was anything to do.
func (c *scaleIn) step() bool {
	s, ok := NextStep(c.nodes, c.backupCount, ReplaceAfter)
	if !ok {
		s, ok = NextReplicaStep(c.nodes, 5, ReplaceAfter)
	}
	switch {
	case !ok:
		return c.transferLeadership()
	case s.Kind == Remove:
		c.nodes = slices.DeleteFunc(c.nodes, func(n Node) bool { return n.ID == s.ID })
	case s.Kind == Promote, s.Kind == Demote:
		c.node(s.ID).Voter = s.Kind == Promote
	default:
		c.node(s.ID).NoReplica = s.Kind == DropReplica
	}
	return true
}

func (c *scaleIn) transferLeadership() bool {
	from := slices.IndexFunc(c.nodes, func(n Node) bool { return n.Leader && !stays(n) })
	to := slices.IndexFunc(c.nodes, func(n Node) bool { return n.Voter && stays(n) })
	if from < 0 || to < 0 {
		return false
	}
	c.nodes[from].Leader = false
	c.nodes[to].Leader = true
	return true
}

// stop stops nodes together. A mutant does not wait for its vote to be taken.
func (c *scaleIn) stop(ids []string, mutant bool) error {
	for _, id := range ids {
		c.node(id).Leaving = true
	}
	for steps := 0; len(ids) > 0; steps++ {
		ids = slices.DeleteFunc(ids, func(id string) bool {
			n := c.node(id)
			if !mutant && LosesVote(c.nodes, id, c.backupCount) {
				return false
			}
			n.Alive, n.Leaving = false, false
			n.Absent = time.Second
			return true
		})
		if !majority(c.nodes) {
			return fmt.Errorf("the majority is lost: %+v", c.nodes)
		}
		if progressed := c.step(); len(ids) > 0 && (!progressed || steps > 100) {
			return fmt.Errorf("%v wait for ever: %+v", ids, c.nodes)
		}
	}
	return nil
}

// runScaleIn stops all nodes but three, voters first, and one or several at a time.
func runScaleIn(seed uint64, mutant bool) error {
	random := rand.New(rand.NewPCG(seed, 0))
	c := &scaleIn{backupCount: 1 + random.IntN(3)}
	online := 4 + random.IntN(6)
	for i := range online {
		c.nodes = append(c.nodes, Node{ID: fmt.Sprint(i), Role: Hybrid, Alive: true, Voter: i == 0, Leader: i == 0, NoReplica: i >= 5})
	}
	for c.step() {
	}
	for online > 3 {
		var voters []string
		for _, i := range random.Perm(len(c.nodes)) {
			if n := c.nodes[i]; n.Voter && n.Alive {
				voters = append(voters, n.ID)
			}
		}
		leaving := voters[:min(1+random.IntN(3), len(voters), online-3)]
		online -= len(leaving)
		if err := c.stop(leaving, mutant); err != nil {
			return err
		}
	}
	return nil
}

func TestCleanStopsKeepTheMajority(t *testing.T) {
	t.Parallel()
	foundMutant := false
	for seed := range uint64(2000) {
		if err := runScaleIn(seed, false); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		foundMutant = foundMutant || runScaleIn(seed, true) != nil
	}
	if !foundMutant {
		t.Error("not found: a node stops with its vote")
	}
}
