package api

import (
	"context"
	"database/sql"
	"time"
)

// interval is a time in milliseconds; to is not included.
type interval struct{ from, to int64 }

// runningPeriods returns when a job ran within a chart, and when it had subtasks. The history omits idle samples, so a missing
// sample in these periods means zero. Times whose metrics have expired are left out.
func (a *API) runningPeriods(ctx context.Context, c chart, jobID string) (runs, tasks []interval, err error) {
	measured := c.to
	err = a.query(ctx, func(r *sql.Rows) error { return r.Scan(&measured) },
		"SELECT bucket_ms FROM node_metrics_"+c.table+" WHERE bucket_ms >= ? ORDER BY bucket_ms LIMIT 1", c.from)
	if err != nil {
		return nil, nil, err
	}
	err = a.query(ctx, func(r *sql.Rows) error {
		var isTask bool
		var p interval
		if err := r.Scan(&isTask, &p.from, &p.to); err != nil {
			return err
		}
		p = interval{max(p.from, measured), min(p.to, c.to)}
		switch {
		case p.from >= p.to:
		case isTask:
			tasks = append(tasks, p)
		default:
			runs = append(runs, p)
		}
		return nil
	}, `SELECT 0, started_ms, COALESCE(finished_ms, ?2) FROM job_runs WHERE job_id = ?1 AND started_ms IS NOT NULL
		UNION SELECT 1, t.started_ms, COALESCE(t.finished_ms, ?2) FROM job_runs r JOIN tasks t USING (run_id)
		WHERE r.job_id = ?1 AND t.started_ms IS NOT NULL AND t.vertex_id IS NOT NULL AND t.status <> 'LOST'`, jobID, c.to)
	return runs, tasks, err
}

// fillIdle sets the values that some lines lack within periods to zero.
func (s *series) fillIdle(periods []interval, names ...string) {
	for _, p := range periods {
		for at := p.from / s.step * s.step; at < p.to; at += s.step {
			for _, name := range names {
				s.add(name, at, 0)
			}
		}
	}
}

// activeShare returns the part of a job's running time in the step that begins at a time for which there are samples.
func (c chart) activeShare(at, samples int64, runs []interval) float64 {
	sampled := samples * time.Minute.Milliseconds()
	if c.table == "5s" {
		sampled = samples * steps[0].Milliseconds()
	}
	var running int64
	for _, p := range runs {
		running += max(0, min(p.to, at+c.step)-max(p.from, at))
	}
	return float64(sampled) / float64(max(sampled, running))
}
