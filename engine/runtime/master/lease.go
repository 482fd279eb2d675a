package master

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/outage"
	"seikan/engine/runtime/rpc"
)

// Renew implements rpc.Handler. It grants a lease once a quorum has confirmed this leadership after the renewal arrived: no other
// master had started to wait for leases to expire by then. (Invariant 7)
func (c *Cluster) Renew(ctx context.Context, r *rpc.Renewal) (*rpc.Grant, error) {
	l := c.current()
	if l == nil {
		return nil, notMasterStatus()
	}
	select {
	case <-l.leases.renew(NodeInstance{r.Node, r.Incarnation}, l.now()):
		return &rpc.Grant{Epoch: l.epoch, Lease: c.Lease.Milliseconds()}, nil
	case <-l.ended:
		return nil, notMasterStatus()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// leases are the renewals that have arrived. They have their own lock, so that a renewal waits for nothing that grows with the jobs.
type leases struct {
	mu      sync.Mutex
	renewed map[NodeInstance]time.Duration
	round   chan struct{} // closed by the next confirmation that has yet to begin
	wanted  chan struct{} // signals that a renewal waits for round
}

func newLeases() *leases {
	return &leases{renewed: map[NodeInstance]time.Duration{}, round: make(chan struct{}), wanted: make(chan struct{}, 1)}
}

// renew notes the arrival of a renewal, and returns a channel that is closed when the renewal may be granted.
func (l *leases) renew(instance NodeInstance, now time.Duration) <-chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.renewed[instance] = max(l.renewed[instance], now)
	signal(l.wanted)
	return l.round
}

// all returns when each process last renewed its lease.
func (l *leases) all() map[NodeInstance]time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.renewed)
}

// forget drops a process that has ended.
func (l *leases) forget(instance NodeInstance) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.renewed, instance)
}

// beginRound returns the channel of the renewals so far. Later ones wait for the next round.
func (l *leases) beginRound() chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	round := l.round
	l.round = make(chan struct{})
	return round
}

// roundEvery is the shortest time between two confirmations, however many workers there are.
const roundEvery = 100 * time.Millisecond

// grantLeases confirms the leadership for the renewals that wait, until ctx ends or another node leads.
func (t *term) grantLeases(ctx context.Context, confirm func(context.Context) error) error {
	failing := outage.Log{To: t.cluster.Log, Tolerate: 10, What: "cannot renew leases: no majority of the voters responds"}
	var round chan struct{} // that waits for a confirmation
	for more := true; more; more = clock.Sleep(ctx, min(roundEvery, t.cluster.Lease/32)) == nil {
		if round == nil {
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-t.leases.wanted:
			}
			round = t.leases.beginRound()
		}
		limited, cancel := context.WithTimeout(ctx, t.cluster.Lease/8)
		err := confirm(limited)
		cancel()
		if errors.Is(err, db.ErrNotLeader) {
			return fmt.Errorf("%w: %w", state.ErrDeposed, err)
		}
		failing.Note(ctx, err)
		if err == nil {
			close(round)
			round = nil
		}
	}
	return ctx.Err()
}

// heard returns from when a worker's lease counts, given the arrival of its newest renewal and of its newest report. Its tasks
// pause without answers to reports, so renewals alone do not keep the worker from being lost.
func heard(renewed, reported, lease time.Duration) time.Duration {
	return min(renewed, reported+rpc.AnswerWithin(lease))
}
