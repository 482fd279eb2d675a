package revision

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/change"
	"seikan/engine/plugin"
	"seikan/engine/plugin/incremental"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/reporting"
)

// leftovers is what changes of a job have left behind in the targets of a pipeline.
type leftovers struct {
	jobs     *state.Jobs
	jobID    string
	name     string // of the job
	pipeline int
	all      []change.Deletion
}

// staying returns the leftovers that are neither dropped nor listed as a cleanup.
func (l leftovers) staying(ctx context.Context) ([]change.Deletion, error) {
	if len(l.all) == 0 {
		return nil, nil
	}
	cleanups, err := l.jobs.Deletions(ctx, l.name) // first, because a cleanup ends after its drop is recorded
	if err != nil {
		return nil, err
	}
	pending := map[string]bool{}
	for _, c := range cleanups {
		var d change.Deletion
		if err := json.Unmarshal([]byte(c.Detail), &d); err != nil {
			return nil, fmt.Errorf("read cleanup %s: %w", c.ID, err)
		}
		pending[d.ID()] = pending[d.ID()] || d.Pipeline == l.pipeline
	}
	left, err := checkpoint.WithoutDropped(ctx, l.jobs, l.jobID, l.pipeline, l.all)
	return slices.DeleteFunc(left, func(d change.Deletion) bool { return pending[d.ID()] }), err
}

// ReviewLeftovers updates the leftovers that the report has. After an error, the report keeps those that it had.
func (r *Revision) ReviewLeftovers(ctx context.Context) {
	left, err := r.left.staying(ctx)
	if err != nil {
		r.cfg.Task.Log.Debug("it is unknown which leftovers of changes are dropped", "error", err)
		return
	}
	r.staying.Store(&left)
}

// LeftDifferences describes the columns and targets that changes of a job have left behind.
func (r *Revision) LeftDifferences() (out []report.Difference) {
	left := r.staying.Load()
	if left == nil {
		return nil
	}
	for _, d := range *left {
		difference := report.Difference{
			Code:   report.SchemaDiffers,
			Table:  d.Table,
			Column: d.Column,
			Cause:  "the job no longer writes this column, and " + d.Target + " keeps its old values",
			Remedy: "request the deletion " + d.ID() + " when you save the job, or drop the column in the target",
		}
		if d.Kind == change.DropTarget {
			difference.Code = report.ChangesMissed
			difference.Cause = "the job no longer writes " + d.Target + ", which keeps its rows"
			difference.Remedy = "drop it if you do not need these rows"
		}
		out = append(out, difference)
	}
	return out
}

// dropStates returns incremental.Start.DropState. After an error, the next run asks again.
func (r *Revision) dropStates(ctx context.Context) func(string, int, change.Deletion) incremental.DropState {
	return func(table string, route int, column change.Deletion) incremental.DropState {
		at := r.cfg.Pipeline.Targets(table)[route]
		result, err := r.dropState(ctx, r.cfg.Pipeline.Sinks[at.Sink].Tables[at.Table].ResolvedSink, column)
		if err != nil {
			r.cfg.Task.Log.Warn("it is unknown whether an old column was dropped", "table", table, "column", column.Column, "error", err)
		}
		return result
	}
}

func (r *Revision) dropState(ctx context.Context, sink plugin.ResolvedSink, column change.Deletion) (incremental.DropState, error) {
	jobs := r.cfg.Delivered.Jobs
	row, err := jobs.Job(ctx, r.cfg.Task.JobID)
	if err != nil {
		return incremental.DropPending, err
	}
	requested := leftovers{jobs: jobs, jobID: row.ID, name: row.Name, pipeline: column.Pipeline, all: []change.Deletion{column}}
	if staying, err := requested.staying(ctx); err != nil || len(staying) == 0 {
		return incremental.DropPending, err
	}
	dropper := sink.Dropper
	if dropper == nil {
		return incremental.DropAbandoned, nil
	}
	ctx, cancel := context.WithTimeout(ctx, reporting.CountTimeout)
	defer cancel()
	switch drop, err := dropper.FindDrop(ctx, column.Column); {
	case drop.Statement != "": // also with the error that the column is part of the key
		return incremental.DropAbandoned, nil
	case err != nil:
		return incremental.DropPending, err
	}
	return incremental.DropDone, nil
}
