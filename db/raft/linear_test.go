package raft

import (
	"testing"
	"time"

	"seikan/appliance/testbed/wait"

	"seikan/db"
	"seikan/db/dbtest"
)

// The leader is killed repeatedly while clients use every node. The history must be linearizable,
// with unknown outcomes open and after looking them up.
func TestSwapsAreLinearizableUnderLeaderKills(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	if err := dbtest.MakeRegister(soon(t), nodes[0].Forwarding()); err != nil {
		t.Fatal(err)
	}
	// Clients keep the position of their node, as a killed node is replaced.
	places := make([]*nodeSlot, len(nodes))
	var stores []db.Store
	for i, n := range nodes {
		places[i] = &nodeSlot{}
		places[i].node.Store(n)
		stores = append(stores, places[i], places[i])
	}
	each, most := 120, 4
	if testing.Short() {
		each, most = 40, 1
	}
	finished := make(chan []dbtest.Op, 1)
	go func() { finished <- dbtest.Swap(soon(t), stores, each) }()
	kills := 0
	var history []dbtest.Op
	for history == nil {
		select {
		case history = <-finished:
			continue
		default:
		}
		leader := leaderOf(t, nodes)
		before := number(t, leader.Forwarding(), "SELECT v FROM register")
		wait.For(t, "some swaps are done", func() bool {
			rows, err := leader.Forwarding().Query(db.Stale(soon(t)), db.S("SELECT v FROM register"))
			return err != nil || rows.Values[0][0].(int64) > before+20 || len(finished) > 0
		})
		if kills >= most || len(finished) > 0 {
			history = <-finished
			continue
		}
		for i, n := range nodes {
			if n == leader {
				n.kill()
				kills++
				nodes[i] = n.again(t)
				places[i].node.Store(nodes[i])
			}
		}
	}
	if kills == 0 {
		t.Error("no leader was killed")
	}
	unknown := 0
	for _, o := range history {
		if !o.Read && o.Outcome == db.Unknown {
			unknown++
		}
	}
	t.Logf("%d operations, %d with unknown outcome, %d leaders killed", len(history), unknown, kills)
	if !dbtest.Linearizable(history) {
		t.Error("the history is not linearizable")
	}
	resolved, err := dbtest.Resolve(soon(t), leaderOf(t, nodes).Forwarding(), history)
	if err != nil {
		t.Fatal(err)
	}
	if !dbtest.Linearizable(resolved) {
		t.Error("the history is not linearizable once the unknown outcomes are looked up")
	}
}

// The leader of two nodes has asked the other, dead one to confirm its leadership, and becomes the
// only voter. Raft never completes that check.
func TestReadSurvivesLostLeadershipCheck(t *testing.T) {
	t.Parallel()
	slowly := func(c *Config) {
		c.Heartbeat = time.Second
		c.Election = time.Second
		c.LeaderLease = time.Second
	}
	first := single(t, slowly)
	other := mustOpen(t, t.TempDir(), "127.0.0.1:0", slowly)
	if err := other.Join(soon(t), []string{first.Addr()}, true); err != nil {
		t.Fatal(err)
	}
	awaitMember(t, first, other.ID(), func(m Member) bool { return m.Voter })
	number(t, first.LeaderStore(), "SELECT count(*) FROM op") // the term's first read goes through the log
	other.disconnect()
	defer other.kill()
	read := make(chan error, 1)
	go func() {
		_, err := first.LeaderStore().Query(soon(t), db.S("SELECT count(*) FROM op"))
		read <- err
	}()
	<-time.After(50 * time.Millisecond) // raft starts the check; if it has not, this test proves nothing
	if err := first.Remove(soon(t), other.ID()); err != nil {
		t.Fatal(err)
	}
	select {
	case err := <-read:
		if err != nil {
			t.Errorf("the read fails: %v", err)
		}
	case <-time.After(15 * time.Second):
		t.Error("the read is never answered")
	}
}
