package checkpoint

import (
	"context"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/notekey"
	"seikan/engine/jobfile/change"
)

// The Left of a checkpoint's Version includes what the user has asked to drop, because a request can be withdrawn. What the master
// has dropped is recorded with the job's save modes, until the job writes it again.

// MarkDropped records that a column or target which a job has left behind is gone.
func MarkDropped(ctx context.Context, jobs *state.Jobs, jobID string, d change.Deletion) error {
	return jobs.MarkSaveMode(ctx, jobID, notekey.Dropped(d.Pipeline), d.ID())
}

// WithoutDropped returns the part of left that MarkDropped has not recorded.
func WithoutDropped(
	ctx context.Context, jobs *state.Jobs, jobID string, pipeline int, left []change.Deletion,
) ([]change.Deletion, error) {
	if len(left) == 0 {
		return nil, nil
	}
	dropped, err := jobs.SaveModesDone(ctx, jobID, notekey.Dropped(pipeline))
	return slices.DeleteFunc(slices.Clone(left), func(d change.Deletion) bool {
		_, gone := dropped[d.ID()]
		return gone
	}), err
}

// ForgetDropped undoes MarkDropped for everything but left, which is what the pipeline does not write.
func ForgetDropped(ctx context.Context, jobs *state.Jobs, jobID string, pipeline int, left []change.Deletion) error {
	dropped, err := jobs.SaveModesDone(ctx, jobID, notekey.Dropped(pipeline))
	if err != nil {
		return err
	}
	for _, d := range left {
		delete(dropped, d.ID())
	}
	for id := range dropped {
		if err := jobs.ForgetSaveMode(ctx, jobID, notekey.Dropped(pipeline), id); err != nil {
			return err
		}
	}
	return nil
}
