package state

import (
	"context"
	"maps"
	"slices"

	"seikan/db"
	"seikan/engine/foundation/report"
)

// reportResyncs returns the statements that add unfinished resyncs to the reports of a run that ends with a status. A running job
// leaves them out, so that a routine repair fires no alert.
func (j *Jobs) reportResyncs(ctx context.Context, jobID string, end Status) ([]db.Statement, error) {
	if end == Finished {
		return nil, nil
	}
	tables, err := j.reportedTables(ctx, jobID)
	if err != nil {
		return nil, err
	}
	byPipeline := map[int64][]report.Difference{}
	for _, t := range tables {
		isAwaited := t.ResyncRequested && t.State == TableFollowing // the report already has tables in other states
		if t.resyncing || isAwaited {
			byPipeline[t.Pipeline] = append(byPipeline[t.Pipeline], unfinishedResync(t, end))
		}
	}
	var statements []db.Statement
	for _, pipeline := range slices.Sorted(maps.Keys(byPipeline)) {
		write, err := j.addDifferences(ctx, jobID, pipeline, byPipeline[pipeline])
		if err != nil {
			return nil, err
		}
		statements = append(statements, write...)
	}
	return statements, nil
}

func unfinishedResync(t Table, end Status) report.Difference {
	d := report.Difference{
		Code:    report.OutOfSync,
		Table:   t.Name,
		Cause:   "the job stopped during a resync of the table, so its target may differ",
		Remedy:  "resume the job to finish the resync",
		Example: t.Reason,
	}
	if end == Canceled {
		d.Remedy = "start a new run of the job, which copies the table again"
	}
	return d
}

// addDifferences returns the statements that extend the report of a pipeline in the job's current run, or none if it has no report.
func (j *Jobs) addDifferences(ctx context.Context, jobID string, pipeline int64, differences []report.Difference) ([]db.Statement, error) {
	last, err := j.lastReport(ctx, jobID, pipeline)
	if err != nil || !last.ofCurrentRun {
		return nil, err
	}
	next := last.storedReport
	next.Differences = report.Merge(next.Differences, differences)
	return last.replace(next)
}
