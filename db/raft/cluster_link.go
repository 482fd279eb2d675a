package raft

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rqlite/rqlite/v8/cluster"
	"github.com/rqlite/rqlite/v8/command/proto"
)

// clusterLink is how this node and the others call each other.
type clusterLink struct {
	*replica
	*diskSpeed
	svc          *cluster.Service // answers the others
	infoMu       sync.Mutex       // held by publishInfo
	client       *cluster.Client
	clusterGate  atomic.Pointer[gate]
	readableFrom atomic.Int64 // the oldest schema whose programs support the store, as of the last time that this node led
}

func (l *clusterLink) ask(addr, id, advertise string, voter bool) error {
	return l.client.Join(&proto.JoinRequest{Id: id, Address: advertise, Voter: voter}, addr, nil, l.cfg.CallTimeout)
}

// call runs do, which does not support contexts, and returns early when ctx ends.
func (l *clusterLink) call(ctx context.Context, do func() error) error {
	done := make(chan error, 1)
	go func() { done <- do() }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	case <-l.ctx.Done():
		return ErrClosed
	}
}

// Nodes asks every member for its state and waits at most timeout.
func (l *clusterLink) Nodes(ctx context.Context, timeout time.Duration) ([]Peer, error) {
	members, err := l.Members()
	if err != nil {
		return nil, err
	}
	return l.askMembers(ctx, members, timeout), nil
}

// Replicas is Nodes for the members that hold a replica. Its cost does not grow with the cluster.
func (l *clusterLink) Replicas(ctx context.Context, timeout time.Duration) ([]Peer, error) {
	members, err := l.replicas()
	if err != nil {
		return nil, err
	}
	return l.askMembers(ctx, members, timeout), nil
}

// oldestSchema returns the oldest schema whose programs may be members.
func (l *clusterLink) oldestSchema() int {
	return max(int(l.readableFrom.Load()), l.roster.Load().Schema.ReadableFrom)
}

// checkSchema returns an error if the program of a node is too old for the state.
func (l *clusterLink) checkSchema(m Member, schema int) error {
	if oldest := l.oldestSchema(); schema < oldest {
		return fmt.Errorf("node %s at %s is too old for this cluster: it supports state schema %d, and %d or later is required. "+
			"Install the cluster's version on it", m.ID, m.Addr, schema, oldest)
	}
	return nil
}

func (l *clusterLink) askMembers(ctx context.Context, members []Member, timeout time.Duration) []Peer {
	leader, _ := l.Leader()
	peers := make([]Peer, len(members))
	var wg sync.WaitGroup
	for i, m := range members {
		peers[i] = Peer{Member: m, Leader: m.ID == leader}
		if m.ID == l.id {
			peers[i].Reachable = true
			peers[i].Filling = !m.NoReplica && !l.HasReplica()
			peers[i].CommitIndex, _ = l.st().CommitIndex()
			peers[i].Schema = len(l.cfg.Migrations)
			peers[i].DiskSync = time.Duration(l.sync.Load())
			continue
		}
		wg.Go(func() {
			a, err := l.nodeAt(ctx, m.Addr, m.ID, timeout)
			peers[i].Reachable = err == nil
			peers[i].CommitIndex = a.index
			peers[i].Schema = a.schema
			peers[i].DiskSync = a.sync
			peers[i].Filling = !m.NoReplica && a.copy != copyHeld
		})
	}
	wg.Wait()
	for i := range peers {
		peers[i].Compatible = peers[i].Schema >= l.oldestSchema()
	}
	return peers
}

// nodeAt asks the node at addr for its info. It fails if the node has a different ID than the given
// one; "" accepts any.
func (l *clusterLink) nodeAt(ctx context.Context, addr, id string, timeout time.Duration) (nodeInfo, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	got := make(chan nodeInfo, 1)
	err := l.call(ctx, func() error {
		meta, err := l.client.GetNodeMeta(addr, 1, timeout)
		if err != nil {
			return err
		}
		if id != "" && meta.Version != id {
			return fmt.Errorf("the node at %s has the ID %s, not %s", addr, meta.Version, id)
		}
		a := nodeInfo{id: meta.Version, index: meta.CommitIndex}
		a.parse(meta.Url)
		got <- a
		return nil
	})
	if err != nil {
		return nodeInfo{}, err
	}
	return <-got, nil
}

// infoText is what this node reports beside its ID and commit index. It is sent in the field in
// which rqlite sends the URL of its API, as "schema=7,process=1f…,sync=1ms", plus "voteless" for a
// worker.
func (l *clusterLink) infoText() string {
	text := fmt.Sprintf("schema=%d,process=%s,sync=%v", len(l.cfg.Migrations), l.process, time.Duration(l.sync.Load()))
	if l.cfg.NonVoter {
		text += ",voteless"
	}
	if state := l.copyState(); state != copyHeld {
		text += fmt.Sprintf(",copy=%d", state)
	}
	return text
}

// publishInfo makes this node report its current infoText.
func (l *clusterLink) publishInfo() {
	l.infoMu.Lock()
	defer l.infoMu.Unlock()
	l.svc.SetAPIAddr(l.infoText())
}

func (l *clusterLink) programs(ctx context.Context) ([]program, error) {
	const timeout = time.Second
	peers, err := l.Nodes(ctx, timeout)
	if err != nil {
		return nil, err
	}
	var out []program
	for _, p := range peers {
		if p.ID != l.id {
			out = append(out, program{p.Member, p.Schema})
		}
	}
	return out, nil
}
