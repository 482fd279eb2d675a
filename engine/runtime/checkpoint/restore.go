package checkpoint

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"

	"seikan/db/state"
	"seikan/engine/foundation/seal"
	"seikan/engine/plugin"
	"seikan/storage"
)

// Newest returns the checkpoint to restore: the completed one with the highest number whose manifest and state
// blobs are intact, or nil if there is none. It logs an error for each damaged checkpoint that it skips, and
// for each that a working storage does not return for a minute.
func Newest(
	ctx context.Context, jobs *state.Jobs, blobs storage.Store, jobID string, pipeline int, log *slog.Logger,
) (*Manifest, error) {
	all, err := jobs.CompletedCheckpoints(ctx, jobID, int64(pipeline))
	if err != nil {
		return nil, fmt.Errorf("list the checkpoints of job %s: %w", jobID, err)
	}
	var firstDamage error // why the newest checkpoint cannot be used
	reader := &manifestReader{blobs: blobs, log: log}
	for _, c := range all {
		var m *Manifest
		err := reader.read(ctx, c.Manifest.Name, func() (err error) {
			m, err = loadVerified(ctx, jobs, blobs, c.Key)
			return err
		})
		if err == nil {
			if firstDamage != nil {
				log.Warn("restoring from an older checkpoint; rows written since then may be duplicated",
					"pipeline", pipeline, "checkpoint", c.ID)
			}
			m.Acknowledged = c.Acknowledged
			m.Outdated = firstDamage != nil
			return m, nil
		}
		notFound := errors.Is(err, storage.ErrNotExist)
		if !notFound && !errors.Is(err, ErrDamaged) {
			return nil, fmt.Errorf("read checkpoint %d of pipeline %d: %w", c.ID, pipeline, err)
		}
		if notFound && !errors.As(err, new(*missingError)) { // the manifest itself is missing, not a state blob
			err = &missingError{c.Manifest.Name, blobs.String()}
		}
		if firstDamage == nil {
			firstDamage = fmt.Errorf("checkpoint %d: %w", c.ID, err)
		}
		log.Error("checkpoint is damaged", "pipeline", pipeline, "checkpoint", c.ID, "manifest", c.Manifest.Name, "error", err)
	}
	if firstDamage != nil {
		return nil, fmt.Errorf("cannot restore pipeline %d of job %s from any checkpoint: %w. Check that the checkpoint storage is mounted on every node",
			pipeline, jobID, firstDamage)
	}
	return nil, nil
}

// EnumeratorStates returns the plugin.Job.Saved of a job. hashKey is its plugin.Services.HashKey.
func EnumeratorStates(
	jobs *state.Jobs, blobs storage.Store, jobID string, hashKey func(context.Context) ([]byte, error),
) func(ctx context.Context, pipeline int) (*plugin.State, error) {
	return func(ctx context.Context, pipeline int) (*plugin.State, error) {
		quiet := slog.New(slog.DiscardHandler) // the restore itself logs damaged checkpoints
		m, err := Newest(ctx, jobs, blobs, jobID, pipeline, quiet)
		if err != nil || m == nil {
			return nil, err
		}
		withoutSplits := Enumeration{State: m.Enumeration.State, Blob: m.Enumeration.Blob}
		e, err := StateBlobs{Blobs: blobs, Sealer: seal.New(hashKey, false)}.LoadEnumeration(ctx, withoutSplits)
		if err != nil {
			return nil, err
		}
		return e.State, nil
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

// maxCheckpoints is the limit for listing all checkpoints of a job. No job has as many.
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
		if _, err := loadVerified(ctx, jobs, blobs, c.Key); err != nil {
			return fmt.Errorf("cannot restore pipeline %d from checkpoint %d: read its manifest %s: %w",
				c.PipelineID, n, c.Manifest.Name, err)
		}
	}
	return nil
}

// loadVerified is loadManifest that also verifies the manifest's state blobs, and reads its Definition.
func loadVerified(ctx context.Context, jobs *state.Jobs, blobs storage.Store, key state.Key) (*Manifest, error) {
	m, err := loadManifest(ctx, jobs, blobs, key)
	if err != nil {
		return nil, err
	}
	if err := verifyStateBlobs(ctx, blobs, m); err != nil {
		return nil, err
	}
	return m, loadDefinition(ctx, blobs, m)
}

// loadManifest reads a manifest from its row or the storage and checks it against the row.
func loadManifest(ctx context.Context, jobs *state.Jobs, blobs storage.Store, key state.Key) (*Manifest, error) {
	c, err := jobs.Checkpoint(ctx, key)
	if err != nil {
		return nil, err
	}
	return manifestOfRow(ctx, blobs, c)
}

// manifestOfRow reads the manifest that a row names, and checks it against the row. It uses the row's inline copy if
// there is one.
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
	if checksum(data) != c.Manifest.Checksum {
		return nil, fmt.Errorf("%w: its checksum differs from its row", ErrDamaged)
	}
	return Decode(data)
}
