package state

import (
	"context"
	"encoding/json"
	"strings"
	"time"

	"seikan/db"
	"seikan/engine/foundation/advice"
)

// The values of SavedJob.Overlap, SavedJob.Missed and SavedJob.AfterRejected.
const (
	SkipStart   = "skip"     // the start does not happen
	QueueStart  = "queue"    // Overlap: the start waits for the end of the run
	RunOnce     = "once"     // Missed: only the newest of the starts happens
	RunAll      = "all"      // Missed: all starts happen, in order
	CatchUp     = "catch_up" // Missed: the periods that were missed or have failed are delivered, the oldest first
	StartAnyway = "start"    // AfterRejected: the start happens
)

// Parameters are values by name. They are a JSON object, or empty, so that saved jobs can be compared.
type Parameters string

// ParametersOf returns the Parameters with these values.
func ParametersOf(values map[string]string) Parameters {
	if len(values) == 0 {
		return ""
	}
	return Parameters(detailOf(values))
}

// Values returns the values by name in a new map.
func (p Parameters) Values() map[string]string {
	out := map[string]string{}
	_ = json.Unmarshal([]byte(p), &out) // only the empty text is not JSON
	return out
}

// Start is a start of a saved job.
type Start struct {
	At     time.Time  `json:"at"`              // the time that it stands for, in the zone of its run_date
	Given  Parameters `json:"given,omitempty"` // values that replace the defaults
	Period Period     `json:"period,omitzero"` // if it is not that of the job's own schedule
}

// Queue has the starts that wait for their turn. It is a JSON array, or empty, so that saved jobs can be compared.
type Queue string

// QueueOf returns the Queue with these starts.
func QueueOf(starts []Start) Queue {
	if len(starts) == 0 {
		return ""
	}
	return Queue(detailOf(starts))
}

// Starts returns the starts, the oldest first.
func (q Queue) Starts() (out []Start) {
	_ = json.Unmarshal([]byte(q), &out) // only the empty text is not JSON
	return out
}

// Origin says how the newest start of a saved job came about.
type Origin struct {
	Given    Parameters `json:"given,omitempty"`    // see Start
	Offset   int        `json:"offset,omitempty"`   // of the zone of Start.At, in seconds east of UTC
	Backfill bool       `json:"backfill,omitempty"` // it is a run of a backfill
	Awaited  bool       `json:"awaited,omitempty"`  // the success of the run has yet to be passed on
	CutOver  bool       `json:"cut_over,omitempty"` // the run has ended with a cutover; this outlasts the record of the run
	Period   Period     `json:"period,omitzero"`    // zero if a release before 0.5.0 has started the run
	Coverage Coverage   `json:"coverage,omitzero"`  // of all starts so far
	// ProblemParts belongs to SavedJob.Problem.
	ProblemParts advice.Packed `json:"problem_parts,omitempty"`
}

// storedOrigin is the column origin. It has the pause, because release 0.5.0 drops unknown fields whenever it writes the row. A table
// of its own would still describe a pause that such a node has ended.
type storedOrigin struct {
	Origin
	Pause storedPause `json:"pause,omitzero"`
	File  string      `json:"file,omitempty"`
}

type storedPause struct {
	By   string `json:"by,omitempty"`
	AtMS int64  `json:"at_ms"`
	ID   string `json:"id,omitempty"`
}

// notePause records in a changed job who has paused it and when, or forgets that. A pause with another PauseID is a new one.
func (j *Jobs) notePause(ctx context.Context, old SavedJob, s *SavedJob) {
	switch {
	case !s.Paused:
		s.PausedBy, s.PauseID = "", ""
		s.PausedAt = time.Time{}
	case !old.Paused || s.PauseID != old.PauseID:
		by, _ := ActorOf(ctx)
		s.PausedBy, s.PausedAt = by.Name, j.now()
	}
}

// SetProblem records why the newest start has failed or was skipped.
func (s *SavedJob) SetProblem(problem error) {
	s.Problem = problem.Error()
	s.Origin.ProblemParts = advice.Pack(problem)
}

// Backfill is a series of runs, one for each start of a schedule in a range of dates.
type Backfill struct {
	Status  string     `json:"status,omitempty"` // empty if the job has had none
	From    string     `json:"from,omitempty"`   // the first date
	To      string     `json:"to,omitempty"`     // the last date
	Until   int64      `json:"until,omitempty"`  // in seconds since 1970; if not 0, the later starts of To are left out
	Times   string     `json:"times,omitempty"`  // the schedule when the backfill began
	Zone    string     `json:"zone,omitempty"`
	Given   Parameters `json:"given,omitempty"`   // for all of its runs
	Version int64      `json:"version,omitempty"` // of the file that was checked for it
	Total   int        `json:"total,omitempty"`   // number of runs
	Done    int        `json:"done,omitempty"`    // number of finished runs
	Problem string     `json:"problem,omitempty"` // why it has stopped
	Stopped string     `json:"stopped,omitempty"` // ID of the unfinished run of the next period
	By      Actor      `json:"by,omitzero"`

	ProblemParts advice.Packed `json:"problem_parts,omitempty"`
}

// Stop stops the backfill because of a problem.
func (b *Backfill) Stop(problem error) {
	b.Status = BackfillStopped
	b.Problem = problem.Error()
	b.ProblemParts = advice.Pack(problem)
}

// The values of Backfill.Status.
const (
	BackfillRunning  = "running"
	BackfillStopped  = "stopped" // by a problem; it can be resumed
	BackfillCanceled = "canceled"
	BackfillFinished = "finished"
)

// LabelList returns the labels of a saved job, sorted.
func (s SavedJob) LabelList() []string {
	if s.Labels == "" {
		return nil
	}
	return strings.Split(s.Labels, ",")
}

const triggerColumns = "after_job, labels, time_limit_ms, overlap, missed, queued, request_parameters, origin, backfill, after_rejected"

// scanTrigger reads the triggerColumns.
func (s *SavedJob) scanTrigger(r *row) {
	s.After = r.text()
	s.Labels = r.text()
	s.TimeLimit = r.duration()
	s.Overlap = r.text()
	s.Missed = r.text()
	s.Queued = Queue(r.text())
	s.RequestGiven = Parameters(r.text())
	var origin storedOrigin
	r.decode(&origin)
	s.Origin = origin.Origin
	s.File = origin.File
	if s.Paused && origin.Pause.AtMS != 0 {
		s.PausedBy = origin.Pause.By
		s.PausedAt = time.UnixMilli(origin.Pause.AtMS).UTC()
		s.PauseID = origin.Pause.ID
	}
	r.decode(&s.Backfill)
	s.AfterRejected = r.text()
}

// triggerValues returns the values of the triggerColumns.
func (s *SavedJob) triggerValues() []any {
	origin := storedOrigin{Origin: s.Origin, File: s.File}
	if s.Paused && !s.PausedAt.IsZero() {
		origin.Pause = storedPause{s.PausedBy, s.PausedAt.UnixMilli(), s.PauseID}
	}
	return []any{s.After, s.Labels, s.TimeLimit.Milliseconds(), s.Overlap, s.Missed, string(s.Queued), string(s.RequestGiven),
		detailOf(origin), detailOf(s.Backfill), s.AfterRejected}
}

// guardOrder guards a write against a concurrent one that removes the job that s runs after, or closes a cycle with it.
func guardOrder(s SavedJob) []db.Statement {
	return db.Guard(`EXISTS (SELECT 1 FROM schedule WHERE name = ?) AND NOT EXISTS (
		WITH RECURSIVE earlier(name) AS (SELECT ? UNION SELECT after_job FROM schedule JOIN earlier USING (name))
		SELECT 1 FROM earlier WHERE name = ?)`, s.After, s.After, s.Name)
}

// Followers returns the saved jobs that run after a job, by name and without Job.
func (j *Jobs) Followers(ctx context.Context, of SavedJob) ([]SavedJob, error) {
	return j.savedJobs(ctx, savedHeadColumns, "WHERE after_job = ? ORDER BY name", of.Name)
}

// releaseFollowers returns the statements that make the jobs that run after s manual.
func releaseFollowers(s SavedJob) []db.Statement {
	const manual = "UPDATE schedule SET after_job = '', paused = 0, queued = '', version = version + 1 WHERE after_job = ?"
	return []db.Statement{db.S(manual, s.Name)}
}

// auditOfBackfill returns the event of a backfill that a user has started, resumed or canceled.
func (j *Jobs) auditOfBackfill(ctx context.Context, old, s SavedJob) []db.Statement {
	by, known := ActorOf(ctx)
	if !known || s.Backfill.Status == old.Backfill.Status {
		return nil
	}
	action := BackfillStarted
	if s.Backfill.Status == BackfillCanceled {
		action = BackfillAborted
	}
	detail := AuditDetail{Actor: by, Schedule: s.Name, Data: s.Backfill.From + ".." + s.Backfill.To}
	detail.Count = s.Backfill.Total - s.Backfill.Done
	return []db.Statement{j.audit(action, "", detail)}
}
