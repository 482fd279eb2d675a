package api

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"slices"
	"time"
)

// steps are the distances between the values of a chart. The views with steps of 5 seconds cover the last hour.
var steps = []time.Duration{5 * time.Second, 15 * time.Second, time.Minute, 2 * time.Minute, 5 * time.Minute, 15 * time.Minute, 30 * time.Minute,
	time.Hour, 2 * time.Hour, 6 * time.Hour, 24 * time.Hour, 48 * time.Hour}

// mostPoints is how many values a line has at most.
const mostPoints = 300

// chart is the time that a chart covers.
type chart struct {
	from, to, step int64  // milliseconds; to is not included
	table          string // suffix of the views that have it
}

// chartOf chooses the step for the last span before now, or before ended if that is not zero. Steps that are not over, or
// not collected yet, are left out.
func chartOf(span time.Duration, now, ended time.Time) chart {
	since := span
	if !ended.IsZero() {
		since += now.Sub(ended)
	}
	step := steps[len(steps)-1]
	for _, s := range steps {
		if span/s <= mostPoints && (since <= time.Hour || s >= time.Minute) {
			step = s
			break
		}
	}
	c := chart{step: step.Milliseconds(), table: "1m"}
	if step < time.Minute {
		c.table = "5s"
	}
	const collected = 7 * time.Second // how long other nodes' values take to arrive
	c.to = now.Add(-collected).UnixMilli() / c.step * c.step
	if !ended.IsZero() {
		c.to = min(c.to, (ended.UnixMilli()/c.step+1)*c.step)
	}
	c.from = c.to - span.Milliseconds()/c.step*c.step
	return c
}

// series collects values for the steps of a chart.
type series struct {
	chart
	values map[string][]*float64
}

func (s *series) set(name string, at int64, value float64) {
	i := (at - s.from) / s.step
	if i < 0 || i >= (s.to-s.from)/s.step {
		return
	}
	if s.values[name] == nil {
		s.values[name] = make([]*float64, (s.to-s.from)/s.step)
	}
	s.values[name][i] = &value
}

func (s *series) add(name string, at int64, value float64) {
	i := (at - s.from) / s.step
	if list := s.values[name]; i >= 0 && i < int64(len(list)) && list[i] != nil {
		value += *list[i]
	}
	s.set(name, at, value)
}

// fewest is how many values a chart has at least, so that those of a new cluster have some room.
const fewest = 12

// trim lets the chart begin with its first value.
func (s *series) trim() {
	count := int((s.to - s.from) / s.step)
	first := count
	for _, list := range s.values {
		if i := slices.IndexFunc(list, func(v *float64) bool { return v != nil }); i >= 0 {
			first = min(first, i)
		}
	}
	first = min(first, count-fewest)
	if first <= 0 {
		return
	}
	for name, list := range s.values {
		s.values[name] = list[first:]
	}
	s.from += int64(first) * s.step
}

func (s *series) answer(marks []Event) Series {
	for _, list := range s.values {
		for i, v := range list {
			if v != nil {
				r := round(*v, 3)
				list[i] = &r
			}
		}
	}
	return Series{FromMS: s.from, StepMS: s.step, Values: s.values, Marks: marks}
}

func (a *API) chart(c *Call) (*series, error) {
	length, err := span(c, "range", time.Hour)
	return &series{chartOf(length, a.now(), time.Time{}), map[string][]*float64{}}, err
}

// mostMarks is how many events a chart shows at most.
const mostMarks = 20

// marks are the events that explain changes in a chart, the oldest first.
func (a *API) marks(ctx context.Context, s *series, where string, args ...any) ([]Event, error) {
	out, err := a.eventsWhere(ctx, mostMarks, "event_ms >= ? AND event_ms < ? AND "+where, append([]any{s.from, s.to}, args...)...)
	slices.Reverse(out)
	return out, err
}

func (a *API) clusterMetrics(c *Call) error {
	s, err := a.chart(c)
	if err != nil {
		return err
	}
	if err := a.nodeValues(c.ctx(), s, "", "source_rows_per_s", "sink_rows_per_s", "slots_used"); err != nil {
		return err
	}
	s.trim()
	marks, err := a.marks(c.ctx(), s, "job_id = '' AND node_id <> '' AND severity <> 'info'")
	if err != nil {
		return err
	}
	return c.answer(s.answer(marks))
}

func (a *API) nodeMetrics(c *Call) error {
	s, err := a.chart(c)
	if err != nil {
		return err
	}
	_, nodes, err := a.nodeList(c)
	if err != nil {
		return err
	}
	n, err := findNode(nodes, c.Param("node"))
	if err != nil {
		return err
	}
	if err := a.nodeValues(c.ctx(), s, n.NodeID, "cpu_ratio", "mem_used_bytes", "disk_free_bytes", "slots_used"); err != nil {
		return err
	}
	s.trim()
	marks, err := a.marks(c.ctx(), s, "node_id = ? AND job_id = ''", n.NodeID)
	if err != nil {
		return err
	}
	return c.answer(s.answer(marks))
}

// nodeValues adds up the values of all nodes, or reads those of one.
func (a *API) nodeValues(ctx context.Context, s *series, node string, names ...string) error {
	return a.query(ctx, func(r *sql.Rows) error {
		var at int64
		values := make([]sql.NullFloat64, 6)
		if err := r.Scan(&at, &values[0], &values[1], &values[2], &values[3], &values[4], &values[5]); err != nil {
			return err
		}
		for i, name := range []string{"source_rows_per_s", "sink_rows_per_s", "slots_used", "cpu_ratio", "mem_used_bytes", "disk_free_bytes"} {
			if values[i].Valid && slices.Contains(names, name) {
				s.add(name, at, values[i].Float64)
			}
		}
		return nil
	}, fmt.Sprintf(`SELECT bucket_ms / %d * %[1]d AS at, sum(rows_in) * 1000.0 / %[1]d, sum(rows_out) * 1000.0 / %[1]d, avg(slots_used), avg(cpu_ratio), avg(mem_used_bytes), avg(disk_free_bytes)
		FROM node_metrics_%s WHERE bucket_ms >= ? AND bucket_ms < ? AND (? = '' OR node_id = ?) GROUP BY at, node_id`, s.step, s.table), s.from, s.to, node, node)
}

// busiestVertices is how many vertices a job's chart shows.
const busiestVertices = 4

func (a *API) jobMetrics(c *Call) error {
	length, err := span(c, "range", time.Hour)
	if err != nil {
		return err
	}
	e, err := a.find(c)
	if err != nil {
		return err
	}
	var ended time.Time
	if e.job.FinishedMS != nil {
		ended = time.UnixMilli(*e.job.FinishedMS)
	}
	s := &series{chartOf(length, a.now(), ended), map[string][]*float64{}}
	runs, tasks, err := a.runningPeriods(c.ctx(), s.chart, e.job.JobID)
	if err != nil {
		return err
	}
	kinds := map[int]string{}
	for _, v := range e.dag.Vertices {
		kinds[v.ID] = v.Type
	}
	type moment struct {
		at                    int64
		busy, blocked, queued sql.NullFloat64
	}
	vertices, busy := map[int][]moment{}, map[int]float64{}
	for id := range kinds {
		vertices[id] = nil // an idle vertex has lines, too
	}
	lags := map[int64]float64{}
	seconds := float64(s.step) / 1000
	err = a.query(c.ctx(), func(r *sql.Rows) error {
		var m moment
		var vertex int
		var rows, bytes, lag sql.NullFloat64
		var samples int64
		if err := r.Scan(&m.at, &vertex, &rows, &bytes, &m.busy, &m.blocked, &m.queued, &lag, &samples); err != nil {
			return err
		}
		active := s.activeShare(m.at, samples, runs)
		m.busy.Float64 *= active
		m.blocked.Float64 *= active
		m.queued.Float64 *= active
		if side := kinds[vertex]; side == "source" || side == "sink" {
			s.add(side+"_rows_per_s", m.at, rows.Float64/seconds)
			s.add(side+"_bytes_per_s", m.at, bytes.Float64/seconds)
		}
		if lag.Valid {
			lags[m.at] = max(lags[m.at], lag.Float64)
		}
		vertices[vertex] = append(vertices[vertex], m)
		busy[vertex] = busy[vertex] + m.busy.Float64
		return nil
	}, fmt.Sprintf(`SELECT bucket_ms / %d * %[1]d AS at, vertex_id, sum(rows_out), sum(bytes_out), avg(busy_ratio), avg(backpressured_ratio), avg(queue_fill_ratio), max(lag_ms_p50),
		count(DISTINCT bucket_ms)
		FROM metrics_%s WHERE job_id = ? AND bucket_ms >= ? AND bucket_ms < ? GROUP BY at, vertex_id`, s.step, s.table), e.job.JobID, s.from, s.to)
	if err != nil {
		return err
	}
	for at, lag := range lags {
		s.set("lag_ms", at, lag)
	}
	s.fillIdle(tasks, "lag_ms") // without a task, the lag is unknown
	s.fillIdle(runs, "source_rows_per_s", "source_bytes_per_s", "sink_rows_per_s", "sink_bytes_per_s")
	ids := make([]int, 0, len(vertices))
	for id := range vertices {
		ids = append(ids, id)
	}
	slices.SortFunc(ids, func(a, b int) int { return cmp.Or(cmp.Compare(busy[b], busy[a]), a-b) })
	for _, id := range ids[:min(len(ids), busiestVertices)] {
		s.fillIdle(runs, fmt.Sprintf("busy_ratio.%d", id), fmt.Sprintf("backpressured_ratio.%d", id))
		if kinds[id] == "sink" {
			s.fillIdle(runs, fmt.Sprintf("queue_fill_ratio.%d", id))
		}
		for _, m := range vertices[id] {
			s.set(fmt.Sprintf("busy_ratio.%d", id), m.at, m.busy.Float64)
			s.set(fmt.Sprintf("backpressured_ratio.%d", id), m.at, m.blocked.Float64)
			if m.queued.Valid {
				s.set(fmt.Sprintf("queue_fill_ratio.%d", id), m.at, m.queued.Float64)
			}
		}
	}
	s.trim()
	marks, err := a.marks(c.ctx(), s, "job_id = ? AND event_type <> 'job_status'", e.job.JobID)
	if err != nil {
		return err
	}
	return c.answer(s.answer(marks))
}
