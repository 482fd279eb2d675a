package views

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
)

// Measures is what a node measured in one step of time.
type Measures struct {
	Node   string   `json:"node"` // its ID
	AtMS   int64    `json:"at"`   // begin of the step
	Minute bool     `json:"minute,omitempty"`
	Jobs   []Sample `json:"jobs,omitempty"`
	// Partial indicates a minute in which the process started or stopped. Another process of the node may have measured the rest.
	Partial bool `json:"partial,omitempty"`
	Usage
}

// Usage is what a node used. Ratios are thousandths.
type Usage struct {
	CPU        int64 `json:"cpu"`
	MemUsed    int64 `json:"mem"`
	Heap       int64 `json:"heap"`
	Goroutines int64 `json:"goroutines"`
	OpenFiles  int64 `json:"files"`
	DiskFree   int64 `json:"disk"`
	SlotsUsed  int64 `json:"slots"`
	RowsIn     int64 `json:"in"`
	RowsOut    int64 `json:"out"`
}

// Sample is what a vertex of a job did on the node. Ratios are thousandths. Nil: unknown.
type Sample struct {
	JobID         string `json:"job"`
	StartNo       int64  `json:"start_no,omitempty"` // 0: the run at the begin of the step
	Pipeline      int64  `json:"p"`
	Vertex        int64  `json:"v"`
	Table         string `json:"t,omitempty"`
	RowsIn        *int64 `json:"in,omitempty"`
	RowsOut       *int64 `json:"out,omitempty"`
	BytesIn       *int64 `json:"bin,omitempty"`
	BytesOut      *int64 `json:"bout,omitempty"`
	Busy          int64  `json:"busy,omitempty"`
	Backpressured int64  `json:"bp,omitempty"`
	Queue         *int64 `json:"q,omitempty"`
	LagP50        *int64 `json:"l50,omitempty"`
	LagP95        *int64 `json:"l95,omitempty"`
	PerRow        *int64 `json:"ns,omitempty"` // nanoseconds of work
}

// Task is a task of an attempt of a pipeline. It belongs to the run of its job that was submitted last when it started.
type Task struct {
	JobID      string     `json:"job"`
	Pipeline   int64      `json:"p"`
	Attempt    int64      `json:"attempt"`
	Role       string     `json:"role"`
	Subtask    int64      `json:"subtask,omitempty"`
	Node       string     `json:"node"`
	Slots      int64      `json:"slots,omitempty"`
	Status     string     `json:"status"`
	ScheduleMS int64      `json:"scheduled,omitempty"`
	StartMS    int64      `json:"start"`
	FinishMS   int64      `json:"finish,omitempty"`
	Error      string     `json:"error,omitempty"`
	Redacted   string     `json:"redacted,omitempty"` // Error without row data; empty: the same
	Vertices   []TaskLoad `json:"vertices,omitempty"`
}

// TaskLoad is what a task has done for a vertex. Nil: unknown.
type TaskLoad struct {
	Vertex          int64  `json:"v"`
	RowsIn          int64  `json:"in,omitempty"`
	RowsOut         int64  `json:"out,omitempty"`
	BytesIn         *int64 `json:"bin,omitempty"`
	BytesOut        *int64 `json:"bout,omitempty"`
	BusyMS          int64  `json:"busy,omitempty"`
	BackpressuredMS int64  `json:"bp,omitempty"`
	ElapsedMS       int64  `json:"elapsed,omitempty"`
}

// Node is a member of the cluster. What is empty or 0 is unchanged.
type Node struct {
	ID       string `json:"id"`
	Addr     string `json:"addr,omitempty"`
	HTTPAddr string `json:"http,omitempty"`
	Role     string `json:"role,omitempty"`
	State    string `json:"-"`
	Master   bool   `json:"-"`
	Version  string `json:"version,omitempty"`
	OS       string `json:"os,omitempty"`
	Arch     string `json:"arch,omitempty"`
	Cores    int64  `json:"cores,omitempty"`
	Memory   int64  `json:"memory,omitempty"`
	Slots    int64  `json:"slots,omitempty"`
	Tags     string `json:"tags,omitempty"` // JSON
	SeenMS   int64  `json:"seen,omitempty"`
}

func (w *Writer) putMeasured(ctx context.Context, b Batch) error {
	for _, n := range b.Nodes {
		if err := w.putNode(ctx, n); err != nil {
			return fmt.Errorf("node %s: %w", n.ID, err)
		}
	}
	if len(b.Members) > 0 {
		members, err := json.Marshal(b.Members)
		if err == nil {
			err = w.exec(ctx, "UPDATE node SET state = 'left', is_leader = 0 WHERE state IN ('online', 'offline') AND node_id NOT IN (SELECT value FROM json_each(?))", string(members))
		}
		if err != nil {
			return fmt.Errorf("nodes: %w", err)
		}
	}
	for _, t := range b.Tasks {
		if err := w.putTask(ctx, t); err != nil {
			return fmt.Errorf("task of job %s: %w", t.JobID, err)
		}
	}
	for _, m := range b.Measures {
		if err := w.putMeasures(ctx, m); err != nil {
			return fmt.Errorf("measures of node %s: %w", m.Node, err)
		}
	}
	return nil
}

func (w *Writer) putNode(ctx context.Context, n Node) error {
	hasAddr, err := w.number(ctx, "SELECT n FROM node WHERE node_id = ? AND addr <> ''", n.ID)
	if err != nil {
		return err
	}
	hasVersion, err := w.number(ctx, "SELECT n FROM node WHERE node_id = ? AND version <> ''", n.ID)
	if err != nil {
		return err
	}
	if err := w.exec(ctx, `INSERT INTO node(node_id, addr, http_addr, role, state, is_leader, version, os, arch, cpu_cores, mem_total, slots, tags_json, first_ms, last_ms)
		VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, nullif(?10, 0), nullif(?11, 0), ?12, COALESCE(nullif(?13, ''), '{}'), nullif(?14, 0), nullif(?14, 0))
		ON CONFLICT DO UPDATE SET addr = COALESCE(nullif(?2, ''), addr), http_addr = COALESCE(nullif(?3, ''), http_addr), role = COALESCE(nullif(?4, ''), role),
		state = COALESCE(nullif(?5, ''), state), is_leader = CASE ?5 WHEN '' THEN is_leader ELSE ?6 END, version = COALESCE(nullif(?7, ''), version),
		os = COALESCE(nullif(?8, ''), os), arch = COALESCE(nullif(?9, ''), arch), cpu_cores = COALESCE(nullif(?10, 0), cpu_cores),
		mem_total = COALESCE(nullif(?11, 0), mem_total), slots = CASE ?10 WHEN 0 THEN slots ELSE ?12 END, tags_json = COALESCE(nullif(?13, ''), tags_json),
		first_ms = COALESCE(min(first_ms, excluded.first_ms), first_ms, excluded.first_ms), last_ms = COALESCE(max(last_ms, excluded.last_ms), last_ms, excluded.last_ms)`,
		n.ID, n.Addr, n.HTTPAddr, n.Role, n.State, n.Master, n.Version, n.OS, n.Arch, n.Cores, n.Memory, n.Slots, n.Tags, n.SeenMS); err != nil {
		return err
	}
	// Runs and errors may have been recorded before this node was known.
	if n.Addr != "" && hasAddr == 0 {
		for _, table := range []string{"event", "exception"} {
			if err := w.exec(ctx, "UPDATE "+table+" SET node = ? WHERE node = ?", n.ID, n.Addr); err != nil {
				return err
			}
		}
	}
	if n.Version == "" || hasVersion > 0 {
		return nil
	}
	return w.exec(ctx, "UPDATE run SET version = ? WHERE master = ? AND version = ''", n.Version, n.ID)
}

// number returns the number of a row, 0 if there is none.
func (w *Writer) number(ctx context.Context, query string, args ...any) (n int64, err error) {
	s, err := w.prepare(ctx, query)
	if err != nil {
		return 0, err
	}
	if err = s.QueryRowContext(ctx, args...).Scan(&n); errors.Is(err, sql.ErrNoRows) {
		return 0, nil
	}
	return n, err
}

// runAt returns the run of a job that was submitted last before a time. It may have been recorded by a clock that is ahead.
func (w *Writer) runAt(ctx context.Context, jobID string, at int64) (int64, error) {
	// SQLite takes n from the row with the minimum. ORDER BY would create a sorter for each sample.
	const query = `SELECT coalesce(n, 0) FROM
		(SELECT n, min(abs(submit_ms - ?2) + ((submit_ms > ?2) << 60)) FROM run WHERE job_id = ?1)`
	return w.number(ctx, query, jobID, at)
}

func (w *Writer) putTask(ctx context.Context, t Task) error {
	run, err := w.runAt(ctx, t.JobID, t.StartMS)
	if err != nil {
		return err
	}
	if run == 0 {
		w.later.Tasks = append(w.later.Tasks, t)
		return nil
	}
	if t.Redacted != "" && t.Redacted != t.Error {
		item := fmt.Sprintf("%s %d %d %d", t.Role, t.Pipeline, t.Attempt, t.Subtask)
		if err := w.exec(ctx, "INSERT OR REPLACE INTO withheld VALUES (?, ?, ?, ?)", run, item, t.Error, t.Redacted); err != nil {
			return err
		}
		t.Error = t.Redacted
	}
	if err := w.exec(ctx, `INSERT INTO task(run, pipeline, attempt, role, subtask, node, slots, status, schedule_ms, start_ms, finish_ms, error)
		VALUES (?, ?, ?, ?, ?, ?, ?, ?, nullif(?, 0), nullif(?, 0), nullif(?, 0), ?) ON CONFLICT DO UPDATE SET status = excluded.status, node = excluded.node,
		slots = max(slots, excluded.slots), start_ms = COALESCE(start_ms, excluded.start_ms), finish_ms = excluded.finish_ms, error = excluded.error
		WHERE task.finish_ms IS NULL`,
		run, t.Pipeline, t.Attempt, t.Role, t.Subtask, t.Node, t.Slots, t.Status, t.ScheduleMS, t.StartMS, t.FinishMS, t.Error); err != nil {
		return err
	}
	for _, v := range t.Vertices { // a report that arrives again does not replace a later one
		if err := w.exec(ctx, `INSERT OR REPLACE INTO task_load(run, pipeline, attempt, subtask, vertex, rows_in, rows_out, bytes_in, bytes_out, busy_ms, backpressured_ms, elapsed_ms)
			SELECT ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ? WHERE NOT EXISTS (SELECT 1 FROM task_load
				WHERE run = ?1 AND pipeline = ?2 AND attempt = ?3 AND subtask = ?4 AND vertex = ?5 AND elapsed_ms > ?12)`,
			run, t.Pipeline, t.Attempt, t.Subtask, v.Vertex, v.RowsIn, v.RowsOut, v.BytesIn, v.BytesOut, v.BusyMS, v.BackpressuredMS, v.ElapsedMS); err != nil {
			return err
		}
	}
	return nil
}

func (w *Writer) putMeasures(ctx context.Context, m Measures) error {
	if err := w.exec(ctx, `INSERT INTO node(node_id, addr, http_addr, role, state, is_leader, version, os, arch, tags_json)
		VALUES (?, '', '', '', '', 0, '', '', '', '{}') ON CONFLICT DO NOTHING`, m.Node); err != nil {
		return err
	}
	node, err := w.number(ctx, "SELECT n FROM node WHERE node_id = ?", m.Node)
	if err != nil {
		return err
	}
	into, usage := "sample_5s", "node_metric_5s"
	if m.Minute {
		into, usage = "sample_1m", "node_metric_1m"
	}
	if err := w.exec(ctx, "INSERT OR IGNORE INTO moment(at, text) VALUES (?1, "+timeText("?1")+")", m.AtMS); err != nil {
		return err
	}
	if err := w.exec(ctx, "INSERT OR REPLACE INTO "+usage+`(at, node, cpu, mem_used, heap, goroutines, open_files, disk_free, slots_used, rows_in, rows_out)
		VALUES (?, ?, ?, ?, ?, ?, nullif(?, 0), ?, ?, ?, ?)`,
		m.AtMS, node, m.CPU, m.MemUsed, m.Heap, m.Goroutines, m.OpenFiles, m.DiskFree, m.SlotsUsed, m.RowsIn, m.RowsOut); err != nil {
		return err
	}
	if m.Partial {
		if err := w.exec(ctx, addUpNodeSteps, m.AtMS, node); err != nil {
			return err
		}
	}
	runs := map[StartKey]int64{}
	left := m
	left.Jobs = nil
	for _, s := range m.Jobs {
		key := StartKey{s.JobID, s.StartNo}
		run, known := runs[key]
		if !known {
			if run, err = w.sampledRun(ctx, key, m.AtMS); err != nil {
				return err
			}
			runs[key] = run
		}
		if run == 0 {
			left.Jobs = append(left.Jobs, s)
			continue
		}
		if !m.Minute {
			if err := w.putSpan(ctx, run, m.AtMS, s); err != nil {
				return err
			}
		}
		series, err := w.seriesOf(ctx, seriesKey{run, node, s.Pipeline, s.Vertex, s.Table})
		if err != nil {
			return err
		}
		if err := w.exec(ctx, "INSERT OR REPLACE INTO "+into+`(at, series, rows_in, rows_out, bytes_in, bytes_out, busy, backpressured, queue, lag_p50, lag_p95, per_row)
			VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
			m.AtMS, series, s.RowsIn, s.RowsOut, s.BytesIn, s.BytesOut, s.Busy, s.Backpressured, s.Queue, s.LagP50, s.LagP95, s.PerRow); err != nil {
			return err
		}
		if m.Partial {
			if err := w.exec(ctx, addUpSteps, m.AtMS, series); err != nil {
				return err
			}
		}
	}
	if left.Jobs != nil {
		w.later.Measures = append(w.later.Measures, left)
	}
	return nil
}

// These statements take the counts of a partial minute from its steps, which cover all processes of the node, unless steps are missing.
const (
	addUpSteps = `UPDATE sample_1m AS m SET rows_in = s.ri, rows_out = s.ro, bytes_in = s.bi, bytes_out = s.bo
		FROM (SELECT sum(rows_in) ri, sum(rows_out) ro, sum(bytes_in) bi, sum(bytes_out) bo
			FROM sample_5s WHERE series = ?2 AND at >= ?1 AND at < ?1 + 60000) s
		WHERE m.at = ?1 AND m.series = ?2 AND s.ro >= m.rows_out`
	addUpNodeSteps = `UPDATE node_metric_1m AS m SET rows_in = s.ri, rows_out = s.ro
		FROM (SELECT sum(rows_in) ri, sum(rows_out) ro FROM node_metric_5s WHERE node = ?2 AND at >= ?1 AND at < ?1 + 60000) s
		WHERE m.at = ?1 AND m.node = ?2 AND s.ri >= m.rows_in AND s.ro >= m.rows_out`
)

// sampledRun returns the run of a sample, 0 if it is not known yet.
func (w *Writer) sampledRun(ctx context.Context, key StartKey, at int64) (int64, error) {
	if key.StartNo == 0 {
		return w.runAt(ctx, key.JobID, at)
	}
	return w.number(ctx, "SELECT n FROM run WHERE run_id = ?", key.RunID())
}

// putSpan extends the time in which rows of a table passed a source or a sink by a step of 5 seconds.
func (w *Writer) putSpan(ctx context.Context, run, at int64, s Sample) error {
	if s.BytesOut == nil || s.RowsOut == nil || *s.RowsOut == 0 {
		return nil
	}
	side := Source
	if s.Queue != nil {
		side = Sink
	}
	return w.exec(ctx, `INSERT INTO table_span(run, side, table_path, first_ms, last_ms) VALUES (?1, ?2, ?3, ?4, ?4 + 5000)
		ON CONFLICT DO UPDATE SET first_ms = min(first_ms, excluded.first_ms), last_ms = max(last_ms, excluded.last_ms)`, run, side, s.Table, at)
}

// seriesKey is what is measured.
type seriesKey struct {
	run, node, pipeline, vertex int64
	table                       string
}

// mostSeries is how many numbers the writer remembers.
const mostSeries = 20_000

// seriesOf returns the number of a series.
func (w *Writer) seriesOf(ctx context.Context, k seriesKey) (int64, error) {
	if n := w.series[k]; n > 0 {
		return n, nil
	}
	table, err := w.table(ctx, k.table)
	if err != nil {
		return 0, err
	}
	if err := w.exec(ctx, "INSERT OR IGNORE INTO series(run, node, pipeline, vertex, tab) VALUES (?, ?, ?, ?, ?)", k.run, k.node, k.pipeline, k.vertex, table); err != nil {
		return 0, err
	}
	n, err := w.number(ctx, "SELECT n FROM series WHERE run = ? AND node = ? AND pipeline = ? AND vertex = ? AND tab = ?", k.run, k.node, k.pipeline, k.vertex, table)
	if err != nil {
		return 0, err
	}
	if len(w.series) >= mostSeries {
		clear(w.series)
	}
	w.series[k] = n
	return n, nil
}

// table returns the number of a table's name, 0 for "".
func (w *Writer) table(ctx context.Context, name string) (int64, error) {
	if name == "" {
		return 0, nil
	}
	if err := w.exec(ctx, "INSERT INTO table_name(name) VALUES (?) ON CONFLICT DO NOTHING", name); err != nil {
		return 0, err
	}
	return w.number(ctx, "SELECT n FROM table_name WHERE name = ?", name)
}
