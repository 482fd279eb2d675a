package node

import (
	"context"

	"seikan/engine/foundation/release"
)

// rechecksUsers reports whether all nodes end the sessions and tokens of an external user who has lost access.
func (g *upgradeGate) rechecksUsers(ctx context.Context) (bool, error) {
	oldest, err := g.oldest(ctx)
	return err == nil && release.SingleSignOn.In(oldest.release), err
}
