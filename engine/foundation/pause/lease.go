package pause

import (
	"context"
	"time"
)

// Lease returns how much longer the tasks of a node may have effects without a renewal. It is for work that continues while the node
// is frozen, such as that of a child process.
type Lease func() time.Duration

type leaseKey struct{}

// WithLease returns the context of a task that runs under a lease.
func WithLease(ctx context.Context, l Lease) context.Context {
	return context.WithValue(ctx, leaseKey{}, l)
}

// LeaseOf returns the lease of a task's context, or nil if the task needs none.
func LeaseOf(ctx context.Context) Lease {
	l, _ := ctx.Value(leaseKey{}).(Lease)
	return l
}
