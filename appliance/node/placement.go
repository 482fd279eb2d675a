package node

import (
	"maps"
	"sync"
	"sync/atomic"

	"seikan/appliance/cluster"
)

// placement is what the master needs to know about this node to place tasks: its tags, and whether it is
// draining.
type placement struct {
	*core
	peers  *cluster.Peers
	quorum *cluster.Quorum

	tags      syncedTags
	rebalance atomic.Bool // seatunnel.seikan.rebalance

	changingDrain sync.Mutex  // keeps drained equal to drainedFile
	drained       atomic.Bool // by an administrator
	stopping      atomic.Bool
	returning     atomic.Bool // see announceReturn
}

// syncedTags are the node's tags, which can be replaced over REST.
type syncedTags struct {
	mu   sync.Mutex
	tags map[string]string
}

func (t *syncedTags) get() map[string]string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return maps.Clone(t.tags)
}

func (t *syncedTags) set(tags map[string]string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.tags = maps.Clone(tags)
}
