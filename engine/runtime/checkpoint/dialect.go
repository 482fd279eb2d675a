package checkpoint

import (
	"context"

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
	// DriftDialect, of release 0.5.0, compares a table of a mirror after a change has found no row, and has
	// release.SeaTunnelForms.
	DriftDialect Dialect = 4
)

// OldDefaults returns plugin.Job.OldDefaults for a job with this dialect.
func (d Dialect) OldDefaults() bool { return d < KeysDialect }

// WithSavedRules returns job with the rules of the checkpoints from which it continues: the oldest of their dialects,
// their types and their forms. Without checkpoints, the newest dialect and the job file apply.
func WithSavedRules(ctx context.Context, jobs *state.Jobs, blobs storage.Store, job plugin.Job) (plugin.Job, error) {
	manifests, err := NewestManifests(ctx, jobs, blobs, job.ID)
	if err != nil {
		return job, err
	}
	oldest := DriftDialect
	for _, m := range manifests {
		oldest = min(oldest, m.Dialect)
		job.NativeTypes = m.NativeTypes // the same in all pipelines
		job.KeepsTypes = true
		job.Compatibility = plugin.StoredCompatibility(m.SeaTunnelZone)
	}
	job.OldTypes = oldest < TypesDialect
	job.OldDefaults = oldest.OldDefaults()
	job.OldForms = oldest < DriftDialect
	return job, nil
}
