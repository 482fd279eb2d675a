package state

import (
	"context"
	"fmt"
	"slices"

	"seikan/db"
	"seikan/engine/foundation/advice"
)

// CutoverOptions choose what a cutover checks.
type CutoverOptions struct {
	Verify bool `json:"verify,omitempty"` // compare all rows by key and value, in addition to their number
	Strict bool `json:"strict,omitempty"` // fail if the report has a difference, such as a definition that the target lacks
	// ByDefault indicates that the user has not decided Verify. Targets that cannot be read are then only counted.
	ByDefault bool `json:"by_default,omitempty"`
}

// repeats reports whether a request asks for the same cutover as an earlier one, which may have decided Verify since.
func (o CutoverOptions) repeats(earlier CutoverOptions) bool {
	if o.ByDefault {
		o.Verify = earlier.Verify
	}
	return o == earlier
}

// CutoverStatus says whether a cutover has ended, and how.
type CutoverStatus string

// The statuses of a cutover.
const (
	CutoverRunning CutoverStatus = "running"
	CutoverFailed  CutoverStatus = "failed" // the job can continue, and can be cut over again
	CutoverDone    CutoverStatus = "done"
)

// CutoverStep is a step of a cutover.
type CutoverStep string

// The steps of a cutover, in their order.
const (
	CutoverCatchUp     CutoverStep = "catch_up"    // the remaining changes are written
	CutoverRows        CutoverStep = "rows"        // the tables are checked, and their rows are compared
	CutoverDefinitions CutoverStep = "definitions" // definitions are added and compared, and sequences are advanced
	CutoverRelease     CutoverStep = "release"     // the replication slot is dropped
)

// CutoverObstacle is the kind of a CutoverProblem.
type CutoverObstacle string

// The kinds of problems.
const (
	SourceWritten      CutoverObstacle = "source_written"
	TableUnsynced      CutoverObstacle = "out_of_sync"
	RowsKept           CutoverObstacle = "rows_rejected"
	RowsDiffer         CutoverObstacle = "rows_differ"
	StrictDifference   CutoverObstacle = "difference" // with CutoverOptions.Strict
	StepFailed         CutoverObstacle = "error"
	CutoverInterrupted CutoverObstacle = "interrupted" // the run has ended
)

// CutoverProblem is a reason why a cutover has failed.
type CutoverProblem struct {
	// Code is source_written, out_of_sync, rows_rejected, rows_differ, difference, error or interrupted.
	Code   CutoverObstacle `json:"code"`
	Table  string          `json:"table,omitempty"` // of the source; absent if the problem concerns no single table
	Count  int64           `json:"count,omitempty"` // rows that were written, are rejected, or differ
	Reason string          `json:"reason"`
	Remedy string          `json:"remedy"`

	ReasonParts advice.Packed `json:"reason_parts,omitempty" jsonschema:"-"`
	RemedyParts advice.Packed `json:"remedy_parts,omitempty" jsonschema:"-"`
}

// Explained returns the problem with a reason and a remedy.
func (p CutoverProblem) Explained(reason, remedy error) CutoverProblem {
	p.Reason = reason.Error()
	p.ReasonParts = advice.Pack(reason)
	p.Remedy = remedy.Error()
	p.RemedyParts = advice.Pack(remedy)
	return p
}

// Cutover is an attempt to end a change data capture job with targets that equal its source.
type Cutover struct {
	CutoverOptions
	Number      int64         `json:"number"` // from 1, for each job
	RunNo       int64         `json:"run_no"`
	By          string        `json:"by,omitempty"` // the user who has asked for it
	RequestedMS int64         `json:"requested_ms"`
	EndedMS     int64         `json:"ended_ms,omitempty"`
	Status      CutoverStatus `json:"status"` // running, failed or done
	// Step is catch_up, rows, definitions or release: the step that is running, has failed, or was the last.
	Step CutoverStep `json:"step"`
	// Tables and Rows count the target tables that were found to match the source, and the rows of their sources.
	Tables int   `json:"tables"`
	Rows   int64 `json:"rows"`
	// NotCompared counts the target tables whose rows cannot be compared. The report of the run says why.
	NotCompared int `json:"not_compared"`
	// Problems are the first reasons for the status failed. MoreProblems counts the others.
	Problems     []CutoverProblem `json:"problems,omitempty"`
	MoreProblems int              `json:"more_problems,omitempty"`
	// Note says why the source still keeps a replication slot after the cutover, and how to drop the slot.
	Note string `json:"note,omitempty"`
}

// maxCutoverProblems is the number of problems that a Cutover keeps.
const maxCutoverProblems = 50

// Fail gives the cutover the status failed.
func (c *Cutover) Fail(problems ...CutoverProblem) {
	c.Status = CutoverFailed
	c.Problems = slices.Clone(problems[:min(len(problems), maxCutoverProblems)])
	c.MoreProblems = len(problems) - len(c.Problems)
	for i, p := range c.Problems {
		c.Problems[i].Reason = storable(p.Reason)
	}
}

// Pending reports whether the next attempt of the job's pipeline carries out the cutover, or what is left of it.
func (c Cutover) Pending() bool { return c.Status == CutoverRunning || c.Status == CutoverDone }

// Cutover returns the newest cutover of a job, which is zero if there is none. A cutover fails with its run, unless it may
// have dropped the replication slot: the next run then ends it.
func (j *Jobs) Cutover(ctx context.Context, jobID string) (Cutover, error) {
	found, err := list(ctx, j, func(r *row) (c Cutover) {
		r.decode(&c)
		runNo, status := r.number(), Status(r.text())
		runHasEnded := runNo != c.RunNo || status.Ended()
		if c.Status == CutoverRunning && c.Step != CutoverRelease && runHasEnded {
			c.Fail(CutoverProblem{
				Code:   CutoverInterrupted,
				Reason: "the run has ended during the cutover",
				Remedy: "resume the job, and cut over again",
			})
		}
		return c
	}, "SELECT c.detail, job.run_no, job.status FROM cutover c JOIN job ON job.id = c.job_id WHERE c.job_id = ?", jobID)
	if len(found) == 0 {
		return Cutover{}, err
	}
	return found[0], err
}

// IsCutOver reports whether a job has ended with a cutover, so that an application may be writing to its targets.
func (j *Jobs) IsCutOver(ctx context.Context, job Job) (bool, error) {
	if !job.Status.Ended() || job.Mode != "STREAMING" {
		return false, nil
	}
	last, err := j.Cutover(ctx, job.ID)
	return last.Status == CutoverDone, err
}

// RequestCutover asks a running job to cut over, and returns the cutover. If one with the same options is under way, it returns
// that one. The error is ErrConflict if the job is not running.
func (j *Jobs) RequestCutover(ctx context.Context, jobID string, o CutoverOptions) (Cutover, error) {
	return once(ctx, j, "request a cutover", j.newOp(), func() (d decision[Cutover], err error) {
		job, err := j.mustFind(ctx, jobID)
		if err != nil {
			return d, err
		}
		if job.Status != Running || job.Desired != WantRun {
			return d, refused{ErrConflict, fmt.Sprintf("job %s is not running, or is about to stop", jobID)}
		}
		last, err := j.Cutover(ctx, jobID)
		switch {
		case err != nil:
			return d, err
		case last.Pending() && (o.repeats(last.CutoverOptions) || last.Step == CutoverRelease):
			return decision[Cutover]{result: last}, nil
		case last.Pending():
			return d, refused{ErrConflict, fmt.Sprintf("job %s is already being cut over, with other options", jobID)}
		}
		by, _ := ActorOf(ctx)
		d.result = Cutover{
			CutoverOptions: o,
			Number:         last.Number + 1,
			RunNo:          job.RunNo,
			By:             by.Name,
			RequestedMS:    j.now().UnixMilli(),
			Status:         CutoverRunning,
			Step:           CutoverCatchUp,
		}
		d.statements = slices.Concat(
			db.Guard("(SELECT version FROM job WHERE id = ?) = ?", jobID, job.Version),
			db.Guard("COALESCE((SELECT number FROM cutover WHERE job_id = ?), 0) = ?", jobID, last.Number),
			[]db.Statement{
				db.S("INSERT OR REPLACE INTO cutover VALUES (?, ?, ?)", jobID, d.result.Number, detailOf(d.result)),
				j.audit(CutoverRequested, jobID, AuditDetail{Actor: by}),
			})
		return d, nil
	})
}

// SaveCutover records the progress of a cutover. It returns ErrConflict if attempt is no longer the pipeline's current one.
func (j *Jobs) SaveCutover(ctx context.Context, jobID string, pipeline, attempt int64, c Cutover) error {
	if c.Status != CutoverRunning {
		c.EndedMS = j.now().UnixMilli()
	}
	c.Note = storable(c.Note)
	return j.do(ctx, "record the cutover of job "+jobID, func() ([]db.Statement, error) {
		out, err := j.currentAttempt(ctx, jobID, pipeline, attempt)
		out = append(out, db.S("UPDATE cutover SET detail = ? WHERE job_id = ? AND number = ?", detailOf(c), jobID, c.Number))
		if c.Status == CutoverDone {
			const endTables = "UPDATE source_table SET state = ?, since_ms = ? WHERE job_id = ? AND state IN (?, ?)"
			out = append(out, db.S(endTables, string(TableDone), c.EndedMS, jobID, string(TableFollowing), string(TableWaiting)))
		}
		return out, err
	})
}
