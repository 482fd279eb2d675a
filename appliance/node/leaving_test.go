package node

import (
	"slices"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/db/raft"
)

func (c *testCluster) votes(i int) bool {
	s := c.nodes[i]
	members, err := s.Raft.Members()
	return err == nil && slices.ContainsFunc(members, func(m raft.Member) bool { return m.ID == s.Raft.ID() && m.Voter })
}

func TestAVoterThatStopsHandsOverItsVoteUnlessItRestarts(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	c := startCluster(t, 5)
	var voters []int
	wait.For(t, "three nodes vote, and all know each other", func() bool {
		voters = slices.DeleteFunc([]int{0, 1, 2, 3, 4}, func(i int) bool { return !c.votes(i) })
		return len(voters) == 3 && !slices.ContainsFunc(c.nodes, func(s *Server) bool { return len(s.gossip.Members()) < 5 })
	})
	if !c.restart(voters[0]) || !c.votes(voters[0]) {
		t.Fatal("an announced restart has cost the vote")
	}
	wait.For(t, "the restarted node knows the others", func() bool { return len(c.nodes[voters[0]].gossip.Members()) == 5 })
	for _, i := range voters[:2] {
		c.nodes[i].Stop(t.Context())
		c.nodes[i] = nil
	}
	wait.For(t, "the remaining nodes vote, and have a master", func() bool {
		for i, s := range c.nodes {
			if s != nil && (!c.votes(i) || !s.Ready(t.Context())) {
				return false
			}
		}
		return true
	})
}
