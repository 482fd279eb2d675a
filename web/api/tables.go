package api

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"slices"
	"strings"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/task"
)

// jobTables lists the tables of a job.
func (a *API) jobTables(c *Call) error {
	e, err := a.find(c)
	if err != nil {
		return err
	}
	p, err := pageOf(c, "tables")
	if err != nil {
		return err
	}
	only, err := oneOf(c, "state", state.TableStates...)
	if err != nil {
		return err
	}
	all, out, err := a.tablesOfJob(c.ctx(), e)
	if err != nil {
		return err
	}
	q := strings.ToLower(c.QueryParam("q"))
	all = slices.DeleteFunc(all, func(t TableStats) bool {
		return !strings.Contains(strings.ToLower(t.Table+"\n"+t.Source+"\n"+strings.Join(t.Targets, "\n")), q) || (only != "" && t.State != string(only))
	})
	place := func(t TableStats) rowCursor {
		if urgency := slices.Index([]string{"waiting", "copying", "out_of_sync", "failed"}, t.State); urgency >= 0 {
			return rowCursor{Sort: "tables", N: -1e18 * float64(1+urgency), Text: t.Table}
		}
		return rowCursor{Sort: "tables", N: -float64(max(t.SinkRows, t.SourceRows)), Text: t.Table}
	}
	slices.SortFunc(all, func(a, b TableStats) int { return place(a).compare(place(b)) })
	out.Total = len(all)
	part, next := cut(all, p, place)
	out.Tables, out.Next = append(out.Tables, part...), next
	return c.answer(out)
}

// tablesOfJob returns all tables of a job with their states, and their totals without a page.
func (a *API) tablesOfJob(ctx context.Context, e *entry) ([]TableStats, Tables, error) {
	counters, rates, err := a.countersOf(ctx, e)
	if err != nil {
		return nil, Tables{}, err
	}
	states, err := a.b.Jobs().Tables(db.Stale(ctx), e.row.ID)
	if err != nil {
		return nil, Tables{}, err
	}
	var progress *master.JobProgress
	if !e.row.Status.Ended() {
		if live, _ := a.b.Live(ctx, e.row.ID); live != nil { // without a master, the stored states remain
			progress = live.Progress
		}
	}
	all := withRoutes(withStates(tablesOf(counters, rates), states), e.flows)
	checks, err := a.b.Jobs().TableChecks(db.Stale(ctx), e.job.JobName)
	if err != nil {
		return nil, Tables{}, err
	}
	retried, err := a.b.Jobs().RetriedRows(db.Stale(ctx), e.row.ID)
	if err != nil {
		return nil, Tables{}, err
	}
	countRetries(all, retried[e.row.ID])
	addChecks(all, checks, e.row)
	return all, addProgress(all, e.row, progress), nil
}

// countRetriesOf counts the rejected rows of runs that retries have written as written ones, with one query for all runs.
func (a *API) countRetriesOf(ctx context.Context, runs ...*Job) error {
	var ids []string
	for _, run := range runs {
		if run.RejectedRows > 0 {
			ids = append(ids, run.JobID)
		}
	}
	retried, err := a.b.Jobs().RetriedRows(db.Stale(ctx), ids...)
	for _, run := range runs {
		for _, n := range retried[run.JobID] {
			n = min(n, run.RejectedRows)
			run.RejectedRows -= n
			run.SinkRows += n
		}
	}
	return err
}

// countRetries counts the rejected rows that retries have written as written ones.
func countRetries(tables []TableStats, retried map[string]int64) {
	for i := range tables {
		t := &tables[i]
		n := min(retried[t.Table], t.RejectedRows)
		t.RejectedRows -= n
		t.SinkRows += n
	}
}

// countersOf returns a job's counters, and how much they grow each second: now, or on average if the job has ended.
func (a *API) countersOf(ctx context.Context, e *entry) (counters map[string]int64, rates map[string]float64, err error) {
	if !e.row.Status.Ended() {
		counters = a.running(ctx).Counters[e.job.JobID]
		rates = a.growth.of(e.job.JobID)
		if rates != nil {
			return counters, rates, nil
		}
	} else if e.row.Metrics != "" {
		if err := json.Unmarshal([]byte(e.row.Metrics), &counters); err != nil {
			return nil, nil, err
		}
	}
	if counters == nil {
		counters = map[string]int64{}
		err = a.query(ctx, func(r *sql.Rows) error {
			var table, side string
			var rows, bytes, rejected int64
			if err := r.Scan(&table, &side, &rows, &bytes, &rejected); err != nil {
				return err
			}
			names := map[string][2]string{"source": {"SourceReceivedCount#", "SourceReceivedBytes#"}, "sink": {"SinkWriteCount#", "SinkWriteBytes#"}}[side]
			counters[names[0]+table], counters[names[1]+table] = rows, bytes
			counters["DirtyCount#"+table] += rejected
			return nil
		}, "SELECT table_path, side, rows, bytes, rejected_rows FROM table_stats WHERE run_id = (SELECT run_id FROM job_runs WHERE job_id = ? AND is_latest = 1)", e.job.JobID)
		if err != nil {
			return nil, nil, err
		}
	}
	rates = map[string]float64{}
	end := a.now().UnixMilli()
	if e.job.FinishedMS != nil {
		end = *e.job.FinishedMS
	}
	if e.job.StartedMS == nil || end <= *e.job.StartedMS {
		return counters, rates, nil
	}
	for name, n := range task.Since(counters, master.BaselineCounters(e.row)) {
		rates[name] = float64(n) * 1000 / float64(end-*e.job.StartedMS)
	}
	return counters, rates, nil
}

// tablesOf groups counters such as SinkWriteCount#shop.orders by table.
func tablesOf(counters map[string]int64, rates map[string]float64) []TableStats {
	byName := map[string]*TableStats{}
	for key, n := range counters {
		name, table, ok := strings.Cut(key, "#")
		if !ok {
			continue
		}
		t := byName[table]
		if t == nil {
			t = &TableStats{Table: table}
			byName[table] = t
		}
		switch name {
		case "SourceReceivedCount":
			t.SourceRows = n
		case "SourceReceivedBytes":
			t.SourceBytes = n
		case "SinkWriteCount":
			t.SinkRows = n
			t.RowsPerS = round(max(t.RowsPerS, rates[key]), 1)
		case "SinkWriteBytes":
			t.SinkBytes = n
		case "SourceInserts":
			t.Inserts = n
		case "SourceUpdates":
			t.Updates = n
		case "SourceDeletes":
			t.Deletes = n
		case "DirtyCount":
			t.RejectedRows = n
		}
		if name == "SourceReceivedCount" && counters["SinkWriteCount#"+table] == 0 {
			t.RowsPerS = round(rates[key], 1)
		}
	}
	out := make([]TableStats, 0, len(byName))
	for _, t := range byName {
		out = append(out, *t)
	}
	slices.SortFunc(out, func(a, b TableStats) int { return cmp.Compare(a.Table, b.Table) })
	return out
}

// withStates adds the states to the tables, and the tables that have no rows yet. Of a table that several pipelines read, a state that needs
// a resync counts.
func withStates(tables []TableStats, states []state.Table) []TableStats {
	index := make(map[string]int, len(tables))
	for i, t := range tables {
		index[t.Table] = i
	}
	for _, s := range states {
		i, known := index[s.Name]
		if !known {
			i, index[s.Name] = len(tables), len(tables)
			tables = append(tables, TableStats{Table: s.Name})
		}
		t := &tables[i]
		if !state.TableState(t.State).NeedsResync() {
			t.State = string(s.State)
			t.StateSinceMS = ms(s.Since)
			t.Reason = s.Reason
		}
		t.Prunes = append(t.Prunes, s.Prunes...)
		t.NoResync = cmp.Or(t.NoResync, s.NoResync)
		t.ResyncRequested = t.ResyncRequested || s.ResyncRequested
	}
	return tables
}
