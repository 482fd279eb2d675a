package reporting

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/outage"
	"seikan/engine/foundation/report"
)

const (
	// storeReportEvery is how long new counts wait to be stored, because the state store is not meant for metrics.
	storeReportEvery = 30 * time.Second
	// firstReportAfter spares a short batch job any report but its last.
	firstReportAfter = time.Second
	// storeReportWithin limits how long the state store may take, and reportGrace how long after the attempt was stopped.
	storeReportWithin = time.Minute
	reportGrace       = 2 * time.Second
)

// StoreReports stores the report until ctx ends: at the start, after the first checkpoint and after one with other differences, and at
// intervals.
func (a *Account) StoreReports(ctx context.Context) {
	if a.cfg.StoreReport == nil {
		return
	}
	if !a.cfg.Plan.Env.Streaming {
		select {
		case <-ctx.Done():
		case <-time.After(firstReportAfter):
		}
	}
	failing := outage.Log{To: a.cfg.Log, Tolerate: 1, What: "cannot store the report of the run; retrying"}
	ticker := time.NewTicker(storeReportEvery)
	defer ticker.Stop()
	for first := true; ctx.Err() == nil; first = false {
		a.cfg.Leftovers.ReviewLeftovers(ctx)
		r := a.Report()
		err := a.storeReport(ctx, r)
		failing.Note(ctx, err)
		a.awaitNewReport(ctx, ticker.C, r.All(), first || err != nil)
	}
}

// awaitNewReport returns at a tick, or after a checkpoint with other differences than the stored ones. If the stored
// report is provisional, any checkpoint will do.
func (a *Account) awaitNewReport(ctx context.Context, tick <-chan time.Time, stored []report.Difference, provisional bool) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick:
			return
		case <-a.checkpointed:
			a.cfg.Leftovers.ReviewLeftovers(ctx)
			counters, _ := a.totals()
			if provisional || !slices.EqualFunc(stored, a.reportedDifferences(counters), report.Difference.Repeats) {
				return
			}
		}
	}
}

// StoreLastReport stores the report of an attempt that has ended, even if ctx has.
func (a *Account) StoreLastReport(ctx context.Context) {
	if a.cfg.StoreReport == nil {
		return
	}
	if err := a.storeReport(ctx, a.Report()); err != nil {
		a.cfg.Log.Warn("the stored report of the run is not up to date", "error", err)
	}
}

// storeReport stores a report, unless the cluster cannot store reports yet or a later attempt has begun. It outlasts
// ctx for a moment, because the outcome of an interrupted write is unknown.
func (a *Account) storeReport(ctx context.Context, r report.Report) error {
	if reflect.DeepEqual(a.storedReport.Load(), &r) { // thousands of idle jobs would keep the leader busy with queries
		return nil
	}
	a.storedReport.Store(nil)
	storing, cancel := context.WithTimeout(context.WithoutCancel(ctx), storeReportWithin)
	defer cancel()
	stop := context.AfterFunc(ctx, func() { time.AfterFunc(reportGrace, cancel) })
	defer stop()
	err := a.cfg.StoreReport(storing, r)
	if err == nil {
		a.storedReport.Store(&r)
	}
	if errors.Is(err, state.ErrConflict) {
		return nil
	}
	return err
}

// Checkpointed tells StoreReports that a checkpoint was recorded or skipped. It does not block.
func (a *Account) Checkpointed() {
	select {
	case a.checkpointed <- struct{}{}:
	default:
	}
}
