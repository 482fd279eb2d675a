package api

import (
	"context"
	"database/sql"
	"slices"
	"strconv"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/runtime/master"
)

func (a *API) graph(c *Call) error {
	e, err := a.find(c)
	if err != nil {
		return err
	}
	g, err := a.graphNow(c.ctx(), e)
	if err != nil {
		return err
	}
	return c.answer(g)
}

func (a *API) graphNow(ctx context.Context, e *entry) (Graph, error) {
	id := e.job.JobID
	pipelines, err := a.b.Jobs().Pipelines(db.Stale(ctx), id)
	if err != nil {
		return Graph{}, err
	}
	var live *master.Live
	if !e.row.Status.Ended() {
		if live, err = a.b.Live(ctx, id); err != nil {
			a.log.Debug("the console shows a graph without load", "job", id, "error", err)
		}
	}
	g := graphOf(e, pipelines, live)
	if e.row.Status.Ended() {
		if err := a.addTotals(ctx, &g, id); err != nil {
			return g, err
		}
		if err := a.addReportedRows(ctx, &g, e); err != nil {
			return g, err
		}
	}
	g.AtMS = a.now().UnixMilli()
	return g, nil
}

// addTotals adds what the vertices of a job that has ended did in its last run.
func (a *API) addTotals(ctx context.Context, g *Graph, id string) error {
	return a.query(ctx, func(r *sql.Rows) error {
		var vertex int
		var in, out sql.NullInt64
		var busy, blocked, idle, seconds sql.NullFloat64
		if err := r.Scan(&vertex, &in, &out, &busy, &blocked, &idle, &seconds); err != nil {
			return err
		}
		for i := range g.Pipelines {
			for k := range g.Pipelines[i].Vertices {
				v := &g.Pipelines[i].Vertices[k]
				if v.VertexID != vertex {
					continue
				}
				v.RowsIn, v.RowsOut = in.Int64, out.Int64
				v.BusyRatio = round(busy.Float64, 2)
				v.BackpressuredRatio = round(blocked.Float64, 2)
				v.IdleRatio = round(idle.Float64, 2)
				if seconds.Float64 > 0 {
					v.RowsPerS = round(float64(v.RowsOut)/seconds.Float64, 1)
				}
			}
			for k := range g.Pipelines[i].Edges {
				if edge := &g.Pipelines[i].Edges[k]; edge.To == vertex && seconds.Float64 > 0 {
					edge.RowsPerS = round(float64(in.Int64)/seconds.Float64, 1)
				}
			}
		}
		return nil
	}, `SELECT v.vertex_id, v.rows_in, v.rows_out, v.busy_ratio_avg, v.backpressured_ratio_avg, v.idle_ratio_avg, r.duration_ms / 1000.0
		FROM job_runs r JOIN vertices v ON v.run_id = r.run_id WHERE r.job_id = ? AND r.is_latest = 1`, id)
}

// graphOf joins the shape of a job with what its tasks do; live is nil if it does not run.
func graphOf(e *entry, rows []state.Pipeline, live *master.Live) Graph {
	g := Graph{Live: live != nil, Pipelines: []Pipeline{}}
	vertices := map[int]*Vertex{}
	for _, p := range e.parts {
		out := Pipeline{PipelineID: p.id, Status: string(state.PipelineInitializing), Slots: p.slots, Vertices: []Vertex{}, Edges: []Edge{}}
		if e.older {
			out.Status = e.job.Status
		}
		for _, r := range rows {
			if r.ID == int64(p.id) {
				out.Status = string(r.Status)
			}
		}
		own := map[int]bool{}
		for _, edge := range e.dag.PipelineEdges[strconv.Itoa(p.id)] {
			from, _ := strconv.Atoi(edge.Input) // an ID of the same graph
			to, _ := strconv.Atoi(edge.Target)
			own[from], own[to] = true, true
			out.Edges = append(out.Edges, Edge{From: from, To: to})
		}
		for _, v := range e.dag.Vertices {
			if own[v.ID] {
				out.Vertices = append(out.Vertices, Vertex{VertexID: v.ID, Kind: v.Type, Name: vertexName(v, e.flows), PluginName: v.Plugin(),
					Tables: append([]string{}, v.TablePaths...), Subtasks: []Subtask{}})
			}
		}
		for i := range out.Vertices {
			vertices[out.Vertices[i].VertexID] = &out.Vertices[i]
		}
		g.Pipelines = append(g.Pipelines, out)
	}
	if live == nil {
		return g
	}
	fill := map[int]float64{} // of the fullest queue before each vertex
	for _, t := range live.Tasks {
		for _, l := range t.Vertices {
			v := vertices[l.Vertex]
			if v == nil {
				continue
			}
			v.add(t, l)
			if l.QueueFillRatio >= 0 {
				fill[l.Vertex] = max(fill[l.Vertex], l.QueueFillRatio)
			}
		}
	}
	for _, v := range vertices {
		v.finish()
	}
	for i := range g.Pipelines {
		for k := range g.Pipelines[i].Edges {
			edge := &g.Pipelines[i].Edges[k]
			if q, has := fill[edge.To]; has {
				q = round(q, 2)
				edge.QueueFillRatio = &q
			}
			edge.RowsPerS = round(vertices[edge.To].inPerS(), 1)
		}
	}
	g.Bottleneck = bottleneckOf(g.Pipelines)
	return g
}

// add counts a subtask. Ratios are sums until finish.
func (v *Vertex) add(t master.LiveTask, l master.LiveVertex) {
	v.RowsIn = v.RowsIn + l.RowsIn
	v.RowsOut = v.RowsOut + l.RowsOut
	v.RowsPerS = v.RowsPerS + l.RowsPerS
	v.BusyRatio = v.BusyRatio + l.BusyRatio
	v.BackpressuredRatio = v.BackpressuredRatio + l.BackpressuredRatio
	if l.LagMS >= 0 && v.Kind == "sink" && (v.LagMS == nil || *v.LagMS < l.LagMS) {
		v.LagMS = &l.LagMS
	}
	v.Subtasks = append(v.Subtasks, Subtask{Subtask: t.Subtask, Node: t.Node, RowsPerS: round(l.RowsPerS, 1), BusyRatio: round(l.BusyRatio, 2),
		BackpressuredRatio: round(l.BackpressuredRatio, 2)})
}

func (v *Vertex) finish() {
	n := float64(len(v.Subtasks))
	if n == 0 {
		return
	}
	v.BusyRatio = v.BusyRatio / n
	v.BackpressuredRatio = v.BackpressuredRatio / n
	v.BusyRatio = round(v.BusyRatio, 2)
	v.BackpressuredRatio = round(v.BackpressuredRatio, 2)
	v.RowsPerS = round(v.RowsPerS, 1)
	v.IdleRatio = round(max(0, 1-v.BusyRatio-v.BackpressuredRatio), 2)
}

// inPerS estimates the rows that reach a vertex each second.
func (v *Vertex) inPerS() float64 {
	if v.Kind != "sink" && v.RowsOut > 0 {
		return v.RowsPerS * float64(v.RowsIn) / float64(v.RowsOut)
	}
	return v.RowsPerS
}

// Limits of the rule for the bottleneck.
const (
	mostlyBusy    = 0.5
	backpressured = 0.1
)

// bottleneckOf finds the first vertex downstream that is busy more than half of the time, is not backpressured itself and
// has a backpressured vertex before it.
func bottleneckOf(pipelines []Pipeline) *Bottleneck {
	for _, p := range pipelines {
		byID := map[int]*Vertex{}
		for i := range p.Vertices {
			byID[p.Vertices[i].VertexID] = &p.Vertices[i]
		}
		for _, v := range p.Vertices { // in the order of the data flow
			if v.BusyRatio <= mostlyBusy || v.BackpressuredRatio >= backpressured {
				continue
			}
			var waiting []int
			for at := []int{v.VertexID}; len(at) > 0; at = at[1:] {
				for _, e := range p.Edges {
					if before := byID[e.From]; e.To == at[0] && before.BackpressuredRatio >= backpressured && !slices.Contains(waiting, e.From) {
						waiting, at = append(waiting, e.From), append(at, e.From)
					}
				}
			}
			if len(waiting) > 0 {
				slices.Sort(waiting)
				return &Bottleneck{VertexID: v.VertexID, BusyRatio: v.BusyRatio, Backpressured: waiting}
			}
		}
	}
	return nil
}
