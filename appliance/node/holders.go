package node

import (
	"cmp"
	"context"
	"errors"
	"hash/crc32"
	"net"
	"slices"
	"time"

	"seikan/appliance/cluster"
	"seikan/appliance/mux"
	"seikan/db/raft"
	"seikan/engine/foundation/clock"
)

// holders are the nodes with a replica of the state, which keep the history, too.
type holders struct {
	*core
	gossip  *cluster.Gossip
	network *cluster.Network
}

var errNoHolder = errors.New("no node with a replica is known")

// all returns the holders, which may include this node; none while the members are unknown.
func (h *holders) all() []raft.Member {
	members, err := h.Raft.Members()
	if err != nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(members), func(m raft.Member) bool { return m.NoReplica })
}

// Here implements forward.Holders. A node that is in no cluster yet says so itself.
func (h *holders) Here() bool { return h.Raft.HasReplica() || h.Disk.ClusterID() == "" }

// Addrs implements forward.Holders. A node keeps to one holder, whose caches are then warm, and spares the master.
func (h *holders) Addrs() (addrs []string) {
	leader, _ := h.Raft.Leader()
	online := h.online()
	rank := func(m raft.Member) int64 {
		switch {
		case !online[m.Addr]:
			return 2 << 32
		case m.ID == leader:
			return 1 << 32
		}
		return int64(crc32.ChecksumIEEE([]byte(h.Raft.ID() + m.ID)))
	}
	all := h.all()
	slices.SortFunc(all, func(a, b raft.Member) int { return cmp.Compare(rank(a), rank(b)) })
	for _, m := range all {
		addrs = append(addrs, m.Addr)
	}
	return addrs
}

// online returns the addresses of the holders that gossip knows.
func (h *holders) online() map[string]bool {
	gossiped := map[string]bool{}
	for _, m := range h.gossip.Members() {
		gossiped[m.NodeID] = true
	}
	out := map[string]bool{}
	for _, m := range h.all() {
		out[m.Addr] = gossiped[m.ID]
	}
	return out
}

// Dial implements forward.Holders. The connection is closed when the holder goes offline or loses its replica, because calls have no
// common time limit.
func (h *holders) Dial(ctx context.Context, addr string) (net.Conn, error) {
	within, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	conn, err := h.network.Port.Dialer(mux.Forward).DialContext(within, addr)
	if err != nil || !h.online()[addr] {
		return conn, err
	}
	usable, stop := while(context.WithoutCancel(ctx), func() bool { return h.online()[addr] })
	context.AfterFunc(usable, func() { _ = conn.Close() }) // its reader gets the error
	return watchedConn{conn, stop}, nil
}

type watchedConn struct {
	net.Conn
	stop context.CancelFunc
}

func (c watchedConn) Close() error {
	defer c.stop()
	return c.Conn.Close()
}

// while returns a context that ends soon after a condition has become false.
func while(ctx context.Context, condition func() bool) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		defer cancel()
		for clock.Sleep(ctx, 500*time.Millisecond) == nil && condition() {
		}
	}()
	return ctx, cancel
}
