package node

import (
	"context"
	"fmt"
	"time"

	"seikan/appliance/cluster"
	"seikan/engine/foundation/release"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
)

// askGateWithin is how long sealing waits to learn the releases of the nodes.
const askGateWithin = 10 * time.Second

// sealWith returns the function that encrypts the secrets of a job, as far as all nodes can open them. The master's scrub seals the
// rest after the upgrade.
func (g *upgradeGate) sealWith(keys *cluster.Keyring) func(*conf.Node) (*conf.Node, error) {
	return func(root *conf.Node) (*conf.Node, error) {
		root, err := keys.Seal(root)
		if err != nil || keys.Sealer.Load() == nil { // without a key, Seal accepts only a job that has no secrets
			return root, err
		}
		sealer, err := keys.Current()
		if err != nil {
			return nil, err
		}
		whole, found := sealer.SealRest(root, plugin.Sensitive)
		if !found {
			return root, nil
		}
		ctx, cancel := context.WithTimeout(context.Background(), askGateWithin)
		defer cancel()
		upgraded, err := g.has(ctx, release.SealedOriginals)
		if err != nil {
			return nil, fmt.Errorf("find the releases of the nodes: %w", err)
		}
		if !upgraded {
			return root, nil
		}
		return whole, nil
	}
}
