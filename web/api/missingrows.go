package api

import (
	"context"
	"database/sql"
	"slices"

	"seikan/db"
	"seikan/engine/foundation/report"
	"seikan/engine/manage/verify"
)

// readMissing returns Job.MissingRows by the ID of the job.
func (a *API) readMissing(ctx context.Context) (map[string]int64, error) {
	reported := map[string]bool{}
	err := a.query(ctx, func(r *sql.Rows) error {
		var id string
		err := r.Scan(&id)
		reported[id] = true
		return err
	}, "SELECT DISTINCT job_id FROM report_differences WHERE code = ?", string(report.RowsMissing))
	if err != nil || len(reported) == 0 {
		return nil, err
	}
	entries, _, err := a.entries(ctx)
	if err != nil {
		return nil, err
	}
	out := map[string]int64{}
	seen := map[string]bool{} // names of jobs with a newer run
	for _, e := range entries {
		if reported[e.job.JobID] && !seen[e.job.JobName] && e.job.State == JobFinished {
			if e, err = a.withOutcome(ctx, e); err != nil {
				return nil, err
			}
			if out[e.job.JobID], err = a.missingRowsOf(ctx, e); err != nil {
				return nil, err
			}
		}
		seen[e.job.JobName] = true
	}
	return out, nil
}

// missingRowsOf counts the missing rows in a run's report that are not accepted, unless the last comparison found none.
func (a *API) missingRowsOf(ctx context.Context, e *entry) (missing int64, _ error) {
	comparisons, err := a.comparisonsOf(ctx, e)
	if err != nil {
		return 0, err
	}
	lacksRows := func(t verify.TargetRecord) bool { return t.Missing > 0 || t.More }
	at := slices.IndexFunc(comparisons.Comparisons, func(c Comparison) bool { return c.Error == "" })
	if at >= 0 && !slices.ContainsFunc(comparisons.Comparisons[at].Targets, lacksRows) {
		return 0, nil
	}
	stored, err := a.currentReport(ctx, e)
	if err != nil || stored == nil {
		return 0, err
	}
	owner, err := a.acceptanceOwner(ctx, e)
	if err != nil {
		return 0, err
	}
	accepted, err := a.b.Jobs().AcceptedDifferences(db.Stale(ctx), owner)
	for _, f := range findingsOf(stored.Differences, accepted) {
		if f.Code == report.RowsMissing && !f.Accepted {
			missing += f.Count
		}
	}
	return missing, err
}
