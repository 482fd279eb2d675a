package raft

import (
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"seikan/engine/foundation/retry"
)

// rejoiner brings this node back into its cluster.
type rejoiner struct {
	*membership
	*subscribers
	addresses *voterAddresses
	outage    *outage
	rejoining atomic.Bool
}

// Rejoining reports whether the node was in a cluster and has not joined it again yet, because it
// lost its state or has a new address.
func (j *rejoiner) Rejoining() bool { return j.rejoining.Load() }

// Empty reports whether the node is in no cluster and not about to rejoin one.
func (j *rejoiner) Empty() (bool, error) {
	members, err := j.Members()
	return err == nil && len(members) == 0 && !j.rejoining.Load(), err
}

// rejoin brings a node back into its cluster that lost its state or has a new address, with the
// vote it had before. It retries until it succeeds. Until then the node does not vote, unless there
// is no leader and a majority accepts its new address.
func (j *rejoiner) rejoin(members []Member) {
	_, voter := previousVote(members, j.id, j.cfg.Advertise)
	voter = voter && !j.cfg.NonVoter
	changes, cancel := j.LeaderChanges()
	defer cancel()
	policy := retry.Policy{
		First: 100 * time.Millisecond,
		Max:   5 * time.Second,
		Wake:  changes,
		OnRetry: func(err error, pause time.Duration) {
			j.cfg.Log.Warn("cannot rejoin the cluster yet", "error", err, "retry_in", pause)
		},
	}
	if policy.Do(j.ctx, func() error { return j.tryRejoin(members, voter) }) != nil {
		return // the node is closing
	}
	j.rejoining.Store(false)
	j.cfg.Log.Warn("rejoined the cluster", "id", j.id, "addr", j.cfg.Advertise, "voter", voter)
}

// tryRejoin asks the leader to accept this node again. Electing a leader may need this node's vote.
func (j *rejoiner) tryRejoin(members []Member, voter bool) error {
	responding := j.addresses.probeMembers(j.ctx, members)
	gate := j.raftGate.Load()
	if err := duplicateID(j.id, j.process, responding); err != nil {
		gate.block()
		return err
	}
	var others []string
	for _, p := range responding {
		known := func(m Member) bool { return m.ID == p.id || m.Addr == p.addr } // the member list may name nodes outside the cluster
		switch {
		case p.id != j.id && slices.ContainsFunc(members, known):
			others = append(others, p.addr)
		case slices.Contains(members, Member{ID: j.id, Addr: p.addr, Voter: true}), slices.Contains(members, Member{ID: j.id, Addr: p.addr}):
			gate.unblock() // another name of the old address: the others still reach it
		}
	}
	if len(others) == 0 {
		return errors.New("no other node responds, neither at the addresses that the cluster knows nor at those of the member list")
	}
	err := j.Join(j.ctx, others, voter && j.HasReplica())
	if err == nil {
		return nil
	}
	counted, refused := j.addresses.isAccepted(responding, members)
	switch {
	case refused != nil:
		gate.block()
	case counted:
		gate.unblock()
	}
	return errors.Join(err, refused)
}

// previousVote returns the addresses of the other members and whether this node had a vote. A node
// that lost its state has a new ID and is recognized by its address.
func previousVote(members []Member, id, addr string) (others []string, voter bool) {
	known := false
	for _, m := range members {
		switch {
		case m.ID == id:
			known, voter = true, m.Voter
		case m.Addr != addr:
			others = append(others, m.Addr)
		case !known:
			voter = m.Voter
		}
	}
	return others, voter
}

// watchMembership acts when this node has had no leader for a while. It adapts the election
// timeout, as the disks may have become slow, and asks to rejoin: a voter that was removed while it
// was offline is not told.
func (j *rejoiner) watchMembership() {
	const checkInterval, idleInterval = time.Second, 5 * time.Second // idle is used while there is a leader
	changes, cancel := j.LeaderChanges()
	defer cancel()
	var since time.Time
	for interval := checkInterval; ; {
		select {
		case <-j.ctx.Done():
			return
		case <-changes:
		case <-time.After(interval):
		}
		interval = checkInterval
		members, err := j.replicas()
		if id, _ := j.Leader(); err != nil || id != "" || len(members) == 0 || j.rejoining.Load() || j.observer.Load() {
			since = time.Time{}
			if id != "" {
				j.outage.reported = ""
				interval = idleInterval
			}
			continue
		}
		if since.IsZero() {
			since = time.Now()
		}
		if election := j.inner().ReloadableConfig().ElectionTimeout; time.Since(since) < max(3*time.Second, j.cfg.maxElectionTime(election)) {
			continue
		}
		since = time.Time{}
		j.outage.adaptElectionTimeout()
		if seen := j.heard.leader(); seen.LeaderID != "" { // it may be none of the replicas that this node knows
			members = append([]Member{{ID: seen.LeaderID, Addr: seen.LeaderAddr}}, members...)
		}
		for _, m := range members {
			if m.ID == j.id || j.ctx.Err() != nil {
				continue
			}
			if err := j.call(j.ctx, func() error { return j.ask(m.Addr, rejoinPrefix+j.id, j.cfg.Advertise, false) }); err == nil {
				break
			}
		}
	}
}
