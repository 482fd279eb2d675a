package cluster

import (
	"context"
	"slices"
	"sync"

	"seikan/appliance/cluster/member"
	"seikan/db/raft"
)

// Gossip maintains the list of nodes that are online.
type Gossip struct {
	*Env
	Network *Network

	listMu sync.Mutex
	list   *member.List

	leavingMu sync.Mutex
	leaving   bool // see SetLeaving
}

// unmet returns the addresses of nodes that gossip does not know: members of the cluster, and listed nodes that
// responded at startup. After a network partition the two halves do not find each other by themselves.
func (g *Gossip) unmet(here []member.Member, others []member.Answer) []string {
	members, _ := g.Raft.Members() // none while the store closes
	if !g.Raft.HasReplica() {      // the replicas look for the others
		members = slices.DeleteFunc(members, func(m raft.Member) bool { return m.NoReplica })
		others = nil
	}
	return unmet(g.Raft.ID(), here, members, others)
}

// unmet compares members by ID, but nodes that responded at startup also by address: they may not have had an
// ID at that time, or got a new one with a new disk.
func unmet(self string, here []member.Member, members []raft.Member, others []member.Answer) (addrs []string) {
	met, at := map[string]bool{self: true}, map[string]bool{}
	for _, m := range here {
		met[m.NodeID], at[m.RaftAddr] = true, true
	}
	for _, m := range members {
		if !met[m.ID] {
			met[m.ID], at[m.Addr] = true, true
			addrs = append(addrs, m.Addr)
		}
	}
	for _, o := range others {
		if !met[o.NodeID] && !at[o.Addr] {
			addrs = append(addrs, o.Addr)
		}
	}
	return addrs
}

// compare warns about nodes whose backup-count differs from this node's. Only the master's value has an effect.
func (g *Gossip) compare(ctx context.Context, list *member.List) {
	warned := map[string]int{}
	for e := range list.Events(ctx) {
		other := e.Member.BackupCount
		if e.Kind == member.Left || e.Kind == member.Failed || other == nil {
			continue
		}
		if before, ok := warned[e.Member.NodeID]; *other == g.Config.BackupCount || (ok && before == *other) {
			continue
		}
		warned[e.Member.NodeID] = *other
		g.Log.Warn("backup-count differs between nodes, and only the master's counts: set the same value in seatunnel.yaml on every node",
			"here", g.Config.BackupCount, "there", *other, "node", e.Member.RaftAddr)
	}
}
