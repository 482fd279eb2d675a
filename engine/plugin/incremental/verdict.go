package incremental

import (
	"context"
	"encoding/json"
	"errors"

	"seikan/db/state"
)

// run is what is known of a run with a claim.
type run struct {
	job        state.Job
	known      bool  // it is in the history
	claimOrder int64 // number of its claim, 0: not recorded yet
	direct     bool  // its sinks publish rows before a checkpoint, and a repeated row is an additional one
	committed  bool  // it may have committed a checkpoint
	repeatable bool  // its sinks replace the rows that they get again
}

type verdict uint8

const (
	ignore     verdict = iota // the data is free, or the list has it
	busy                      // the run delivers it
	unfinished                // the run may have delivered a part of it
)

// verdictOn decides about the claim of another run, for a claim with the number order.
func verdictOn(r run, order int64) verdict {
	switch {
	case !r.known, r.job.Status == state.Finished:
		return ignore
	case !r.job.Status.Ended():
		if r.claimOrder == 0 || r.claimOrder > order { // it will see this claim
			return ignore
		}
		return busy
	case r.direct, r.committed:
		return unfinished
	}
	return ignore
}

func (l *List) runOf(ctx context.Context, id string, pipeline int) (r run, err error) {
	r.claimOrder, err = l.Jobs.Reserved(ctx, id, pipeline) // before the status: a run that ends in between has a claim or a part
	if err != nil {
		return r, err
	}
	r.job, err = l.Jobs.Job(ctx, id)
	if errors.Is(err, state.ErrNotFound) {
		return r, nil
	}
	if err != nil {
		return r, err
	}
	r.known = true
	var shape struct { // of master.PlanSummary
		Pipelines []struct {
			ID     int    `json:"id"`
			Rerun  string `json:"rerun"`
			Direct bool   `json:"direct"`
		} `json:"pipelines"`
	}
	if r.job.Shape != "" {
		if err := json.Unmarshal([]byte(r.job.Shape), &shape); err != nil {
			return r, err
		}
	}
	for _, p := range shape.Pipelines {
		if p.ID == pipeline {
			r.direct = p.Direct && p.Rerun != ""
			r.repeatable = p.Rerun == ""
		}
	}
	pipelines, err := l.Jobs.Pipelines(ctx, id)
	for _, p := range pipelines {
		if p.ID == int64(pipeline) && p.LastCheckpoint > 0 {
			r.committed = true
		}
	}
	return r, err
}
