package rpc

import "seikan/engine/plugin"

// Load is what a vertex of a subtask has done since the subtask opened its plugins. The time that is left is idle.
type Load struct {
	Vertex        int   `json:"vertex"`        // its ID in the job's graph (master.DagVertex.ID)
	Busy          int64 `json:"busy_us"`       // microseconds of its own work; of a sink with several writers: their mean
	Backpressured int64 `json:"blocked_us"`    // microseconds that it waited for the vertices after it
	Elapsed       int64 `json:"elapsed_us"`    // microseconds since then
	RowsIn        int64 `json:"in,omitempty"`  // rows from the vertices before it; of a source: 0
	RowsOut       int64 `json:"out,omitempty"` // rows sent on; of a sink: rows written
	// Queue and QueueLimit are the bytes in the queue before it, and how many it may hold; of several queues, those
	// of the fullest. Without a queue both are 0. Every sink has one, and no other vertex.
	Queue      int64 `json:"queue,omitempty"`
	QueueLimit int64 `json:"queue_limit,omitempty"`
	QueueRows  int64 `json:"queue_rows,omitempty"` // in all its queues
	// Blocking is how many microseconds the vertices before it waited for a place in its queue.
	Blocking int64 `json:"blocking_us,omitempty"`
	BytesIn  int64 `json:"bytes_in,omitempty"` // size of RowsIn
	// Lag is the age in milliseconds of the oldest row that a sink has yet to write, counted from when it was read or, where the source
	// knows it, changed. It is 0 if there is none, and -1 if unknown.
	Lag int64 `json:"lag_ms,omitempty"`
	// Stalled is for how many milliseconds rows have waited for a sink that has written none; 0 below the limit for a stall.
	Stalled int64              `json:"stalled_ms,omitempty"`
	Log     plugin.RetainedLog `json:"log,omitzero"` // of a source
}
