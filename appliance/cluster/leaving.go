package cluster

import (
	"context"
	"errors"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/cluster/member"
	"seikan/engine/foundation/clock"
)

// A node that leaves says so by gossip. The leader gives its vote to a spare, by the same steps as for a lost voter, and the node
// waits for that before it stops.

// SetLeaving tells the other nodes whether this one is member.Member.Leaving. It does not wait for them.
func (g *Gossip) SetLeaving(leaving bool) {
	g.leavingMu.Lock()
	defer g.leavingMu.Unlock()
	g.leaving = leaving
	g.announceLeaving()
}

// announceLeaving requires g.leavingMu.
func (g *Gossip) announceLeaving() {
	list := g.List()
	if list == nil || list.Self().Leaving == g.leaving {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), 0)
	defer cancel()
	_ = list.UpdateMeta(ctx, func(m *member.Member) { m.Leaving = g.leaving }) // the others get it after the timeout, too
}

// departureWatch ends the leader's pause when a node announces that it leaves.
type departureWatch struct {
	gossip *Gossip
	events <-chan member.Event // nil until gossip has started
}

// sleep must get the same ctx in each call.
func (w *departureWatch) sleep(ctx context.Context, pause time.Duration) error {
	if list := w.gossip.List(); w.events == nil && list != nil {
		w.events = list.Events(ctx)
	}
	over := time.After(pause)
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-over:
			return nil
		case e, open := <-w.events:
			if !open {
				return clock.Sleep(ctx, pause)
			}
			if e.Member.Leaving {
				return nil
			}
		}
	}
}

// leaderlessPatience is how long a node that leaves waits for an election.
const leaderlessPatience = 3 * time.Second

// GiveUpVote waits until this node, which has called SetLeaving, no longer votes. It returns nil at once if no other node can take
// the vote.
func (q *Quorum) GiveUpVote(ctx context.Context) error {
	sawLeader := time.Now()
	for q.LosesVote() {
		switch leader, _ := q.Raft.Leader(); {
		case leader == q.Raft.ID():
			_, _ = q.HandOver(ctx, api.NodeRequest{}) // it fails until a voter that stays has been promoted
			sawLeader = time.Now()
		case leader != "":
			sawLeader = time.Now()
		case time.Since(sawLeader) > leaderlessPatience:
			return errors.New("the cluster has no master")
		}
		if err := clock.Sleep(ctx, 50*time.Millisecond); err != nil {
			return err
		}
	}
	return nil
}

// LosesVote reports whether this node leaves, and another one can take its vote, by what gossip knows.
func (q *Quorum) LosesVote() bool {
	online := map[string]member.Member{}
	for _, m := range q.Gossip.Members() {
		online[m.NodeID] = m
	}
	members, _ := q.Raft.Members() // none while the store closes
	var nodes []member.Node
	for _, m := range members {
		n := member.Node{ID: m.ID, Role: member.Hybrid, Voter: m.Voter}
		if known, isOnline := online[m.ID]; isOnline {
			n.Role = known.Role
			n.Leaving = known.Leaving
			n.Alive = true
		}
		nodes = append(nodes, n)
	}
	return member.LosesVote(nodes, q.Raft.ID(), q.Config.BackupCount)
}
