package reporting

import (
	"context"
	"errors"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/record"
)

// FindDeletedCheckpoint returns the number of the last checkpoint that a cancel has deleted, if the attempt starts from an earlier
// point, and otherwise 0. It also reports the targets that may then get rows twice, and what the canceled runs skipped. jobs is nil
// unless the attempt follows another. hasSplits indicates that the attempt has the splits of the canceled run.
func (a *Account) FindDeletedCheckpoint(ctx context.Context, jobs *state.Jobs, hasSplits bool) (int64, error) {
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
			a.reportRepeatsOfCancel(hasSplits)
			return row.LastCheckpoint, a.keepGapsOfCanceled(ctx, jobs, runs)
		}
	}
	return 0, nil
}

// keepGapsOfCanceled reports what the canceled runs of a streaming job skipped. Their checkpoints had these differences, and the
// gaps stay, because the source or a ledger continues beyond them. A source that resyncs marks its tables instead.
func (a *Account) keepGapsOfCanceled(ctx context.Context, jobs *state.Jobs, runs []state.Run) error {
	source := a.cfg.Pipeline.Source
	if !a.cfg.Plan.Env.Streaming || source.Source.Traits().Resyncs {
		return nil
	}
	tables := map[string]bool{}
	for _, table := range source.Tables {
		tables[table.Table()] = true
	}
	for _, run := range runs {
		if run.Status != state.Canceled {
			continue
		}
		earlier, err := jobs.ReportOfRun(ctx, run.JobID, run.RunNo)
		if err != nil && !errors.Is(err, state.ErrNoReport) {
			return err
		}
		for _, d := range earlier.Differences {
			lacksInput := d.Code == report.InputSkipped || d.Code == report.ReadIncomplete
			if lacksInput && tables[d.Table] && !a.Planned.Has(d) {
				d.Count = 0 // this run may count the same input again
				a.found.Add(d)
			}
		}
	}
	return nil
}

func (a *Account) reportRepeatsOfCancel(hasSplits bool) {
	p := a.cfg.Pipeline
	traits := p.Source.Source.Traits()
	traits.Varies = traits.Varies && !hasSplits
	for _, table := range p.Source.Tables {
		for _, at := range p.Repeating(traits, table.Table(), plan.Interruption{Unplanned: true, Forgotten: true}) {
			a.found.Report(a.cfg.Log, rowsRepeated(p, at))
		}
	}
}
