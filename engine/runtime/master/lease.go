package master

import (
	"context"
	"errors"
	"fmt"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/outage"
)

// renewEvery is how often leases are renewed, unless they are short.
const renewEvery = time.Second

// renewLeases runs beside the control loop, whose steps may take long. Only reports received before the epoch
// was read are confirmed: the unchanged epoch proves that no other master had started waiting for leases to
// expire by then. (Invariant 7)
func (w *workers) renewLeases(ctx context.Context) error {
	tick := time.NewTicker(min(renewEvery, w.cluster.Lease/8))
	defer tick.Stop()
	failing := outage.Log{To: w.cluster.Log, Tolerate: 1, What: "cannot renew leases: the state store does not respond"}
	for {
		heard := w.latestReports()
		epoch, err := w.jobs.Epoch(ctx)
		if !errors.Is(err, state.ErrDeposed) {
			failing.Note(ctx, err)
		}
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil:
		case epoch != w.epoch:
			return fmt.Errorf("%w: the epoch is %d, this master has %d", state.ErrDeposed, epoch, w.epoch)
		default:
			w.confirmReports(heard)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-w.admitted:
		case <-tick.C:
		}
	}
}

// latestReports returns the session and number of each node's newest report.
func (w *workers) latestReports() map[string][2]uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	out := make(map[string][2]uint64, len(w.nodes))
	for id, n := range w.nodes {
		out[id] = [2]uint64{n.session, n.seq}
	}
	return out
}

// confirmReports lets the sessions of these reports renew their leases.
func (w *workers) confirmReports(heard map[string][2]uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for id, n := range w.nodes {
		if h := heard[id]; h[0] == n.session && h[1] > n.confirmed && n.push != nil {
			n.confirmed = h[1]
			select {
			case n.push <- struct{}{}:
			default:
			}
		}
	}
}
