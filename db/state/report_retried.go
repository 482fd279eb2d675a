package state

import (
	"bytes"
	"context"
	"maps"
	"slices"

	"seikan/db"
	"seikan/engine/foundation/report"
)

// storedReport is the report of a pipeline as its coordinator has made it, which knows nothing of retries.
type storedReport struct {
	report.Report
	// Retried has, by table, how many of the rejected rows have been written since.
	Retried map[string]int64 `json:"retried,omitempty"`
	// Early has, by table, the retries of rows that the report has not counted yet.
	Early map[string]Retry `json:"early,omitempty"`
}

// rejected returns the number of rejected rows of a table, including the retried ones.
func (s storedReport) rejected(table string) (n int64) {
	for _, d := range s.Differences {
		if d.Code == report.RowsRejected && d.Table == table {
			n += d.Count
		}
	}
	return n
}

// afterRetries returns the report with the retried rows counted as written, and without the differences that they were.
func (s storedReport) afterRetries() report.Report {
	out := s.Report
	out.Differences = nil
	for _, d := range s.Differences {
		if retried := s.Retried[d.Table]; d.Code == report.RowsRejected && retried > 0 {
			if d.Count <= retried {
				continue
			}
			d.Count -= retried
		}
		out.Differences = append(out.Differences, d)
	}
	left := maps.Clone(s.Retried)
	out.Tables = slices.Clone(s.Tables)
	for i := range out.Tables {
		t := &out.Tables[i]
		if n := min(left[t.Table], t.Rejected); n > 0 {
			t.Rejected -= n
			t.Written += n
			left[t.Table] -= n
		}
	}
	return out
}

// withoutRetries returns a report to which retries can be added.
func withoutRetries(r report.Report) storedReport {
	return storedReport{Report: r, Retried: map[string]int64{}, Early: map[string]Retry{}}
}

// addRetry counts the written rows of a table as far as the report has counted them. The others wait for the next report of the
// attempt that has rejected them; any other attempt may never count them.
func (s storedReport) addRetry(table string, retry Retry) {
	if early := s.Early[table]; early.Attempt >= retry.Attempt {
		if early.Attempt > retry.Attempt {
			retry.Attempt = early.Attempt
			retry.OfAttempt = 0
		}
		retry.Written += early.Written
		retry.OfAttempt += early.Written
	}
	counted := max(0, min(retry.Written, s.rejected(table)-s.Retried[table]-retry.Kept))
	if counted > 0 {
		s.Retried[table] += counted
	}
	delete(s.Early, table)
	if uncounted := retry.OfAttempt - counted; uncounted > 0 && retry.Attempt > 0 {
		s.Early[table] = Retry{Written: uncounted, Kept: retry.Kept, Attempt: retry.Attempt, OfAttempt: uncounted}
	}
}

// followedBy returns the next report of the pipeline, which an attempt has made, with the retries of s. If a restart has taken
// back rejections, they count as the retried ones, so that a retry never hides another row.
func (s storedReport) followedBy(r report.Report, attempt int64) storedReport {
	next := withoutRetries(storableReport(r))
	for table, retried := range s.Retried {
		takenBack := max(s.rejected(table)-next.rejected(table), 0)
		if retried > takenBack {
			next.Retried[table] = retried - takenBack
		}
	}
	for table, early := range s.Early {
		if early.Attempt == attempt {
			next.addRetry(table, early)
		}
	}
	return next
}

// reportRow is the newest report of a pipeline, which may be that of an earlier run. It is empty if there is none.
type reportRow struct {
	storedReport
	jobID        string
	pipeline     int64
	packed       []byte
	change       int64
	ofCurrentRun bool
}

const newestReport = " FROM run_report WHERE job_id = ? AND pipeline_id = ? ORDER BY run_no DESC LIMIT 1"

func (j *Jobs) lastReport(ctx context.Context, jobID string, pipeline int64) (reportRow, error) {
	last := reportRow{jobID: jobID, pipeline: pipeline}
	const columns = "report, change, run_no = (SELECT run_no FROM job WHERE id = job_id)"
	rows, err := j.query(ctx, "SELECT "+columns+newestReport, jobID, pipeline)
	if err != nil || len(rows) == 0 {
		return last, err
	}
	last.packed = rows[0].blob()
	last.change = rows[0].number()
	last.ofCurrentRun = rows[0].number() != 0
	last.storedReport, err = unpackReport(last.packed)
	return last, err
}

// replace returns the statements that make next the report of the current run, or none if it is that already.
func (last reportRow) replace(next storedReport) ([]db.Statement, error) {
	packed, err := packWithin(next, maxReportBytes)
	if err != nil || (last.ofCurrentRun && bytes.Equal(last.packed, packed)) {
		return nil, err
	}
	unchanged := db.Guard("coalesce((SELECT change"+newestReport+"), 0) = ?", last.jobID, last.pipeline, last.change)
	return append(unchanged, db.S(`INSERT OR REPLACE INTO run_report(job_id, run_no, pipeline_id, change, codes, report)
		SELECT id, run_no, ?, (SELECT max(seq) FROM op), ?, ? FROM job WHERE id = ?`,
		last.pipeline, codesOf(next.afterRetries()), packed, last.jobID)), nil
}

// Retry counts the rejected rows of a table that a retry has written, and those that are still kept.
type Retry struct {
	Written int64 `json:"written"`
	Kept    int64 `json:"kept"`
	// Attempt is the newest attempt of the pipeline that has rejected written rows, or 0. OfAttempt counts those rows.
	Attempt   int64 `json:"attempt"`
	OfAttempt int64 `json:"of_attempt"`
}

// AddWritten counts a written row that an attempt has rejected.
func (r *Retry) AddWritten(attempt int64) {
	r.Written++
	if attempt > r.Attempt {
		r.Attempt = attempt
		r.OfAttempt = 0
	}
	if attempt == r.Attempt {
		r.OfAttempt++
	}
}

// ReportRetry takes retried rows out of the differences of a pipeline's report. Rows that the report has not counted yet are
// taken out when their attempt counts them.
func (j *Jobs) ReportRetry(ctx context.Context, jobID string, pipeline int64, byTable map[string]Retry) error {
	return j.do(ctx, "report the retried rows of job "+jobID, func() ([]db.Statement, error) {
		last, err := j.lastReport(ctx, jobID, pipeline)
		if err != nil || !last.ofCurrentRun {
			return nil, err
		}
		next := withoutRetries(last.Report)
		maps.Copy(next.Retried, last.Retried)
		maps.Copy(next.Early, last.Early)
		for table, retry := range byTable {
			next.addRetry(table, retry)
		}
		return last.replace(next)
	})
}
