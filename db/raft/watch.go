package raft

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/rqlite/rqlite/v8/command/proto"

	"seikan/db"
	"seikan/engine/foundation/clock"
)

// Every node keeps one long poll open to each voter. A voter answers as soon as it knows another leader, and the leader also
// when the roster changes. A node without a replica thus learns of an election at once, whatever has happened to the old leader.

const (
	// watchSQL marks a query as a long poll. Older programs answer it with a syntax error.
	watchSQL = "WATCH"
	// watchHold is how long a node withholds an unchanged answer.
	watchHold = 3 * time.Second
	// watchTimeout is how long an answer is valid while the next one does not arrive.
	watchTimeout = watchHold + 2*time.Second
	watchRetry   = 500 * time.Millisecond
)

// sighting is what a node says about the leader.
type sighting struct {
	Term       uint64 `json:"term"`
	LeaderID   string `json:"leader_id"` // "": it knows none
	LeaderAddr string `json:"leader_addr"`
	Replica    bool   `json:"replica"` // the node itself can answer stale queries
}

type watchRequest struct {
	Cluster string    `json:"cluster"`
	Seen    *sighting `json:"seen"`  // the previous answer; nil: answer at once
	Index   uint64    `json:"index"` // of the caller's roster
}

type watchAnswer struct {
	Seen   sighting `json:"seen"`
	Roster *roster  `json:"roster,omitempty"` // only from the leader, and only if the caller's is older
}

// sightings are the valid answers of other nodes, by address.
type sightings struct {
	mu   sync.Mutex
	from map[string]sighting
}

// set stores an answer, and reports whether it differs from the previous one. The zero value withdraws it.
func (s *sightings) set(addr string, now sighting) (changed bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	changed = s.from[addr] != now
	s.from[addr] = now
	if now == (sighting{}) {
		delete(s.from, addr)
	}
	return changed
}

// leader returns the leader with the highest term that a replica names.
func (s *sightings) leader() (newest sighting) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, seen := range s.from {
		if seen.Replica && seen.LeaderID != "" && seen.Term > newest.Term {
			newest = seen
		}
	}
	return newest
}

// anyReplica returns the address of a replica that responds, or "".
func (s *sightings) anyReplica() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	for addr, seen := range s.from {
		if seen.Replica {
			return addr
		}
	}
	return ""
}

// answerWatch answers the long poll of another node.
func (n *Node) answerWatch(request string) ([]*proto.QueryRows, error) {
	var q watchRequest
	if err := json.Unmarshal([]byte(request), &q); err != nil {
		return nil, fmt.Errorf("read a request for the leader: %w", err)
	}
	if q.Cluster != "" && q.Cluster != n.cfg.ClusterID() { // the connection may be older than this node's cluster
		return nil, fmt.Errorf("this node is not in cluster %s", q.Cluster)
	}
	text, err := json.Marshal(n.awaitChange(q))
	value := &proto.Parameter{Value: &proto.Parameter_S{S: string(text)}}
	return []*proto.QueryRows{{Values: []*proto.Values{{Parameters: []*proto.Parameter{value}}}}}, err
}

func (n *Node) awaitChange(q watchRequest) watchAnswer {
	leaders, cancelLeaders := n.LeaderChanges()
	defer cancelLeaders()
	rosters, cancelRosters := n.registry.watchers.LeaderChanges()
	defer cancelRosters()
	held := time.After(watchHold)
	for {
		a := n.currentAnswer(q.Index)
		if q.Seen == nil || *q.Seen != a.Seen || a.Roster != nil {
			return a
		}
		select {
		case <-leaders:
		case <-rosters:
		case <-held:
			return a
		case <-n.ctx.Done():
			return watchAnswer{}
		}
	}
}

func (n *Node) currentAnswer(index uint64) (a watchAnswer) {
	a.Seen.Term = n.inner().CurrentTerm() // first, so that an old leader never gets a new term
	a.Seen.LeaderID, a.Seen.LeaderAddr = n.Leader()
	a.Seen.Replica = n.HasReplica() && n.inner().LastIndex() > 0
	if r := n.roster.Load(); n.IsLeader() && r.Term == a.Seen.Term && r.Index > index {
		a.Roster = r
	}
	return a
}

// poll sends one long poll.
func (n *Node) poll(ctx context.Context, addr string, seen *sighting) (watchAnswer, error) {
	request, err := json.Marshal(watchRequest{Cluster: n.cfg.ClusterID(), Seen: seen, Index: n.roster.Load().Index})
	if err != nil {
		return watchAnswer{}, err
	}
	var a watchAnswer
	err = n.call(ctx, func() error {
		all, _, err := n.watchClient.Query(queryRequest(db.S(watchSQL, string(request)), levelHere, 0), addr, nil, watchTimeout)
		if err != nil {
			return err
		}
		rows, err := rowsOf(all)
		if err != nil {
			return err
		}
		if len(rows.Values) != 1 || len(rows.Values[0]) != 1 {
			return errors.New("the answer does not name the leader")
		}
		return json.Unmarshal(fmt.Append(nil, rows.Values[0][0]), &a)
	})
	if err != nil {
		return watchAnswer{}, err
	}
	return a, nil
}

// watchNode polls the node at an address until ctx ends.
func (n *Node) watchNode(ctx context.Context, addr string) {
	defer n.hear(addr, sighting{})
	var seen *sighting
	for ctx.Err() == nil {
		a, err := n.poll(ctx, addr, seen)
		n.hear(addr, a.Seen)
		seen = &a.Seen
		if a.Roster != nil {
			err = n.applyRoster(a.Roster)
			n.signalChange()
		}
		if err != nil {
			seen = nil
			_ = clock.Sleep(ctx, watchRetry) // the loop checks ctx
		}
	}
}

func (n *Node) hear(addr string, seen sighting) {
	if n.heard.set(addr, seen) {
		n.signalChange()
	}
}

// watchVoters keeps a watchNode running for each address of watched.
func (n *Node) watchVoters() {
	running := map[string]context.CancelFunc{}
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		n.completeCopy()
		addrs := n.watched()
		for addr, cancel := range running {
			if !slices.Contains(addrs, addr) {
				cancel()
				delete(running, addr)
			}
		}
		for _, addr := range addrs {
			if running[addr] == nil {
				ctx, cancel := context.WithCancel(n.ctx)
				running[addr] = cancel
				n.wg.Go(func() { n.watchNode(ctx, addr) })
			}
		}
		select {
		case <-n.ctx.Done():
			return
		case <-n.rewatch:
		case <-tick.C:
		}
	}
}

// watched returns the addresses of the other voters, and of the leader, which this node may not know as a voter yet.
func (n *Node) watched() []string {
	if n.IsLeader() {
		return nil
	}
	addrs := []string{n.heard.leader().LeaderAddr}
	if hint := n.hint.Load(); hint != nil && addrs[0] == "" {
		addrs[0] = *hint
	}
	replicas, _ := n.replicas() // none while the node is closing
	for _, m := range replicas {
		if m.Voter && m.ID != n.id {
			addrs = append(addrs, m.Addr)
		}
	}
	return slices.DeleteFunc(addrs, func(addr string) bool { return addr == "" || addr == n.cfg.Advertise })
}

// askForLeader asks any member for the leader, and has that one watched.
func (n *Node) askForLeader(ctx context.Context, addr string) {
	a, err := n.poll(ctx, addr, nil)
	if err == nil && a.Seen.LeaderAddr != "" {
		n.hint.Store(&a.Seen.LeaderAddr)
		n.signalChange()
	}
}

// searchLeader asks a few members and listed nodes each second while no voter names a leader: all voters may have been
// replaced or have new addresses.
func (n *Node) searchLeader() {
	const asked = 3
	for clock.Sleep(n.ctx, time.Second) == nil {
		if id, _ := n.Leader(); id != "" || n.heard.leader().LeaderID != "" {
			continue
		}
		members, _ := n.Members() // none while the node is closing
		if len(members) == 0 {
			continue
		}
		var addrs []string
		for _, m := range members {
			addrs = append(addrs, m.Addr)
		}
		if n.cfg.KnownAddresses != nil {
			addrs = append(addrs, n.cfg.KnownAddresses(n.ctx)...)
		}
		for range asked {
			n.wg.Go(func() { n.askForLeader(n.ctx, addrs[rand.IntN(len(addrs))]) })
		}
	}
}

// Observe makes this empty node a client of the cluster whose replica is at addr. It works like a member without a replica,
// but the cluster does not know it. WaitReady tells when it has found the leader.
func (n *Node) Observe(addr string) {
	n.observer.Store(true)
	n.setCopy(copyNone)
	n.hint.Store(&addr)
	n.signalChange()
}
