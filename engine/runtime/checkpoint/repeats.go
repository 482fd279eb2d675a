package checkpoint

import (
	"context"
	"errors"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/change"
	"seikan/engine/plugin/recovery"
	"seikan/storage"
)

// reportRepeats adds to the report of a pipeline that rows may repeat, because the storage may have lost newer checkpoints than
// the restored state has.
func reportRepeats(ctx context.Context, jobs *state.Jobs, blobs storage.Store, jobID string, pipeline int) error {
	upserts, err := allUpsert(ctx, jobs, blobs, jobID, pipeline)
	if err != nil || recovery.Decide(recovery.Restart, recovery.Facts{Upserts: upserts, Published: true}) != recovery.Repeat {
		return err
	}
	return jobs.AddSaveModeDifferences(ctx, jobID, int64(pipeline), []report.Difference{{
		Code:   report.RowsRepeated,
		Cause:  "the job was restored from a backup without its latest checkpoints, so rows that were written after that backup may repeat",
		Remedy: "in that case, remove the repeated rows from the target",
	}})
}

// allUpsert reports whether the newest checkpoint of a pipeline shows that all targets replace rows by their key.
func allUpsert(ctx context.Context, jobs *state.Jobs, blobs storage.Store, jobID string, pipeline int) (bool, error) {
	c, err := jobs.LatestCheckpoint(ctx, jobID, int64(pipeline))
	var m *Manifest
	if err == nil {
		m, err = loadVerified(ctx, jobs, blobs, c.Key)
	}
	if errors.Is(err, state.ErrNotFound) || errors.Is(err, storage.ErrNotExist) || errors.Is(err, ErrDamaged) {
		return false, nil
	}
	if err != nil || len(m.Definition) == 0 {
		return false, err
	}
	version, err := change.Decode(m.Definition)
	appends := func(t change.Table) bool {
		return slices.ContainsFunc(t.Routes, func(r change.Route) bool { return !r.Overwrites })
	}
	return len(version.Tables) > 0 && !slices.ContainsFunc(version.Tables, appends), err
}
