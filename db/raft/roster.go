package raft

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"seikan/db"
	"seikan/engine/foundation/clock"
)

// MinReplicas is the number of members up to which each one holds a replica.
const MinReplicas = 5

// membersSchema is the migration that adds the table of members.
const membersSchema = 25

// roster is the committed membership, as a leader has published it. Nodes send and store its JSON form. It is never modified.
type roster struct {
	Term     uint64    `json:"term"`
	Index    uint64    `json:"index"` // the commit index, which orders rosters
	Schema   db.Schema `json:"schema"`
	Replicas []Member  `json:"replicas"` // Raft's configuration
	Recorded []Member  `json:"recorded"` // the table of members; empty while all members have always held a replica
}

// with returns the given replicas and all other members, by ID.
func (r *roster) with(replicas []Member) []Member {
	all := slices.Clone(replicas)
	for _, m := range r.Recorded {
		if !hasMember(replicas, m.ID) {
			all = append(all, m)
		}
	}
	slices.SortFunc(all, func(a, b Member) int { return cmp.Compare(a.ID, b.ID) })
	return all
}

// find returns the member with an ID.
func (r *roster) find(id string) (Member, bool) {
	if m, found := findMember(r.Replicas, id); found {
		return m, true
	}
	return findMember(r.Recorded, id)
}

func findMember(members []Member, id string) (Member, bool) {
	i := slices.IndexFunc(members, func(m Member) bool { return m.ID == id })
	if i < 0 {
		return Member{}, false
	}
	return members[i], true
}

func hasMember(members []Member, id string) bool {
	_, found := findMember(members, id)
	return found
}

// registry changes the membership on the leader, and publishes it.
type registry struct {
	exec      *executor
	changing  sync.Mutex    // held during a change, so that only committed configurations are published
	published atomic.Uint64 // the term in which the roster was published; 0: the roster is outdated
	watchers  *subscribers  // of the roster
}

// store also writes while other writes are refused: a new cluster waits for its members.
func (g *registry) store() db.Store { return &view{exec: g.exec, migrating: true} }

// change runs do with the current roster, and publishes the result.
func (g *registry) change(ctx context.Context, do func(*roster) error) error {
	g.changing.Lock()
	defer g.changing.Unlock()
	if err := g.publishIfOutdated(ctx); err != nil {
		return err
	}
	err := do(g.exec.roster.Load())
	g.published.Store(0)
	_ = g.publishIfOutdated(ctx) // keepPublished retries, or the next leader publishes
	return err
}

// refresh publishes the roster if it is outdated.
func (g *registry) refresh(ctx context.Context) error {
	g.changing.Lock()
	defer g.changing.Unlock()
	return g.publishIfOutdated(ctx)
}

// keepPublished repeats failed publications until ctx ends.
func (g *registry) keepPublished(ctx context.Context) {
	for clock.Sleep(ctx, time.Second) == nil {
		if g.exec.schema.schemaReady() {
			_ = g.refresh(ctx) // retried by the next round
		}
	}
}

func (g *registry) publishIfOutdated(ctx context.Context) (err error) {
	e := g.exec
	next := &roster{Term: e.inner().CurrentTerm()}
	if g.published.Load() == next.Term {
		return nil
	}
	if next.Schema, err = db.SchemaOf(ctx, g.store()); err != nil { // it also proves that the configuration is committed
		return err
	}
	if next.Schema.Version >= membersSchema {
		if next.Recorded, err = g.recorded(ctx); err != nil {
			return err
		}
	}
	if next.Replicas, err = configurationOf(e.st()); err != nil {
		return err
	}
	next.Index = e.inner().CommitIndex()
	if !e.IsLeader() || e.inner().CurrentTerm() != next.Term {
		return &NotLeaderError{}
	}
	e.advance(next)
	g.published.Store(next.Term)
	g.watchers.notify()
	return nil
}

func (g *registry) recorded(ctx context.Context) ([]Member, error) {
	rows, err := g.store().Query(db.Weak(ctx), db.S("SELECT node_id, addr FROM member ORDER BY node_id"))
	if err != nil {
		return nil, err
	}
	members := make([]Member, len(rows.Values))
	for i, row := range rows.Values {
		members[i] = Member{ID: fmt.Sprint(row[0]), Addr: fmt.Sprint(row[1]), NoReplica: true}
	}
	return members, nil
}

// record stores members in the state, and shuts out the programs that know only Raft's configuration. Call it within change.
func (g *registry) record(ctx context.Context, members []Member) error {
	const version = int64(membersSchema)
	statements := []db.Statement{db.S("UPDATE schema_version SET readable_from = ? WHERE version = ?", version, version)}
	for _, m := range members {
		statements = append(statements, db.S("INSERT OR REPLACE INTO member(node_id, addr) VALUES (?, ?)", m.ID, m.Addr))
	}
	if _, err := g.store().Write(ctx, statements...); err != nil {
		return fmt.Errorf("record the members: %w", err)
	}
	g.published.Store(0)
	return g.publishIfOutdated(ctx)
}

// admit adds a member whose program knows the given schema, or changes its address or vote. A new non-voter gets no replica
// if there are enough.
func (g *registry) admit(ctx context.Context, m Member, schema int) error {
	return g.change(ctx, func(now *roster) error {
		if err := g.exec.checkSchema(m, schema); err != nil {
			return err
		}
		known, found := now.find(m.ID)
		if known.NoReplica && m.Voter {
			m.Voter = false // it has lost its vote and its replica while it was away
		}
		mayLackReplica := !found && !m.Voter && schema >= membersSchema
		if known.NoReplica || (mayLackReplica && g.isFull(ctx, now)) {
			return g.record(ctx, append(slices.Clone(now.Replicas), m))
		}
		defer g.exec.writeNoop()
		return g.exec.setMember(m, now.Replicas)
	})
}

// isFull reports whether there are enough replicas, and all members can work with one that has none.
func (g *registry) isFull(ctx context.Context, now *roster) bool {
	if len(now.Replicas) < MinReplicas {
		return false
	}
	if len(now.Recorded) > 0 {
		return true
	}
	peers, err := g.exec.Replicas(ctx, time.Second)
	return err == nil && !slices.ContainsFunc(peers, func(p Peer) bool { return p.Schema < membersSchema })
}

// remove removes a node from the cluster that this node leads.
func (g *registry) remove(ctx context.Context, id string) error {
	return g.change(ctx, func(now *roster) error {
		if hasMember(now.Recorded, id) {
			if _, err := g.store().Write(ctx, db.S("DELETE FROM member WHERE node_id = ?", id)); err != nil {
				return err
			}
		}
		return g.exec.removeReplica(id)
	})
}

// AddReplica gives a replica to a member without one, which then catches up in the background. Only the leader can call it.
func (n *Node) AddReplica(ctx context.Context, id string) error {
	return n.registry.change(ctx, func(now *roster) error {
		m, _ := now.find(id)
		if !m.NoReplica {
			return fmt.Errorf("add a replica: %s is not a member without one", id)
		}
		info, err := n.nodeAt(ctx, m.Addr, id, time.Second)
		if err != nil {
			return fmt.Errorf("add a replica on %s: %w", m.Addr, err)
		}
		if info.copy != copyNone { // it would delete the new one, possibly after it has got a vote
			return fmt.Errorf("add a replica on %s: the node has not deleted its former one yet", m.Addr)
		}
		defer n.writeNoop()
		return n.setMember(m, now.Replicas)
	})
}

// DropReplica makes a non-voter delete its replica. The node stays a member. Only the leader can call it.
func (n *Node) DropReplica(ctx context.Context, id string) error {
	return n.registry.change(ctx, func(now *roster) error {
		if m, found := findMember(now.Replicas, id); !found || m.Voter {
			return fmt.Errorf("drop a replica: %s is not a non-voter with one", id)
		}
		if len(now.Recorded) == 0 {
			if err := n.checkUpgraded(ctx); err != nil {
				return err
			}
		}
		if err := n.registry.record(ctx, now.Replicas); err != nil {
			return err
		}
		return n.removeReplica(id)
	})
}

// checkUpgraded returns an error if an older program responds. One may have joined since the caller of DropReplica has checked.
func (n *Node) checkUpgraded(ctx context.Context) error {
	peers, err := n.Replicas(ctx, time.Second)
	for _, p := range peers {
		if p.Reachable && p.Schema < membersSchema {
			return fmt.Errorf("drop a replica: node %s runs an earlier release; upgrade it first", p.Addr)
		}
	}
	return err
}

// ForgetMembers removes the members without a replica from a state that was taken over from another cluster. Only the leader
// can call it.
func (n *Node) ForgetMembers(ctx context.Context) error {
	n.registry.published.Store(0) // the state may have been replaced
	return n.registry.change(ctx, func(now *roster) error {
		if len(now.Recorded) == 0 {
			return nil
		}
		_, err := n.registry.store().Write(ctx, db.S("DELETE FROM member"))
		return err
	})
}
