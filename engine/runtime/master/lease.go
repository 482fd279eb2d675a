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
		case err != nil: // the epoch is unknown, so no lease is renewed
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

// reportID identifies a report of a node.
type reportID struct{ session, seq uint64 }

// latestReports returns the newest report of each node.
func (w *workers) latestReports() map[string]reportID {
	w.mu.Lock()
	defer w.mu.Unlock()
	latest := make(map[string]reportID, len(w.nodes))
	for id, n := range w.nodes {
		latest[id] = reportID{n.session, n.seq}
	}
	return latest
}

// confirmReports makes each session answer the given report, which renews its worker's lease.
func (w *workers) confirmReports(reports map[string]reportID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for id, n := range w.nodes {
		report := reports[id]
		if report.session == n.session && report.seq > n.confirmed && n.push != nil {
			n.confirmed = report.seq
			signal(n.push)
		}
	}
}
