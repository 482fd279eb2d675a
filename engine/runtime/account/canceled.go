package account

import (
	"context"
	"slices"

	"seikan/db/state"
	"seikan/engine/plan"
)

// FindRepeatsOfCancel reports the targets that may get rows twice because the job is restored after a cancel, which has deleted its
// checkpoints. jobs is nil unless the attempt follows another.
func (a *Account) FindRepeatsOfCancel(ctx context.Context, jobs *state.Jobs) error {
	if jobs == nil || a.cfg.Manifest.Checkpoint > 0 {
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
	hadCheckpoints := slices.ContainsFunc(rows, func(row state.Pipeline) bool { return row.ID == int64(p.ID) && row.LastCheckpoint > 0 })
	if err != nil || !hadCheckpoints {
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
