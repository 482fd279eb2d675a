package state

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"seikan/db"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
)

// FailureReason is why an attempt of a pipeline ended early. It is the kind of an event.
type FailureReason string

const (
	ReasonFailure FailureReason = "FAILURE" // a task failed; only these count for job.retry.times
	ReasonOffline FailureReason = "OFFLINE" // a node that ran one of its tasks went offline
	ReasonMoved   FailureReason = "MOVED"   // the tasks were moved: a node was drained, stopped or too full, or the pipeline has other tables now
)

// FailureHistory counts the attempts of a pipeline that ended early in its current run.
type FailureHistory struct {
	Failures, Offline, Moved int64
	Panics                   int64 // among Failures
	Last                     FailureReason
	Rebalanced               bool // Failure.Rebalanced of the last one
}

// Cause says why a job has failed, and where. It is set where the error arises, and is the same in planning, in a refused start and
// in a task. It never holds a row's value or a secret. It is comparable, so that failures can be grouped by it.
type Cause struct {
	Code       string `json:"code"`                 // stable and documented, such as login_rejected
	Side       string `json:"side,omitempty"`       // source, transform or sink; empty for the engine
	Connection string `json:"connection,omitempty"` // the name of the saved connection, if the side has one
	Table      string `json:"table,omitempty"`
}

// CauseOf returns a cause that lies in the engine, and so has only a code.
func CauseOf(code cause.Code) Cause { return Cause{Code: string(code)} }

// Is reports whether the cause has a code.
func (c Cause) Is(code cause.Code) bool { return c.Code == string(code) }

// OrUnknown returns the cause, or the code "unknown" for a failure that an older release has recorded without one.
func (c Cause) OrUnknown() Cause {
	if c.Code == "" {
		return CauseOf(cause.Unknown)
	}
	return c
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
	Full      bool `json:"full,omitempty"`      // a server had no connection free
	// RefusedBy is the host and port of a server that has refused Node, and may admit another node.
	RefusedBy string `json:"refused_by,omitempty"`
	// Summary says what kind of error it is. Alerts show it, so it never quotes an error or a row.
	Summary string `json:"summary,omitempty"`
	Cause   Cause  `json:"cause,omitzero"`    // zero in the failures of older releases
	Option  string `json:"option,omitempty"`  // of the job file, if the error is about one
	Crashed string `json:"crashed,omitempty"` // the process of Node that the job has crashed
	// Rebalanced indicates that the attempt was ended to balance the nodes, or has failed right after such a move.
	Rebalanced bool `json:"rebalanced,omitempty"`
	// Parts belongs to the whole error, which is in Event.Message, Pipeline.Error and Job.Error.
	Parts advice.Packed `json:"parts,omitempty"`
}

// How the errors of some runs begin.
const (
	// CrashesNodes is the error of a run that was stopped because it crashed nodes.
	CrashesNodes = "the job has crashed nodes"
	// ProcessEnded is the error of a run without a cluster whose process was killed.
	ProcessEnded = "the process that ran the job ended before the job did"
)

// CrashedNodes reports whether the run was stopped because it crashed nodes. Nodes of release 0.3.0 write and read only the
// beginning of the error, so CrashesNodes is a stored format.
func (j Job) CrashedNodes() bool { return strings.HasPrefix(j.Error, CrashesNodes) }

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
	rows, err := j.query(ctx, `SELECT kind, count(*), sum(instr(detail, '"stack":') > 0),
		max(id) = max(iif(instr(detail, '"rebalanced":true'), id, 0)) FROM event WHERE job_id = ? AND at_ms >= ? AND kind IN (?, ?, ?) AND detail LIKE ?
		AND run_no = (SELECT run_no FROM job WHERE id = ?) GROUP BY kind ORDER BY max(id)`,
		jobID, since.UnixMilli(), string(ReasonFailure), string(ReasonOffline), string(ReasonMoved), failureDetail(pipeline)+"%", jobID)
	var out FailureHistory
	for _, r := range rows {
		out.Last = FailureReason(r.text())
		n, panics := r.number(), r.number()
		out.Rebalanced = r.number() != 0
		switch out.Last {
		case ReasonFailure:
			out.Failures, out.Panics = n, panics
		case ReasonOffline:
			out.Offline = n
		case ReasonMoved:
			out.Moved = n
		}
	}
	return out, err
}

// PastFailure is an attempt of a pipeline that has failed by itself.
type PastFailure struct {
	At      time.Time
	Node    string // Failure.Node
	Full    bool   // Failure.Full
	Refused bool   // it has a Failure.RefusedBy
}

// PastFailures returns up to 500 failures of a pipeline in its current run since a time, the newest first.
func (j *Jobs) PastFailures(ctx context.Context, jobID string, pipeline int64, since time.Time) ([]PastFailure, error) {
	scan := func(r *row) PastFailure {
		return PastFailure{At: r.time(), Node: r.text(), Full: r.number() != 0, Refused: r.number() != 0}
	}
	return list(ctx, j, scan, `SELECT at_ms, coalesce(json_extract(detail, '$.node'), ''), coalesce(json_extract(detail, '$.full'), 0),
		json_extract(detail, '$.refused_by') IS NOT NULL FROM event
		WHERE job_id = ? AND at_ms >= ? AND kind = ? AND detail LIKE ? AND json_valid(detail)
		AND run_no = (SELECT run_no FROM job WHERE id = ?) ORDER BY id DESC LIMIT 500`,
		jobID, since.UnixMilli(), string(ReasonFailure), failureDetail(pipeline)+"%", jobID)
}

// Rebalanced returns the pipelines that were moved to balance the nodes since a time. Only their JobID and ID are set.
func (j *Jobs) Rebalanced(ctx context.Context, since time.Time) ([]Pipeline, error) {
	scan := func(r *row) Pipeline { return Pipeline{JobID: r.text(), ID: r.number()} }
	return list(ctx, j, scan, `SELECT job_id, json_extract(detail, '$.pipeline') FROM event
		WHERE at_ms >= ? AND kind = ? AND iif(json_valid(detail), json_extract(detail, '$.rebalanced'), 0)`, since.UnixMilli(), string(ReasonMoved))
}

// AddFailure records an error of the job's current run that belongs to no pipeline and does not end the run.
func (j *Jobs) AddFailure(ctx context.Context, jobID, message string, f Failure) error {
	return j.AddEvent(ctx, jobID, string(ReasonFailure), message, detailOf(f))
}

// AddCrash records that the job's current run has crashed the process f.Crashed, and returns how many processes the run has crashed
// from a window before that until now. A process counts once, however often it is recorded.
func (j *Jobs) AddCrash(ctx context.Context, jobID string, at time.Time, f Failure, window time.Duration) (int64, error) {
	event := Event{JobID: jobID, At: at, Kind: string(ReasonOffline), Message: f.RootCause, Detail: detailOf(f)}
	if err := j.AddEvents(ctx, []Event{event}); err != nil {
		return 0, err
	}
	rows, err := j.query(ctx, `SELECT count(DISTINCT iif(json_valid(detail), json_extract(detail, '$.crashed'), NULL)) FROM event
		WHERE job_id = ? AND kind = ? AND at_ms >= ? AND run_no = (SELECT run_no FROM job WHERE id = ?)`,
		jobID, string(ReasonOffline), at.Add(-window).UnixMilli(), jobID)
	if err != nil {
		return 0, err
	}
	return rows[0].number(), nil
}

// RecentFailures returns the details of up to limit failures of a run since a time, the newest first.
func (j *Jobs) RecentFailures(ctx context.Context, jobID string, runNo int64, since time.Time, limit int) ([]Failure, error) {
	return list(ctx, j, scanFailure, "SELECT detail FROM event WHERE job_id = ? AND run_no = ? AND kind = ? AND at_ms >= ? ORDER BY id DESC LIMIT ?",
		jobID, runNo, string(ReasonFailure), since.UnixMilli(), int64(limit))
}

// FailureOf returns the details of the error with which a run has ended, or zero if none were recorded.
func (j *Jobs) FailureOf(ctx context.Context, jobID string, runNo int64, message string) (Failure, error) {
	found, err := list(ctx, j, scanFailure, "SELECT detail FROM event WHERE job_id = ? AND run_no = ? AND kind = ? AND instr(?, message) > 0 ORDER BY id DESC LIMIT 1",
		jobID, runNo, string(ReasonFailure), message)
	if len(found) == 0 {
		return Failure{}, err
	}
	return found[0], err
}

func scanFailure(r *row) Failure {
	var f Failure
	if json.Unmarshal([]byte(r.text()), &f) != nil {
		return Failure{}
	}
	return f
}

// Explains reports whether the event has the details of a run's error, as for FailureOf.
func (e Event) Explains(runNo int64, message string) bool {
	return e.RunNo == runNo && e.Kind == string(ReasonFailure) && strings.Contains(message, e.Message)
}

// Parts returns the parts of the event's message, which any kind of event may have as "parts" in its detail.
func (e Event) Parts() advice.Packed {
	var f struct{ Parts advice.Packed }
	if json.Unmarshal([]byte(e.Detail), &f) != nil {
		return ""
	}
	return f.Parts
}

// InPipeline returns the words that a run's error has before the error of one of its pipelines.
func InPipeline(id int) *advice.Message { return advice.New("pipeline %d: ", id) }

// Explanation returns the error of a run, for which Explains is true, with the event's pipeline and parts.
func (e Event) Explanation(runError string) *advice.Message {
	var f struct{ Pipeline int }
	if json.Unmarshal([]byte(e.Detail), &f) != nil {
		return advice.Text(runError)
	}
	pipeline := InPipeline(f.Pipeline)
	if cause, found := strings.CutPrefix(runError, pipeline.Error()); found {
		return advice.New("%s%s", pipeline, e.Parts().In(cause))
	}
	return e.Parts().In(runError)
}

// Cause returns one line that says why a run ended with an error: the root cause if it is recorded, otherwise the start of the error.
func (j *Jobs) Cause(ctx context.Context, jobID string, runNo int64, message string) (string, error) {
	if message == "" {
		return "", nil
	}
	f, err := j.FailureOf(ctx, jobID, runNo, message)
	line, _, _ := strings.Cut(strings.TrimSpace(cmp.Or(f.RootCause, message)), "\n")
	return line, err
}

// FailingJob is a saved job that is failing, or another job whose last run has failed.
type FailingJob struct {
	Name  string `json:"name"`
	JobID string `json:"job_id"`
	Cause string `json:"cause"`
}

// FailedUnsaved returns up to 20 jobs that are not saved, and whose last run has failed within the last day.
func (j *Jobs) FailedUnsaved(ctx context.Context) ([]FailingJob, error) {
	jobs, err := list(ctx, j, scanJob, "SELECT "+jobHeadColumns+` FROM job WHERE status = 'FAILED'
		AND finish_ms > ? AND NOT EXISTS (SELECT 1 FROM schedule s WHERE s.name = job.name OR s.job_id = job.id)
		AND NOT EXISTS (SELECT 1 FROM job n WHERE n.name = job.name AND n.submit_ms > job.submit_ms) ORDER BY finish_ms DESC LIMIT 20`, ms(j.now().AddDate(0, 0, -1)))
	out := make([]FailingJob, len(jobs))
	for i, job := range jobs {
		cause, unknown := j.Cause(ctx, job.ID, job.RunNo, job.Error)
		out[i] = FailingJob{job.Name, job.ID, cause}
		err = cmp.Or(err, unknown)
	}
	return out, err
}
