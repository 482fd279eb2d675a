package account

import (
	"context"
	"slices"

	"seikan/db/state"
	"seikan/engine/plan"
	"seikan/engine/record"
)

// FindRepeatsOfCancel reports the targets that may get rows twice because the job is restored after a cancel, which has deleted its
// checkpoints. jobs is nil unless the attempt follows another.
func (a *Account) FindRepeatsOfCancel(ctx context.Context, jobs *state.Jobs) error {
	m := a.cfg.Manifest
	fromStartOrSavepoint := m.Checkpoint == 0 || m.Kind == record.Savepoint
	if jobs == nil || !fromStartOrSavepoint {
		return nil
	}
	p := a.cfg.Pipeline
	jobID := a.coordinator.Task("").JobID
	runs, err := jobs.Runs(ctx, jobID)
	wasCanceled := slices.ContainsFunc(runs, func(r state.Run) bool { return r.Status == state.Canceled })
	if err != nil || !wasCanceled {
		return err
	}
	rows, err := jobs.Pipelines(ctx, jobID)
	hadLater := slices.ContainsFunc(rows, func(row state.Pipeline) bool { return row.ID == int64(p.ID) && row.LastCheckpoint > m.Checkpoint })
	if err != nil || !hadLater {
		return err
	}
	traits := p.Source.Source.Traits()
	for _, table := range p.Source.Tables {
		for _, at := range p.Repeating(traits, table.Table(), plan.Interruption{Unplanned: true, Forgotten: true}) {
			a.found.Report(a.cfg.Log, rowsRepeated(p, at))
		}
	}
	return nil
}
