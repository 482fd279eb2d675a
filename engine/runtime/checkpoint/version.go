package checkpoint

import (
	"context"
	"errors"
	"fmt"

	"seikan/db/state"
	"seikan/engine/jobfile/change"
	"seikan/storage"
)

// StoredVersion returns the version of a job that wrote the newest checkpoints of its pipelines. found is false if no
// checkpoint has one, because there is none or because a release before 0.3.0 wrote them.
func StoredVersion(
	ctx context.Context, jobs *state.Jobs, blobs storage.Store, jobID string,
) (v change.Version, found bool, err error) {
	manifests, err := NewestManifests(ctx, jobs, blobs, jobID)
	if err != nil {
		return v, false, err
	}
	for _, m := range manifests {
		if m.Definition == nil {
			continue
		}
		part, err := change.Decode(m.Definition)
		if err != nil {
			return change.Version{}, false, fmt.Errorf("checkpoint %d of job %s: %w", m.Checkpoint, jobID, err)
		}
		left, err := WithoutDropped(ctx, jobs, jobID, m.Pipeline, part.Left)
		if err != nil {
			return change.Version{}, false, err
		}
		v.Tables = append(v.Tables, part.Tables...)
		v.Left = append(v.Left, left...)
		found = true
	}
	return v, found, nil
}

// NewestManifests returns the newest intact manifest of each pipeline of a job.
func NewestManifests(ctx context.Context, jobs *state.Jobs, blobs storage.Store, jobID string) ([]*Manifest, error) {
	all, err := jobs.Checkpoints(ctx, jobID, maxCheckpoints)
	if err != nil {
		return nil, fmt.Errorf("list the checkpoints of job %s: %w", jobID, err)
	}
	var manifests []*Manifest
	seen := map[int64]bool{}
	for _, c := range all { // the newest first
		if c.Status != state.CheckpointCompleted || seen[c.PipelineID] {
			continue
		}
		m, err := loadManifest(ctx, jobs, blobs, c.Key)
		if err == nil {
			err = loadDefinition(ctx, blobs, m)
		}
		switch {
		case errors.Is(err, ErrDamaged), errors.Is(err, storage.ErrNotExist), errors.Is(err, state.ErrNotFound):
			continue // the restore reports it, and takes an older one
		case err != nil:
			return nil, fmt.Errorf("read checkpoint %d of job %s: %w", c.ID, jobID, err)
		}
		manifests = append(manifests, m)
		seen[c.PipelineID] = true
	}
	return manifests, nil
}
