package raft

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"

	"seikan/db"
	"seikan/db/dbtest"
	"seikan/migrations"
)

func op(id string) db.Statement { return db.S("INSERT INTO op(id, try) VALUES (?, 0)", id) }

func TestReopenKeepsData(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	addr := "127.0.0.1:0"
	id := ""
	dbtest.RunReopen(t, func() (db.Store, error) {
		n, err := openNode(t, dir, addr)
		if err != nil {
			return nil, err
		}
		if id == "" {
			addr, id = n.Addr(), n.ID()
			if err := n.Bootstrap(); err != nil {
				return nil, err
			}
		}
		if n.ID() != id {
			t.Errorf("the id was %s and is %s", id, n.ID())
		}
		return closing{n.LeaderStore(), n}, n.WaitReady(soon(t))
	})
}

// closing closes the node with the store.
type closing struct {
	db.Store
	n *testNode
}

func (c closing) Close() error { return c.n.stop() }

func TestLeaderStoreWritesOnlyOnTheLeader(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	res, err := nodes[1].LeaderStore().Write(soon(t), op("a"))
	var not *NotLeaderError
	if res.Outcome != db.Refused || !errors.As(err, &not) || not.ID != nodes[0].ID() || not.Addr != nodes[0].Addr() {
		t.Errorf("write on a follower is %v: %v", res.Outcome, err)
	}
	if _, err := nodes[1].LeaderStore().Query(soon(t), db.S("SELECT 1")); !errors.Is(err, ErrNotLeader) {
		t.Errorf("query on a follower: %v", err)
	}
	if _, err := nodes[1].LeaderStore().Query(db.Weak(soon(t)), db.S("SELECT 1")); !errors.Is(err, ErrNotLeader) {
		t.Errorf("unproven query on a follower: %v", err)
	}
	write(t, nodes[2].Forwarding(), op("b"))
	rows, err := nodes[2].Forwarding().Query(db.Weak(soon(t)), db.S("SELECT count(*) FROM op"))
	if err != nil || rows.Values[0][0] != int64(1) {
		t.Errorf("an unproven query does not see what its leader has written: %v %v", rows, err)
	}
	for _, n := range nodes {
		if got := number(t, n.Forwarding(), "SELECT count(*) FROM op"); got != 1 {
			t.Errorf("node %s sees %d rows", n.ID(), got)
		}
	}
	wait.For(t, "a follower's own copy has it", func() bool {
		rows, err := nodes[1].LeaderStore().Query(db.Stale(soon(t)), db.S("SELECT count(*) FROM op"))
		return err == nil && rows.Values[0][0] == int64(1)
	})
}

func TestDeposedLeaderCannotWrite(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	changes, cancel := nodes[1].LeaderChanges()
	defer cancel()
	nodes[0].transferTo(t, nodes[1])
	for !nodes[1].IsLeader() {
		select {
		case <-changes:
		case <-soon(t).Done():
			t.Fatal("the new leader was not told")
		}
	}
	wait.For(t, "the old leader knows", func() bool { return !nodes[0].IsLeader() })
	if res, err := nodes[0].LeaderStore().Write(soon(t), op("a")); res.Outcome != db.Refused || !errors.Is(err, ErrNotLeader) {
		t.Errorf("write is %v: %v", res.Outcome, err)
	}
	nodes[1].ready(t)
	write(t, nodes[1].LeaderStore(), op("a"))
}

// Writes of an isolated leader are refused or unknown. Each unknown one either took effect or did
// not.
func TestWriteWithoutMajorityIsUnknown(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	nodes[1].disconnect()
	nodes[2].disconnect()
	res, err := nodes[0].LeaderStore().Write(soon(t), op("a"))
	nodes[1].kill()
	nodes[2].kill()
	if res.Outcome != db.Unknown || err == nil {
		t.Errorf("write without a majority is %v: %v", res.Outcome, err)
	}
	wait.For(t, "the leader gives up", func() bool { return !nodes[0].IsLeader() })
	tries, refused := 0, ""
	wait.For(t, "a write without a leader is refused", func() bool {
		ctx, cancel := context.WithTimeout(context.Background(), 50*time.Millisecond)
		defer cancel()
		tries++
		refused = fmt.Sprint("b", tries)
		res, err := nodes[0].Forwarding().Write(ctx, op(refused))
		if res.Outcome == db.Done {
			t.Fatal("a write without a leader is done")
		}
		return res.Outcome == db.Refused && errors.Is(err, ErrNotLeader) && strings.Contains(err.Error(), "majority") // a write during the cut is unknown
	})
	for i := range nodes[1:] {
		nodes[i+1] = nodes[i+1].again(t)
	}
	s := leaderOf(t, nodes).Forwarding()
	write(t, s, op("c"))
	if n := number(t, s, "SELECT count(*) FROM op WHERE id = '"+refused+"'"); n != 0 {
		t.Error("a refused write is there")
	}
}

func TestRestartOfAllNodesKeepsDataAndIDs(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	for i := range 30 {
		write(t, nodes[i%3].Forwarding(), op(fmt.Sprint(i)))
	}
	if err := nodes[0].Snapshot(); err != nil {
		t.Fatal(err)
	}
	write(t, nodes[0].Forwarding(), op("after the snapshot"))
	var ids []string
	for _, n := range nodes {
		ids = append(ids, n.ID())
		if err := n.stop(); err != nil {
			t.Error(err)
		}
	}
	for i, n := range nodes {
		nodes[i] = n.again(t)
		if nodes[i].ID() != ids[i] {
			t.Errorf("id was %s and is %s", ids[i], nodes[i].ID())
		}
	}
	for _, n := range nodes {
		if got := number(t, n.Forwarding(), "SELECT count(*) FROM op"); got != 31 {
			t.Errorf("node %s sees %d rows, want 31", n.ID(), got)
		}
	}
}

func TestFollowersTakeOverWhenTheLeaderIsKilled(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	write(t, nodes[0].LeaderStore(), op("a"))
	nodes[0].kill()
	write(t, nodes[1].Forwarding(), op("b"))
	// Back at its old address: pooled connections to it are dead without notice.
	back := nodes[0].again(t).ready(t)
	write(t, back.Forwarding(), op("c"))
	if got := number(t, nodes[2].Forwarding(), "SELECT count(*) FROM op"); got != 3 {
		t.Errorf("%d rows", got)
	}
}

func TestStaleConnectionsDoNotMakeWritesUnknown(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	var wg sync.WaitGroup
	for i := range 16 { // leaves more pooled connections to the leader than the rest of this test uses
		wg.Go(func() { write(t, nodes[1].Forwarding(), op(fmt.Sprint(i))) })
	}
	wg.Wait()
	nodes[0].kill()
	nodes[0] = nodes[0].again(t)
	wait.For(t, "the old leader takes over", func() bool { // nodes[1] forwards nothing meanwhile
		for _, n := range nodes[1:] {
			if n.IsLeader() {
				_ = n.Stepdown(nodes[0].ID()) // a transfer that times out may still succeed, or elect the third node
			}
		}
		return nodes[0].IsLeader() && nodes[0].schema.schemaReady()
	})
	wait.For(t, "the old leader leads again", func() bool {
		id, _ := nodes[1].Leader()
		return id == nodes[0].ID() && nodes[0].IsLeader()
	})
	if res, err := nodes[1].Forwarding().Write(soon(t), op("b")); err != nil {
		t.Errorf("write is %v: %v", res.Outcome, err)
	}
}

// A program that does not support the cluster's schema cannot join. A member that restarts with one
// reports it and does not stay leader.
func TestNewerSchemaIsReported(t *testing.T) {
	t.Parallel()
	all := migrations.All()
	next := append(all[:len(all):len(all)], migrations.Migration{Version: len(all) + 1, Name: "later", SQL: []string{"CREATE TABLE later (a INTEGER) STRICT"}})
	newer := func(c *Config) { c.Migrations = next }
	first := single(t, newer)
	old := mustOpen(t, t.TempDir(), "127.0.0.1:0")
	if err := old.Join(soon(t), []string{first.Addr()}, false); err == nil || !strings.Contains(err.Error(), fmt.Sprintf("supports state schema %d", len(all))) {
		t.Errorf("an older program joins: %v", err)
	}
	member := mustOpen(t, t.TempDir(), "127.0.0.1:0", newer)
	if err := member.Join(soon(t), []string{first.Addr()}, true); err != nil {
		t.Fatal(err)
	}
	member.ready(t)
	if err := member.stop(); err != nil {
		t.Fatal(err)
	}
	member = member.again(t)
	if err := member.WaitReady(soon(t)); !errors.Is(err, db.ErrNewer) {
		t.Errorf("an older follower says %v", err)
	}
	_ = first.Stepdown(member.ID())
	wait.For(t, "the newer program leads again", func() bool { return first.IsLeader() && !member.IsLeader() })
	first.ready(t)
	write(t, first.LeaderStore(), op("a"))

	alone := single(t, newer)
	if err := alone.stop(); err != nil {
		t.Fatal(err)
	}
	if err := alone.again(t).WaitReady(soon(t)); !errors.Is(err, db.ErrNewer) {
		t.Errorf("an older leader says %v", err)
	}
}

func TestSecondProcessIsRejected(t *testing.T) {
	t.Parallel()
	n := single(t)
	if _, err := openNode(t, n.cfg.Dir, "127.0.0.1:0"); err == nil || !strings.Contains(err.Error(), "another process") {
		t.Errorf("error is %v", err)
	}
}

func TestClosedNodeRejectsCalls(t *testing.T) {
	t.Parallel()
	n := single(t)
	if err := errors.Join(n.Close(), n.Close()); err != nil {
		t.Fatal(err)
	}
	if members, err := recallMembers(n.cfg.Dir); err != nil || len(members) != 1 {
		t.Errorf("the members on disk are %v (%v): the cluster could not be recovered from this node", members, err)
	}
	if res, err := n.LeaderStore().Write(soon(t), op("a")); res.Outcome != db.Refused || err == nil {
		t.Errorf("write is %v: %v", res.Outcome, err)
	}
	if _, err := n.Forwarding().Query(soon(t), db.S("SELECT 1")); err == nil {
		t.Error("query works")
	}
	if err := n.WaitReady(soon(t)); !errors.Is(err, ErrClosed) {
		t.Errorf("waiting gives %v", err)
	}
}

// The other process is this test binary; it prints the number of each row that is Done.
func TestDoneWritesSurviveKill(t *testing.T) {
	if dir := os.Getenv("SEIKAN_TEST_RAFT_DIR"); dir != "" {
		n := mustOpen(t, dir, "127.0.0.1:"+os.Getenv("SEIKAN_TEST_RAFT_PORT"), func(c *Config) { c.SnapshotEntries = 50 })
		if empty, _ := n.Empty(); empty {
			if err := n.Bootstrap(); err != nil {
				t.Fatal(err)
			}
		}
		n.ready(t)
		for i := number(t, n.LeaderStore(), "SELECT count(*) FROM op"); ; i++ {
			write(t, n.LeaderStore(), op(fmt.Sprint(i)))
			fmt.Println("done", i+1)
		}
	}
	t.Parallel()
	dir := t.TempDir()
	free := listen(t, "127.0.0.1:0")
	_, port, _ := strings.Cut(free.Addr().String(), ":")
	_ = free.Close()
	last := int64(0)
	for round := range 4 {
		last = dbtest.KillWriter(t, "TestDoneWritesSurviveKill", 40+23*round, last, "SEIKAN_TEST_RAFT_DIR="+dir, "SEIKAN_TEST_RAFT_PORT="+port)
	}
	n := mustOpen(t, dir, "127.0.0.1:"+port).ready(t)
	if got := number(t, n.LeaderStore(), "SELECT count(*) FROM op"); got < last || last == 0 {
		t.Errorf("%d writes were done, there are %d rows", last, got)
	}
}
