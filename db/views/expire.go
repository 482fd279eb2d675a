package views

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"
)

// Limits says from when on the history keeps its rows.
type Limits struct {
	Runs    time.Time // ended runs, events and checkpoints
	Minutes time.Time // metrics by the minute
	Steps   time.Time // metrics every 5 seconds
}

// runsAtOnce is how many runs one transaction deletes.
const runsAtOnce = 500

// ofRun are the tables whose rows belong to a run.
var ofRun = []string{"pipeline", "task", "task_load", "table_stat", "table_span", "checkpoint", "checkpoint_day", "exception", WithheldTable,
	"run_plan", "exception_cause"}

// Expire deletes what is older.
func (w *Writer) Expire(ctx context.Context, l Limits) error {
	runs := l.Runs.UnixMilli()
	minutes := l.Minutes.UnixMilli()
	steps := l.Steps.UnixMilli()
	for more := true; more; {
		err := w.write(ctx, func() error {
			clear(w.series)
			old, err := w.numbers(ctx, "SELECT n FROM run WHERE finish_ms < ? ORDER BY finish_ms LIMIT ?", runs, runsAtOnce)
			more = len(old) == runsAtOnce
			if err != nil || len(old) == 0 {
				return err
			}
			all, err := json.Marshal(old)
			if err != nil {
				return err
			}
			for _, table := range []string{"sample_1m", "sample_5s"} {
				if err := w.exec(ctx, "DELETE FROM "+table+" WHERE series IN (SELECT n FROM series WHERE run IN (SELECT value FROM json_each(?)))", string(all)); err != nil {
					return err
				}
			}
			for _, table := range slices.Concat([]string{"series"}, ofRun, ofReport) {
				if err := w.exec(ctx, "DELETE FROM "+table+" WHERE run IN (SELECT value FROM json_each(?))", string(all)); err != nil {
					return err
				}
			}
			return w.exec(ctx, "DELETE FROM run WHERE n IN (SELECT value FROM json_each(?))", string(all))
		})
		if err != nil {
			return fmt.Errorf("delete old runs from the history: %w", err)
		}
	}
	// Rows of runs that have not ended. An hour more covers a failed pass.
	const since = "(SELECT n FROM run WHERE submit_ms < ?1 AND (finish_ms IS NULL OR finish_ms > ?1 - 7200000)) AND "
	for query, before := range map[string]int64{
		"DELETE FROM day WHERE date_utc < strftime('%Y-%m-%d', ?1 / 1000, 'unixepoch')": runs,
		"DELETE FROM checkpoint_day WHERE date_utc < date(?1 / 1000, 'unixepoch')":      runs,
		"DELETE FROM sample_5s WHERE at < ?1":                                           steps,
		"DELETE FROM sample_1m WHERE at < ?1":                                           minutes,
		"DELETE FROM node_metric_5s WHERE at < ?1":                                      steps,
		"DELETE FROM node_metric_1m WHERE at < ?1":                                      minutes,
		"DELETE FROM moment WHERE at < ?1":                                              minutes,
		"DELETE FROM moment WHERE at BETWEEN ?1 - 86400000 AND ?1 AND at % 60000 <> 0":  steps,
		"DELETE FROM skipped_start WHERE at_ms < ?1":                                    runs,
		"DELETE FROM event WHERE at_ms < ?1":                                            runs,
		"DELETE FROM checkpoint WHERE run IN " + since + "trigger_ms < ?1":              runs,
		"DELETE FROM exception WHERE run IN " + since + "at_ms < ?1":                    runs,
	} {
		if err := w.exec(ctx, query, before); err != nil {
			return fmt.Errorf("delete old rows from the history: %w", err)
		}
	}
	return nil
}

// Tidy deletes what no run needs any more.
func (w *Writer) Tidy(ctx context.Context) error {
	clear(w.series)
	for _, query := range []string{
		"DELETE FROM series WHERE run IN (SELECT n FROM run WHERE finish_ms < (SELECT min(at) - 3600000 FROM sample_1m))",
		"DELETE FROM config WHERE n NOT IN (SELECT config FROM run WHERE config IS NOT NULL)",
		"DELETE FROM saved_graph WHERE name NOT IN (SELECT name FROM saved_job)",
		"DELETE FROM graph WHERE n NOT IN (SELECT graph FROM run WHERE graph IS NOT NULL) AND sha256 NOT IN (SELECT sha256 FROM saved_graph)",
		"DELETE FROM graph_vertex WHERE graph NOT IN (SELECT n FROM graph)",
		"DELETE FROM graph_route WHERE graph NOT IN (SELECT n FROM graph)",
		"DELETE FROM graph_edge WHERE graph NOT IN (SELECT n FROM graph)",
		"DELETE FROM exception_cause WHERE n NOT IN (SELECT n FROM exception)",
		"DELETE FROM run_plan WHERE run NOT IN (SELECT n FROM run)", // release 0.5.0 deletes runs without it
		// Release 0.2.0 deletes runs without their reports.
		"DELETE FROM report_table WHERE run IN (SELECT run FROM report WHERE run NOT IN (SELECT n FROM run))",
		"DELETE FROM report_difference WHERE run IN (SELECT run FROM report WHERE run NOT IN (SELECT n FROM run))",
		"DELETE FROM report WHERE run NOT IN (SELECT n FROM run)",
	} {
		if err := w.exec(ctx, query); err != nil {
			return fmt.Errorf("delete unused rows from the history: %w", err)
		}
	}
	return nil
}

// numbers returns the first column of a query.
func (w *Writer) numbers(ctx context.Context, query string, args ...any) (out []int64, err error) {
	s, err := w.prepare(ctx, query)
	if err != nil {
		return nil, err
	}
	rows, err := s.QueryContext(ctx, args...)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()
	for rows.Next() {
		var n int64
		if err := rows.Scan(&n); err != nil {
			return nil, err
		}
		out = append(out, n)
	}
	return out, rows.Err()
}
