package raft

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"

	"seikan/db/durable"
)

// copyState is what a node has of the state. Nodes send these numbers to each other.
type copyState int32

const (
	copyHeld    copyState = iota // a replica, or the empty store of a node that is in no cluster
	copyNone                     // an empty store that takes no part in Raft
	copyFilling                  // a new replica that has not caught up; it is neither read nor given a vote
)

// HasReplica reports whether this node holds a copy of the state. The answer can change while the node runs.
func (r *replica) HasReplica() bool { return r.copyState() == copyHeld }

func (r *replica) copyState() copyState { return copyState(r.copy.Load()) }

func (n *Node) setCopy(s copyState) {
	n.copy.Store(int32(s))
	n.publishInfo()
}

// LacksReplica reports whether dir belongs to a member without a replica.
func LacksReplica(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, noReplicaFile))
	return err == nil
}

// recallRoster restores what the node knew of the members. Without a replica, it deletes any store that a crash has left.
func (n *Node) recallRoster(remembered []Member) error {
	path := filepath.Join(n.cfg.Dir, noReplicaFile)
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		n.roster.Store(&roster{Recorded: slices.DeleteFunc(slices.Clone(remembered), func(m Member) bool { return !m.NoReplica })})
		return nil
	}
	r := &roster{}
	if err == nil {
		err = json.Unmarshal(text, r)
	}
	if err != nil {
		return fmt.Errorf("read %s: %w; clear the state of this node, so that it joins its cluster again", path, err)
	}
	r.Index-- // so that the leader sends this roster again, which may name this node as a replica
	n.roster.Store(r)
	n.copy.Store(int32(copyNone))
	return os.RemoveAll(filepath.Join(n.cfg.Dir, storeDir))
}

// applyRoster takes a roster from the leader, and deletes or starts this node's replica as the roster says.
func (n *Node) applyRoster(r *roster) error {
	n.swapping.Lock()
	defer n.swapping.Unlock()
	switch {
	case n.ctx.Err() != nil:
		return ErrClosed
	case r.Index <= n.roster.Load().Index:
		return nil
	}
	self, listed := r.find(n.id)
	listed = listed && self.Addr == n.cfg.Advertise // else this directory may be a copy
	drops := listed && self.NoReplica
	if leader, _ := n.st().LeaderWithID(); drops && leader != "" && n.inner().CurrentTerm() > r.Term {
		return &NotLeaderError{} // a later leader replicates to this node
	}
	if drops || !n.HasReplica() {
		if err := n.saveRoster(r); err != nil {
			n.cfg.Log.Warn("could not save the list of members", "error", err)
			return err
		}
	}
	n.advance(r)
	switch state := n.copyState(); {
	case drops && state != copyNone:
		n.dropCopy()
	case listed && !drops && state == copyNone:
		n.cfg.Log.Info("this node receives a replica of the state")
		n.setCopy(copyFilling)
		n.raftGate.Load().unblock()
	}
	return nil
}

func (n *Node) saveRoster(r *roster) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return durable.Write(filepath.Join(n.cfg.Dir, noReplicaFile), text)
}

// closeTries is how often closing a store is repeated. rqlite waits ten seconds for a snapshot, and then fails.
const closeTries = 6

// dropCopy replaces the store by an empty one.
func (n *Node) dropCopy() {
	n.setCopy(copyNone)
	n.cfg.Log.Info("this node holds no replica of the state, because enough other nodes do")
	if n.inner().CurrentTerm() == 0 { // it has just joined
		return
	}
	g := n.raftGate.Load()
	g.closeIncoming()
	err := n.st().Close(true)
	for tries := 0; err != nil && tries < closeTries; tries++ {
		err = n.st().Close(true)
	}
	if err = errors.Join(err, g.Close()); err == nil {
		err = os.RemoveAll(filepath.Join(n.cfg.Dir, storeDir))
	}
	if err == nil {
		err = n.openStore()
	}
	if err != nil {
		n.disk.fatal(fmt.Errorf("delete the replica of the state: %w", err))
	}
}

// completeCopy puts a new replica into use if it has caught up.
func (n *Node) completeCopy() {
	if n.copyState() != copyFilling {
		return
	}
	n.swapping.Lock()
	defer n.swapping.Unlock()
	if n.copyState() != copyFilling || !n.st().Ready() || !n.current.Load().hasExecuted(n.roster.Load().Index) {
		return
	}
	err := os.Remove(filepath.Join(n.cfg.Dir, noReplicaFile))
	if err == nil {
		err = durable.SyncDir(n.cfg.Dir)
	}
	if err != nil {
		n.disk.fatal(fmt.Errorf("record that this node holds a replica of the state: %w", err))
		return
	}
	n.setCopy(copyHeld)
	n.cfg.Log.Info("this node holds a replica of the state")
}

// admitsRaft reports whether another node may speak Raft to this one. An empty store would vote for any candidate, also for a
// former voter with an outdated log, so only the leader may reach it.
func (r *replica) admitsRaft(conn net.Conn) bool {
	state := r.copyState()
	if state != copyFilling {
		return state == copyHeld
	}
	leader, _ := r.Leader()
	return leader != "" && checkPeer(conn, leader) == nil
}
