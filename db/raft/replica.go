package raft

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	hraft "github.com/hashicorp/raft"
	"github.com/rqlite/rqlite/v8/command/proto"
	"github.com/rqlite/rqlite/v8/store"
)

// replica is this node's copy of the store, and its view of the Raft group that replicates it.
type replica struct {
	cfg     Config
	id      string
	process string // random, new for each Open
	opened  time.Time
	ctx     context.Context // ends when the node closes

	current  atomic.Pointer[openedStore] // replaced when the node loses its replica
	copy     atomic.Int32                // a copyState
	roster   atomic.Pointer[roster]      // the newest one that this node knows
	heard    sightings
	lastLed  atomic.Pointer[time.Time] // when this node last had a leader, to within a second
	observer atomic.Bool               // see Node.Observe
}

// openedStore is rqlite's store and the raft inside it.
type openedStore struct {
	st    *store.Store
	inner *hraft.Raft
	logs  hraft.LogStore
}

func (r *replica) st() *store.Store { return r.current.Load().st }

func (r *replica) inner() *hraft.Raft { return r.current.Load().inner }

// advance replaces the roster, unless the present one is newer.
func (r *replica) advance(next *roster) {
	for {
		now := r.roster.Load()
		if now.Index > next.Index || r.roster.CompareAndSwap(now, next) {
			return
		}
	}
}

// ID is the node's ID. It is stored in its directory and changes only when damaged state is
// discarded.
func (r *replica) ID() string { return r.id }

// Addr is the advertised address.
func (r *replica) Addr() string { return r.cfg.Advertise }

// Leader returns the leader that this node knows, "" if none.
func (r *replica) Leader() (id, addr string) {
	addr, id = r.st().LeaderWithID()
	if r.HasReplica() { // checked afterwards, since the store may be replaced meanwhile
		return id, addr
	}
	if self, _ := r.roster.Load().find(r.id); self.Addr != r.cfg.Advertise && !r.observer.Load() {
		return "", "" // it was removed or has moved, and must join again
	}
	seen := r.heard.leader()
	return seen.LeaderID, seen.LeaderAddr
}

// IsLeader reports whether this node considers itself the leader. Only a Done write or a
// linearizable query proves it.
func (r *replica) IsLeader() bool { return r.st().IsLeader() }

// Members returns all members that this node knows, by ID, or none before it joins a cluster. It asks no other node.
func (r *replica) Members() ([]Member, error) {
	replicas, err := r.replicas()
	if len(replicas) == 0 {
		return nil, err
	}
	return r.roster.Load().with(replicas), nil
}

// replicas returns the members that hold a replica. The caller must not modify them.
func (r *replica) replicas() ([]Member, error) {
	members, err := configurationOf(r.st())
	if r.HasReplica() { // checked afterwards, since the store may be replaced meanwhile
		return members, err
	}
	return r.roster.Load().Replicas, nil
}

// configurationOf returns the members in Raft's latest configuration, by ID.
func configurationOf(st *store.Store) ([]Member, error) {
	servers, err := st.Nodes()
	if err != nil {
		return nil, fmt.Errorf("list the members of the cluster: %w", kindOf(err))
	}
	out := make([]Member, len(servers))
	for i, s := range servers {
		out[i] = Member{ID: s.ID, Addr: s.Addr, Voter: s.Suffrage == "Voter"}
	}
	return out, nil
}

// otherVoters counts the other voters.
func (r *replica) otherVoters() (count int) {
	members, _ := r.replicas()
	for _, m := range members {
		if m.Voter && m.ID != r.id {
			count++
		}
	}
	return count
}

// hasMoved reports whether the cluster knows this node at another address: its address has changed,
// or its directory is a copy of another node's.
func (r *replica) hasMoved(members []Member) bool {
	return slices.ContainsFunc(members, func(m Member) bool { return m.ID == r.id && m.Addr != r.cfg.Advertise })
}

// leaderless is how long this node has had no leader.
func (r *replica) leaderless() time.Duration {
	if id, _ := r.Leader(); id != "" {
		return 0
	}
	last := r.inner().LastContact()
	if led := r.lastLed.Load(); led != nil && !r.HasReplica() {
		last = *led
	}
	if last.Before(r.opened) {
		last = r.opened
	}
	return time.Since(last)
}

// explain turns an error of rqlite into one of this package.
func (r *replica) explain(err error) error {
	err = kindOf(err)
	var known *NotLeaderError
	if errors.Is(err, ErrNotLeader) && !errors.As(err, &known) {
		id, addr := r.Leader()
		if id == r.ID() { // this node lost or gained leadership during the call
			id, addr = "", ""
		}
		return &NotLeaderError{ID: id, Addr: addr}
	}
	return err
}

// setMember adds a member, or changes its address or vote in place. (rqlite would remove it and add
// it again.)
func (r *replica) setMember(m Member, now []Member) error {
	id, addr := hraft.ServerID(m.ID), hraft.ServerAddress(m.Addr)
	if m.Voter {
		return r.inner().AddVoter(id, addr, 0, r.cfg.CallTimeout).Error()
	}
	if slices.ContainsFunc(now, func(old Member) bool { return old.ID == m.ID && old.Voter }) {
		if err := r.inner().DemoteVoter(id, 0, r.cfg.CallTimeout).Error(); err != nil {
			return err
		}
	}
	return r.inner().AddNonvoter(id, addr, 0, r.cfg.CallTimeout).Error()
}

// removeReplica removes a node from the configuration of the Raft group that this node leads.
func (r *replica) removeReplica(id string) error {
	err := r.st().Remove(&proto.RemoveNodeRequest{Id: id})
	r.writeNoop()
	return err
}

// writeNoop writes an empty command after a membership change, so that no linearizable query has to
// wait for one.
func (r *replica) writeNoop() {
	if f, err := r.st().Noop("members"); err == nil {
		_ = f.Error() // without it, queries are only slower
	}
}

// Ping returns when Raft has responded: on the leader, an empty entry went through the log and the
// database; on other nodes, the main loop answered. It may block forever, which is how a stuck node
// is detected.
func (r *replica) Ping() {
	if !r.HasReplica() {
		return
	}
	if r.IsLeader() {
		if f, err := r.st().Noop("pulse"); err == nil {
			_ = f.Error() // losing leadership meanwhile is a response, too
			return
		}
	}
	_ = r.st().VerifyLeader() // "not the leader" is a response, too
}

// DirSize is the size of the node's directory in bytes. It changes while a snapshot is installed or
// a long write runs, during which Ping does not return.
func (r *replica) DirSize() (sum int64) {
	_ = filepath.WalkDir(r.cfg.Dir, func(_ string, d fs.DirEntry, err error) error {
		if err != nil {
			return nil // just deleted
		}
		if info, err := d.Info(); err == nil {
			sum += info.Size()
		}
		return nil
	})
	return sum
}

// Snapshot takes a snapshot now, which truncates the log.
func (r *replica) Snapshot() error {
	if err := r.st().Snapshot(0); err != nil && !errors.Is(err, store.ErrNothingNewToSnapshot) {
		return fmt.Errorf("snapshot the state store: %w", kindOf(err))
	}
	return nil
}

// load replaces the database of the only node. It is stored as a snapshot and not in the log, which
// would keep all of it in memory.
func (r *replica) load(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	if _, err := r.st().ReadFrom(f); err != nil {
		return kindOf(err)
	}
	return nil
}
