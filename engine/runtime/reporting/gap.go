package reporting

import (
	"context"

	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
)

// gapAfterRun is the cause of the difference that FindGap reports.
const gapAfterRun = "the run starts at the end of its source, so it skips the changes and messages since an earlier run of the job ended"

func isGap(d report.Difference) bool { return d.Cause == gapAfterRun }

// FindGap reports the tables of a streaming job that starts at the end of its source although an earlier run has followed
// that source. It is for an attempt without a position.
func (a *Account) FindGap(ctx context.Context) error {
	source := a.cfg.Pipeline.Source
	startsAtEnd := a.cfg.Plan.Env.Streaming && source.Source.Traits().StartsAtEnd
	if !startsAtEnd || a.cfg.Jobs == nil || !a.cfg.Plan.Has(release.ReportedGaps) {
		return nil
	}
	name, file, err := a.cfg.Jobs.IdentityOfRun(ctx, a.coordinator.Task("").JobID)
	if err != nil {
		return err
	}
	earlier, err := a.cfg.Jobs.LastStream(ctx, name, file)
	if err != nil || earlier == "" {
		return err
	}
	remedy := "copy the missing messages in a batch job; to avoid a gap, stop the job with a savepoint and restore it"
	if source.Source.Traits().Resyncs {
		remedy = "resync the table; to avoid a gap, stop the job with a savepoint and restore it"
	}
	for _, table := range source.Tables {
		a.found.Report(a.cfg.Log, report.Difference{Code: report.InputSkipped, Table: table.Table(),
			Cause: gapAfterRun, Remedy: remedy, Example: "job " + earlier})
	}
	return nil
}
