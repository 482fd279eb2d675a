package rest

import (
	"errors"
	"iter"
	"net/http"
	"slices"
	"strings"
	"time"

	"seikan/db/state"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/task"
)

// interval is the time that a response covers, in steps of a bucket. All values are milliseconds.
type interval struct {
	Bucket int64 `json:"bucketMs"`
	From   int64 `json:"fromMs"`
	To     int64 `json:"toMs"`
}

type vertexSeries struct {
	VertexID int           `json:"vertexId"`
	Points   []vertexPoint `json:"points"`
}

type vertexPoint struct {
	At                int64   `json:"ts"`
	Subtasks          int     `json:"subtaskCount"`
	ReadNS            int64   `json:"sourceReadNs"`
	IdleNS            int64   `json:"sourceIdleNs"`
	TransformNS       int64   `json:"transformProcessNs"`
	WriteNS           int64   `json:"sinkWriteNs"` // with the time for checkpoints
	PrepareNS         int64   `json:"sinkPrepareCommitNs"`
	CommitNS          int64   `json:"sinkCommitNs"`
	AbortNS           int64   `json:"sinkAbortNs"`
	ReadRatio         float64 `json:"sourceReadRatio"`
	IdleRatio         float64 `json:"sourceIdleRatio"`
	TransformRatio    float64 `json:"transformBusyRatio"`
	WriteRatio        float64 `json:"sinkBusyRatio"`
	TransformIn       int64   `json:"transformRecordsIn"`
	TransformOut      int64   `json:"transformRecordsOut"`
	WriteIn           int64   `json:"sinkRecordsIn"`
	TransformNSPerRow float64 `json:"transformProcessNsPerRecord"`
	WriteNSPerRow     float64 `json:"sinkWriteNsPerRecord"`
}

type edgeSeries struct {
	QueueID  int         `json:"queueId"` // -(2·target+1)
	TargetID int         `json:"targetVertexId"`
	Points   []edgePoint `json:"points"`
}

type edgePoint struct {
	At        int64   `json:"ts"`
	Subtasks  int     `json:"subtaskCount"`
	BlockedNS int64   `json:"emitBlockedNs"`
	Blocked   float64 `json:"bpRatio"`
	Rows      int64   `json:"queueSize"`
	Capacity  int64   `json:"queueCapacity"`
	Fill      float64 `json:"queueFillRatio"`
}

const (
	realtimeWindow    = 3 * time.Minute
	realtimeWindowMax = 10 * time.Minute
)

// Realtime shows the load of a job's vertices or edges. The argument is the job's ID and which of both.
func (a *API) Realtime(c *Call) error {
	id, what, _ := strings.Cut(c.Arg, "/")
	if what != "vertices" && what != "edges" {
		return &Failure{Status: http.StatusNotFound, Message: "Path " + c.Request().URL.Path + " not found"}
	}
	id, err := jobID(id)
	if err != nil {
		return err
	}
	query, err := c.query()
	if err != nil {
		return err
	}
	window := realtimeWindow
	if ms, err := long(query.Get("windowMs")); err == nil {
		window = time.Duration(min(max(ms, 0), realtimeWindowMax.Milliseconds())) * time.Millisecond
	}
	j, err := a.b.Jobs().Job(c.ctx(), id)
	if errors.Is(err, state.ErrNotFound) || (err == nil && j.Status.Ended()) {
		return c.json(struct{}{})
	}
	if err != nil {
		return err
	}
	samples, err := a.b.Samples(c.ctx(), id)
	if err != nil {
		return err
	}
	d, err := dagOf(j)
	if err != nil {
		return err
	}
	to := a.cfg.Clock()
	from := to.Add(-window)
	samples = slices.DeleteFunc(samples, func(s master.Sample) bool { return s.Begin.Before(from) })
	covered := interval{master.SampleEvery.Milliseconds(), from.UnixMilli(), to.UnixMilli()}
	if what == "edges" {
		return c.json(struct {
			interval
			Edges []edgeSeries `json:"edges"`
		}{covered, edgeLoads(d, samples)})
	}
	return c.json(struct {
		interval
		Vertices []vertexSeries `json:"vertices"`
	}{covered, vertexLoads(d, samples)})
}

func vertexLoads(d dag, samples []master.Sample) []vertexSeries {
	out := make([]vertexSeries, 0, len(d.VertexInfoMap))
	for _, vertex := range d.VertexInfoMap {
		points := []vertexPoint{}
		for at, v := range samplesOf(vertex.ID, samples) {
			p := vertexPoint{At: at.UnixMilli(), Subtasks: v.Subtasks}
			busy := v.Busy * 1000
			switch vertex.Type {
			case "source":
				p.ReadNS = busy
				p.IdleNS = max(0, v.Elapsed-v.Busy-v.Backpressured) * 1000
				p.ReadRatio, p.IdleRatio = ratio(busy, v), ratio(p.IdleNS, v)
			case "transform":
				p.TransformNS, p.TransformRatio = busy, ratio(busy, v)
				p.TransformIn = v.RowsIn
				p.TransformOut = v.RowsOut
				p.TransformNSPerRow = perRow(busy, v.RowsIn)
			case "sink":
				p.WriteNS, p.WriteRatio = busy, ratio(busy, v)
				p.WriteIn, p.WriteNSPerRow = v.RowsIn, perRow(busy, v.RowsIn)
			}
			points = append(points, p)
		}
		out = append(out, vertexSeries{vertex.ID, points})
	}
	return out
}

// edgeLoads returns the queues, which only sinks have.
func edgeLoads(d dag, samples []master.Sample) []edgeSeries {
	out := []edgeSeries{}
	for _, vertex := range d.VertexInfoMap {
		if vertex.Type != "sink" {
			continue
		}
		points := []edgePoint{}
		for at, v := range samplesOf(vertex.ID, samples) {
			p := edgePoint{At: at.UnixMilli(), Subtasks: v.Subtasks, BlockedNS: v.Blocking * 1000, Blocked: ratio(v.Blocking*1000, v),
				Rows: v.QueueRows, Capacity: task.QueueRows * int64(v.Subtasks)}
			if v.QueueLimit > 0 {
				p.Fill = min(1, float64(v.Queue)/float64(v.QueueLimit))
			}
			points = append(points, p)
		}
		out = append(out, edgeSeries{-(2*vertex.ID + 1), vertex.ID, points})
	}
	return out
}

// samplesOf iterates over the samples of a vertex and their times.
func samplesOf(vertex int, samples []master.Sample) iter.Seq2[time.Time, master.VertexSample] {
	return func(yield func(time.Time, master.VertexSample) bool) {
		for _, s := range samples {
			for _, v := range s.Vertices {
				if v.Vertex == vertex && !yield(s.Begin, v) {
					return
				}
			}
		}
	}
}

// ratio is a part of the time of all subtasks.
func ratio(ns int64, v master.VertexSample) float64 {
	if v.Elapsed <= 0 {
		return 0
	}
	return min(1, float64(ns)/float64(v.Elapsed*1000))
}

func perRow(ns, rows int64) float64 {
	if rows == 0 {
		return 0
	}
	return float64(ns) / float64(rows)
}
