package jobmetrics

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"
)

// lastRuns finds the newest run and the last success of each name. It walks the index only back to that success.
const lastRuns = `
SELECT value, newest.job_id, newest.mode, newest.status, newest.submit_ms, newest.finish_ms, max(0, newest.sink_rows - newest.sink_rows_before),
  success.submit_ms, success.finish_ms,
  (SELECT min(submit_ms) FROM run INDEXED BY run_by_key WHERE job_key = value AND submit_ms > coalesce(success.submit_ms, 0)),
  coalesce((SELECT status FROM run INDEXED BY run_by_key WHERE job_key = value AND finish_ms IS NOT NULL ORDER BY submit_ms DESC LIMIT 1), '')
FROM json_each(?)
CROSS JOIN run newest ON newest.n = (SELECT n FROM run INDEXED BY run_by_key WHERE job_key = value ORDER BY submit_ms DESC LIMIT 1)
LEFT JOIN run success ON success.n =
  (SELECT n FROM run INDEXED BY run_by_key WHERE job_key = value AND status = 'FINISHED' ORDER BY submit_ms DESC LIMIT 1)`

// millis scans a time of the history. NULL is the zero time.
type millis struct{ to *time.Time }

// Scan implements sql.Scanner.
func (m millis) Scan(value any) error {
	if ms, ok := value.(int64); ok {
		*m.to = time.UnixMilli(ms)
	}
	return nil
}

// addHistory replaces the jobs that have runs in the history with what that knows of them.
func addHistory(ctx context.Context, history *sql.DB, jobs map[string]*job) error {
	names, err := json.Marshal(slices.Sorted(maps.Keys(jobs)))
	if err != nil {
		return err
	}
	rows, err := history.QueryContext(ctx, lastRuns, string(names))
	if err != nil {
		return fmt.Errorf("read the last runs: %w", err)
	}
	defer rows.Close()
	for rows.Next() {
		var name string
		var j job
		if err := rows.Scan(&name, &j.newest.ID, &j.newest.Mode, &j.newest.Status, millis{&j.newest.Submitted}, millis{&j.newest.Finished},
			&j.lastWritten, millis{&j.success.Submitted}, millis{&j.success.Finished}, millis{&j.triedSince}, &j.outcome); err != nil {
			return err
		}
		if known := jobs[name]; known != nil {
			j.saved = known.saved
			jobs[name] = &j
		}
	}
	return rows.Err()
}

type rowCounts struct{ read, written int64 }

// rowCounter adds up the rows of each job, including runs that begin and end between two scrapes. It starts at zero with each master.
// A sum over the whole history would be slow, and would fall whenever a run expires, which Prometheus takes for a reset.
type rowCounter struct {
	mu    sync.Mutex
	epoch int64
	since time.Time            // runs that ended earlier are counted completely
	byRun map[string]rowCounts // what is counted of the other runs; nil: counting has not begun
	byJob map[string]rowCounts
}

// historyDelay is how long after its end a run may reach the history and still count.
const historyDelay = 5 * time.Minute

// count sets the totals of the jobs. After an error they are the previous ones.
func (c *rowCounter) count(ctx context.Context, from Sources, jobs map[string]*job, now time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	settled := now.Add(-historyDelay)
	if c.byRun == nil || from.Epoch > c.epoch { // another master has counted meanwhile
		c.epoch, c.since = from.Epoch, settled
		c.byRun = nil
		c.byJob = map[string]rowCounts{}
	}
	runs, err := recentRuns(ctx, from.History, c.since)
	if err == nil {
		c.add(runs)
	}
	if err == nil && settled.After(c.since) {
		c.since = settled
	}
	maps.DeleteFunc(c.byJob, func(name string, _ rowCounts) bool { return jobs[name] == nil })
	for name, j := range jobs {
		j.total = c.byJob[name]
	}
	return err
}

func (c *rowCounter) add(runs []countedRun) {
	byRun := make(map[string]rowCounts, len(runs))
	for _, run := range runs {
		before := c.byRun[run.id]
		after := rowCounts{max(before.read, run.read), max(before.written, run.written)} // a retry goes back to its checkpoint
		byRun[run.id] = after
		if c.byRun == nil {
			continue
		}
		total := c.byJob[run.job]
		total.read += after.read - before.read
		total.written += after.written - before.written
		c.byJob[run.job] = total
	}
	c.byRun = byRun
}

type countedRun struct {
	id, job string
	rowCounts
}

// recentRuns returns the runs that had not ended before a time.
func recentRuns(ctx context.Context, history *sql.DB, since time.Time) (out []countedRun, _ error) {
	const counts = "SELECT run_id, job_key, source_rows - source_rows_before, sink_rows - sink_rows_before FROM run INDEXED BY run_by_finish"
	rows, err := history.QueryContext(ctx, counts+" WHERE finish_ms IS NULL UNION ALL "+counts+" WHERE finish_ms >= ?", since.UnixMilli())
	if err != nil {
		return nil, fmt.Errorf("read the rows of recent runs: %w", err)
	}
	defer rows.Close()
	for rows.Next() {
		var run countedRun
		if err := rows.Scan(&run.id, &run.job, &run.read, &run.written); err != nil {
			return nil, err
		}
		out = append(out, run)
	}
	return out, rows.Err()
}
