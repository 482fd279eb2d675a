package viewstest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"seikan/db/views"
)

// Write generates a history and writes it to a new file.
func Write(path string, s Size) (*History, error) {
	h := generate(s)
	w, err := views.Create(path, "1.2.3", slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	err = errors.Join(h.write(w), w.Close())
	if err == nil && s.Metrics >= 100_000 {
		err = h.fill(path)
	}
	if err != nil {
		return nil, fmt.Errorf("generate a history: %w", err)
	}
	return h, nil
}

// atOnce is how many rows one transaction writes.
const atOnce = 2000

func (h *History) write(w *views.Writer) error {
	ctx := context.Background()
	if err := w.Put(ctx, views.Batch{AsOf: h.Now, Nodes: h.nodes, Skips: h.skips}); err != nil {
		return err
	}
	for rest := h.runs; len(rest) > 0; rest = rest[min(atOnce, len(rest)):] {
		var b views.Batch
		for _, r := range rest[:min(atOnce, len(rest))] {
			h.addRun(&b, r)
		}
		if err := w.Put(ctx, b); err != nil {
			return err
		}
	}
	for rest := h.events; len(rest) > 0; rest = rest[min(atOnce, len(rest)):] {
		var b views.Batch
		for _, e := range rest[:min(atOnce, len(rest))] {
			b.Events = append(b.Events, e.Event)
			if e.failure != nil {
				b.Exceptions = append(b.Exceptions, *e.failure)
			}
		}
		if err := w.Put(ctx, b); err != nil {
			return err
		}
	}
	for rest := h.checkpoints; len(rest) > 0; rest = rest[min(atOnce, len(rest)):] {
		if err := w.Put(ctx, views.Batch{Checkpoints: rest[:min(atOnce, len(rest))]}); err != nil {
			return err
		}
	}
	if h.Metrics < 100_000 {
		h.addMetrics()
	}
	for rest := h.measures; len(rest) > 0; rest = rest[min(atOnce, len(rest)):] {
		if err := w.Put(ctx, views.Batch{Measures: rest[:min(atOnce, len(rest))]}); err != nil {
			return err
		}
	}
	for more := true; more; {
		var err error
		if more, err = w.Upkeep(ctx, h.Now); err != nil {
			return err
		}
	}
	return nil
}

// addRun adds a run with its pipeline and tasks.
func (h *History) addRun(b *views.Batch, r *run) {
	b.Runs = append(b.Runs, r.Run)
	if r.Status == "PENDING" {
		return
	}
	b.Reports = append(b.Reports, reportOf(r))
	b.Pipelines = append(b.Pipelines, views.Pipeline{StartKey: r.StartKey, Pipeline: 1, Status: r.Status, Attempt: r.Restarts + 1, Restores: r.Restarts, StartMS: r.StartMS, FinishMS: r.FinishMS})
	status := map[string]string{"RUNNING": "RUNNING", "FAILED": "FAILED", "FINISHED": "FINISHED"}[r.Status]
	if status == "" {
		status = "STOPPED"
	}
	task := views.Task{JobID: r.JobID, Pipeline: 1, Attempt: r.Restarts + 1, Role: "head", Node: h.nodes[r.node].ID, Status: status, StartMS: r.StartMS, FinishMS: r.FinishMS}
	b.Tasks = append(b.Tasks, task)
	var rows, bytes int64
	for _, t := range r.Tables {
		if t.Side == views.Sink {
			rows, bytes = rows+t.Rows/2, bytes+t.Bytes/2
		}
	}
	task.Role, task.Slots = "chain", 1
	until := r.FinishMS
	if until == 0 {
		until = h.Now.UnixMilli()
	}
	took := until - r.StartMS
	for i := range 2 {
		task.Subtask = int64(i)
		task.Vertices = []views.TaskLoad{{Vertex: 1, RowsOut: rows, BytesOut: &bytes, BusyMS: took / 3, BackpressuredMS: took / 5, ElapsedMS: took},
			{Vertex: 2, RowsIn: rows, RowsOut: rows, BusyMS: took / 4, ElapsedMS: took}, {Vertex: 3, RowsIn: rows, RowsOut: rows, BytesOut: &bytes, BusyMS: took / 2, ElapsedMS: took}}
		b.Tasks = append(b.Tasks, task)
	}
}

// addMetrics adds what the newest runs did, to the measurements of their nodes.
func (h *History) addMetrics() {
	type place struct {
		node string
		at   int64
	}
	measured := map[place]*views.Measures{}
	for i := range h.measures {
		measured[place{h.measures[i].Node, h.measures[i].AtMS}] = &h.measures[i]
	}
	for i, left := len(h.runs)-1, h.Metrics; i >= 0 && left > 0; i-- {
		r := h.runs[i]
		until := r.FinishMS
		if until == 0 {
			until = h.Now.UnixMilli()
		}
		for at := max(r.StartMS, h.Now.Add(-2*day).UnixMilli()) / 60_000 * 60_000; r.StartMS > 0 && at < until && left > 0; at += 60_000 {
			m := measured[place{h.nodes[r.node].ID, at}]
			for v := int64(1); v <= 3 && m != nil; v++ {
				rows, queue := 1000+100*v, int64(300)
				m.Jobs = append(m.Jobs, views.Sample{JobID: r.JobID, Pipeline: 1, Vertex: v, Table: r.job.tables[0], RowsIn: &rows, RowsOut: &rows, BytesOut: &rows, Busy: 300, Backpressured: 100, Queue: &queue})
				left--
			}
		}
	}
}
