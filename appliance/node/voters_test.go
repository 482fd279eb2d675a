package node

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"

	"seikan/appliance/cluster"
	"seikan/appliance/cluster/member"
	"seikan/appliance/config"
	"seikan/appliance/mux"
	"seikan/db/state"
)

func (c *testCluster) voters() (ids []string) {
	for _, s := range c.nodes {
		if s == nil {
			continue
		}
		members, err := s.Raft.Members()
		if err != nil {
			continue
		}
		for _, m := range members {
			if m.Voter {
				ids = append(ids, m.ID)
			}
		}
		return ids
	}
	return nil
}

// What a new cluster accepts is on the disks of a majority of the planned voters, not only on the one that
// formed it.
func TestANewClusterAcceptsWorkOnlyWhenItsVotersHaveJoined(t *testing.T) {
	c := startCluster(t, 3)
	if ids := c.voters(); len(ids) != 3 {
		t.Errorf("the cluster is ready with the voters %v", ids)
	}
}

// mute is a node that returns its identity and does nothing else.
func mute(t *testing.T, at int, members []string) *mux.Mux {
	t.Helper()
	p, err := mux.Listen(t.Context(), mux.Config{Host: "127.0.0.1", Port: at, Guard: mux.NewGuard(mux.GuardConfig{Members: members, Log: slog.New(slog.DiscardHandler)}),
		Log: slog.New(slog.DiscardHandler), Identity: func() mux.Identity {
			return mux.Identity{ClusterName: "test", NodeID: loopback(at), Addr: loopback(at), Role: string(member.Hybrid)}
		}})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// A node that forms a cluster and is killed while it waits for the planned voters keeps waiting after a
// restart, until they have joined.
func TestRestartedFounderStillWaitsForVoters(t *testing.T) {
	c := &testCluster{t: t, dir: t.TempDir(), ports: freePorts(t, 3), nodes: make([]*Server, 3)}
	slices.Sort(c.ports) // the first one forms the cluster
	var members []string
	for _, p := range c.ports {
		members = append(members, loopback(p))
	}
	others := []*mux.Mux{mute(t, c.ports[1], members), mute(t, c.ports[2], members)}
	c.start(0)
	wait.For(c.t, "the cluster is formed", func() bool { return c.nodes[0].Disk.ClusterID() != "" })
	for range 2 {
		if why := c.nodes[0].Raft.RefusalReason(); !strings.Contains(why, "until 3 nodes have a vote") || c.nodes[0].Ready(t.Context()) {
			t.Errorf("work is accepted: %q", why)
		}
		c.nodes[0].close() // without draining
		c.start(0)
	}
	for _, p := range others {
		if err := p.Close(); err != nil {
			t.Fatal(err)
		}
	}
	c.start(1)
	c.start(2)
	t.Cleanup(func() {
		for _, s := range c.nodes {
			s.Stop(context.Background())
		}
	})
	c.waitReady(3)
	wait.For(c.t, "the founder's disk says so", func() bool {
		disk, err := cluster.ReadMembership(c.nodes[0].Config.StateDir)
		return err == nil && disk.PlannedVoters() == 0 && disk.ClusterID() == c.nodes[1].Disk.ClusterID()
	})
}

func TestTwoNodesWarnThatOnlyOneVotes(t *testing.T) {
	c := startCluster(t, 2)
	if ids := c.voters(); len(ids) != 1 {
		t.Fatalf("two nodes have the voters %v", ids)
	}
	status, err := c.nodes[1].clusterAPI.Status(t.Context())
	if err != nil || !strings.Contains(strings.Join(status.Warnings, "\n"), "`seikan cluster recover`") {
		t.Errorf("warnings are %q (%v)", status.Warnings, err)
	}
}

// Of two nodes, the one with the vote stops: the other continues alone, and the first joins it again without a vote.
func TestAPlannedStopOfOneOfTwoNodesHandsOverTheVote(t *testing.T) {
	c := startCluster(t, 2)
	first := 0
	if !c.nodes[0].Raft.IsLeader() {
		first = 1
	}
	other := c.nodes[1-first]
	wait.For(c.t, "the first node has heard of the other", func() bool { return len(c.nodes[first].gossip.Members()) == 2 })
	c.nodes[first].Stop(t.Context())
	c.nodes[first] = nil
	wait.For(c.t, "the other node leads", func() bool { return other.Raft.IsLeader() && other.Ready(t.Context()) })
	if ids := c.voters(); len(ids) != 1 || ids[0] != other.Raft.ID() {
		t.Errorf("the voters are %v", ids)
	}
	c.start(first)
	c.waitReady(2)
	if ids := c.voters(); len(ids) != 1 || ids[0] != other.Raft.ID() {
		t.Errorf("with both nodes, the voters are %v", ids)
	}
}

// The third, small voter runs no jobs, and leads only while no other node can.
func TestAWitnessGivesUpLeadership(t *testing.T) {
	c := &testCluster{t: t, dir: t.TempDir(), ports: freePorts(t, 3), nodes: make([]*Server, 3), cfg: usual()}
	for i := range c.nodes {
		c.cfg.Witness, c.cfg.Role = i == 0, config.Hybrid
		if i == 0 {
			c.cfg.Role = config.Master
		}
		c.start(i)
	}
	t.Cleanup(func() {
		for _, s := range c.nodes {
			s.Stop(context.Background())
		}
	})
	c.waitReady(2) // of the three, two run jobs
	wait.For(c.t, "all vote", func() bool { return len(c.voters()) == 3 })
	leads := func() bool {
		leader, _ := c.nodes[0].Raft.Leader()
		return leader != "" && leader != c.nodes[0].Raft.ID()
	}
	wait.For(c.t, "another node leads", leads)
	for _, s := range c.nodes[1:] {
		if s.Raft.IsLeader() {
			if err := s.Raft.Stepdown(c.nodes[0].Raft.ID()); err != nil {
				t.Fatal(err)
			}
		}
	}
	wait.For(c.t, "the witness gives leadership back", leads)
}

// A lost voter is replaced after the configured delay, and joins again when it is back.
func TestALostVoterIsReplacedAndJoinsAgain(t *testing.T) {
	c := startCluster(t, 4, func(cfg *config.Config) { cfg.VoterReplace = time.Second })
	voting := c.voters()
	lost := -1
	for i, s := range c.nodes {
		if !s.Raft.IsLeader() && strings.Contains(fmt.Sprint(voting), s.Raft.ID()) {
			lost = i
		}
	}
	id := c.nodes[lost].Raft.ID()
	other := c.nodes[(lost+1)%4]
	wait.For(c.t, "the master has recorded all nodes", func() bool {
		events, err := other.jobs.Events(t.Context(), "", 0, 100)
		return err == nil && slices.ContainsFunc(events, func(e state.Event) bool { return e.Message == state.NodeJoined && strings.Contains(e.Detail, id) })
	})
	c.nodes[lost].close() // without draining
	c.nodes[lost] = nil
	wait.For(c.t, "the fourth node votes in its place", func() bool {
		ids := c.voters()
		return len(ids) == 3 && !strings.Contains(fmt.Sprint(ids), id)
	})
	wait.For(c.t, "the removal is known", func() bool {
		removed, err := other.jobs.RemovedNodes(t.Context())
		return err == nil && len(removed) == 1 && removed[0].ID == id && removed[0].Node == loopback(c.ports[lost])
	})
	c.start(lost)
	wait.For(c.t, "the lost node is a member again", func() bool {
		members, err := c.nodes[(lost+1)%4].Raft.Members()
		if err != nil {
			return false
		}
		for _, m := range members {
			if m.ID == id {
				return !m.Voter && c.nodes[lost].Ready(t.Context())
			}
		}
		return false
	})
}
