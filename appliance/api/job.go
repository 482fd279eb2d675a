package api

import (
	"seikan/db/state"
	"seikan/engine/runtime/master"
)

// Empty is a request or a response without content.
type Empty struct{}

// JobRequest asks about a job.
type JobRequest struct {
	ID    string        `json:"id"`
	After int64         `json:"after,omitempty"`
	Limit int           `json:"limit,omitempty"`
	Run   int64         `json:"run,omitempty"`
	Want  state.Desired `json:"want,omitempty"`
}

// JobsRequest asks for a page of jobs.
type JobsRequest struct {
	Filter state.Filter `json:"filter"`
	After  string       `json:"after,omitempty"`
	Limit  int          `json:"limit"`
}

// JobPage is a page of jobs.
type JobPage struct {
	Jobs []state.Job `json:"jobs"`
	Next string      `json:"next,omitempty"`
}

// JobProgress is a job without its text, and what the master knows about it while it runs.
type JobProgress struct {
	Job       state.Job                 `json:"job"`
	Counters  map[string]int64          `json:"counters,omitempty"`
	Pipelines []master.PipelineProgress `json:"pipelines,omitempty"`
	Waiting   string                    `json:"waiting,omitempty"` // why it does not run yet
	Rate      *master.JobRate           `json:"rate,omitempty"`
	Current   master.CurrentCheckpoints `json:"current_checkpoints,omitzero"`
}
