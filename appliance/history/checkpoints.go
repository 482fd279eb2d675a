package history

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"

	"seikan/appliance/api"
	"seikan/db/state"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin"
	"seikan/engine/runtime/checkpoint"
	"seikan/storage"
)

// Checkpoints lets people inspect, verify and delete the checkpoints of a cluster or of local mode.
type Checkpoints struct {
	Jobs  *state.Jobs
	Blobs storage.Store
}

// Look reads a checkpoint and its manifest. state.ErrNotFound when there is no such row.
func (c Checkpoints) Look(ctx context.Context, key state.Key) (out api.CheckpointDetails, err error) {
	if out.Row, err = c.Jobs.Checkpoint(ctx, key); err != nil || out.Row.Status != state.CheckpointCompleted {
		return out, err
	}
	out.Row.Manifest.Inline = nil // the inspection has it
	i, err := checkpoint.Inspect(ctx, c.Blobs, out.Row.Manifest.Name)
	if err == nil {
		out.Manifest = &i
		out.Positions, _ = c.positions(ctx, out.Row) // a checkpoint with damaged state is still shown, and Verify names the damage
	}
	return out, err
}

// positions returns api.CheckpointDetails.Positions.
func (c Checkpoints) positions(ctx context.Context, row state.Checkpoint) (all []string, _ error) {
	run, err := c.Jobs.Job(ctx, row.JobID)
	if err != nil {
		return nil, err
	}
	file, err := submit.ParseStored(run, nil)
	if err != nil || row.PipelineID < 1 || int(row.PipelineID) > len(file.Source) {
		return nil, err
	}
	name := file.Source[row.PipelineID-1].Get("plugin_name")
	if name == nil {
		return nil, nil
	}
	source, _ := plugin.FindSource(name.Value.Text)
	if source == nil || source.Position == nil {
		return nil, nil
	}
	splits, err := checkpoint.Splits(ctx, c.Blobs, row.Manifest.Name)
	for _, split := range splits {
		if position := source.Position(split); position != "" {
			all = append(all, position)
		}
	}
	slices.Sort(all)
	return all, err
}

// Verify reads a manifest and its state blobs, and compares them with the checkpoint's row. problem is "" if
// everything matches.
func (c Checkpoints) Verify(ctx context.Context, key state.Key) (problem string, err error) {
	_, err = checkpoint.Verify(ctx, c.Jobs, c.Blobs, key)
	switch {
	case err == nil:
		return "", nil
	case ctx.Err() != nil, errors.Is(err, state.ErrNotFound), errors.Is(err, state.ErrUnknown):
		return "", err
	}
	return err.Error(), nil
}

// Delete deletes a checkpoint, manifest first. It refuses to delete the one that the job would be restored
// from, unless the job has ended and force is set.
func (c Checkpoints) Delete(ctx context.Context, key state.Key, force bool) error {
	row, err := c.Jobs.Checkpoint(ctx, key)
	if err != nil {
		return err
	}
	text := fmt.Sprintf("%s/%d/%d", key.JobID, key.PipelineID, key.ID)
	if row.Status == state.CheckpointPending {
		return fmt.Errorf("%w: checkpoint %s is being taken", state.ErrConflict, text)
	}
	if row.Status == state.CheckpointCompleted {
		newest, err := c.Jobs.LatestCheckpoint(ctx, key.JobID, key.PipelineID)
		if err != nil {
			return err
		}
		job, err := c.Jobs.Job(ctx, key.JobID)
		if err != nil {
			return err
		}
		switch {
		case newest.ID != key.ID:
		case !job.Status.Ended():
			return fmt.Errorf("%w: checkpoint %s is the one the job would restart from, and the job is %s; cancel it first", state.ErrConflict, text, job.Status)
		case !row.Acknowledged:
			return fmt.Errorf("%w: checkpoint %s holds commits that are not acknowledged; a restore of job %s finishes them", state.ErrConflict, text, key.JobID)
		case !force:
			return fmt.Errorf("%w: checkpoint %s is the newest of its pipeline: without it the job cannot be restored; --force deletes it", state.ErrConflict, text)
		}
	}
	return checkpoint.Retention{Jobs: c.Jobs, Blobs: c.Blobs, Log: slog.New(slog.DiscardHandler)}.Delete(ctx, row)
}
