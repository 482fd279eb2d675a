package master

import (
	"maps"
	"time"
)

// replaceNodes puts the node that now has an address in the place of the one that had it before. A node gets a
// new ID when its disk was lost or the cluster was restored from a backup, but files on the host are still
// there, and a new process at the address proves that the old one has ended. The incarnation stays that of the
// old node, which counts as ended. A node that this master has heard from is replaced only once its lease has
// expired: any node heard since lately may still run tasks. (Invariant 7)
func replaceNodes(p Placement, nodes map[string]NodeSnapshot, lately time.Duration) (to Placement, any bool) {
	for task, at := range p {
		old, known := nodes[at.Node]
		if at.Addr == "" || known && (!old.Disconnected || old.Heard >= lately || old.Info.Addr != at.Addr) {
			continue
		}
		newest := lately
		for id, n := range nodes {
			if id == at.Node || n.Info.Addr != at.Addr || n.Info.Incarnation == at.Incarnation || n.Heard < newest {
				continue
			}
			if !any {
				to, any = maps.Clone(p), true
			}
			newest, at.Node = n.Heard, id
			to[task] = at
		}
	}
	return to, any
}
