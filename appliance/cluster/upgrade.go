package cluster

import (
	"context"
	"fmt"
	"sync"
	"time"

	"seikan/appliance/mux"
	"seikan/engine/foundation/release"
)

// askListedWithin is how long a silent node delays the first start with a release.
const askListedWithin = time.Second

// CheckReleases returns an error if a listed member answers that is too old to share a cluster with this node. Call it
// before OpenStore, so that the former program can still be put back.
//
// A member that has run this release before asks nobody. Otherwise an old node that has returned, and that the port rejects
// anyway, would keep all others from restarting.
func (n *Network) CheckReleases(ctx context.Context) error {
	if n.Disk.upgraded() {
		return nil
	}
	own := n.Disk.ClusterID()
	for _, other := range n.askListed(ctx) {
		foreign := own != "" && other.ClusterID != own
		if other.Expired() && !foreign {
			return fmt.Errorf("the member at %[1]s runs %[2]s, but release %[3]s shares a cluster only with %[4]s and later: "+
				"upgrade all nodes to %[4]s first, or stop all nodes and then start them with %[3]s; this node's state is unchanged",
				other.Addr, other.Version, release.Current, release.Previous)
		}
	}
	if err := ctx.Err(); err != nil { // nobody could answer
		return err
	}
	return n.Disk.noteUpgrade()
}

// askListed returns the identities of the other listed nodes. Those of nodes that do not answer are empty.
func (n *Network) askListed(ctx context.Context) []mux.Identity {
	addrs := n.listedAt(ctx)
	ctx, cancel := context.WithTimeout(ctx, askListedWithin)
	defer cancel()
	answers := make([]mux.Identity, len(addrs))
	var asking sync.WaitGroup
	for i, addr := range addrs {
		if addr == n.Advertised() {
			continue
		}
		asking.Go(func() {
			answers[i], _ = n.Port.Ask(ctx, addr, "") // Formation reports the nodes that reject this one
		})
	}
	asking.Wait()
	return answers
}
