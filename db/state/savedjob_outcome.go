package state

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"seikan/db"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/report"
)

// Outcome is what the runs of a saved job add up to. It outlasts them. Unknown times are zero.
//
// A success is a run that has finished or, in a streaming run, a checkpoint of every pipeline. Nothing else ends a failure.
type Outcome struct {
	Success      time.Time // the newest
	FailingSince time.Time // the end of the first run that has failed after Success
	// The newest run that has failed after Success.
	Failed time.Time
	JobID  string
	RunNo  int64
	Cause  Cause

	// OutOfSync indicates that a table is known to differ from its source, or that its schema change waits for a decision.
	OutOfSync bool
}

// checkpointed is when all pipelines of a job had last completed a checkpoint, or 0. A savepoint belongs to a pause, and a pipeline
// that has read all of its data takes no more checkpoints. Neither does pipeline 0, which prepares the tables.
const checkpointed = `(SELECT min(iif(c.kind = 'completed-point', NULL, coalesce(c.complete_ms, 0))) FROM pipeline p
	LEFT JOIN checkpoint c ON c.job_id = p.job_id AND c.pipeline_id = p.id AND c.id = (SELECT id FROM checkpoint
		WHERE job_id = p.job_id AND pipeline_id = p.id AND +status = 'COMPLETED' AND kind <> 'savepoint' ORDER BY id DESC LIMIT 1)
	WHERE p.job_id = job.id AND p.id > 0 AND p.run_no = job.run_no)`

// outcomeQuery defines outcome, with the columns of job_outcome, for the saved jobs s that meet $which. It joins what was kept with
// the runs of each name and with the newest start, whose name may be another one. A run may be seen in all three. It takes the same
// few steps in indexes for any number of runs.
const outcomeQuery = `WITH succeeded AS MATERIALIZED (
	SELECT s.name, s.job_id, coalesce(k.removed_ms, 0) AS removed_ms, max(coalesce(k.success_ms, 0),
		coalesce((SELECT max(finish_ms) FROM $runs r WHERE r.name = s.name AND r.status = 'FINISHED'), 0),
		coalesce((SELECT max(iif(status = 'FINISHED', finish_ms, iif(mode = 'STREAMING', ` + checkpointed + `, 0))) FROM job
			WHERE id IN (s.job_id, (SELECT id FROM job WHERE name = s.name ORDER BY submit_ms DESC LIMIT 1))), 0)) AS success_ms
	FROM schedule s LEFT JOIN $kept k ON k.name = s.name WHERE $which),
failure AS (
	SELECT o.name, iif(k.failing_ms >= o.success_ms, k.failing_ms, k.failed_ms) AS failing_ms, k.failed_ms, k.job_id, k.run_no, k.cause, '' AS error
	FROM succeeded o CROSS JOIN $kept k ON k.name = o.name WHERE k.failed_ms >= max(o.success_ms, 1)
	UNION ALL SELECT o.name, (SELECT finish_ms FROM $runs r WHERE r.name = o.name AND $failed ORDER BY finish_ms LIMIT 1),
		f.finish_ms, f.job_id, f.run_no, NULL, f.error
	FROM succeeded o CROSS JOIN job_run f ON f.rowid = (SELECT r.rowid FROM $runs r WHERE r.name = o.name AND $failed ORDER BY finish_ms DESC LIMIT 1)
	UNION ALL SELECT o.name, r.finish_ms, r.finish_ms, r.job_id, r.run_no, NULL, r.error
	FROM succeeded o CROSS JOIN (SELECT id AS job_id, run_no, status, finish_ms, error FROM job) r ON r.job_id = o.job_id WHERE $failed),
newest AS (
	SELECT *, min(failing_ms) OVER (PARTITION BY name) AS since_ms,
		row_number() OVER (PARTITION BY name ORDER BY failed_ms DESC, cause IS NULL) AS place FROM failure),
outcome AS (
	SELECT o.name, o.removed_ms, o.success_ms, coalesce(f.since_ms, 0) AS failing_ms, coalesce(f.failed_ms, 0) AS failed_ms,
		coalesce(f.job_id, '') AS job_id, coalesce(f.run_no, 0) AS run_no, coalesce(f.cause, (SELECT iif(json_valid(detail), detail -> 'cause', '')
			FROM event WHERE job_id = f.job_id AND run_no = f.run_no AND kind = 'FAILURE' AND instr(f.error, message) > 0
			ORDER BY id DESC LIMIT 1), '') AS cause
	FROM succeeded o LEFT JOIN newest f ON f.name = o.name AND f.place = 1) `

// failedAfterSuccess holds for the runs r that count as failures of the job o. A job that was stopped with its process has not failed.
var failedAfterSuccess = fmt.Sprintf(`r.status = 'FAILED' AND r.finish_ms >= max(o.success_ms, o.removed_ms) AND NOT EXISTS (SELECT 1
	FROM save_mode n WHERE n.job_id = r.job_id AND n.sink IN ('%s', '%s') AND n.table_name = CAST(r.run_no AS TEXT))`,
	notekey.SuspendedRuns(), notekey.SuspendedRun())

// outcomeSources are the tables from which outcomes are read.
type outcomeSources struct{ kept, runs string }

var (
	currentSources = outcomeSources{"job_outcome", "job_run"}
	// formerSources serve until the schema has job_outcome, and the index of runs by name.
	formerSources = outcomeSources{
		"(SELECT NULL AS name, 0 AS removed_ms, 0 AS success_ms, 0 AS failing_ms, 0 AS failed_ms, '' AS job_id, 0 AS run_no, '' AS cause)",
		"(SELECT job.name, e.rowid, job_id, e.run_no, e.status, e.finish_ms FROM job CROSS JOIN job_run e ON job_id = job.id)",
	}
)

func (from outcomeSources) query(which string) string {
	return strings.NewReplacer("$kept", from.kept, "$runs", from.runs, "$failed", failedAfterSuccess, "$which", which).Replace(outcomeQuery)
}

// isOutOfSync holds for the rows of outcome for which UnsyncedBatches, Differences, CountTables or WaitingSchemaChanges have a table.
const isOutOfSync = `EXISTS (SELECT 1 FROM ` + unsyncedBatches + ` AND s.name = outcome.name)
	OR EXISTS (SELECT 1 FROM table_check c WHERE c.job_name = outcome.name AND ` + differs + `)
	OR outcome.name IN (SELECT coalesce((SELECT name FROM schedule WHERE job_id = j.id), j.name) FROM job j WHERE j.$live
		AND EXISTS (SELECT 1 FROM source_table t WHERE t.job_id = j.id AND t.state IN ('` + string(TableOutOfSync) + `', '` + string(TableFailed) + `')))
	OR outcome.name IN (SELECT coalesce((SELECT name FROM schedule WHERE job_id = j.id), j.name) FROM schema_change c
		CROSS JOIN job j ON j.id = c.job_id WHERE c.decision = '' AND NOT c.ignored AND ` + currentChange + ")"

// unsyncedBatches joins the saved batch jobs s with their last delivery, if that has reported a table as out of sync.
const unsyncedBatches = `schedule s CROSS JOIN job ON job.id = (SELECT id FROM job
		WHERE name = s.name AND +status = 'FINISHED' AND NOT no_cursors ORDER BY submit_ms DESC, id DESC LIMIT 1)
	WHERE NOT s.continuous AND job.mode = 'BATCH'
	AND EXISTS (SELECT 1 FROM run_report r WHERE r.job_id = job.id AND r.run_no = job.run_no AND instr(r.codes, '` + string(report.OutOfSync) + `'))`

// Outcomes returns the outcomes of some saved jobs, or of all without names, by name.
func (j *Jobs) Outcomes(ctx context.Context, names ...string) (map[string]Outcome, error) {
	which, args := "true", []any(nil)
	if len(names) > 0 {
		which, args = "s.name IN (SELECT value FROM json_each(?))", []any{detailOf(names)}
	}
	live, statuses := Live().where()
	args = append(args, statuses...)
	columns := "SELECT name, nullif(success_ms, 0), nullif(failing_ms, 0), nullif(failed_ms, 0), job_id, run_no, cause, " +
		strings.Replace(isOutOfSync, "$live", live, 1) + " FROM outcome"
	rows, err := j.query(ctx, currentSources.query(which)+columns, args...)
	if errors.Is(err, ErrUpgrading) {
		rows, err = j.query(ctx, formerSources.query(which)+columns, args...)
	}
	if err != nil {
		return nil, fmt.Errorf("read the outcomes of saved jobs: %w", err)
	}
	out := make(map[string]Outcome, len(rows))
	for _, r := range rows {
		name := r.text()
		o := Outcome{Success: r.time(), FailingSince: r.time(), Failed: r.time(), JobID: r.text(), RunNo: r.number()}
		r.decode(&o.Cause)
		o.OutOfSync = r.number() != 0
		out[name] = o
	}
	return out, nil
}

// keepOutcomes returns the statement that stores the outcomes of the saved jobs s that meet a condition. It belongs in each write
// after which something that they are read from may be deleted or replaced. There is none while the schema lacks the table.
func (j *Jobs) keepOutcomes(ctx context.Context, which string, args ...any) ([]db.Statement, error) {
	rows, err := j.query(ctx, "SELECT 1 FROM schedule s LEFT JOIN job_outcome k ON k.name = s.name WHERE "+which+" LIMIT 1", args...)
	if errors.Is(err, ErrUpgrading) {
		return nil, nil
	}
	if len(rows) == 0 {
		return nil, err
	}
	return []db.Statement{db.S("INSERT OR REPLACE INTO job_outcome "+currentSources.query(which)+"SELECT * FROM outcome", args...)}, nil
}

// keepOutcomeOf is keepOutcomes for a job that has just moved. The checkpoints of a streaming job may go as soon as it stops running.
func (j *Jobs) keepOutcomeOf(ctx context.Context, job Job) ([]db.Statement, error) {
	stopsStreaming := job.Mode == "STREAMING" && !job.Started.IsZero() && job.Status != Running
	if !job.Status.Ended() && !stopsStreaming {
		return nil, nil
	}
	return j.keepOutcomes(ctx, "(s.name = ? OR s.job_id = ?)", job.Name, job.ID)
}

// keepOutcomesOf is keepOutcomes for a batch that is about to be dropped.
func (j *Jobs) keepOutcomesOf(ctx context.Context, b Batch) ([]db.Statement, error) {
	if batchTables[b.Kind].table != "job_run" {
		return nil, nil
	}
	const which = "(s.name IN (SELECT name FROM job_run WHERE batch = ?) OR s.job_id IN (SELECT job_id FROM job_run WHERE batch = ?))"
	return j.keepOutcomes(ctx, which, b.ID, b.ID)
}

// forgetOutcomes returns the statements that keep the failures of removed jobs from later jobs with their names. They also delete the
// rows that do so for earlier removals, once no run is left.
func (j *Jobs) forgetOutcomes(ctx context.Context, names ...string) ([]db.Statement, error) {
	_, err := j.query(ctx, "SELECT 1 FROM job_outcome LIMIT 0")
	if errors.Is(err, ErrUpgrading) {
		return nil, nil
	}
	return []db.Statement{
		db.S("INSERT OR REPLACE INTO job_outcome SELECT value, ?, 0, 0, 0, '', 0, '' FROM json_each(?)", j.now().UnixMilli(), detailOf(names)),
		db.S(`DELETE FROM job_outcome WHERE name NOT IN (SELECT name FROM schedule)
			AND NOT EXISTS (SELECT 1 FROM job_run r WHERE r.name = job_outcome.name)`),
	}, err
}

// WithoutKeptOutcome returns the names of the saved jobs that have started, but whose outcome rests only on the runs in the state.
func (j *Jobs) WithoutKeptOutcome(ctx context.Context) ([]string, error) {
	return list(ctx, j, (*row).text, "SELECT name FROM schedule WHERE job_id <> '' AND name NOT IN (SELECT name FROM job_outcome)")
}

// AdoptOutcomes stores the times and the JobID of outcomes for jobs that are still WithoutKeptOutcome. The Unix epoch means none.
func (j *Jobs) AdoptOutcomes(ctx context.Context, byName map[string]Outcome) error {
	return j.do(ctx, "record the outcomes of expired runs", func() (out []db.Statement, _ error) {
		for name, o := range byName {
			out = append(out, db.S("INSERT OR IGNORE INTO job_outcome VALUES (?, 0, ?, ?, ?, ?, 0, '')",
				name, o.Success.UnixMilli(), o.FailingSince.UnixMilli(), o.Failed.UnixMilli(), o.JobID))
		}
		return out, nil
	})
}
