package state

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"seikan/db"
	"seikan/engine/foundation/report"
)

// ErrNoReport indicates that a run has no report, because it has not started a pipeline yet or because a release before 0.3.0 ran it.
// It does not say that the run had no differences.
var ErrNoReport = errors.New("no report is stored")

// SaveReport replaces the report of a pipeline for the run to which attempt belongs. It masks secrets, shortens a report that is
// too large to store, and writes nothing if the report is unchanged. It returns ErrConflict if attempt is no longer the
// pipeline's current one.
func (j *Jobs) SaveReport(ctx context.Context, jobID string, pipeline, attempt int64, r report.Report) error {
	what := fmt.Sprintf("save the report of pipeline %d of job %s", pipeline, jobID)
	return j.do(ctx, what, func() ([]db.Statement, error) {
		guard, err := j.currentAttempt(ctx, jobID, pipeline, attempt)
		if err != nil {
			return nil, err
		}
		last, err := j.lastReport(ctx, jobID, pipeline)
		if err != nil {
			return nil, err
		}
		write, err := last.replace(last.followedBy(r, attempt))
		if len(write) == 0 {
			return nil, err
		}
		return append(guard, write...), nil
	})
}

// SaveFirstReport is SaveReport for a pipeline that may have no attempt. It writes nothing if the pipeline has a report in the
// job's current run.
func (j *Jobs) SaveFirstReport(ctx context.Context, jobID string, pipeline int64, r report.Report) error {
	what := fmt.Sprintf("save the first report of pipeline %d of job %s", pipeline, jobID)
	return j.do(ctx, what, func() ([]db.Statement, error) {
		last, err := j.lastReport(ctx, jobID, pipeline)
		if err != nil || last.ofCurrentRun {
			return nil, err
		}
		return last.replace(last.followedBy(r, 0))
	})
}

// Report returns the report of a job's current or last run. It returns ErrNotFound if there is no such job, and ErrNoReport if the
// run has none.
func (j *Jobs) Report(ctx context.Context, jobID string) (report.Report, error) {
	job, err := j.mustFind(ctx, jobID)
	if err != nil {
		return report.Report{}, err
	}
	return j.ReportOfRun(ctx, jobID, job.RunNo)
}

// ReportOfRun returns the report of a run with those of its pipelines merged, or ErrNoReport. Its lists are not nil.
func (j *Jobs) ReportOfRun(ctx context.Context, jobID string, runNo int64) (report.Report, error) {
	stored, err := list(ctx, j, (*row).blob,
		"SELECT report FROM run_report WHERE job_id = ? AND run_no = ? ORDER BY pipeline_id", jobID, runNo)
	if err == nil && len(stored) == 0 {
		err = ErrNoReport
	}
	parts := make([]report.Report, len(stored))
	for i := 0; i < len(stored) && err == nil; i++ {
		var part storedReport
		part, err = unpackReport(stored[i])
		parts[i] = part.afterRetries()
	}
	if err != nil {
		return report.Report{}, fmt.Errorf("run %d of job %s: %w", runNo, jobID, err)
	}
	return report.Join(parts...), nil
}

// codesOf returns the distinct codes of the differences that a report warns of, separated by spaces.
func codesOf(r report.Report) string {
	codes := map[string]bool{}
	for _, d := range report.Warnings(r.Differences) {
		codes[string(d.Code)] = true
	}
	return strings.Join(slices.Sorted(maps.Keys(codes)), " ")
}

// ReportSummary is what can be known of a report without unpacking it.
type ReportSummary struct {
	Codes    []string // of the differences that it warns of, sorted
	Complete bool     // there is a report, and every pipeline that the run has started is part of it
}

// SummarizeReport returns the summary of a run's report, which is zero if the run has none.
func (j *Jobs) SummarizeReport(ctx context.Context, jobID string, runNo int64) (ReportSummary, error) {
	const ofRun = " WHERE job_id = ? AND run_no = ?"
	found, err := list(ctx, j, func(r *row) ReportSummary {
		return ReportSummary{slices.Compact(slices.Sorted(strings.FieldsSeq(r.text()))), r.number() != 0}
	}, "SELECT group_concat(codes, ' '), count(*) >= max(1, (SELECT count(*) FROM pipeline"+ofRun+" AND id > 0)) FROM run_report"+ofRun,
		jobID, runNo, jobID, runNo)
	if len(found) == 0 {
		return ReportSummary{}, err
	}
	return found[0], err
}

// ReportChange identifies a run whose report has changed.
type ReportChange struct {
	JobID  string
	RunNo  int64
	Change int64 // grows like Changes
}

// ReportsAfter lists up to limit changes of reports after the given one, oldest first. A run appears once for each pipeline.
func (j *Jobs) ReportsAfter(ctx context.Context, change int64, limit int) ([]ReportChange, error) {
	return list(ctx, j, func(r *row) ReportChange { return ReportChange{r.text(), r.number(), r.number()} },
		"SELECT job_id, run_no, change FROM run_report WHERE change > ? ORDER BY change LIMIT ?", change, int64(limit))
}

// dropReports returns the statements that delete reports together with a batch of runs. The report of a job's last run stays as
// long as the job.
func dropReports(b Batch) []db.Statement {
	if b.Kind != ArchiveRuns {
		return nil
	}
	return []db.Statement{db.S(`DELETE FROM run_report WHERE job_id IN (SELECT job_id FROM job_run WHERE batch = ?)
		AND run_no < (SELECT run_no FROM job WHERE id = run_report.job_id) AND NOT EXISTS
		(SELECT 1 FROM job_run r WHERE r.job_id = run_report.job_id AND r.run_no = run_report.run_no AND r.batch IS NULL)`, b.ID)}
}

// UnsyncedBatch is a batch job that has a table out of sync.
type UnsyncedBatch struct {
	Name     string
	JobID    string // of the run that has reported it
	Finished time.Time
}

// UnsyncedBatches returns the saved batch jobs whose last delivery has reported a table as out of sync. Runs that have failed or
// have ignored the cursors say nothing about that.
func (j *Jobs) UnsyncedBatches(ctx context.Context) ([]UnsyncedBatch, error) {
	const query = "SELECT job.name, job.id, job.finish_ms FROM " + unsyncedBatches + " ORDER BY 1"
	return list(ctx, j, func(r *row) UnsyncedBatch { return UnsyncedBatch{r.text(), r.text(), r.time()} }, query)
}
