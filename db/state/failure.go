package state

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"seikan/db"
)

// FailureReason is why an attempt of a pipeline ended early. It is the kind of an event.
type FailureReason string

const (
	ReasonFailure FailureReason = "FAILURE" // a task failed; only these count for job.retry.times
	ReasonOffline FailureReason = "OFFLINE" // a node that ran one of its tasks went offline
	ReasonMoved   FailureReason = "MOVED"   // the tasks were moved: a node was drained or stopped, or the pipeline has other tables now
)

// FailureHistory counts the attempts of a pipeline that ended early in its current run.
type FailureHistory struct {
	Failures, Offline, Moved int64
	Last                     FailureReason
}

// Failure has the details of an error for programs. Fields that are unknown are left out. It is stored as JSON in Event.Detail of
// the kinds FAILURE, OFFLINE and MOVED, after two more fields:
//
//	{"pipeline":1,"attempt":3,"root_cause":"ERROR: deadlock detected (SQLSTATE 40P01)","code":"SQLSTATE 40P01",
//	 "vertex":3,"plugin":"Jdbc","subtask":0,"node":"10.1.0.7:5801","line":33}
//
// "pipeline" 0 is the preparation of the sinks' tables. An event of a job that failed for a different reason than one of its pipelines,
// such as an error in its file, has neither "pipeline" nor "attempt". Event.Message is the whole error.
type Failure struct {
	// RootCause is the innermost error, without what was being done when it occurred.
	RootCause string `json:"root_cause,omitempty"`
	Code      string `json:"code,omitempty"`    // CFG-… of the manual, or "SQLSTATE …"
	Vertex    int    `json:"vertex,omitempty"`  // its ID in the job's graph
	Plugin    string `json:"plugin,omitempty"`  // of the vertex
	Subtask   *int   `json:"subtask,omitempty"` // from 0
	Node      string `json:"node,omitempty"`    // address of the node that ran the task
	Stack     string `json:"stack,omitempty"`   // of a panic
	// Line of the job file as submit.Shown formats it, from 1: of the option that is wrong, or else of the plugin's block.
	Line      int  `json:"line,omitempty"`
	Permanent bool `json:"permanent,omitempty"` // a retry cannot fix it
}

// attemptFailure is the detail of an event of a pipeline. FailureHistory relies on the order of the fields.
type attemptFailure struct {
	Pipeline int64 `json:"pipeline"`
	Attempt  int64 `json:"attempt"`
	*Failure
}

func detailOf(v any) string {
	text, err := json.Marshal(v)
	if err != nil {
		panic("state: details are always JSON: " + err.Error())
	}
	return string(text)
}

func failureDetail(pipeline int64) string { return fmt.Sprintf(`{"pipeline":%d,`, pipeline) }

func (j *Jobs) failureEvent(p Pipeline, f FailureReason) db.Statement {
	return j.event(p.JobID, string(f), p.Error, detailOf(attemptFailure{p.ID, p.Attempt, p.Failure}))
}

// FailureHistory counts the attempts that ended early since a time.
func (j *Jobs) FailureHistory(ctx context.Context, jobID string, pipeline int64, since time.Time) (FailureHistory, error) {
	rows, err := j.query(ctx, `SELECT kind, count(*) FROM event WHERE job_id = ? AND at_ms >= ? AND kind IN (?, ?, ?) AND detail LIKE ?
		AND run_no = (SELECT run_no FROM job WHERE id = ?) GROUP BY kind ORDER BY max(id)`,
		jobID, since.UnixMilli(), string(ReasonFailure), string(ReasonOffline), string(ReasonMoved), failureDetail(pipeline)+"%", jobID)
	var out FailureHistory
	for _, r := range rows {
		out.Last = FailureReason(r.text())
		switch n := r.number(); out.Last {
		case ReasonFailure:
			out.Failures = n
		case ReasonOffline:
			out.Offline = n
		case ReasonMoved:
			out.Moved = n
		}
	}
	return out, err
}

// Cause returns one line that says why a run ended with an error: the root cause if it is recorded, otherwise the start of the error.
func (j *Jobs) Cause(ctx context.Context, jobID string, runNo int64, message string) (string, error) {
	if message == "" {
		return "", nil
	}
	rows, err := j.query(ctx, "SELECT detail FROM event WHERE job_id = ? AND run_no = ? AND kind = ? AND instr(?, message) > 0 ORDER BY id DESC LIMIT 1",
		jobID, runNo, string(ReasonFailure), message)
	var f Failure
	if len(rows) > 0 && json.Unmarshal([]byte(rows[0].text()), &f) == nil && f.RootCause != "" {
		message = f.RootCause
	}
	line, _, _ := strings.Cut(strings.TrimSpace(message), "\n")
	return line, err
}

// FailingJob is a job whose last run has failed.
type FailingJob struct {
	Name  string `json:"name"`
	JobID string `json:"job_id"`
	Cause string `json:"cause"`
}

// Failing returns up to 20 jobs whose last run has failed: saved ones that are not paused, and others within the last day.
func (j *Jobs) Failing(ctx context.Context) ([]FailingJob, error) {
	jobs, err := list(ctx, j, scanJob, "SELECT "+jobHeadColumns+` FROM job WHERE status = 'FAILED'
		AND COALESCE((SELECT NOT paused FROM schedule s WHERE s.name = job.name), finish_ms > ?)
		AND NOT EXISTS (SELECT 1 FROM job n WHERE n.name = job.name AND n.submit_ms > job.submit_ms) ORDER BY finish_ms DESC LIMIT 20`, ms(j.now().AddDate(0, 0, -1)))
	out := make([]FailingJob, len(jobs))
	for i, job := range jobs {
		cause, unknown := j.Cause(ctx, job.ID, job.RunNo, job.Error)
		out[i], err = FailingJob{job.Name, job.ID, cause}, cmp.Or(err, unknown)
	}
	return out, err
}
