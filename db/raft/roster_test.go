package raft

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"seikan/appliance/testbed/wait"
	"seikan/db"
	"seikan/migrations"
)

func joined(t *testing.T, via *testNode, change ...func(*Config)) *testNode {
	t.Helper()
	n := mustOpen(t, t.TempDir(), "127.0.0.1:0", change...)
	if err := n.Join(soon(t), []string{via.Addr()}, false); err != nil {
		t.Fatal(err)
	}
	return n.ready(t)
}

func beforeMembers(c *Config) { c.Migrations = migrations.All()[:membersSchema-1] }

func waitMembers(t *testing.T, all, without int, nodes ...*testNode) {
	t.Helper()
	for _, n := range nodes {
		wait.NoError(t, "the node knows the members", func() error {
			members, err := n.Members()
			replicas, _ := n.replicas()
			if len(members) != all || len(replicas) != all-without {
				return fmt.Errorf("%s knows %v (%v)", n.ID(), members, err)
			}
			return nil
		})
	}
}

func waitEmptied(t *testing.T, n *testNode) {
	t.Helper()
	wait.For(t, "the replica is deleted", func() bool { return !n.HasReplica() && n.inner().LastIndex() == 0 })
}

func staleOps(t *testing.T, n *testNode) any {
	t.Helper()
	rows, err := n.Forwarding().Query(db.Stale(soon(t)), db.S("SELECT count(*) FROM op"))
	if err != nil {
		t.Fatal(err)
	}
	return rows.Values[0][0]
}

func TestAMemberOfAFullClusterWorksWithoutAReplica(t *testing.T) {
	t.Parallel()
	voters := three(t)
	spare := joined(t, voters[0])
	joined(t, voters[0])
	sixth := joined(t, spare)
	n := joined(t, sixth)
	if !spare.HasReplica() || sixth.HasReplica() || n.HasReplica() || n.inner().LastIndex() != 0 {
		t.Fatal("not exactly the first five nodes have received the state")
	}
	waitMembers(t, 7, 2, voters[0], voters[1], spare, sixth, n)
	write(t, n.Forwarding(), op("a"))
	sixth.kill()
	if err := n.Remove(soon(t), sixth.ID()); err != nil {
		t.Fatal(err)
	}
	waitMembers(t, 6, 1, voters[0], spare, n)

	old := mustOpen(t, t.TempDir(), "127.0.0.1:0", beforeMembers)
	if err := old.Join(soon(t), []string{n.Addr()}, false); err == nil || !strings.Contains(err.Error(), "too old") {
		t.Errorf("a program that would overlook members joins: %v", err)
	}

	voters[0].kill()
	leader := leaderOf(t, voters[1:])
	write(t, n.Forwarding(), op("b"))
	for _, v := range voters[1:] {
		wait.For(t, "the voter has both rows", func() bool { return staleOps(t, v) == int64(2) })
	}
	leader.kill()
	n.kill()
	n = n.again(t)
	waitMembers(t, 6, 1, n)
	if got := staleOps(t, n); got != int64(2) {
		t.Errorf("without a leader, a stale query finds %v rows", got)
	}
	voters[0].again(t)
	write(t, n.ready(t).Forwarding(), op("c"))
}

func TestARunningNodeLosesAndGainsItsReplica(t *testing.T) {
	t.Parallel()
	leader := single(t)
	n := joined(t, leader)
	if leader.DropReplica(soon(t), leader.ID()) == nil {
		t.Fatal("a voter has lost its replica")
	}
	if err := leader.DropReplica(soon(t), n.ID()); err != nil {
		t.Fatal(err)
	}
	waitEmptied(t, n)
	write(t, n.Forwarding(), op("a"))
	if _, _, err := (&remote{n.Node}).Query(queryRequest(db.S("SELECT 1"), levelHere, 0)); !errors.Is(err, ErrNotLeader) {
		t.Errorf("the empty store answers: %v", err)
	}
	if n.admitsRaft(nil) || leader.SetVoter(soon(t), n.ID(), true) == nil {
		t.Error("the empty store may vote")
	}
	if err := errors.Join(leader.Snapshot(), leader.AddReplica(soon(t), n.ID())); err != nil {
		t.Fatal(err)
	}
	wait.For(t, "the node holds a replica", n.HasReplica)
	if got := staleOps(t, n); got != int64(1) || LacksReplica(n.cfg.Dir) {
		t.Errorf("the new replica has %v rows, or would not survive a restart", got)
	}
	if err := leader.SetVoter(soon(t), n.ID(), true); err != nil {
		t.Fatal(err)
	}
	leader.transferTo(t, n)
	write(t, n.ready(t).LeaderStore(), op("b"))
}

func TestAFormerReplicaReturnsAndMoves(t *testing.T) {
	t.Parallel()
	leader := single(t)
	n := joined(t, leader)
	n.kill()
	if err := leader.DropReplica(soon(t), n.ID()); err != nil {
		t.Fatal(err)
	}
	write(t, leader.LeaderStore(), op("a"))
	n = n.again(t).ready(t)
	if got := staleOps(t, n); got != int64(1) {
		t.Errorf("the outdated copy is served: %v rows", got)
	}
	waitEmptied(t, n)
	n.kill()
	moved := mustOpen(t, n.cfg.Dir, "127.0.0.1:0").ready(t)
	if m, _ := leader.roster.Load().find(n.ID()); m.Addr != moved.Addr() || !m.NoReplica {
		t.Errorf("the leader knows the moved node as %+v", m)
	}
}

func TestReplicasRemainBesideAnOlderProgram(t *testing.T) {
	t.Parallel()
	leader := single(t)
	n := joined(t, leader, beforeMembers)
	for range MinReplicas - 1 {
		n = joined(t, leader)
	}
	if err := leader.DropReplica(soon(t), n.ID()); err == nil {
		t.Error("a replica was dropped")
	}
	waitMembers(t, MinReplicas+1, 0, leader, n)
}

func TestAnObserverIsNoMember(t *testing.T) {
	t.Parallel()
	leader := single(t)
	n := mustOpen(t, t.TempDir(), "127.0.0.1:0")
	n.Observe(leader.Addr())
	write(t, n.ready(t).Forwarding(), op("a"))
	waitMembers(t, 1, 0, leader, n)
}

func TestALaterTermReplacesAHangingLeader(t *testing.T) {
	t.Parallel()
	s := sightings{from: map[string]sighting{
		"a": {Term: 3, LeaderID: "a", Replica: true},
		"b": {Term: 4, LeaderID: "b", Replica: true},
		"c": {Term: 5, Replica: true},
		"d": {Term: 6, LeaderID: "a"},
	}}
	if got := s.leader().LeaderID; got != "b" {
		t.Errorf("the leader is %q", got)
	}
}

func TestTheLeaderHasSavedAMemberWhenItsJoinEnds(t *testing.T) {
	t.Parallel()
	leader := single(t)
	n := mustOpen(t, t.TempDir(), "127.0.0.1:0")
	if err := n.Join(soon(t), []string{leader.Addr()}, false); err != nil {
		t.Fatal(err)
	}
	if !HadOthers(leader.cfg.Dir) {
		t.Errorf("the leader's list has only %v", LastAddresses(leader.cfg.Dir))
	}
}
