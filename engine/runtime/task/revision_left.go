package task

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"seikan/db/state"
	"seikan/engine/jobfile/change"
	"seikan/engine/runtime/checkpoint"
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
	if err != nil && !errors.Is(err, state.ErrUpgrading) {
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

// reviewLeftovers updates the leftovers that the report has. After an error, the report keeps those that it had.
func (pc *PipelineCoordinator) reviewLeftovers(ctx context.Context) {
	left, err := pc.cfg.revision.left.staying(ctx)
	if err != nil {
		pc.cfg.Log.Debug("it is unknown which leftovers of changes are dropped", "error", err)
		return
	}
	pc.staying.Store(&left)
}

// reportedLeftovers returns the newest result of leftovers.staying.
func (pc *PipelineCoordinator) reportedLeftovers() []change.Deletion {
	if left := pc.staying.Load(); left != nil {
		return *left
	}
	return pc.cfg.revision.staying
}
