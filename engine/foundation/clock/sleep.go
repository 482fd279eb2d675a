// Package clock provides a Sleep that ends with its context and counts as idle time for the context's Observer.
// A source must not use it to wait for a failed server, which is not idleness; package retry does that.
package clock

import (
	"context"
	"time"
)

// Sleep waits for d, or until ctx ends: then it returns the error of ctx.
func Sleep(ctx context.Context, d time.Duration) error {
	if d <= 0 {
		return ctx.Err()
	}
	defer Idle(ctx)()
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-t.C:
		return nil
	}
}
