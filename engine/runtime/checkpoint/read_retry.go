package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"seikan/engine/foundation/retry"
	"seikan/storage"
	"seikan/storage/open"
)

const (
	// unreadableAfter is how long reading is retried when a working storage does not return some manifests.
	unreadableAfter = time.Minute
	// minReadTries is how often reading each of them is tried at least.
	minReadTries = 4
)

// manifestReader reads manifests that the storage may refuse to return although it works: one file with the
// wrong owner must not block a whole cluster forever. After unreadableAfter, counted for all manifests
// together, such a manifest counts as damaged. While the storage itself fails, none does.
type manifestReader struct {
	blobs storage.Store
	log   *slog.Logger
	until time.Time // zero until the first failure
}

func (n *manifestReader) read(ctx context.Context, name string, do func() error) error {
	policy := retry.Policy{Pause: func(failures int) time.Duration {
		return min(time.Duration(failures)*100*time.Millisecond, 5*time.Second)
	}}
	try := 0
	return policy.While(ctx, func() (bool, error) {
		try++
		err := do()
		var failed *storage.Error
		if !errors.As(err, &failed) || errors.Is(err, storage.ErrNotExist) {
			return false, err
		}
		if _, down := open.Probe(ctx, n.blobs); down != nil {
			return false, err
		}
		if n.until.IsZero() {
			n.until = time.Now().Add(unreadableAfter)
		}
		if try == 1 {
			n.log.Warn("cannot read a manifest or its state blobs although the storage works; if this persists, an older checkpoint is restored: check the permissions of these files", "manifest", name, "until", n.until, "error", err)
		}
		if try >= minReadTries && time.Now().After(n.until) {
			return false, fmt.Errorf("%w: the storage works but does not return it: %v", ErrDamaged, err) // not wrapped: it is no longer an error of the storage
		}
		return true, err
	})
}
