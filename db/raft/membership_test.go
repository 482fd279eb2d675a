package raft

import (
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"

	"github.com/rqlite/rqlite/v8/command/proto"
)

func TestReplacementNodeAtTheSameAddressJoins(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	write(t, nodes[0].LeaderStore(), op("a"))
	old := nodes[2]
	old.kill()
	fresh := mustOpen(t, t.TempDir(), old.Addr())
	if fresh.ID() == old.ID() {
		t.Fatal("the new disk has the old id")
	}
	// Through a follower, which forwards it.
	if err := fresh.Join(soon(t), []string{nodes[1].Addr()}, true); err != nil {
		t.Fatal(err)
	}
	fresh.ready(t)
	members, err := nodes[0].Members()
	if err != nil || len(members) != 3 {
		t.Fatalf("members are %v (%v)", members, err)
	}
	for _, m := range members {
		if m.ID == old.ID() || !m.Voter {
			t.Errorf("member %v", m)
		}
	}
	if err := fresh.Join(soon(t), []string{nodes[0].Addr()}, true); err != nil {
		t.Errorf("joining twice: %v", err)
	}
	nodes[1].kill() // now the vote of the new node is needed
	write(t, fresh.Forwarding(), op("b"))
}

func TestNonVoterFollowsAndCanBePromoted(t *testing.T) {
	t.Parallel()
	first := single(t)
	worker := mustOpen(t, t.TempDir(), "127.0.0.1:0")
	if empty, err := worker.Empty(); err != nil || !empty {
		t.Errorf("new node is empty: %v (%v)", empty, err)
	}
	if err := worker.Join(soon(t), []string{"127.0.0.1:1", first.Addr()}, false); err != nil {
		t.Fatal(err)
	}
	worker.ready(t)
	write(t, worker.Forwarding(), op("a"))
	if err := first.Stepdown(""); err == nil {
		t.Error("the only voter steps down")
	}
	voters := func() (n int) {
		members, _ := first.Members()
		for _, m := range members {
			if m.Voter {
				n++
			}
		}
		return n
	}
	if n := voters(); n != 1 {
		t.Fatalf("%d voters", n)
	}
	if err := worker.SetVoter(soon(t), worker.ID(), true); err != nil { // asked of a follower
		t.Fatal(err)
	}
	if n := voters(); n != 2 {
		t.Errorf("%d voters after promotion", n)
	}
	write(t, worker.Forwarding(), op("b"))
	first.transferTo(t, worker)
	worker.ready(t)
	wait.For(t, "the promoted node leads", worker.IsLeader)
	if err := worker.SetVoter(soon(t), worker.ID(), false); err == nil {
		t.Error("the leader loses its vote")
	}
	if err := worker.SetVoter(soon(t), first.ID(), false); err != nil {
		t.Fatal(err)
	}
	if err := worker.Remove(soon(t), first.ID()); err != nil {
		t.Fatal(err)
	}
	if members, _ := worker.Members(); len(members) != 1 {
		t.Errorf("members are %v", members)
	}
	write(t, worker.LeaderStore(), op("c"))
}

// An unreachable voter would cost a cluster of one node its majority.
func TestUnreachableNodeCannotJoin(t *testing.T) {
	t.Parallel()
	first := single(t)
	for _, wrong := range []string{"127.0.0.1:1", first.Addr()} {
		n := mustOpen(t, t.TempDir(), "127.0.0.1:0", func(c *Config) { c.Advertise = wrong })
		if err := n.Join(soon(t), []string{first.Addr()}, true); err == nil || !strings.Contains(err.Error(), "address") {
			t.Errorf("joining as %s: %v", wrong, err)
		}
	}
	write(t, first.LeaderStore(), op("a"))
	if members, _ := first.Members(); len(members) != 1 {
		t.Errorf("members are %v", members)
	}
}

func TestNodesReportsReachableMembers(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	nodes[2].kill()
	peers, err := nodes[1].Nodes(soon(t), 2*time.Second)
	if err != nil || len(peers) != 3 {
		t.Fatalf("nodes are %v (%v)", peers, err)
	}
	leader, _ := nodes[1].Leader()
	for _, p := range peers {
		if p.Reachable != (p.ID != nodes[2].ID()) || p.Leader != (p.ID == leader) || (p.Reachable && p.CommitIndex == 0) {
			t.Errorf("%+v", p)
		}
	}
}

// rqlite's linearizable read times out then; see queryOnce.
func TestReadsWorkAfterMembershipChange(t *testing.T) {
	t.Parallel()
	first := single(t)
	number(t, first.LeaderStore(), "SELECT count(*) FROM op") // makes this term's reads linearizable
	if err := first.st().Join(&proto.JoinRequest{Id: "nobody", Address: "127.0.0.1:1", Voter: false}); err != nil {
		t.Fatal(err)
	}
	if got := number(t, first.LeaderStore(), "SELECT count(*) FROM op"); got != 0 {
		t.Errorf("%d rows", got)
	}
}
