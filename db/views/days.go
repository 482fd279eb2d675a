package views

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// markDays is the mark with the time until which the table day has all days, in milliseconds.
const markDays = "days_until"

const (
	dayMS = 86_400_000
	// settled is how long after midnight a day is closed: runs that end at midnight are recorded a little later.
	settled = 10 * time.Minute
)

// dayColumns are the columns of the table day that dayStats computes.
const dayColumns = "date_utc, job_key, job_id, name, runs, ok, failed, canceled, p50, p95, rows, bytes"

// openDays selects the runs whose days are not in the table day yet.
const openDays = "finish_ms >= COALESCE((SELECT value FROM mark WHERE name = '" + markDays + "'), 0)"

// dayStats is SQL for statistics of the ended runs that fulfill a condition, by day and job. The shortest duration that is not
// exceeded by 95 % of the runs is the 95th percentile.
func dayStats(condition string) string {
	return `SELECT CAST(date_utc AS TEXT) AS date_utc, job_key, CAST(max(job_id) AS TEXT) AS job_id, CAST(max(name) AS TEXT) AS name, CAST(count(1) AS INTEGER) AS runs,
  CAST(sum(status = 'FINISHED') AS INTEGER) AS ok, CAST(sum(status = 'FAILED') AS INTEGER) AS failed,
  CAST(sum(status IN ('CANCELED', 'SAVEPOINT_DONE')) AS INTEGER) AS canceled,
  CAST(min(CASE WHEN place * 100 >= total * 50 THEN took END) AS INTEGER) AS p50,
  CAST(min(CASE WHEN place * 100 >= total * 95 THEN took END) AS INTEGER) AS p95,
  CAST(sum(sink_rows) AS INTEGER) AS rows, CAST(sum(sink_bytes) AS INTEGER) AS bytes
  FROM (SELECT strftime('%Y-%m-%d', finish_ms / 1000, 'unixepoch') AS date_utc, job_key, job_id, name, status,
        sink_rows - sink_rows_before AS sink_rows, sink_bytes - sink_bytes_before AS sink_bytes,
    finish_ms - COALESCE(start_ms, finish_ms) AS took,
    row_number() OVER (PARTITION BY finish_ms / 86400000, job_key ORDER BY finish_ms - COALESCE(start_ms, finish_ms)) AS place,
    count(1) OVER (PARTITION BY finish_ms / 86400000, job_key) AS total
    FROM run WHERE ` + condition + `)
  GROUP BY date_utc, job_key`
}

// endedRun notes that a run has ended, or that an ended run has changed.
func (w *Writer) endedRun(finishMS int64) { w.changed[finishMS/dayMS*dayMS] = true }

// reopenDays makes daily_job_stats compute the days again that a transaction has changed, and later ones.
func (w *Writer) reopenDays(ctx context.Context) error {
	if len(w.changed) == 0 {
		return nil
	}
	first := int64(1) << 62
	for d := range w.changed {
		first = min(first, d)
	}
	clear(w.changed)
	w.closed = 0
	until, err := w.Mark(ctx, markDays)
	if err != nil || first >= until {
		return err
	}
	if err := w.exec(ctx, "DELETE FROM day WHERE date_utc >= strftime('%Y-%m-%d', ? / 1000, 'unixepoch')", first); err != nil {
		return err
	}
	return w.putMark(ctx, markDays, first)
}

// closeDay computes the next day that is over. It reports whether there may be more.
func (w *Writer) closeDay(ctx context.Context, now time.Time) (more bool, err error) {
	end := now.Add(-settled).UnixMilli() / dayMS * dayMS
	if w.closed == end {
		return false, nil
	}
	err = w.write(ctx, func() error {
		until, err := w.Mark(ctx, markDays)
		if err != nil {
			return err
		}
		first, err := w.number(ctx, "SELECT finish_ms FROM run WHERE finish_ms >= ? ORDER BY finish_ms LIMIT 1", until)
		if err != nil {
			return err
		}
		day := first / dayMS * dayMS
		if first == 0 || day >= end {
			w.closed = end
			if until >= end {
				return nil
			}
			return w.putMark(ctx, markDays, end)
		}
		more = true
		if err := w.exec(ctx, "INSERT OR REPLACE INTO day("+dayColumns+") "+dayStats("finish_ms >= ?1 AND finish_ms < ?1 + 86400000"), day); err != nil {
			return err
		}
		return w.putMark(ctx, markDays, day+dayMS)
	})
	return more, err
}

// upkeepWithin is how long Upkeep works at once.
const upkeepWithin = 200 * time.Millisecond

// Upkeep does a part of what makes queries fast: it computes statistics of days that are over, thins out checkpoints, and moves rows from tables of an
// earlier version. It reports whether there is more to do.
func (w *Writer) Upkeep(ctx context.Context, now time.Time) (more bool, err error) {
	for began := time.Now(); time.Since(began) < upkeepWithin; {
		if more, err = w.closeDay(ctx, now); err == nil && !more {
			more, err = w.moveOld(ctx)
		}
		if err == nil && !more {
			more, err = w.thinCheckpoints(ctx, now)
		}
		if err != nil {
			return false, fmt.Errorf("update the tables of the history: %w", err)
		}
		if !more {
			return false, nil
		}
	}
	return more, nil
}

// oldTables are tables of version 1 that Upkeep moves, and where.
var oldTables = map[string]string{"metric_1m": "sample_1m", "metric_5s": "sample_5s"}

func (w *Writer) findOld(ctx context.Context) error {
	rows, err := w.conn.QueryContext(ctx, "SELECT name FROM sqlite_schema WHERE type = 'table'")
	if err != nil {
		return err
	}
	for rows.Next() {
		var name string
		if err := rows.Scan(&name); err != nil {
			return errors.Join(err, rows.Close())
		}
		if oldTables[name] != "" {
			w.old = append(w.old, name)
		}
	}
	return errors.Join(rows.Err(), rows.Close())
}

// moveOld moves some rows of an old table, the newest runs first, and drops the table when it is empty.
func (w *Writer) moveOld(ctx context.Context) (more bool, err error) {
	if len(w.old) == 0 {
		return false, nil
	}
	table := w.old[0]
	err = w.write(ctx, func() error {
		for _, s := range []string{
			"DROP TABLE IF EXISTS temp.moving",
			"CREATE TEMP TABLE moving AS SELECT * FROM " + table + " ORDER BY run DESC, at DESC, node DESC, pipeline DESC, vertex DESC, tab DESC LIMIT 5000",
			"INSERT OR IGNORE INTO series(run, node, pipeline, vertex, tab) SELECT DISTINCT run, node, pipeline, vertex, tab FROM moving",
			"INSERT OR IGNORE INTO moment(at, text) SELECT DISTINCT at, " + timeText("at") + " FROM moving",
			"INSERT OR IGNORE INTO " + oldTables[table] + `(at, series, rows_in, rows_out, bytes_in, bytes_out, busy, backpressured, queue, lag_p50, lag_p95)
				SELECT m.at, s.n, m.rows_in, m.rows_out, m.bytes_in, m.bytes_out, m.busy, m.backpressured, m.queue, m.lag_p50, m.lag_p95
				FROM moving m CROSS JOIN series s USING (run, node, pipeline, vertex, tab)`,
			"DELETE FROM " + table + ` WHERE (run, at, node, pipeline, vertex, tab) >= (SELECT run, at, node, pipeline, vertex, tab
				FROM moving ORDER BY run, at, node, pipeline, vertex, tab LIMIT 1)`,
		} {
			if _, err := w.conn.ExecContext(ctx, s); err != nil {
				return err
			}
		}
		left, err := w.number(ctx, "SELECT count(1) FROM (SELECT 1 FROM "+table+" LIMIT 1)")
		if err != nil || left > 0 {
			return err
		}
		_, err = w.conn.ExecContext(ctx, "DROP TABLE "+table)
		return err
	})
	if err != nil {
		return false, err
	}
	w.old = nil
	return true, w.findOld(ctx)
}
