package raft

import (
	"context"
	"errors"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// known is a layer that knows the ID of the node it is connected to, like a real node's port.
type known struct{ Layer }

var nodesAt sync.Map // address -> id

type greeted struct {
	net.Conn
	id string
}

func (g greeted) NodeID() string    { return g.id }
func (g greeted) NetConn() net.Conn { return g.Conn }

func (k known) Dial(address string, timeout time.Duration) (net.Conn, error) {
	conn, err := k.Layer.Dial(address, timeout)
	if err != nil {
		return nil, err
	}
	id, _ := nodesAt.Load(conn.RemoteAddr().String())
	text, _ := id.(string)
	return greeted{conn, text}, nil
}

// list is a member list that is filled while nodes start.
type list struct {
	mu    sync.Mutex
	addrs []string
}

func (l *list) add(addr string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.addrs = append(l.addrs, addr)
}

func (l *list) of(c *Config) {
	c.KnownAddresses = func(context.Context) []string {
		l.mu.Lock()
		defer l.mu.Unlock()
		return slices.Clone(l.addrs)
	}
}

func stopAll(t *testing.T, nodes []*testNode) {
	t.Helper()
	for _, n := range nodes {
		if err := n.stop(); err != nil {
			t.Fatal(err)
		}
	}
}

// copied is a copy of a stopped node's directory.
func copied(t *testing.T, n *testNode) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(n.cfg.Dir)); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(filepath.Join(dir, lockFile)); err != nil {
		t.Fatal(err)
	}
	return dir
}

func (n *testNode) takesPart(to string) bool {
	conn, err := n.raftGate.Load().Dial(to, time.Second)
	if err == nil {
		_ = conn.Close()
	}
	return !errors.Is(err, errNotJoined)
}

func TestCopiedOnlyVoterDoesNotLead(t *testing.T) {
	t.Parallel()
	first := single(t)
	if err := first.stop(); err != nil {
		t.Fatal(err)
	}
	dir := copied(t, first)
	first = first.again(t).ready(t)
	if n, err := openNode(t, dir, "127.0.0.1:0"); err == nil || !strings.Contains(err.Error(), "copied") || !strings.Contains(err.Error(), first.Addr()) {
		t.Errorf("a copy of the only voter opens: %v, %v", n, err)
	}
	write(t, first.LeaderStore(), op("a"))
	if err := first.stop(); err != nil {
		t.Fatal(err)
	}
	mustOpen(t, dir, "127.0.0.1:0").ready(t) // it takes the place of the other one
}

// Containers and hosts with DHCP may change their addresses. A majority is enough.
func TestMovedMajorityElectsLeader(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	write(t, nodes[0].LeaderStore(), op("before"))
	stopAll(t, nodes)
	var l list
	for i := range nodes {
		if i == 2 {
			write(t, leaderOf(t, nodes[:2]).ready(t).Forwarding(), op("of two"))
		}
		nodes[i] = mustOpen(t, nodes[i].cfg.Dir, "127.0.0.1:0", l.of)
		l.add(nodes[i].Addr())
	}
	leader := leaderOf(t, nodes)
	for _, n := range nodes {
		awaitMember(t, leader, n.ID(), func(m Member) bool { return m.Addr == n.Addr() && m.Voter })
		n.ready(t)
		if got := number(t, n.Forwarding(), "SELECT count(*) FROM op"); got != 2 {
			t.Errorf("node %s sees %d rows", n.ID(), got)
		}
	}
}

func TestNodesMaySwapAddresses(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	stopAll(t, nodes)
	var addrs []string
	for _, n := range nodes {
		addrs = append(addrs, n.Addr())
	}
	for i, n := range nodes {
		nodes[i] = mustOpen(t, n.cfg.Dir, addrs[(i+1)%3])
	}
	leader := leaderOf(t, nodes).ready(t)
	write(t, leader.LeaderStore(), op("a"))
	for _, n := range nodes {
		awaitMember(t, leader, n.ID(), func(m Member) bool { return m.Addr == n.Addr() && m.Voter })
	}
}

func TestDuplicateIDCannotVote(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	stopAll(t, nodes)
	var l list
	doubled := []*testNode{mustOpen(t, copied(t, nodes[2]), "127.0.0.1:0", l.of), mustOpen(t, nodes[2].cfg.Dir, "127.0.0.1:0", l.of)}
	for _, n := range doubled {
		l.add(n.Addr())
	}
	first := mustOpen(t, nodes[0].cfg.Dir, "127.0.0.1:0", l.of)
	l.add(first.Addr())
	for _, n := range doubled {
		members, err := n.Members()
		if err != nil {
			t.Fatal(err)
		}
		if counted, err := n.addresses.isAccepted(n.addresses.probeMembers(soon(t), members), members); counted || err == nil || !strings.Contains(err.Error(), duplicateIDText) {
			t.Errorf("a doubled node is counted: %v, %v", counted, err)
		}
	}
	second := mustOpen(t, nodes[1].cfg.Dir, "127.0.0.1:0", l.of)
	l.add(second.Addr())
	write(t, leaderOf(t, []*testNode{first, second}).ready(t).Forwarding(), op("a"))
	for _, n := range doubled {
		if n.takesPart(first.Addr()) {
			t.Errorf("%s takes part in votes", n.Addr())
		}
	}
	if err := doubled[0].stop(); err != nil {
		t.Fatal(err)
	}
	doubled[1].ready(t)
}

func TestRaftConnectionsReachTheIntendedNode(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	stopAll(t, nodes[1:])
	mustOpen(t, t.TempDir(), nodes[1].Addr())
	if conn, err := nodes[0].raftGate.Load().Dial(nodes[1].Addr(), time.Second); err == nil || !strings.Contains(err.Error(), "not "+nodes[1].ID()) {
		t.Errorf("another node answers for %s: %v, %v", nodes[1].ID(), conn, err)
	}
}
