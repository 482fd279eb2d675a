package checkpoint

import (
	"context"
	"errors"
	"fmt"

	"seikan/db/state"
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

// OldTypes returns plugin.Job.OldTypes for a job with this dialect.
func (d Dialect) OldTypes() bool { return d < TypesDialect }

// OldDefaults returns plugin.Job.OldDefaults for a job with this dialect.
func (d Dialect) OldDefaults() bool { return d < KeysDialect }

// DialectOf returns the oldest dialect of the checkpoints from which a job continues, or the newest dialect if there
// are none.
func DialectOf(ctx context.Context, jobs *state.Jobs, blobs storage.Store, jobID string) (Dialect, error) {
	all, err := jobs.Checkpoints(ctx, jobID, maxCheckpoints)
	if err != nil {
		return 0, fmt.Errorf("list the checkpoints of job %s: %w", jobID, err)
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
			return 0, fmt.Errorf("read checkpoint %d of job %s: %w", c.ID, jobID, err)
		}
		oldest = min(oldest, m.Dialect)
		seen[c.PipelineID] = true
	}
	return oldest, nil
}
