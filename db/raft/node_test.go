package raft

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"seikan/appliance/testbed/ports"
	"seikan/appliance/testbed/wait"

	"github.com/rqlite/rqlite/v8/cluster"
	"github.com/rqlite/rqlite/v8/tcp"

	"seikan/db"
)

// testNode is a node on a port of the loopback interface, with rqlite's own multiplexer.
type testNode struct {
	*Node
	cfg Config
	ln  net.Listener
}

// listen opens a port. For port 0, it takes one that the kernel gives to no other socket while a node is stopped.
func listen(t testing.TB, addr string) net.Listener {
	t.Helper()
	if host, unchosen := strings.CutSuffix(addr, ":0"); unchosen {
		free, err := ports.Free(1)
		if err != nil {
			t.Fatal(err)
		}
		addr = fmt.Sprint(host, ":", free[0])
	}
	var err error
	for range 100 { // a port that was just closed
		var ln net.Listener
		if ln, err = net.Listen("tcp", addr); err == nil {
			return ln
		}
		time.Sleep(20 * time.Millisecond)
	}
	t.Fatal(err)
	return nil
}

// openNode opens a node with short timeouts in dir. change may alter its configuration.
func openNode(t testing.TB, dir, addr string, change ...func(*Config)) (*testNode, error) {
	t.Helper()
	ln := listen(t, addr)
	stderrMu.Lock() // it makes a logger from os.Stderr
	mux, err := tcp.NewMux(ln, tcp.NameAddress{Address: ln.Addr().String()})
	stderrMu.Unlock()
	if err != nil {
		t.Fatal(err)
	}
	mux.Logger.SetOutput(io.Discard)
	raftLn := mux.Listen(cluster.MuxRaftHeader)
	clusterLn := mux.Listen(cluster.MuxClusterHeader)
	go func() { _ = mux.Serve() }()
	cfg := Config{
		Dir: dir, Advertise: ln.Addr().String(),
		Raft:      known{tcp.NewLayer(raftLn, tcp.NewDialer(cluster.MuxRaftHeader, nil))},
		Cluster:   tcp.NewLayer(clusterLn, tcp.NewDialer(cluster.MuxClusterHeader, nil)),
		Log:       slog.New(slog.NewTextHandler(io.Discard, nil)),
		Heartbeat: 500 * time.Millisecond, Election: 500 * time.Millisecond, LeaderLease: 400 * time.Millisecond,
		MinFreeBytes: 1 << 20,
	}
	cfg.Fatal = func(err error) { t.Errorf("fatal: %v", err) }
	for _, c := range change {
		c(&cfg)
	}
	nodesAt.Delete(ln.Addr().String())
	n, err := Open(cfg)
	if err != nil {
		_ = ln.Close()
		return nil, err
	}
	nodesAt.Store(ln.Addr().String(), n.ID())
	tn := &testNode{Node: n, cfg: cfg, ln: ln}
	t.Cleanup(func() { _ = tn.stop() })
	return tn, nil
}

func mustOpen(t testing.TB, dir, addr string, change ...func(*Config)) *testNode {
	t.Helper()
	n, err := openNode(t, dir, addr, change...)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func (n *testNode) stop() error {
	err := n.Close()
	_ = n.ln.Close()
	return err
}

// disconnect makes the node unreachable. Unlike kill, it does not wait for the disk, during which a lease may expire.
func (n *testNode) disconnect() {
	_ = n.ln.Close()
	_ = n.raftGate.Load().Close()
	_ = n.clusterGate.Load().Close()
}

// kill stops the node without notifying the others.
func (n *testNode) kill() {
	n.disconnect()
	n.closeOnce.Do(func() {
		n.cancel()
		_ = n.svc.Close()
		_ = n.st().Close(true)
		_ = n.Node.cfg.Raft.Close()
		_ = n.Node.cfg.Cluster.Close()
		n.wg.Wait()
		n.release()
	})
}

// again opens a stopped node at its old address.
func (n *testNode) again(t testing.TB, change ...func(*Config)) *testNode {
	t.Helper()
	return mustOpen(t, n.cfg.Dir, n.cfg.Advertise, change...)
}

// againAs opens a stopped node at its old address under another name.
func (n *testNode) againAs(t testing.TB, advertise string) *testNode {
	t.Helper()
	return mustOpen(t, n.cfg.Dir, n.cfg.Advertise, func(c *Config) { c.Advertise = advertise })
}

func soon(t testing.TB) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), wait.Timeout)
	t.Cleanup(cancel)
	return ctx
}

func (n *testNode) ready(t testing.TB) *testNode {
	t.Helper()
	if err := n.WaitReady(soon(t)); err != nil {
		t.Fatal(err)
	}
	return n
}

// single returns a cluster with one node.
func single(t testing.TB, change ...func(*Config)) *testNode {
	t.Helper()
	n := mustOpen(t, t.TempDir(), "127.0.0.1:0", change...)
	if err := n.Bootstrap(); err != nil {
		t.Fatal(err)
	}
	return n.ready(t)
}

// three returns a cluster of three voters; the first is the leader.
func three(t testing.TB) []*testNode {
	t.Helper()
	nodes := []*testNode{single(t)}
	for range 2 {
		n := mustOpen(t, t.TempDir(), "127.0.0.1:0")
		// A stalled machine costs the leader of two voters its lease. A real node also asks again.
		wait.NoError(t, "the node joins", func() error { return n.Join(soon(t), []string{nodes[0].Addr()}, true) })
		nodes = append(nodes, n.ready(t))
	}
	return nodes
}

func leaderOf(t testing.TB, nodes []*testNode) *testNode {
	t.Helper()
	var leader *testNode
	wait.For(t, "there is a leader that is ready", func() bool {
		for _, n := range nodes {
			if ready, _ := n.Ready(context.Background()); ready && n.IsLeader() {
				leader = n
				return true
			}
		}
		return false
	})
	return leader
}

func write(t testing.TB, s db.Store, statements ...db.Statement) {
	t.Helper()
	if res, err := s.Write(soon(t), statements...); err != nil {
		t.Fatalf("write is %v: %v", res.Outcome, err)
	}
}

func number(t testing.TB, s db.Store, sql string, args ...any) int64 {
	t.Helper()
	rows, err := s.Query(soon(t), db.S(sql, args...))
	if err != nil {
		t.Fatal(err)
	}
	return rows.Values[0][0].(int64)
}

// lend gives the store to one case at a time and clears it of what the case before left.
func lend(t *testing.T, mu *sync.Mutex, s db.Store) db.Store {
	t.Helper()
	mu.Lock()
	t.Cleanup(mu.Unlock)
	for _, table := range []string{"entry", "account", "anything", "kept"} {
		write(t, s, db.S("DROP TABLE IF EXISTS "+table))
	}
	return s
}

// nodeSlot is a store on whichever node is at a place now.
type nodeSlot struct{ node atomic.Pointer[testNode] }

func (p *nodeSlot) Write(ctx context.Context, s ...db.Statement) (db.Result, error) {
	return p.node.Load().Forwarding().Write(ctx, s...)
}

func (p *nodeSlot) Query(ctx context.Context, s db.Statement) (*db.Rows, error) {
	return p.node.Load().Forwarding().Query(ctx, s)
}

func (p *nodeSlot) Close() error { return nil }

// transferTo transfers leadership, and repeats a transfer that times out: it must fit into the short election timeout of the tests.
func (n *testNode) transferTo(t *testing.T, target *testNode) {
	t.Helper()
	wait.NoError(t, "leadership is transferred", func() error {
		if target.IsLeader() {
			return nil
		}
		return n.Stepdown(target.ID())
	})
}
