package cluster

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"syscall"
	"time"

	"seikan/appliance/api"
	"seikan/engine/foundation/clock"
)

const (
	lookForDeaths = 200 * time.Millisecond // while a worker is disconnected
	lookForEnds   = 500 * time.Millisecond // otherwise
	probeWithin   = time.Second
)

// ProveDeaths detects, on the master, workers whose process has ended, so that their tasks can move before the
// lease expires. The proof is that the session has ended and that two nodes see the worker's port refuse
// connections. A timeout proves nothing, since the network may be at fault.
func (q *Quorum) ProveDeaths(ctx context.Context) {
	for wait := lookForEnds; clock.Sleep(ctx, wait) == nil; {
		wait = lookForEnds
		left, err := q.Master.Disconnected()
		if err != nil {
			continue
		}
		if len(left) > 0 {
			wait = lookForDeaths
		}
		for _, seat := range left {
			_, addr, err := q.Peers.Find(seat.Node)
			if err == nil && Refuses(ctx, addr) && q.refusesElsewhere(ctx, seat.Node, addr) {
				level := slog.LevelInfo // the node left gracefully
				if list := q.Gossip.List(); list != nil && list.Expects(seat.Node) {
					level = slog.LevelWarn
				}
				q.Log.Log(ctx, level, "a node's process has ended: two nodes see its port refuse connections", "node", seat.Node, "addr", addr)
				q.Master.MarkDead(seat)
			}
		}
	}
}

// Refuses reports whether a host is up but refuses connections to the port.
func Refuses(ctx context.Context, addr string) bool {
	ctx, cancel := context.WithTimeout(ctx, probeWithin)
	defer cancel()
	c, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err == nil {
		_ = c.Close() // the connection itself is not needed
		return false
	}
	return errors.Is(err, syscall.ECONNREFUSED)
}

// refusesElsewhere asks the other replicas the same, until one responds. Other members may have been offline for long.
func (q *Quorum) refusesElsewhere(ctx context.Context, id, addr string) bool {
	members, err := q.Raft.Members()
	if err != nil {
		return false
	}
	for _, m := range members {
		if m.NoReplica || m.ID == id || m.ID == q.Raft.ID() {
			continue
		}
		within, cancel := context.WithTimeout(ctx, 2*probeWithin)
		var yes bool
		err := api.MethodRefuses.Call(within, q.Peers.To(m.Addr), api.NodeRequest{Node: addr}, &yes)
		cancel()
		if err == nil {
			return yes
		}
	}
	return false
}
