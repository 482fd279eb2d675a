package task

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"sync"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/outage"
	"seikan/engine/plugin"
	"seikan/engine/runtime/fault"
)

// tableReports passes the states of a source's tables from its enumerator to the state store. A report is stored once a
// completed checkpoint has the enumerator's state that it describes, so that a restart takes nothing back that users
// have seen.
type tableReports struct {
	source plugin.ChangeEnumerator // nil if the source has no states
	wakeup chan struct{}           // has an element if queue has grown

	mu      sync.Mutex
	newest  *plugin.TableReport   // describes Enumeration.state
	saved   *plugin.TableReport   // describes the state in the checkpoint with the number barrier
	barrier int64                 // see saved
	last    *plugin.TableReport   // the newest one that was queued
	queue   []*plugin.TableReport // to be stored, oldest first
}

// open begins with an enumerator. Only a restored one has a state to report before its first Snapshot.
func (r *tableReports) open(source plugin.ResolvedEnumerator, restored bool) {
	r.source = source.ChangeEnumerator
	r.wakeup = make(chan struct{}, 1)
	if restored {
		r.found(r.take())
		r.snapshot(0)
		r.complete(0)
	}
}

// take returns the enumerator's present report, or nil.
func (r *tableReports) take() *plugin.TableReport {
	if r.source == nil {
		return nil
	}
	report := r.source.TableReport()
	report.Tables = append([]plugin.TableStatus(nil), report.Tables...) // the enumerator may reuse its slice
	return &report
}

func (r *tableReports) found(report *plugin.TableReport) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.newest = report
}

// states returns the newest states of the tables.
func (r *tableReports) states() []plugin.TableStatus {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.newest == nil {
		return nil
	}
	return r.newest.Tables
}

// following reports whether a table depends on the log.
func (r *tableReports) following() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	follows := func(t plugin.TableStatus) bool { return t.State == plugin.TableFollowing }
	return r.newest != nil && slices.ContainsFunc(r.newest.Tables, follows)
}

// copying reports whether a table is being copied or may be about to be.
func (r *tableReports) copying() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.newest == nil {
		return r.source != nil
	}
	return slices.ContainsFunc(r.newest.Tables, func(t plugin.TableStatus) bool {
		return t.State == plugin.TableWaiting || t.State == plugin.TableCopying
	})
}

func (r *tableReports) snapshot(barrier int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.saved, r.barrier = r.newest, barrier
}

func (r *tableReports) complete(checkpoint int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.barrier != checkpoint || reflect.DeepEqual(r.saved, r.last) {
		return
	}
	r.last = r.saved
	r.queue = append(r.queue, r.saved)
	sendLatest(r.wakeup, struct{}{})
}

// flush stores the queued reports in order. After an error, only the newest one stays queued.
func (r *tableReports) flush(ctx context.Context, store func(context.Context, plugin.TableReport) error) error {
	r.mu.Lock()
	queue := r.queue
	r.queue = nil
	r.mu.Unlock()
	for _, report := range queue {
		if err := store(ctx, *report); err != nil {
			r.mu.Lock()
			r.queue = []*plugin.TableReport{r.last}
			r.mu.Unlock()
			return err
		}
	}
	return nil
}

const (
	storeTablesAgain = time.Second
	// lastTablesWithin limits how long an attempt that has ended waits for the state store.
	lastTablesWithin = 3 * time.Second
)

// storeTables stores the states of the source's tables until ctx ends, and then those of the last checkpoint.
func (pc *PipelineCoordinator) storeTables(ctx context.Context) {
	r := &pc.enumeration.reports
	if r.source == nil || pc.cfg.StoreTables == nil {
		return
	}
	failing := outage.Log{To: pc.cfg.Log, Tolerate: 1, What: "cannot store the states of the tables; retrying"}
	for ctx.Err() == nil {
		var again <-chan time.Time
		err := r.flush(ctx, pc.cfg.StoreTables)
		if err != nil {
			again = time.After(storeTablesAgain)
		}
		if !errors.Is(err, state.ErrConflict) {
			failing.Note(ctx, err)
		}
		select {
		case <-ctx.Done():
		case <-r.wakeup:
		case <-again:
		}
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastTablesWithin)
	defer cancel()
	if err := r.flush(ctx, pc.cfg.StoreTables); err != nil {
		pc.cfg.Log.Debug("the states of the tables are stored when the pipeline starts again", "error", err)
	}
}

// storeTables returns the function that stores the reports of an attempt.
func (e Environment) storeTables(t plugin.Task) func(context.Context, plugin.TableReport) error {
	return func(ctx context.Context, r plugin.TableReport) error {
		tables := make([]state.Table, len(r.Tables))
		found := state.FoundSchemaChanges{Owner: t.JobID, JobID: t.JobID, Pipeline: int64(t.Pipeline), Handled: r.Handled}
		for i, s := range r.Tables {
			if s.Change != nil {
				found.Changes = append(found.Changes, storedChange(s.Table, s.Change, s.Ignored))
			}
			tables[i] = state.Table{Name: s.Table, State: state.TableState(s.State),
				Reason: fault.Truncate(s.Reason, fault.LongestReason), ReasonParts: s.ReasonParts, Prunes: s.Prunes, NoResync: s.NoResync}
		}
		if err := e.Jobs.SaveTables(ctx, t.JobID, int64(t.Pipeline), t.Attempt, tables, r.Handled); err != nil {
			return err
		}
		return e.Jobs.SaveSchemaChanges(ctx, found)
	}
}

// TableStates returns the newest states of the source's tables, if it has any.
func (pc *PipelineCoordinator) TableStates() []plugin.TableStatus {
	pc.mu.Lock()
	enumeration := pc.enumeration
	pc.mu.Unlock()
	if enumeration == nil {
		return nil
	}
	return enumeration.reports.states()
}
