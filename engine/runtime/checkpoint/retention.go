package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/failpoint"
	"seikan/storage"
)

// Retention deletes checkpoints of a job that are no longer needed. Savepoints belong to the user and are kept.
type Retention struct {
	Jobs     *state.Jobs
	Blobs    storage.Store
	Log      *slog.Logger
	Retained int // completed checkpoints kept for each pipeline; 0 keeps all
}

// Prune deletes completed checkpoints beyond the retained number, up to checkpoint newest of a pipeline. Like
// SeaTunnel it waits until as many can be deleted as are kept, and then deletes them together.
func (k Retention) Prune(ctx context.Context, jobID string, pipeline int, newest int64) {
	if k.Retained <= 0 {
		return
	}
	if surplus, err := k.Jobs.Surplus(ctx, state.Key{JobID: jobID, PipelineID: int64(pipeline), ID: newest}, k.Retained); err == nil { // else the next checkpoint retries
		k.drop(ctx, jobID, int64(pipeline), surplus)
	}
}

// discardWithin limits how long a pipeline waits for a storage that does not respond.
const discardWithin = 5 * time.Second

// DiscardUnrecorded deletes manifests that earlier attempts stored after the newest completed checkpoint and
// never recorded. This must happen before their staged work is cleared: a state restored from a backup may not
// know that they were aborted, and would adopt them.
func (k Retention) DiscardUnrecorded(ctx context.Context, jobID string, pipeline int) {
	all, err := k.Jobs.CheckpointsOf(ctx, jobID, int64(pipeline), 1000)
	var names []string
	for _, c := range all {
		if c.Status == state.CheckpointCompleted {
			break
		}
		if c.Status == state.CheckpointAborted && c.Manifest.Name == "" {
			names = append(names, manifestNameOf(c))
		}
	}
	if err == nil && len(names) > 0 {
		ctx, cancel := context.WithTimeoutCause(ctx, discardWithin, fmt.Errorf("no response within %v", discardWithin))
		defer cancel()
		err = k.Blobs.Delete(ctx, names...)
	}
	if err != nil && ctx.Err() == nil {
		k.Log.Warn("cannot delete manifests of aborted checkpoints; a cluster restored from an older backup might use them",
			"job", jobID, "pipeline", pipeline, "error", err)
	}
}

// DropAll deletes all checkpoints of a job that has ended with one of the given statuses. They are aborted
// first, so that a restart in the meantime does not use one whose manifest is deleted.
func (k Retention) DropAll(ctx context.Context, jobID string, ended ...state.Status) {
	failpoint.Point("checkpoints.giveup.before")
	err := k.Jobs.DiscardCheckpoints(ctx, jobID, ended...)
	failpoint.Point("checkpoints.giveup.after")
	if errors.Is(err, state.ErrConflict) || errors.Is(err, state.ErrNotFound) {
		return // it was restarted or deleted
	}
	var all []state.Checkpoint
	if err == nil {
		all, err = k.Jobs.Checkpoints(ctx, jobID, 100000)
	}
	if err != nil {
		k.Log.Warn("cannot delete the job's checkpoints; retrying later", "job", jobID, "error", err)
		return
	}
	byPipeline := map[int64][]state.Checkpoint{}
	for _, c := range all {
		if c.Kind != state.Savepoint && c.Status == state.CheckpointAborted {
			byPipeline[c.PipelineID] = append(byPipeline[c.PipelineID], c)
		}
	}
	for pipeline, cs := range byPipeline {
		k.drop(ctx, jobID, pipeline, cs)
	}
}

const (
	// deleteBatchSize is how many rows one write deletes, and how many objects one request.
	deleteBatchSize = 200
	// dropWithin limits the wait for a storage that does not respond, and with it the end of a job. What
	// remains is found by the next Prune or Sweeper.
	dropWithin = 30 * time.Second
)

// drop deletes manifests, rows and state blobs in an order in which a restorable checkpoint never lacks a state
// blob, and no state blob is forgotten: rows of COMPLETED checkpoints go before the state blobs, rows of
// ABORTED ones after them.
func (k Retention) drop(ctx context.Context, jobID string, pipeline int64, cs []state.Checkpoint) {
	for batch := range slices.Chunk(cs, deleteBatchSize) {
		var completed, aborted []int64
		var names []string
		var objects []Object
		for _, c := range batch {
			objects = append(objects, objectOf(c))
			if c.Status == state.CheckpointCompleted {
				completed = append(completed, c.ID)
			} else {
				aborted = append(aborted, c.ID)
			}
			names = append(names, manifestNameOf(c))
		}
		k.Jobs.Dropping(batch)
		failpoint.Point("checkpoints.drop.before")
		if err := k.deleteBlobs(ctx, names); err != nil {
			if ctx.Err() == nil {
				k.Log.Warn("cannot delete old manifests; retrying later", "job", jobID, "pipeline", pipeline, "manifests", len(cs), "error", err)
			}
			return
		}
		failpoint.Point("checkpoints.drop.between") // manifests are deleted, their rows are not
		err := k.Jobs.DeleteCheckpoints(ctx, jobID, pipeline, completed)
		if err == nil {
			if err := k.dropStateBlobs(ctx, jobID, pipeline, objects); err != nil {
				if ctx.Err() == nil {
					k.Log.Warn("cannot delete old state blobs; retrying later", "job", jobID, "pipeline", pipeline, "error", err)
				}
				return
			}
			err = k.Jobs.DeleteCheckpoints(ctx, jobID, pipeline, aborted)
		}
		if err != nil && ctx.Err() == nil {
			k.Log.Warn("cannot delete rows of old checkpoints; retrying later", "job", jobID, "pipeline", pipeline, "error", err)
		}
		failpoint.Point("checkpoints.drop.after")
	}
}

// manifestNameOf is the name of a checkpoint's manifest. An aborted checkpoint may have stored one.
func manifestNameOf(c state.Checkpoint) string {
	if c.Manifest.Name != "" {
		return c.Manifest.Name
	}
	return ManifestName(&Manifest{JobID: c.JobID, Pipeline: int(c.PipelineID), Checkpoint: c.ID, Attempt: c.Attempt})
}

func objectOf(c state.Checkpoint) Object {
	return Object{Name: manifestNameOf(c), JobID: c.JobID, Pipeline: int(c.PipelineID), Checkpoint: c.ID, Attempt: c.Attempt}
}

// Delete deletes a checkpoint that is not PENDING, of any kind: its manifest, its row and the state blobs that
// no other needs. The caller makes sure that it has no uncommitted work.
func (k Retention) Delete(ctx context.Context, c state.Checkpoint) error {
	if err := k.deleteBlobs(ctx, []string{manifestNameOf(c)}); err != nil {
		return err
	}
	completed := c.Status == state.CheckpointCompleted
	if completed {
		if err := k.Jobs.DeleteCheckpoint(ctx, c.Key); err != nil {
			return err
		}
	}
	if err := k.dropStateBlobs(ctx, c.JobID, c.PipelineID, []Object{objectOf(c)}); err != nil || completed {
		return err
	}
	return k.Jobs.DeleteCheckpoint(ctx, c.Key)
}

// dropStateBlobs deletes state blobs that are no longer needed once these checkpoints are dropped.
func (k Retention) dropStateBlobs(ctx context.Context, jobID string, pipeline int64, dropped []Object) error {
	ctx, cancel := context.WithTimeoutCause(ctx, dropWithin, fmt.Errorf("no response within %v", dropWithin))
	defer cancel()
	err := newStateBlobSweep(k.Jobs, k.Blobs, k.Log, &Sweep{}).run(ctx, fmt.Sprintf("%s%s/%d/", Root, jobID, pipeline), jobID, dropped, false)
	if cause := context.Cause(ctx); err != nil && cause != nil {
		return fmt.Errorf("%w: %w", cause, err)
	}
	return err
}

func (k Retention) deleteBlobs(ctx context.Context, names []string) error {
	ctx, cancel := context.WithTimeoutCause(ctx, dropWithin, fmt.Errorf("no response within %v", dropWithin))
	defer cancel()
	err := k.Blobs.Delete(ctx, names...)
	if cause := context.Cause(ctx); err != nil && cause != nil {
		return fmt.Errorf("%w: %w", cause, err)
	}
	return err
}
