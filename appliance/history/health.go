package history

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"seikan/db/state"
	"seikan/engine/manage/savedjob"
)

// healthRow returns the row of a job in views.SavedHealth.
func healthRow(j savedjob.Job) []any {
	h := j.Health
	return []any{j.Name, h.Failing, h.FailingSinceMS, h.FailedJobID, h.Cause.Code, h.Cause.Side, h.Cause.Connection, h.Cause.Table,
		h.LastSuccessMS, h.NextDueMS, h.Late, h.OutOfSync, h.PausedBy, h.PausedMS}
}

// pastOutcomes finds the last success of each name and the failures after it. The history does not tell whether a streaming run has
// completed a checkpoint, so only the newest run of such a job counts.
const pastOutcomes = `
WITH succeeded AS MATERIALIZED (SELECT value AS name,
  (SELECT n FROM run INDEXED BY run_by_key WHERE job_key = value ORDER BY submit_ms DESC LIMIT 1) AS newest,
  coalesce((SELECT finish_ms FROM run INDEXED BY run_by_key WHERE job_key = value AND status = 'FINISHED' ORDER BY submit_ms DESC LIMIT 1), 0) AS at_ms
  FROM json_each(?))
SELECT DISTINCT s.name, s.at_ms, coalesce(first_value(f.finish_ms) OVER failures, 0), coalesce(last_value(f.finish_ms) OVER failures, 0),
  coalesce(last_value(f.job_id) OVER failures, '')
FROM succeeded s LEFT JOIN run f INDEXED BY run_by_key
  ON f.job_key = s.name AND f.submit_ms >= s.at_ms AND f.status = 'FAILED' AND (f.mode = 'BATCH' OR f.n = s.newest)
WHERE s.newest IS NOT NULL
WINDOW failures AS (PARTITION BY s.name ORDER BY f.finish_ms ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING)`

// RestoreOutcomes gives the state the outcomes of the saved jobs whose runs a release before 0.6.0 has let expire. A new master calls it.
func RestoreOutcomes(ctx context.Context, history *sql.DB, jobs *state.Jobs) error {
	names, err := jobs.WithoutKeptOutcome(ctx)
	if len(names) == 0 {
		return err
	}
	rows, err := history.QueryContext(ctx, pastOutcomes, jsonArray(names))
	if err != nil {
		return fmt.Errorf("read the last runs: %w", err)
	}
	defer rows.Close()
	outcomes := map[string]state.Outcome{}
	for rows.Next() {
		var name, jobID string
		var success, since, failed int64
		if err := rows.Scan(&name, &success, &since, &failed, &jobID); err != nil {
			return err
		}
		outcomes[name] = state.Outcome{Success: time.UnixMilli(success), FailingSince: time.UnixMilli(since), Failed: time.UnixMilli(failed), JobID: jobID}
	}
	if err := rows.Err(); err != nil {
		return fmt.Errorf("read the last runs: %w", err)
	}
	return jobs.AdoptOutcomes(ctx, outcomes)
}
