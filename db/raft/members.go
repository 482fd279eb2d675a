package raft

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	hraft "github.com/hashicorp/raft"
	"github.com/rqlite/rqlite/v8/command/proto"
	"github.com/rqlite/rqlite/v8/store"
)

// Member is a node of the cluster. Its JSON form is stored in the node's directory.
type Member struct {
	ID    string `json:"id"`
	Addr  string `json:"addr"`
	Voter bool   `json:"voter"`
	// NoReplica indicates that the node holds no copy of the state.
	NoReplica bool `json:"no_replica,omitempty"`
}

// Peer is a member and its current state.
type Peer struct {
	Member
	Leader bool
	// Reachable: it responded in time, with this ID.
	Reachable bool
	// CommitIndex is that of its log, 0 if unknown.
	CommitIndex uint64
	// Schema is the newest one that its program knows, 0 if it does not respond.
	Schema int
	// DiskSync is the time of an fsync on its disk, as measured last; 0 if unknown.
	DiskSync time.Duration
	// Compatible: its program supports the current schema of the store.
	Compatible bool
	// Filling: it has been given a replica, which has not caught up yet.
	Filling bool
}

// membership forms a cluster or joins one, and changes its members.
type membership struct {
	*clusterLink
	raftGate atomic.Pointer[gate]
	capture  *capture
	registry *registry
	// findLeader asks a member for the leader, whose roster tells this node if it holds no replica.
	findLeader func(ctx context.Context, addr string)
}

// Bootstrap forms a new cluster of this empty node.
func (ms *membership) Bootstrap() error {
	if err := ms.bootstrap(); err != nil {
		return fmt.Errorf("form a cluster: %w", err)
	}
	return nil
}

func (ms *membership) bootstrap() error {
	ms.raftGate.Load().unblock()
	if err := ms.st().Bootstrap(store.NewServer(ms.id, ms.cfg.Advertise, true)); err != nil {
		return err
	}
	ms.electSelf([]Member{{ID: ms.id, Addr: ms.cfg.Advertise, Voter: true}})
	return nil
}

// clearPrefix before an ID in a join request only removes other IDs at its address.
const clearPrefix = "clear:"

// rejoinPrefix before an ID in a join request adds the node as a non-voter if it was removed. An
// older leader knows no node with such an ID and does nothing.
const rejoinPrefix = "back:"

// Join asks the nodes at addrs, one after another, to add this one to their cluster. It returns
// when one has done so and this node has stored the member list: if it is killed after that, it is
// still a member when it restarts. It does nothing if the node is a member already. Another ID at
// this node's address is removed first, before this node takes part in any vote: it belongs to a
// previous node, whose votes and log are lost.
func (ms *membership) Join(ctx context.Context, addrs []string, voter bool) error {
	var errs []error
	for _, addr := range addrs {
		if err := ctx.Err(); err != nil {
			errs = append(errs, err)
			break
		}
		err := ms.call(ctx, func() error {
			if err := ms.ask(addr, clearPrefix+ms.id, ms.cfg.Advertise, voter); err != nil {
				return err
			}
			ms.cfg.Step(AfterClear)
			was := ms.raftGate.Load().unblock()
			err := ms.ask(addr, ms.id, ms.cfg.Advertise, voter)
			if err != nil && was {
				ms.raftGate.Load().block()
			}
			if err == nil {
				err = ms.awaitMembers(ctx, addr)
			}
			return err
		})
		if err == nil {
			return nil
		}
		errs = append(errs, fmt.Errorf("via %s: %w", addr, err))
	}
	if len(errs) == 0 {
		errs = append(errs, errors.New("no address of another node is known"))
	}
	return fmt.Errorf("join the cluster as %s (%s): %w", ms.id, ms.cfg.Advertise, errors.Join(errs...))
}

// awaitMembers waits until this node has received the member list from the leader. via is the address of a member.
func (ms *membership) awaitMembers(ctx context.Context, via string) error {
	ms.findLeader(ctx, via)
	timeout := time.After(ms.cfg.CallTimeout)
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for {
		if members, err := ms.Members(); err != nil || len(members) > 0 {
			return err
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return ctx.Err()
		case <-ms.ctx.Done():
			return ErrClosed
		case <-timeout:
			return fmt.Errorf("the leader added this node, but has sent nothing to %s for %v. Check that the other nodes can reach this address", ms.cfg.Advertise, ms.cfg.CallTimeout)
		}
	}
}

// SetVoter gives a member a vote, or takes it away. The leader cannot lose its own: transfer
// leadership first. It can be called on any node.
func (ms *membership) SetVoter(ctx context.Context, id string, voter bool) error {
	members, err := ms.Members()
	if err != nil {
		return err
	}
	i := slices.IndexFunc(members, func(m Member) bool { return m.ID == id })
	if i < 0 {
		return fmt.Errorf("change the vote of %s: no member has this ID", id)
	}
	if voter && members[i].NoReplica {
		return fmt.Errorf("change the vote of %s: it holds no replica of the state", id)
	}
	_, leader := ms.Leader()
	if leader == "" {
		return &NotLeaderError{}
	}
	if err := ms.call(ctx, func() error { return ms.ask(leader, id, members[i].Addr, voter) }); err != nil {
		return fmt.Errorf("change the vote of %s: %w", id, err)
	}
	return nil
}

// Remove removes a node from the cluster. It can be called on any node.
func (ms *membership) Remove(ctx context.Context, id string) error {
	members, err := ms.Members()
	if err != nil {
		return err
	}
	if addr := onlyVoter(members, id); addr != "" {
		return fmt.Errorf("cannot remove %s: it is the only voting node. Add another node first", addr)
	}
	_, leader := ms.Leader()
	if leader == "" {
		return &NotLeaderError{}
	}
	rn := &proto.RemoveNodeRequest{Id: id}
	err = ms.call(ctx, func() error {
		if ms.IsLeader() {
			return ms.registry.remove(ms.ctx, id)
		}
		return ms.client.RemoveNode(rn, leader, nil, ms.cfg.CallTimeout)
	})
	if err != nil {
		return fmt.Errorf("remove node %s: %w", id, err)
	}
	return nil
}

// onlyVoter is the address of the member with this ID if no other member can vote, "" otherwise.
func onlyVoter(members []Member, id string) (addr string) {
	for _, m := range members {
		switch {
		case m.Voter && m.ID != id:
			return ""
		case m.Voter:
			addr = m.Addr
		}
	}
	return addr
}

func membersOf(st *store.Store) []Member {
	members, _ := configurationOf(st) // none if they cannot be read
	return members
}

// electSelf makes the only voter of a cluster start an election at once instead of waiting for a
// leader's heartbeat. It sends itself TimeoutNow, the message with which a leader transfers
// leadership (Raft dissertation, 3.10). If that fails, the regular election follows.
func (ms *membership) electSelf(members []Member) {
	for _, m := range members {
		if m.Voter != (m.ID == ms.id) {
			return
		}
	}
	if len(members) == 0 {
		return
	}
	transport := hraft.NewNetworkTransport(outgoing{ms.raftGate.Load(), make(chan struct{})}, 0, ms.cfg.Heartbeat, ms.capture.writer())
	defer func() { _ = transport.Close() }()
	request := &hraft.TimeoutNowRequest{RPCHeader: hraft.RPCHeader{
		ProtocolVersion: hraft.ProtocolVersionMax, ID: []byte(ms.id), Addr: []byte(ms.cfg.Advertise)}}
	err := transport.TimeoutNow(hraft.ServerID(ms.id), hraft.ServerAddress(ms.cfg.Advertise), request, &hraft.TimeoutNowResponse{})
	if err != nil {
		ms.cfg.Log.Debug("could not start the election early", "error", err)
	}
}

// publishAddress corrects the address under which the cluster knows this leader. For an only voter,
// no other node can.
func (ms *membership) publishAddress() {
	members, err := ms.Members()
	if err != nil {
		return
	}
	for _, m := range members {
		if m.ID == ms.id && m.Addr != ms.cfg.Advertise {
			ms.cfg.Log.Info("the address of this node has changed", "was", m.Addr, "is", ms.cfg.Advertise)
			m.Addr = ms.cfg.Advertise
			if err := ms.registry.admit(ms.ctx, m, len(ms.cfg.Migrations)); err != nil {
				ms.cfg.Log.Warn("could not publish the new address of this node", "error", err)
			}
		}
	}
}
