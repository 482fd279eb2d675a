package checkpoint

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log/slog"

	"seikan/db/state"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/storage"
)

// attemptRows are the checkpoint rows of one attempt of a pipeline. Once another attempt has replaced it, all
// its changes are refused.
type attemptRows struct {
	jobs     *state.Jobs
	jobID    string
	pipeline int64
	attempt  int64
}

// NewRows returns the checkpoint rows of an attempt of a pipeline.
func NewRows(jobs *state.Jobs, jobID string, pipeline int, attempt int64) Rows {
	return attemptRows{jobs, jobID, int64(pipeline), attempt}
}

func (r attemptRows) key(id int64) state.Key {
	return state.Key{JobID: r.jobID, PipelineID: r.pipeline, ID: id}
}

func (r attemptRows) Begin(ctx context.Context, kind record.BarrierKind, acknowledged int64) (int64, error) {
	c, err := r.jobs.BeginCheckpoint(ctx, r.jobID, r.pipeline, r.attempt, state.Kind(kind), acknowledged)
	return c.ID, err
}

func (r attemptRows) Complete(ctx context.Context, id int64, ref Ref) error {
	return r.jobs.CompleteCheckpoint(ctx, r.key(id), state.Manifest{Name: ref.Name, Size: ref.Size, Checksum: ref.SHA256, Inline: ref.Inline, Settled: ref.Settled})
}

func (r attemptRows) Abort(ctx context.Context, id int64, reason string) error {
	failpoint.Point("abort.before")
	defer failpoint.Point("abort.after")
	return r.jobs.AbortCheckpoint(ctx, r.key(id), reason)
}

func (r attemptRows) Acknowledge(ctx context.Context, id int64) error {
	failpoint.Point("acknowledge.before")
	defer failpoint.Point("acknowledge.after")
	return r.jobs.AcknowledgeCommits(ctx, r.key(id))
}

// Newest returns the checkpoint to restore: the completed one with the highest number whose manifest and state
// blobs are intact, or nil if there is none. It logs an error for each damaged checkpoint that it skips, and
// for each that a working storage does not return for a minute.
func Newest(ctx context.Context, jobs *state.Jobs, blobs storage.Store, jobID string, pipeline int, log *slog.Logger) (*Manifest, error) {
	all, err := jobs.CompletedCheckpoints(ctx, jobID, int64(pipeline))
	if err != nil {
		return nil, fmt.Errorf("list the checkpoints of job %s: %w", jobID, err)
	}
	var newest error // why the newest checkpoint cannot be used
	reader := &manifestReader{blobs: blobs, log: log}
	for _, c := range all {
		var m *Manifest
		err := reader.read(ctx, c.Manifest.Name, func() (err error) {
			if m, err = loadManifest(ctx, jobs, blobs, c.Key); err == nil {
				err = verifyStateBlobs(ctx, blobs, m)
			}
			return err
		})
		switch {
		case err == nil:
			if newest != nil {
				log.Warn("restoring from an older checkpoint; rows written since then may be duplicated", "pipeline", pipeline, "checkpoint", c.ID)
			}
			m.Acknowledged = c.Acknowledged
			return m, nil
		case errors.Is(err, ErrDamaged) || errors.Is(err, storage.ErrNotExist):
			var missing *missingError
			if errors.Is(err, storage.ErrNotExist) && !errors.As(err, &missing) {
				err = &missingError{c.Manifest.Name, blobs.String()}
			}
			if newest == nil {
				newest = fmt.Errorf("checkpoint %d: %w", c.ID, err)
			}
			log.Error("checkpoint is damaged", "pipeline", pipeline, "checkpoint", c.ID, "manifest", c.Manifest.Name, "error", err)
		default:
			return nil, fmt.Errorf("read checkpoint %d of pipeline %d: %w", c.ID, pipeline, err)
		}
	}
	if newest != nil {
		return nil, fmt.Errorf("cannot restore pipeline %d of job %s from any checkpoint: %w. Check that the checkpoint storage is mounted on every node", pipeline, jobID, newest)
	}
	return nil, nil
}

// EnumeratorStates returns the plugin.Job.Saved of a job.
func EnumeratorStates(jobs *state.Jobs, blobs storage.Store, jobID string) func(ctx context.Context, pipeline int) (*plugin.State, error) {
	return func(ctx context.Context, pipeline int) (*plugin.State, error) {
		m, err := Newest(ctx, jobs, blobs, jobID, pipeline, slog.New(slog.DiscardHandler)) // the restore itself logs damaged checkpoints
		if err != nil || m == nil {
			return nil, err
		}
		e, err := StateBlobs{Blobs: blobs}.LoadEnumeration(ctx, Enumeration{State: m.Enumeration.State, Blob: m.Enumeration.Blob})
		return e.State, err
	}
}

// missingError is an object of a checkpoint that is not on the storage. It matches ErrDamaged and storage.ErrNotExist.
type missingError struct{ name, storage string }

func (e *missingError) Error() string { return e.name + " is missing from " + e.storage }

func (e *missingError) Unwrap() []error { return []error{ErrDamaged, storage.ErrNotExist} }

// Counters returns the counters of a pipeline's newest completed checkpoint. The error is state.ErrNotFound
// without one. Only the manifest is read.
func Counters(ctx context.Context, jobs *state.Jobs, blobs storage.Store, jobID string, pipeline int) (map[string]int64, error) {
	c, err := jobs.LatestCheckpoint(ctx, jobID, int64(pipeline))
	var m *Manifest
	if err == nil {
		m, err = manifestOfRow(ctx, blobs, c)
	}
	if err != nil {
		return nil, fmt.Errorf("read the counters of pipeline %d of job %s: %w", pipeline, jobID, err)
	}
	return m.Counters, nil
}

// maxCheckpoints is more than a job has.
const maxCheckpoints = 100_000

// Readable checks that the completed checkpoints with number n are intact, before a user restores them: once
// newer ones are discarded there is no way back.
func Readable(ctx context.Context, jobs *state.Jobs, blobs storage.Store, jobID string, n int64) error {
	all, err := jobs.Checkpoints(ctx, jobID, maxCheckpoints)
	if err != nil {
		return fmt.Errorf("list the checkpoints of job %s: %w", jobID, err)
	}
	for _, c := range all {
		if c.ID != n || c.Status != state.CheckpointCompleted {
			continue
		}
		m, err := loadManifest(ctx, jobs, blobs, c.Key)
		if err == nil {
			err = verifyStateBlobs(ctx, blobs, m)
		}
		if err != nil {
			return fmt.Errorf("cannot restore pipeline %d from checkpoint %d: read its manifest %s: %w", c.PipelineID, n, c.Manifest.Name, err)
		}
	}
	return nil
}

// loadManifest reads a manifest from its row or the storage and checks it against the row.
func loadManifest(ctx context.Context, jobs *state.Jobs, blobs storage.Store, key state.Key) (*Manifest, error) {
	c, err := jobs.Checkpoint(ctx, key)
	if err != nil {
		return nil, err
	}
	return manifestOfRow(ctx, blobs, c)
}

// manifestOfRow reads the manifest of a row that includes its inline copy.
func manifestOfRow(ctx context.Context, blobs storage.Store, c state.Checkpoint) (*Manifest, error) {
	data := c.Manifest.Inline
	if data == nil {
		r, err := blobs.Get(ctx, c.Manifest.Name, 0, -1)
		if err != nil {
			return nil, err
		}
		var b bytes.Buffer
		_, err = io.Copy(&b, r)
		if err = errors.Join(err, r.Close()); err != nil {
			return nil, err
		}
		data = b.Bytes()
	}
	if sum := sha256.Sum256(data); hex.EncodeToString(sum[:]) != c.Manifest.Checksum {
		return nil, fmt.Errorf("%w: its checksum differs from its row", ErrDamaged)
	}
	return Decode(data)
}
