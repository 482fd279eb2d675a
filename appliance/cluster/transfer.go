package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"seikan/appliance/api"
	"seikan/appliance/cluster/member"
	"seikan/db/raft"
	"seikan/engine/foundation/clock"
)

// transferCandidate is a node that might become leader.
type transferCandidate struct {
	id, addr  string
	voter     bool
	reachable bool
	draining  bool
	mayVote   bool   // its role and version allow it
	index     uint64 // last index of its log
}

// farBehind is how many log entries a node may lack and still become leader. It must catch up first, and the
// cluster has no leader in the meantime.
const farBehind = 1000

// unfit returns why a node cannot take over from a leader with the given log index, or "".
func (h transferCandidate) unfit(index uint64) string {
	switch {
	case !h.voter:
		return "has no vote"
	case !h.reachable:
		return "does not answer"
	case h.draining:
		return "is drained"
	case h.index+farBehind < index:
		return fmt.Sprintf("is %d log entries behind", index-h.index)
	}
	return ""
}

// successor chooses the next leader: the wanted node or, if that is "", the one with the most recent log.
func successor(self, wanted string, all []transferCandidate) (string, error) {
	var index uint64
	for _, h := range all {
		if h.id == self {
			index = h.index
		}
	}
	best, why := transferCandidate{}, ""
	for _, h := range all {
		if (wanted != "" && h.id != wanted) || (wanted == "" && h.id == self) {
			continue
		}
		if reason := h.unfit(index); reason != "" {
			why += fmt.Sprintf("; node %s %s", h.addr, reason)
			continue
		}
		if best.id == "" || h.index > best.index {
			best = h
		}
	}
	if best.id == "" {
		return "", errors.New("no other node can lead" + why)
	}
	return best.id, nil
}

// nextVoter chooses the node that takes over the vote of the leader of two nodes, where only the leader votes. It returns ""
// if other nodes vote too, or if none can take over.
func nextVoter(self, wanted string, all []transferCandidate) string {
	var index uint64
	for _, h := range all {
		switch {
		case h.id == self:
			index = h.index
		case h.voter:
			return ""
		}
	}
	best := transferCandidate{}
	for _, h := range all {
		able := h.id != self && h.mayVote && (wanted == "" || h.id == wanted)
		h.voter = true
		if able && h.unfit(index) == "" && (best.id == "" || h.index > best.index) {
			best = h
		}
	}
	return best.id
}

// HandOver transfers leadership to the given node, or to the most suitable one. It does nothing if the given
// node is this one and may lead. It fails with db.ErrNotLeader unless this node leads.
func (q *Quorum) HandOver(ctx context.Context, to api.NodeRequest) (api.Empty, error) {
	if !q.Raft.IsLeader() { // the caller may not have heard of an election yet
		id, addr := q.Raft.Leader()
		return api.Empty{}, &raft.NotLeaderError{ID: id, Addr: addr}
	}
	peers, err := q.survey(ctx)
	if err != nil {
		return api.Empty{}, fmt.Errorf("list the nodes: %w", err)
	}
	roles := map[string]member.Role{}
	for _, m := range q.Gossip.Members() {
		roles[m.NodeID] = m.Role
	}
	all := make([]transferCandidate, len(peers))
	asking, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	var group errgroup.Group
	for i, p := range peers {
		all[i] = transferCandidate{
			id:        p.ID,
			addr:      p.Addr,
			voter:     p.Voter,
			reachable: p.Reachable,
			mayVote:   p.Compatible && !p.Filling && roles[p.ID].Votes(),
			index:     p.CommitIndex,
		}
		stepsDown := p.ID == q.Raft.ID() && p.ID != to.Node
		if !p.Reachable || p.NoReplica || stepsDown {
			continue
		}
		group.Go(func() error {
			var a api.About
			if err := api.MethodAbout.Call(asking, q.Peers.To(p.Addr), api.Empty{}, &a); err != nil {
				all[i].reachable = false
			}
			all[i].draining = a.Draining
			return nil
		})
	}
	_ = group.Wait() // the functions return no errors
	if id := nextVoter(q.Raft.ID(), to.Node, all); id != "" {
		return api.Empty{}, q.handOverVote(ctx, id)
	}
	id, err := successor(q.Raft.ID(), to.Node, all)
	if err != nil || id == q.Raft.ID() {
		return api.Empty{}, err
	}
	return api.Empty{}, q.stepDown(ctx, id, to.Node != "")
}

// handOverVote makes a node without a vote the leader, which then takes the vote of this node. Until it has done so, both
// are needed: this node must not stop before.
func (q *Quorum) handOverVote(ctx context.Context, id string) error {
	q.passing.Store(true)
	defer q.passing.Store(false)
	if err := q.Raft.SetVoter(ctx, id, true); err != nil {
		return fmt.Errorf("give node %s a vote: %w", id, err)
	}
	if err := q.stepDown(ctx, id, true); err != nil {
		return err
	}
	for {
		members, err := q.Raft.Members()
		if err == nil && !slices.ContainsFunc(members, func(m raft.Member) bool { return m.ID == q.Raft.ID() && m.Voter }) {
			q.Log.Info("handed over the vote", "to", id)
			return nil
		}
		if err := clock.Sleep(ctx, 20*time.Millisecond); err != nil {
			return fmt.Errorf("node %s leads, but has not taken over the vote yet: %w", id, err)
		}
	}
}

// stepDown transfers leadership to a node. only says that no other node will do.
func (q *Quorum) stepDown(ctx context.Context, id string, only bool) (err error) {
	for range transferTries {
		if err = q.Raft.Stepdown(id); err == nil {
			return nil
		}
		// A transfer that timed out may still have succeeded.
		for end := time.Now().Add(transferWithin); ctx.Err() == nil && time.Now().Before(end); _ = clock.Sleep(ctx, 20*time.Millisecond) {
			if leader, _ := q.Raft.Leader(); leader != "" && leader != q.Raft.ID() {
				if leader != id && only {
					return fmt.Errorf("leadership went to node %s instead: %w", leader, err)
				}
				return nil
			}
		}
	}
	return err
}

const (
	transferTries  = 2
	transferWithin = 2 * time.Second
)

// Yield hands leadership to another node as soon as one can take it, repeatedly while this node leads.
func (q *Quorum) Yield(ctx context.Context) {
	for clock.Sleep(ctx, yieldEvery) == nil {
		if _, err := q.HandOver(ctx, api.NodeRequest{}); err != nil {
			q.Log.Debug("the witness still leads", "error", err)
		}
	}
}

const yieldEvery = time.Second
