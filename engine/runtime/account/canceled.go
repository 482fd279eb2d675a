package account

import (
	"context"
	"slices"

	"seikan/db/state"
	"seikan/engine/plan"
	"seikan/engine/record"
)

// FindDeletedCheckpoint returns the number of the last checkpoint that a cancel has deleted, if the attempt starts from an earlier
// point, and otherwise 0. It also reports the targets that may then get rows twice. jobs is nil unless the attempt follows another.
func (a *Account) FindDeletedCheckpoint(ctx context.Context, jobs *state.Jobs) (int64, error) {
	m := a.cfg.Manifest
	fromStartOrSavepoint := m.Checkpoint == 0 || m.Kind == record.Savepoint
	if jobs == nil || !fromStartOrSavepoint {
		return 0, nil
	}
	jobID := a.coordinator.Task("").JobID
	runs, err := jobs.Runs(ctx, jobID)
	wasCanceled := slices.ContainsFunc(runs, func(r state.Run) bool { return r.Status == state.Canceled })
	if err != nil || !wasCanceled {
		return 0, err
	}
	rows, err := jobs.Pipelines(ctx, jobID)
	if err != nil {
		return 0, err
	}
	for _, row := range rows {
		if row.ID == int64(a.cfg.Pipeline.ID) && row.LastCheckpoint > m.Checkpoint {
			a.reportRepeatsOfCancel()
			return row.LastCheckpoint, nil
		}
	}
	return 0, nil
}

func (a *Account) reportRepeatsOfCancel() {
	p := a.cfg.Pipeline
	traits := p.Source.Source.Traits()
	for _, table := range p.Source.Tables {
		for _, at := range p.Repeating(traits, table.Table(), plan.Interruption{Unplanned: true, Forgotten: true}) {
			a.found.Report(a.cfg.Log, rowsRepeated(p, at))
		}
	}
}
