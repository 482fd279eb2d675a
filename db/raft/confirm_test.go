package raft

import (
	"errors"
	"testing"

	hraft "github.com/hashicorp/raft"

	"seikan/appliance/testbed/wait"
	"seikan/db"
)

func TestLeadershipIsConfirmedByAMajorityInItsTerm(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	old := leaderOf(t, nodes)
	confirmOld := old.Leadership()
	stalled := &termCheck{term: old.inner().CurrentTerm(), self: hraft.ServerID(old.ID()), addr: hraft.ServerAddress(old.Addr())}
	var others []*testNode
	for _, n := range nodes {
		if n != old {
			others = append(others, n)
		}
	}
	old.transferTo(t, others[0])
	wait.For(t, "the old term is over", func() bool { return errors.Is(confirmOld(soon(t)), db.ErrNotLeader) })
	transport, err := transportOf(old.inner())
	if err != nil {
		t.Fatal(err)
	}
	if stalled.ask(transport, hraft.Server{ID: hraft.ServerID(others[0].ID()), Address: hraft.ServerAddress(others[0].Addr())}) == nil {
		t.Error("a voter confirms an earlier term")
	}

	old.kill()
	var leader *testNode
	var confirm func() error
	wait.For(t, "two of three voters confirm", func() bool {
		leader = leaderOf(t, others)
		check := leader.Leadership()
		confirm = func() error { return check(soon(t)) }
		return confirm() == nil
	})
	for _, n := range others {
		if n != leader {
			n.kill()
		}
	}
	if confirm() == nil {
		t.Error("one of three voters confirms")
	}
}
