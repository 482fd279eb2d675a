package history

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"seikan/db"
	"seikan/db/state"
	"seikan/db/views"
	"seikan/engine/runtime/master"
)

// countEvery is how often the totals of running jobs are updated. All nodes ask at the same time, so the master reads them once.
const countEvery = 10 * time.Second

// storedTotals is what the history has of the totals of running jobs.
type storedTotals struct {
	Totals
	captured map[string]state.TableCounts // as of the write seq
	seq      int64
}

// count stores the totals and the progress of the running jobs that have changed.
func (k *Keeper) count(ctx context.Context) error {
	period := k.Now().Truncate(countEvery)
	if period.Equal(k.counted) || k.Totals == nil {
		return nil
	}
	k.counted = period
	if len(k.Copy.live.byID)+len(k.Copy.live.reread) == 0 {
		return nil
	}
	changes, err := k.Totals(ctx, TotalsRequest{Cursor: k.totals.Cursor, Jobs: slices.Collect(maps.Keys(k.Copy.live.reread))})
	if err != nil { // there is no master now
		k.Log.Debug("the history lacks the rows of running jobs", "error", err)
		return nil
	}
	if err = k.putTotals(db.Stale(ctx), changes); err != nil {
		k.totals = storedTotals{}
	}
	return err
}

func (k *Keeper) putTotals(ctx context.Context, changes Totals) error {
	t := &k.totals
	b := views.Batch{Progress: map[string][][]any{}}
	if t.Counters == nil {
		t.Counters = map[string]map[string]int64{}
		t.Progress = map[string]*master.JobProgress{}
		b.Lists = map[views.List][][]any{views.TableProgress: nil}
	}
	for id := range k.Copy.live.reread { // they may be in another run now
		t.forget(id)
	}
	t.Cursor = changes.Cursor
	maps.Copy(t.Counters, changes.Counters)
	maps.Copy(t.Progress, changes.Progress)
	changed, err := k.changedJobs(ctx, changes)
	if err != nil {
		return err
	}
	for id := range changed {
		b.Progress[id] = nil
		j := k.Copy.live.byID[id]
		if j == nil || j.row.Started.IsZero() {
			t.forget(id)
			continue
		}
		if t.Counters[id] == nil {
			continue
		}
		run := views.StartKey{JobID: id, StartNo: j.row.RunNo}
		b.Totals = append(b.Totals, views.Totals{StartKey: run, Tables: countersOf(t.Counters[id], master.BaselineCounters(j.row))})
		if b.Progress[id], err = k.tableProgress(ctx, j.row); err != nil {
			return err
		}
	}
	return k.Copy.To.Put(ctx, b)
}

func (t *storedTotals) forget(id string) {
	delete(t.Counters, id)
	delete(t.Progress, id)
}

// changedJobs returns the jobs whose totals, rows or stored tables have changed since the last call.
func (k *Keeper) changedJobs(ctx context.Context, changes Totals) (map[string]bool, error) {
	changed := k.Copy.live.reread
	k.Copy.live.reread = map[string]bool{}
	for id := range changes.Counters {
		changed[id] = true
	}
	for id := range changes.Progress {
		changed[id] = true
	}
	if k.totals.seq == k.Copy.seq {
		return changed, nil
	}
	captured, err := k.Copy.Jobs.CountTables(ctx)
	for id, counts := range captured {
		if !maps.Equal(counts, k.totals.captured[id]) {
			changed[id] = true
		}
	}
	k.totals.captured = captured
	k.totals.seq = k.Copy.seq
	return changed, err
}

// tableProgress returns a job's rows of views.TableProgress.
func (k *Keeper) tableProgress(ctx context.Context, job state.Job) (rows [][]any, err error) {
	counters := k.totals.Counters[job.ID]
	states := map[string]state.TableState{}
	for key := range counters {
		_, table, _ := strings.Cut(key, "#")
		states[table] = ""
	}
	if k.totals.captured[job.ID] != nil {
		tables, err := k.Copy.Jobs.Tables(ctx, job.ID)
		if err != nil {
			return nil, err
		}
		for _, t := range tables {
			states[t.Name] = t.State
		}
	}
	for _, table := range slices.Sorted(maps.Keys(states)) {
		s := k.totals.Progress[job.ID].StatusOf(job, table, counters["SourceReceivedCount#"+table], states[table])
		rows = append(rows, []any{job.ID, table, string(s.State), s.Copied, s.Estimate, s.Left.Milliseconds(), s.LagMS})
	}
	return rows, nil
}
