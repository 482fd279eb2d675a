package master

import (
	"maps"
	"time"

	"seikan/engine/plugin"
	"seikan/engine/runtime/rpc"
)

// Live is what the tasks of a job did in the last seconds.
type Live struct {
	At       time.Time    `json:"at"`
	Tasks    []LiveTask   `json:"tasks"` // subtasks, ordered by pipeline and subtask
	Progress *JobProgress `json:"progress,omitempty"`
}

// LiveTask is a subtask of a job.
type LiveTask struct {
	rpc.TaskKey
	Node string `json:"node"` // its address
	// Vertices is empty while their load is unknown: the subtask has just started, this node has just become the master, or
	// the subtask's node runs a version that does not measure it.
	Vertices []LiveVertex `json:"vertices"`
}

// LiveVertex is what a vertex of a subtask did. Ratios are parts of the time; what is left is idle.
type LiveVertex struct {
	Vertex             int     `json:"vertex"`  // DagVertex.ID
	RowsIn             int64   `json:"rows_in"` // since the subtask started
	RowsOut            int64   `json:"rows_out"`
	RowsPerS           float64 `json:"rows_per_s"` // sent on, or written by a sink
	BusyRatio          float64 `json:"busy_ratio"`
	BackpressuredRatio float64 `json:"backpressured_ratio"`
	QueueFillRatio     float64 `json:"queue_fill_ratio"` // of the queue before it; -1: it has none
	LagMS              int64   `json:"lag_ms"`           // -1: unknown
}

// JobRate is the throughput of a running job in the last seconds.
type JobRate struct {
	SourceRowsPerS float64            `json:"source_rows_per_s"`
	SinkRowsPerS   float64            `json:"sink_rows_per_s"`
	LagMS          int64              `json:"lag_ms"`               // of the sink that is furthest behind; -1: unknown
	StalledMS      int64              `json:"stalled_ms,omitempty"` // see rpc.Load
	Log            plugin.RetainedLog `json:"log,omitzero"`         // of the source that is nearest to its limit
}

// Live returns what the tasks of a running job do; nil if this master has not heard of them. On other nodes the error is
// ErrNotMaster.
func (c *Cluster) Live(jobID string) (*Live, error) {
	l := c.current()
	if l == nil {
		return nil, ErrNotMaster
	}
	return l.workers.loads.live(jobID), nil
}

// Rates returns the throughput of all running jobs by ID, without those for which it is unknown. On other nodes the
// error is ErrNotMaster.
func (c *Cluster) Rates() (map[string]JobRate, error) {
	l := c.current()
	if l == nil {
		return nil, ErrNotMaster
	}
	rates := l.workers.loads.rates()
	maps.DeleteFunc(rates, func(id string, _ JobRate) bool { return !l.counters.heardOfAll(id) })
	return rates, nil
}

// Samples returns what the vertices of a running job did in the last minutes, oldest first. On other nodes the error is
// ErrNotMaster.
func (c *Cluster) Samples(jobID string) ([]Sample, error) {
	l := c.current()
	if l == nil {
		return nil, ErrNotMaster
	}
	return l.workers.loads.samples(jobID), nil
}
