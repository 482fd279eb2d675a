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
func (r Retention) Prune(ctx context.Context, jobID string, pipeline int, newest int64) {
	if r.Retained <= 0 {
		return
	}
	key := state.Key{JobID: jobID, PipelineID: int64(pipeline), ID: newest}
	surplus, err := r.Jobs.Surplus(ctx, key, r.Retained)
	if err != nil {
		return // the next checkpoint tries again
	}
	r.drop(ctx, jobID, int64(pipeline), surplus)
}

// discardWithin limits how long a pipeline waits for a storage that does not respond.
const discardWithin = 5 * time.Second

// DiscardUnrecorded deletes manifests that earlier attempts stored after the newest completed checkpoint and
// never recorded. This must happen before their staged work is cleared: a state restored from a backup may not
// know that they were aborted, and would adopt them.
func (r Retention) DiscardUnrecorded(ctx context.Context, jobID string, pipeline int) {
	all, err := r.Jobs.CheckpointsOf(ctx, jobID, int64(pipeline), 1000)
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
		ctx, cancel := withResponseTimeout(ctx, discardWithin)
		defer cancel()
		err = r.Blobs.Delete(ctx, names...)
	}
	if err != nil && ctx.Err() == nil {
		r.Log.Warn("cannot delete manifests of aborted checkpoints; a cluster restored from an older backup might use them",
			"job", jobID, "pipeline", pipeline, "error", err)
	}
}

// DropAll deletes all checkpoints of a job that has ended with one of the given statuses. They are aborted
// first, so that a restart in the meantime does not use one whose manifest is deleted.
func (r Retention) DropAll(ctx context.Context, jobID string, ended ...state.Status) {
	failpoint.Point("checkpoints.giveup.before")
	err := r.Jobs.DiscardCheckpoints(ctx, jobID, ended...)
	failpoint.Point("checkpoints.giveup.after")
	if errors.Is(err, state.ErrConflict) || errors.Is(err, state.ErrNotFound) {
		return // it was restarted or deleted
	}
	var all []state.Checkpoint
	if err == nil {
		all, err = r.Jobs.Checkpoints(ctx, jobID, maxCheckpoints)
	}
	if err != nil {
		r.Log.Warn("cannot delete the job's checkpoints; retrying later", "job", jobID, "error", err)
		return
	}
	byPipeline := map[int64][]state.Checkpoint{}
	for _, c := range all {
		if c.Kind != state.Savepoint && c.Status == state.CheckpointAborted {
			byPipeline[c.PipelineID] = append(byPipeline[c.PipelineID], c)
		}
	}
	for pipeline, checkpoints := range byPipeline {
		r.drop(ctx, jobID, pipeline, checkpoints)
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
func (r Retention) drop(ctx context.Context, jobID string, pipeline int64, checkpoints []state.Checkpoint) {
	warn := func(message string, attrs ...any) {
		if ctx.Err() == nil {
			r.Log.Warn(message, append([]any{"job", jobID, "pipeline", pipeline}, attrs...)...)
		}
	}
	for batch := range slices.Chunk(checkpoints, deleteBatchSize) {
		var completed, aborted []int64
		var manifests []string
		var objects []Object
		for _, c := range batch {
			objects = append(objects, objectOf(c))
			manifests = append(manifests, manifestNameOf(c))
			if c.Status == state.CheckpointCompleted {
				completed = append(completed, c.ID)
			} else {
				aborted = append(aborted, c.ID)
			}
		}
		r.Jobs.Dropping(batch)
		failpoint.Point("checkpoints.drop.before")
		if err := r.deleteBlobs(ctx, manifests); err != nil {
			warn("cannot delete old manifests; retrying later", "manifests", len(checkpoints), "error", err)
			return
		}
		failpoint.Point("checkpoints.drop.between") // manifests are deleted, their rows are not
		rowsErr := r.Jobs.DeleteCheckpoints(ctx, jobID, pipeline, completed)
		if rowsErr == nil {
			if err := r.dropStateBlobs(ctx, jobID, pipeline, objects); err != nil {
				warn("cannot delete old state blobs; retrying later", "error", err)
				return
			}
			rowsErr = r.Jobs.DeleteCheckpoints(ctx, jobID, pipeline, aborted)
		}
		if rowsErr != nil {
			warn("cannot delete rows of old checkpoints; retrying later", "error", rowsErr)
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
	return Object{
		Name:       manifestNameOf(c),
		JobID:      c.JobID,
		Pipeline:   int(c.PipelineID),
		Checkpoint: c.ID,
		Attempt:    c.Attempt,
	}
}

// Delete deletes a checkpoint that is not PENDING, of any kind: its manifest, its row and the state blobs that
// no other needs. The caller makes sure that it has no uncommitted work.
func (r Retention) Delete(ctx context.Context, c state.Checkpoint) error {
	if err := r.deleteBlobs(ctx, []string{manifestNameOf(c)}); err != nil {
		return err
	}
	dropped := []Object{objectOf(c)}
	// The row and the state blobs go in the same order as in drop.
	if c.Status == state.CheckpointCompleted {
		if err := r.Jobs.DeleteCheckpoint(ctx, c.Key); err != nil {
			return err
		}
		return r.dropStateBlobs(ctx, c.JobID, c.PipelineID, dropped)
	}
	if err := r.dropStateBlobs(ctx, c.JobID, c.PipelineID, dropped); err != nil {
		return err
	}
	return r.Jobs.DeleteCheckpoint(ctx, c.Key)
}

// dropStateBlobs deletes state blobs that are no longer needed once these checkpoints are dropped.
func (r Retention) dropStateBlobs(ctx context.Context, jobID string, pipeline int64, dropped []Object) error {
	prefix := fmt.Sprintf("%s%s/%d/", Root, jobID, pipeline)
	sweep := newStateBlobSweep(r.Jobs, r.Blobs, r.Log, &Sweep{})
	return withinDropLimit(ctx, func(ctx context.Context) error { return sweep.run(ctx, prefix, jobID, dropped, false) })
}

func (r Retention) deleteBlobs(ctx context.Context, names []string) error {
	return withinDropLimit(ctx, func(ctx context.Context) error { return r.Blobs.Delete(ctx, names...) })
}

// withinDropLimit gives a deletion dropWithin, and says in its error if the time has run out.
func withinDropLimit(ctx context.Context, deletion func(context.Context) error) error {
	ctx, cancel := withResponseTimeout(ctx, dropWithin)
	defer cancel()
	err := deletion(ctx)
	if cause := context.Cause(ctx); err != nil && cause != nil {
		return fmt.Errorf("%w: %w", cause, err)
	}
	return err
}
