package state

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"seikan/db"
	"seikan/engine/foundation/report"
)

// KeptRejected counts the rejected rows of a job ID that are neither written nor discarded.
type KeptRejected struct {
	JobID string
	Name  string // of its saved job, or else its own, or else JobID
	Rows  int64
	Since time.Time // when the first were counted
}

// KeptRejected lists the job IDs that keep rejected rows, the oldest first.
func (j *Jobs) KeptRejected(ctx context.Context) ([]KeptRejected, error) {
	scan := func(r *row) KeptRejected { return KeptRejected{r.text(), r.text(), r.number(), r.time()} }
	return list(ctx, j, scan, "SELECT job_id, name, row_count, since_ms FROM kept_rejected ORDER BY since_ms, job_id")
}

// SaveKeptRejected replaces the counts, which are given by job ID. nameOf is called for the IDs that had none.
func (j *Jobs) SaveKeptRejected(ctx context.Context, counts map[string]int64, nameOf func(jobID string) (string, error)) error {
	return j.do(ctx, "save the numbers of rejected rows", func() ([]db.Statement, error) {
		stored, err := j.KeptRejected(ctx)
		if err != nil {
			return nil, err
		}
		var out []db.Statement
		added := maps.Clone(counts)
		for _, k := range stored {
			delete(added, k.JobID)
			switch rows := counts[k.JobID]; {
			case rows == 0:
				out = append(out, db.S("DELETE FROM kept_rejected WHERE job_id = ?", k.JobID))
			case rows != k.Rows:
				out = append(out, db.S("UPDATE kept_rejected SET row_count = ? WHERE job_id = ?", rows, k.JobID))
			}
		}
		for _, id := range slices.Sorted(maps.Keys(added)) {
			if added[id] == 0 {
				continue
			}
			name, err := nameOf(id)
			if err != nil {
				return nil, err
			}
			out = append(out, db.S("INSERT OR REPLACE INTO kept_rejected VALUES (?, ?, ?, ?)", id, name, added[id], j.now().UnixMilli()))
		}
		return out, nil
	})
}

// RejectionsMark is how far RejectionsSince has looked. The zero value precedes everything.
type RejectionsMark struct{ report, ends int64 }

// RejectionsSince reports whether a report with rejected rows was stored since a mark, or a run has failed or was canceled,
// because its report lacks the rows since its last checkpoint. It reads only the newer reports.
func (j *Jobs) RejectionsSince(ctx context.Context, mark RejectionsMark) (changed bool, next RejectionsMark, _ error) {
	const lastEnd = "coalesce((SELECT max(finish_ms) FROM job WHERE status = ? AND finish_ms IS NOT NULL), 0)"
	rows, err := j.query(ctx, "SELECT coalesce((SELECT max(change) FROM run_report), 0), "+lastEnd+" + "+lastEnd+
		", EXISTS (SELECT 1 FROM run_report WHERE change > ? AND instr(codes, ?))",
		string(Failed), string(Canceled), mark.report, string(report.RowsRejected))
	if err != nil {
		return false, mark, err
	}
	next = RejectionsMark{report: rows[0].number(), ends: rows[0].number()}
	return rows[0].number() == 1 || next.ends != mark.ends, next, nil
}

// RetriedRows returns, by job ID and table, how many of the rejected rows were written by retries.
func (j *Jobs) RetriedRows(ctx context.Context, jobIDs ...string) (map[string]map[string]int64, error) {
	if len(jobIDs) == 0 {
		return nil, nil
	}
	ids, err := json.Marshal(jobIDs)
	if err != nil {
		return nil, err
	}
	type packedReport struct {
		jobID string
		data  []byte
	}
	scan := func(r *row) packedReport { return packedReport{r.text(), r.blob()} }
	const newest = `SELECT job_id, report FROM run_report r WHERE job_id IN (SELECT value FROM json_each(?))
		AND run_no = (SELECT max(run_no) FROM run_report WHERE job_id = r.job_id AND pipeline_id = r.pipeline_id)`
	reports, err := list(ctx, j, scan, newest, string(ids))
	if err != nil {
		return nil, err
	}
	retried := map[string]map[string]int64{}
	for _, packed := range reports {
		stored, err := unpackReport(packed.data)
		if err != nil {
			return nil, err
		}
		if retried[packed.jobID] == nil {
			retried[packed.jobID] = map[string]int64{}
		}
		for table, n := range stored.Retried {
			retried[packed.jobID][table] += n
		}
	}
	return retried, nil
}
