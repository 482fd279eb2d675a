package checkpoint

import "seikan/engine/foundation/report"

// Account is what the report of a run needs besides the counters. Releases before 0.3.0 ignore it.
type Account struct {
	// Differences are those that tasks have found. An Ack has those since the subtask's previous one.
	Differences []report.Difference `json:"differences,omitempty"`
	// Counts are the rows of single transforms and sinks, which the counters only have in sums. An Ack has those of its
	// attempt.
	Counts map[string]int64 `json:"counts,omitempty"`
}
