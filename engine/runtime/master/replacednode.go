package master

import (
	"maps"
	"time"
)

// replaceNodes returns a copy of a placement in which the node that now has an address takes the place of the node that
// had it before, and whether there is such a node. A node gets a new ID when its disk was lost or the cluster was
// restored from a backup. The files on the host are still there, and a new process at the address proves that the old
// one has ended. The incarnation stays that of the old node, which counts as ended.
//
// leaseStart is one lease ago. A node that has reported since then may still run tasks, and is not replaced.
// (Invariant 7)
func replaceNodes(p Placement, nodes map[string]NodeSnapshot, leaseStart time.Duration) (to Placement, replaced bool) {
	for task, at := range p {
		if at.Addr == "" {
			continue
		}
		old, known := nodes[at.Node]
		expiredHere := old.Disconnected && old.Heard < leaseStart && old.Info.Addr == at.Addr
		if known && !expiredHere {
			continue
		}
		newest := leaseStart
		for id, n := range nodes {
			isSuccessor := id != at.Node && n.Info.Addr == at.Addr && n.Info.Incarnation != at.Incarnation
			if !isSuccessor || n.Heard < newest {
				continue
			}
			if !replaced {
				to = maps.Clone(p)
				replaced = true
			}
			newest = n.Heard
			at.Node = id
			to[task] = at
		}
	}
	return to, replaced
}
