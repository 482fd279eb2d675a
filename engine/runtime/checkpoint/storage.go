package checkpoint

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"seikan/storage"
)

// withResponseTimeout limits the wait for the storage. The context's cause says how long that was.
func withResponseTimeout(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, limit, fmt.Errorf("no response within %v", limit.Round(time.Millisecond)))
}

// withCause prefixes an error with the reason why ctx has ended, unless the error has that reason already.
func withCause(ctx context.Context, err error) error {
	if cause := context.Cause(ctx); cause != nil && !errors.Is(err, cause) {
		return fmt.Errorf("%w: %w", cause, err)
	}
	return err
}

// storageFailed reports whether an error is that of the storage, rather than that of a missing or damaged object.
func storageFailed(err error) bool {
	var failed *storage.Error
	return errors.As(err, &failed) && !errors.Is(err, storage.ErrNotExist)
}

// checksum returns the SHA-256 of data in hex.
func checksum(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}
