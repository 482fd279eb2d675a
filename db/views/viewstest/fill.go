package viewstest

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"slices"
	"time"
)

// fill adds many metrics by the minute, which views.Writer would take too long for: it writes the tables of views itself.
func (h *History) fill(path string) error {
	ctx := context.Background()
	db, err := sql.Open("sqlite", path+"?_pragma=journal_mode(OFF)&_pragma=synchronous(0)&_pragma=cache_size(-200000)")
	if err != nil {
		return err
	}
	db.SetMaxOpenConns(1)
	defer func() { _ = db.Close() }()
	numbers := map[string]int64{} // of the runs
	rows, err := db.QueryContext(ctx, "SELECT run_id, n FROM run")
	if err != nil {
		return err
	}
	for rows.Next() {
		var id string
		var n int64
		if err := rows.Scan(&id, &n); err != nil {
			return errors.Join(err, rows.Close())
		}
		numbers[id] = n
	}
	if err := errors.Join(rows.Err(), rows.Close()); err != nil {
		return err
	}
	// Every run has three series; those of streaming jobs have as many more as it takes.
	from := h.Now.Add(-30 * day).UnixMilli()
	minutes := func(r *run) (int64, int64) {
		until := r.FinishMS
		if until == 0 {
			until = h.Now.UnixMilli()
		}
		return max(from, r.StartMS) / 60_000 * 60_000, until
	}
	short, long := int64(0), int64(0)
	for _, r := range h.runs {
		begin, until := minutes(r)
		if n := (until-begin)/60_000 + 1; r.job.streaming {
			long += n
		} else {
			short += 3 * n
		}
	}
	tables := max(1, (int64(h.Metrics)-short)/max(1, long)/3)
	var index string // it is quicker to create it at the end
	if err := db.QueryRowContext(ctx, "SELECT sql FROM sqlite_schema WHERE name = 'sample_1m_by_series'").Scan(&index); err != nil {
		return err
	}
	if _, err := db.ExecContext(ctx, "BEGIN; DROP INDEX sample_1m_by_series; INSERT OR IGNORE INTO table_name(name) VALUES ('shop.orders')"); err != nil {
		return err
	}
	addSeries, err := db.PrepareContext(ctx, `INSERT INTO series(n, run, node, pipeline, vertex, tab) VALUES (?, ?, ?, 1, ?, ?)`)
	if err != nil {
		return err
	}
	defer func() { _ = addSeries.Close() }()
	type span struct{ begin, until, first, count int64 }
	var spans []span
	next := int64(1_000_000)
	for _, r := range h.runs {
		if r.StartMS == 0 {
			continue
		}
		s := span{first: next, count: 3}
		s.begin, s.until = minutes(r)
		if r.job.streaming {
			s.count = 3 * tables
		}
		for i := range s.count {
			if _, err := addSeries.ExecContext(ctx, next, numbers[r.RunID()], r.node+1, i%3+1, i/3+1); err != nil {
				return err
			}
			next++
		}
		spans = append(spans, s)
	}
	slices.SortFunc(spans, func(a, b span) int { return int(a.begin - b.begin) })
	add, err := db.PrepareContext(ctx, `INSERT INTO sample_1m(at, series, rows_in, rows_out, bytes_in, bytes_out, busy, backpressured, queue, lag_p50, lag_p95)
		SELECT ?1, value, 900 + value % 7000, 1000 + value % 6000, NULL, 90000 + value % 100000, value % 900, value % 90, value % 800, 5 + value % 20, 90 + value % 200 FROM json_each(?2)`)
	if err != nil {
		return err
	}
	defer func() { _ = add.Close() }()
	addMoment, err := db.PrepareContext(ctx, "INSERT OR IGNORE INTO moment(at, text) VALUES (?, ?)")
	if err != nil {
		return err
	}
	defer func() { _ = addMoment.Close() }()
	var active []span
	for at := from / 60_000 * 60_000; at < h.Now.UnixMilli(); at += time.Minute.Milliseconds() {
		for len(spans) > 0 && spans[0].begin <= at {
			active, spans = append(active, spans[0]), spans[1:]
		}
		active = slices.DeleteFunc(active, func(s span) bool { return s.until < at })
		all := []int64{}
		for _, s := range active {
			for i := range s.count {
				all = append(all, s.first+i)
			}
		}
		series, err := json.Marshal(all)
		if err != nil {
			return err
		}
		if _, err := add.ExecContext(ctx, at, string(series)); err != nil {
			return err
		}
		if _, err := addMoment.ExecContext(ctx, at, text(at)); err != nil {
			return err
		}
	}
	_, err = db.ExecContext(ctx, index+"; COMMIT")
	return err
}
