// Package mirrorcheck finds out whether a table of a mirror has lost its equality with the source. A sink that meets a change without
// its row, or may have missed rows of a cascade, calls Watch.Suspect, and the Watch compares that table while the job runs.
//
// It only marks a table as out of sync. It never writes to a target, and never asks for a resync.
package mirrorcheck

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/cutover"
)

const (
	rowsPerSecond = 20_000
	// A table is compared again after a pause that doubles, because a filtered job may never have the rows that its changes name.
	firstPause   = time.Minute
	longestPause = 24 * time.Hour
	// pauseFactor, times the duration of a comparison, is the least pause after it.
	pauseFactor = 4
	// reportDelay is how long the number of rejected rows takes to reach the stored report.
	reportDelay = 35 * time.Second
	pollLag     = time.Second
)

// Watch compares the suspected tables of one subtask, one after the other.
type Watch struct {
	Plan   *plan.Plan
	Task   plugin.Task
	Jobs   *state.Jobs
	Verify cutover.Verifier

	mu     sync.Mutex
	tables map[string]*watched // by the name in the source
	wake   chan struct{}
	// changed tells keepNote that other tables may be unsettled.
	changed chan struct{}
}

// watched is a table that has been suspected.
type watched struct {
	suspected bool
	unsettled bool // it is suspected, or is being compared
	notBefore time.Time
	pause     time.Duration
}

// New returns the Watch for a subtask, or nil if its job is not watched.
func New(p *plan.Plan, task plugin.Task, jobs *state.Jobs, verify cutover.Verifier) *Watch {
	if verify == nil || p.Unwatched {
		return nil
	}
	follows := p.Env.Mirror && p.Env.Streaming && p.Pipelines[task.Pipeline-1].Source.Source.Traits().Resyncs
	if !follows {
		return nil
	}
	return &Watch{Plan: p, Task: task, Jobs: jobs, Verify: verify, tables: map[string]*watched{},
		wake: make(chan struct{}, 1), changed: make(chan struct{}, 1)}
}

// Suspect is plugin.Task.Suspect.
func (w *Watch) Suspect(table string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	pipeline := w.Plan.Pipelines[w.Task.Pipeline-1]
	for _, sink := range pipeline.Sinks {
		for _, origin := range pipeline.Origins(sink.Inputs, table) {
			if w.tables[origin] == nil {
				w.tables[origin] = &watched{}
			}
			t := w.tables[origin]
			if !t.unsettled {
				signal(w.changed)
			}
			t.suspected = true
			t.unsettled = true
		}
	}
	signal(w.wake)
}

// Run compares tables until ctx ends. lag returns the age of the oldest change that the subtask has not written.
func (w *Watch) Run(ctx context.Context, lag func() time.Duration) {
	if w.Task.Notes != nil {
		ctx, cancel := context.WithCancel(ctx)
		var keeping sync.WaitGroup
		keeping.Go(func() { w.keepNote(ctx) })
		defer keeping.Wait()
		defer cancel()
	}
	for ctx.Err() == nil {
		table, wait := w.next(time.Now())
		if table == "" {
			w.sleep(ctx, wait)
			continue
		}
		began := time.Now()
		settled, err := w.compare(ctx, table, lag)
		if err != nil && ctx.Err() == nil {
			w.Task.Log.Warn("a change may have missed rows of the target, but the table cannot be compared", slog.String("table", table), "error", err)
		}
		w.postpone(table, time.Now(), time.Since(began), settled)
	}
}

// next takes a suspected table that is due. Without one, it returns how long there will be none.
func (w *Watch) next(now time.Time) (table string, wait time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	wait = longestPause
	for name, t := range w.tables {
		if t.suspected && !now.Before(t.notBefore) {
			t.suspected = false
			return name, 0
		}
		if t.suspected {
			wait = min(wait, t.notBefore.Sub(now))
		}
	}
	return "", wait
}

func (w *Watch) sleep(ctx context.Context, longest time.Duration) {
	timer := time.NewTimer(longest)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-w.wake:
	case <-timer.C:
	}
}

// postpone sets when a table may be compared again. A suspicion that is not settled stays.
func (w *Watch) postpone(table string, now time.Time, took time.Duration, settled bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	t := w.tables[table]
	if now.Sub(t.notBefore) > t.pause+took { // the table was quiet for a whole pause
		t.pause = 0
	}
	t.pause = min(max(2*t.pause, firstPause), longestPause)
	t.notBefore = now.Add(max(t.pause, pauseFactor*took))
	t.suspected = t.suspected || !settled
	t.unsettled = t.suspected
	signal(w.changed)
}

// compare compares a table and records the result. It returns false if that has to be repeated.
func (w *Watch) compare(ctx context.Context, table string, lag func() time.Duration) (settled bool, _ error) {
	catchUp := func(ctx context.Context) error {
		for asked := time.Now(); ctx.Err() == nil; {
			if err := clock.Sleep(ctx, pollLag); err == nil && lag() < time.Since(asked) {
				return nil
			}
		}
		return ctx.Err()
	}
	if err := catchUp(ctx); err != nil {
		return false, err
	}
	if len(w.Plan.Pipelines[w.Task.Pipeline-1].Targets(table)) == 0 { // it has left the job since an earlier attempt
		return true, nil
	}
	before, err := w.stateOf(ctx, table)
	if err != nil || before.State != state.TableFollowing {
		return before.State.NeedsResync(), err
	}
	began := time.Now()
	report.LogStep(w.Task.Log, "a change may have missed rows of the target, so the table is compared", slog.String("table", table))
	targets, err := w.Verify(ctx, w.Task.JobID, w.Plan, cutover.Scope{Table: table, RowsPerSecond: rowsPerSecond, CatchUp: catchUp})
	if err != nil {
		return false, err
	}
	known, err := w.knownDifferences(ctx)
	if err != nil {
		return false, err
	}
	after, err := w.stateOf(ctx, table)
	if err != nil || after.State != before.State || !after.Since.Equal(before.Since) { // a resync has intervened
		return false, err
	}
	err = w.record(ctx, table, began, targets, known)
	return ctx.Err() == nil, err
}

func (w *Watch) stateOf(ctx context.Context, table string) (state.Table, error) {
	tables, err := w.Jobs.Tables(ctx, w.Task.JobID)
	at := slices.IndexFunc(tables, func(t state.Table) bool { return t.Name == table && t.Pipeline == int64(w.Task.Pipeline) })
	if at < 0 {
		return state.Table{}, err
	}
	return tables[at], err
}

// knownDifferences returns those of the run's report.
func (w *Watch) knownDifferences(ctx context.Context) ([]report.Difference, error) {
	stored, err := w.Jobs.Report(ctx, w.Task.JobID)
	hasRejected := slices.ContainsFunc(stored.Differences, func(d report.Difference) bool { return d.Code == report.RowsRejected })
	if err != nil || !hasRejected {
		return stored.All(), err
	}
	if err := clock.Sleep(ctx, reportDelay); err != nil {
		return nil, err
	}
	stored, err = w.Jobs.Report(ctx, w.Task.JobID)
	return stored.All(), err
}

func (w *Watch) record(ctx context.Context, table string, began time.Time, targets []cutover.VerifiedTarget, known []report.Difference) error {
	isEqual := len(targets) > 0
	for _, t := range targets {
		if t.Unreadable != nil {
			return t.Unreadable
		}
		if Unexplained(w.Plan, known, table, t) > 0 {
			reason := fmt.Sprintf("%s differs from the source: rows missing %d, changed %d, extra %d", t.Target, t.Missing, t.Changed, t.Extra)
			return w.Jobs.MarkOutOfSync(ctx, w.Task.JobID, int64(w.Task.Pipeline), w.Task.Attempt, table, reason)
		}
		isEqual = isEqual && t.Missing+t.Changed+t.Extra == 0 && !t.More
	}
	report.LogStep(w.Task.Log, "the comparison has found no unknown difference", slog.String("table", table))
	if !isEqual {
		return nil
	}
	return w.Jobs.SaveEqualTable(ctx, w.Task.JobID, began, table)
}
