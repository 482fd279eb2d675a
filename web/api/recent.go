package api

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"sync"
	"time"
)

// recentMinutes is how many minutes the small charts in lists cover.
const recentMinutes = 30

// recent keeps the values of the small charts, which change once a minute.
type recent struct {
	mu     sync.Mutex
	minute int64 // of the values; others are dropped
	byJob  map[string][]float64
}

// addRecent adds the rows written in each of the last minutes to jobs that run.
func (a *API) addRecent(ctx context.Context, jobs []Job) error {
	r := &a.recent
	r.mu.Lock()
	defer r.mu.Unlock()
	const collected = 10 * time.Second // after the end of a minute
	to := a.now().Add(-collected).Truncate(time.Minute).UnixMilli()
	if r.minute != to {
		r.minute, r.byJob = to, map[string][]float64{}
	}
	missing := []string{}
	for i := range jobs {
		if _, known := r.byJob[jobs[i].JobID]; !known && jobs[i].State == JobRunning {
			missing = append(missing, jobs[i].JobID)
		}
	}
	if len(missing) > 0 {
		if err := a.readRecent(ctx, missing, to); err != nil {
			return err
		}
	}
	for i := range jobs {
		if jobs[i].State == JobRunning {
			jobs[i].Recent = r.byJob[jobs[i].JobID]
		}
	}
	return nil
}

func (a *API) readRecent(ctx context.Context, ids []string, to int64) error {
	_, byID, err := a.entries(ctx)
	if err != nil {
		return err
	}
	names, err := json.Marshal(ids)
	if err != nil {
		return fmt.Errorf("read the recent throughput: %w", err)
	}
	for _, id := range ids {
		a.recent.byJob[id] = nil
		if e := byID[id]; e != nil && e.job.StartedMS != nil && *e.job.StartedMS < to { // idle minutes have no rows
			a.recent.byJob[id] = make([]float64, recentMinutes)
		}
	}
	minute := time.Minute.Milliseconds()
	from := to - recentMinutes*minute
	return a.query(ctx, func(r *sql.Rows) error {
		var id string
		var vertex int
		var at, rows int64
		if err := r.Scan(&id, &vertex, &at, &rows); err != nil {
			return err
		}
		e, i := byID[id], (at-from)/minute
		if e == nil || i < 0 || i >= recentMinutes {
			return nil
		}
		for _, v := range e.dag.Vertices {
			if v.ID != vertex || v.Type != "sink" {
				continue
			}
			if a.recent.byJob[id] == nil {
				a.recent.byJob[id] = make([]float64, recentMinutes)
			}
			a.recent.byJob[id][i] += round(float64(rows)/60, 1)
		}
		return nil
	}, `SELECT job_id, vertex_id, bucket_ms, COALESCE(sum(rows_out), 0) FROM metrics_1m WHERE job_id IN (SELECT value FROM json_each(?)) AND bucket_ms >= ? AND bucket_ms < ?
		GROUP BY job_id, vertex_id, bucket_ms`, string(names), from, to)
}
