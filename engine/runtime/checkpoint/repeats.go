package checkpoint

import (
	"context"
	"errors"
	"log/slog"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/change"
	"seikan/engine/plugin/recovery"
	"seikan/storage"
)

// ToResume is Newest for a pipeline that continues from the result. If later checkpoints are lost, it reports that rows may repeat.
func ToResume(
	ctx context.Context, jobs *state.Jobs, blobs storage.Store, jobID string, pipeline int, log *slog.Logger,
) (*Manifest, error) {
	m, err := Newest(ctx, jobs, blobs, jobID, pipeline, log)
	if err != nil || m == nil || !m.Outdated {
		return m, err
	}
	return m, reportRepeats(ctx, jobs, m)
}

// reportLoss is reportRepeats for a pipeline that may have had later checkpoints than a restored state knows.
func reportLoss(ctx context.Context, jobs *state.Jobs, blobs storage.Store, jobID string, pipeline int) error {
	c, err := jobs.LatestCheckpoint(ctx, jobID, int64(pipeline))
	if errors.Is(err, state.ErrNotFound) {
		return reportRepeats(ctx, jobs, &Manifest{JobID: jobID, Pipeline: pipeline})
	}
	if err != nil {
		return err
	}
	m, err := loadVerified(ctx, jobs, blobs, c.Key)
	if errors.Is(err, storage.ErrNotExist) || errors.Is(err, ErrDamaged) { // ToResume reports that, or fails
		return nil
	}
	if err != nil {
		return err
	}
	return reportRepeats(ctx, jobs, m)
}

// reportRepeats adds to the report of a pipeline that the rows after a checkpoint may repeat, unless all targets upsert.
func reportRepeats(ctx context.Context, jobs *state.Jobs, m *Manifest) error {
	upserts, err := m.allUpsert()
	if err != nil || recovery.Decide(recovery.Restart, recovery.Facts{Upserts: upserts, Published: true}) != recovery.Repeat {
		return err
	}
	return jobs.AddSaveModeDifferences(ctx, m.JobID, int64(m.Pipeline), []report.Difference{{
		Code:   report.RowsRepeated,
		Cause:  "the latest checkpoints of the job were lost or damaged, so rows that were written after the restored one may repeat",
		Remedy: "in that case, remove the repeated rows from the target",
	}})
}

// allUpsert reports whether the Definition shows that all targets replace rows by their key.
func (m *Manifest) allUpsert() (bool, error) {
	if len(m.Definition) == 0 {
		return false, nil
	}
	version, err := change.Decode(m.Definition)
	appends := func(t change.Table) bool {
		return slices.ContainsFunc(t.Routes, func(r change.Route) bool { return !r.Overwrites })
	}
	return len(version.Tables) > 0 && !slices.ContainsFunc(version.Tables, appends), err
}
