package checkpoint

import (
	"context"
	"errors"
	"fmt"

	"seikan/db/state"
	"seikan/engine/plugin"
	"seikan/storage"
)

// Dialect is the version of the rules that decide what a job writes. A pipeline keeps the rules under which it first
// wrote rows, because its targets have those types and keys.
type Dialect int

// The dialects, by the release that introduced them. Releases of format 1 recorded none.
const (
	// TypesDialect, which came with format 2, changed the types of computed columns.
	TypesDialect Dialect = 2
	// KeysDialect, of release 0.3.0, changed the default keys and upserts of sinks.
	KeysDialect Dialect = 3
)

// OldDefaults returns plugin.Job.OldDefaults for a job with this dialect.
func (d Dialect) OldDefaults() bool { return d < KeysDialect }

// WithSavedRules returns job with the rules of the checkpoints from which it continues: the oldest of their dialects,
// and their types. Without checkpoints, the newest dialect and the job file apply.
func WithSavedRules(ctx context.Context, jobs *state.Jobs, blobs storage.Store, job plugin.Job) (plugin.Job, error) {
	all, err := jobs.Checkpoints(ctx, job.ID, maxCheckpoints)
	if err != nil {
		return job, fmt.Errorf("list the checkpoints of job %s: %w", job.ID, err)
	}
	oldest := KeysDialect
	seen := map[int64]bool{}
	for _, c := range all { // the newest first
		if c.Status != state.CheckpointCompleted || seen[c.PipelineID] {
			continue
		}
		m, err := loadManifest(ctx, jobs, blobs, c.Key)
		switch {
		case errors.Is(err, ErrDamaged), errors.Is(err, storage.ErrNotExist), errors.Is(err, state.ErrNotFound):
			continue // the restore reports it, and takes an older one
		case err != nil:
			return job, fmt.Errorf("read checkpoint %d of job %s: %w", c.ID, job.ID, err)
		}
		oldest = min(oldest, m.Dialect)
		job.NativeTypes = m.NativeTypes // the same in all pipelines
		job.KeepsTypes = true
		seen[c.PipelineID] = true
	}
	job.OldTypes = oldest < TypesDialect
	job.OldDefaults = oldest.OldDefaults()
	return job, nil
}
