package raft

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rqlite/rqlite/v8/command/proto"
	"github.com/rqlite/rqlite/v8/store"
)

// manager implements the cluster calls that other nodes may send to this one.
type manager struct{ n *Node }

// LeaderAddr implements cluster.Manager.
func (m *manager) LeaderAddr() (string, error) {
	_, addr := m.n.Leader()
	return addr, nil
}

// CommitIndex implements cluster.Manager.
func (m *manager) CommitIndex() (uint64, error) { return m.n.st().CommitIndex() }

// Remove implements cluster.Manager.
func (m *manager) Remove(rn *proto.RemoveNodeRequest) error {
	return m.n.registry.remove(m.n.ctx, rn.Id)
}

// Notify implements cluster.Manager.
func (m *manager) Notify(*proto.NotifyRequest) error { return errNotOffered }

// Stepdown implements cluster.Manager.
func (m *manager) Stepdown(wait bool, id string) error { return m.n.st().Stepdown(wait, id) }

// Join implements cluster.Manager: it adds a node to the cluster, or changes its address or vote.
// It replaces rqlite's own, which fails for a new ID at a known address, and adds a voter that
// nobody can reach, which would cost a cluster of one node its majority.
func (m *manager) Join(jr *proto.JoinRequest) error {
	n := m.n
	if id, reportsMove := strings.CutPrefix(jr.Id, movedPrefix); reportsMove {
		return n.addresses.acceptMovedVoter(id, jr.Address)
	}
	if why := n.Loss(); why != "" {
		return errors.New(why)
	}
	if !n.IsLeader() {
		return store.ErrNotLeader // by its text, rqlite's service adds who leads
	}
	id, clearing := strings.CutPrefix(jr.Id, clearPrefix)
	id, rejoining := strings.CutPrefix(id, rejoinPrefix)
	jr.Id = id
	members, err := n.Members()
	if err != nil {
		return err
	}
	if rejoining {
		if i := slices.IndexFunc(members, func(m Member) bool { return m.ID == id }); i >= 0 {
			jr.Voter = members[i].Voter // it is still a member
		}
	}
	known := slices.ContainsFunc(members, func(m Member) bool { return m.ID == id && m.Addr == jr.Address && m.Voter == jr.Voter })
	switch {
	case id != n.id || known:
	case jr.Voter && jr.Address == n.cfg.Advertise: // another member had that address when this node became leader
		return n.registry.admit(n.ctx, Member{ID: id, Addr: jr.Address, Voter: true}, len(n.cfg.Migrations))
	default:
		return errors.New("this node is the leader; transfer leadership first")
	}
	var replaced []Member // other members at this address
	moved := false
	for _, old := range members {
		switch {
		case old.ID == id:
			moved = old.Addr != jr.Address
		case old.Addr == jr.Address && old.ID == n.id:
			return fmt.Errorf("%s is the leader's own address; give each node a different address (public-address in hazelcast.yaml)", jr.Address)
		case old.Addr == jr.Address:
			replaced = append(replaced, old)
		}
	}
	var joining nodeInfo
	if (!known && (!clearing || moved)) || len(replaced) > 0 {
		if joining, err = m.checkJoin(jr, members); err != nil {
			return err
		}
	}
	for _, old := range replaced {
		n.cfg.Log.Info("removing the previous member at the address of a joining node", "id", old.ID, "addr", old.Addr, "new_id", id)
		if err := m.Remove(&proto.RemoveNodeRequest{Id: old.ID}); err != nil {
			return err
		}
	}
	if clearing || known {
		return nil
	}
	n.cfg.Step(BeforeAdd)
	err = n.registry.admit(n.ctx, Member{ID: id, Addr: jr.Address, Voter: jr.Voter}, joining.schema)
	n.cfg.Step(AfterAdd)
	n.addresses.moved.forget(id)
	n.disk.saveMembers() // commands on this host read the list as soon as the node has joined
	return err
}

// checkJoin returns what a node reports, or an error if it must not join as requested.
func (m *manager) checkJoin(jr *proto.JoinRequest, members []Member) (nodeInfo, error) {
	const timeout = 3 * time.Second
	n := m.n
	a, err := n.nodeAt(n.ctx, jr.Address, jr.Id, timeout)
	if err != nil {
		err = fmt.Errorf("the leader (%s) cannot reach node %s at its advertised address: %w; "+
			"if another node uses that address, give each node its own (public-address in hazelcast.yaml)", n.cfg.Advertise, jr.Id, err)
		n.cfg.Log.Warn("join request rejected", "error", err)
		return a, err
	}
	if slices.ContainsFunc(members, func(m Member) bool { return m.ID == jr.Id && m.Addr != jr.Address }) {
		if err := duplicateID(jr.Id, a.process, n.addresses.probeMembers(n.ctx, members)); err != nil {
			n.cfg.Log.Error("join request rejected", "addr", jr.Address, "error", err)
			return a, err
		}
	}
	if err := n.checkSchema(Member{ID: jr.Id, Addr: jr.Address}, a.schema); err != nil {
		n.cfg.Log.Warn("join request rejected", "error", err)
		return a, err
	}
	if jr.Voter && a.copy != copyHeld {
		return a, fmt.Errorf("node %s at %s cannot vote before it holds a replica of the state", jr.Id, jr.Address)
	}
	if jr.Voter && a.nonVoter {
		return a, fmt.Errorf("node %s at %s is a worker (-r worker) and cannot vote; restart it with another role first", jr.Id, jr.Address)
	}
	return a, nil
}
