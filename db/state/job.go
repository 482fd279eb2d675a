package state

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"seikan/db"
	"seikan/engine/foundation/notekey"
)

// Job is a job and its current run. Unknown times are zero.
type Job struct {
	ID           string        `json:"ID"`
	Name         string        `json:"Name"`
	Mode         string        `json:"Mode"` // BATCH or STREAMING
	Status       Status        `json:"Status"`
	Allowed      time.Duration `json:"Allowed"` // how long Status may last before the master escalates; 0: no limit
	Desired      Desired       `json:"Desired"`
	RunNo        int64         `json:"RunNo"`        // 1, 2, ... per job id
	RunID        string        `json:"RunID"`        // globally unique; identifies the run in sink ledgers
	RestoredFrom string        `json:"RestoredFrom"` // checkpoint or savepoint that this run started from; empty: none
	Text         string        `json:"Text"`         // the job file, with sensitive values encrypted by the caller; not in lists
	TextFormat   string        `json:"TextFormat"`   // hocon, json or sql
	Submitted    time.Time     `json:"Submitted"`
	Started      time.Time     `json:"Started"`  // first RUNNING of this run
	Finished     time.Time     `json:"Finished"` // when it ended
	Error        string        `json:"Error"`
	Owner        string        `json:"Owner"`   // who submitted it; of a job without a cluster, the process that runs it
	Epoch        int64         `json:"Epoch"`   // of the last writer
	Attempt      int64         `json:"Attempt"` // grows with each Claim, over all runs; the attempts of its pipelines start after it
	Version      int64         `json:"Version"` // grows with each change
	Metrics      string        `json:"Metrics"` // final counters as JSON
	Shape        string        `json:"Shape"`   // summary of the plan as JSON, once it exists
	// Approval is Submit.Approval; not in lists.
	Approval string `json:"Approval,omitempty"`
	submitOp string
}

// IsFrom says whether the job's present run was submitted by the request op.
func (j Job) IsFrom(op string) bool { return op != "" && j.submitOp == op }

const jobColumns = `id, name, mode, status, allowed_ms, desired, run_no, run_id, restored_from, text_format, submit_ms,
	start_ms, finish_ms, error, owner, epoch, attempt, version, metrics_json, shape, submit_op`

func scanJob(r *row) Job {
	return Job{
		ID: r.text(), Name: r.text(), Mode: r.text(), Status: Status(r.text()), Allowed: r.duration(), Desired: Desired(r.text()),
		RunNo: r.number(), RunID: r.text(), RestoredFrom: r.text(), TextFormat: r.text(), Submitted: r.time(),
		Started: r.time(), Finished: r.time(), Error: r.text(), Owner: r.text(), Epoch: r.number(),
		Attempt: r.number(), Version: r.number(), Metrics: r.text(), Shape: r.text(), submitOp: r.text(),
	}
}

// Submit is a request to run a new job or to restart one.
type Submit struct {
	ID           string
	Name         string
	Mode         string
	RunID        string // empty: a new one, or that of the previous run for a restart
	RestoredFrom string
	From         int64  // of a restart: number of the checkpoint to restore in every pipeline; 0: the newest
	Repeats      string // of a restart: which rows are written a second time, recorded as an event; empty: none
	Text         string
	TextFormat   string
	Source       Source // for display; may be empty
	File         string `json:",omitempty"` // of a new job without a name: the path of its file, see FileKind
	Owner        string
	After        int64 // of a new job: its pipelines' attempts start after this number
	// NoCursors indicates, for a new job, that it neither uses nor moves cursors and lists of delivered files, also when it is
	// restored.
	NoCursors bool `json:",omitempty"`
	// StartsOver indicates, for a new job, that its user has asked to start over, even if the targets were cut over.
	StartsOver bool `json:"-"`
	// UnknownRestore indicates, for a new job, that its user has asked to restore it.
	UnknownRestore bool `json:"-"`
	// NamedFile is File for a new job with a name, which its file does not identify.
	NamedFile string `json:"-"`
	// Handover says, for a new job, where SeaTunnel has stopped. It is a handover.Record as JSON; empty: none.
	Handover string `json:"-"`
	// Node is the address of the worker that accepted a new job, or saved its version. A job with local files may run there.
	Node string `json:",omitempty"`
	// Parameters are the values that were filled into Text. The audit event of a new job records them.
	Parameters Parameters `json:",omitempty"`
	// Approval is a change.Approval as JSON; empty: none. A restart without one keeps the old one if Text stays the same.
	Approval string `json:",omitempty"`
	// Group is decided at each start, and is no part of a saved version.
	Group RunGroup `json:"-"`
	// Key is given to the job. A start with one fails with ErrRunning if a job of the same name is active.
	Key StartKey `json:"-"`
	// Seen makes the start fail with ErrOvertaken if another job has started since this result of StartedSince.
	Seen StartMark `json:"-"`
}

// CreateJob adds a job in status INITIALIZING. op is the ID of the user's request. If the same
// request is sent again, CreateJob returns the job in its current state. If another request has
// used the job ID, it returns ErrExists.
func (j *Jobs) CreateJob(ctx context.Context, s Submit, op string) (Job, error) {
	if s.RunID == "" {
		s.RunID = j.newID()
	}
	_, err := guarded(ctx, j, "create job "+s.ID, op, func(ctx context.Context) (d decision[struct{}], err error) {
		old, found, err := j.find(ctx, s.ID)
		switch {
		case err != nil:
			return d, err
		case found && old.submitOp == op:
			return d, nil
		case found:
			return d, fmt.Errorf("%w: job %s (%s) was submitted at %s", ErrExists, s.ID, old.Status, old.Submitted)
		}
		d.statements, err = j.creation(ctx, s, op)
		return d, err
	})
	if err != nil {
		return Job{}, err
	}
	return j.recorded(ctx, s.ID)
}

// creation returns the statements that add a job.
func (j *Jobs) creation(ctx context.Context, s Submit, op string) ([]db.Statement, error) {
	out, err := j.guardSeen(ctx, s)
	if err != nil {
		return nil, err
	}
	claim, err := j.claimKey(ctx, s)
	if err != nil {
		return nil, err
	}
	out = append(out, claim...)
	out = append(out, db.Guard("NOT EXISTS (SELECT 1 FROM job WHERE id = ?)", s.ID)...)
	out = append(out,
		db.S(`INSERT INTO job(id, name, mode, status, allowed_ms, desired, run_no, run_id, restored_from, text, text_format, submit_ms,
			error, owner, epoch, attempt, version, submit_op, op_id, metrics_json)
			VALUES (?, ?, ?, ?, 0, ?, 1 + COALESCE((SELECT max(run_no) FROM job_run WHERE job_id = ?), 0),
			?, ?, ?, ?, ?, '', ?, ?, ?, 1, ?, ?, '')`,
			s.ID, s.Name, s.Mode, string(Initializing), string(WantRun), s.ID, s.RunID, s.RestoredFrom, s.Text,
			s.TextFormat, j.now().UnixMilli(), s.Owner, j.epoch, s.After, op, op),
		j.statusEvent(s.ID, Initializing, ""))
	if s.File != "" { // with the job: its tasks look for earlier runs at once
		out = append(out, j.event(s.ID, FileKind, s.File, ""))
	}
	if s.NamedFile != "" {
		out = append(out, j.Notes(s.ID).insert(notekey.JobFile(), s.NamedFile))
	}
	if s.NoCursors {
		out = append(out, db.S("UPDATE job SET no_cursors = 1 WHERE id = ?", s.ID))
	}
	if s.Handover != "" {
		out = append(out, j.Notes(s.ID).insert(notekey.Handover(), s.Handover))
	}
	if s.StartsOver {
		out = append(out, j.Notes(s.ID).insert(notekey.StartsOver(), "true"))
	}
	if s.UnknownRestore {
		out = append(out, j.Notes(s.ID).insert(notekey.UnknownRestore(), "true"))
	}
	if s.Node != "" {
		out = append(out, db.S("UPDATE job SET submit_node = ? WHERE id = ?", s.Node, s.ID))
	}
	out = append(out, j.auditOfStart(ctx, JobSubmitted, s.ID, s.Parameters)...)
	out = append(out, keepSource(s)...)
	out = append(out, j.keepGroup(ctx, s)...)
	if s.Approval != "" {
		out = append(out, j.keepApproval(ctx, s)...)
	}
	return out, nil
}

// recorded reads a job that was just submitted. If that fails, callers must not treat the submit as
// refused: it returns ErrUnknown, and the same request can be sent again.
func (j *Jobs) recorded(ctx context.Context, id string) (Job, error) {
	job, err := j.Job(ctx, id)
	if err != nil && !errors.Is(err, ErrNotFound) {
		err = fmt.Errorf("%w: job %s was submitted, but its row cannot be read: %w", ErrUnknown, id, err)
	}
	return job, err
}

// Job returns a job with its text, or ErrNotFound.
func (j *Jobs) Job(ctx context.Context, id string) (Job, error) {
	rows, err := j.query(ctx, "SELECT "+jobColumns+", text, approval FROM job WHERE id = ?", id)
	if err != nil {
		return Job{}, err
	}
	if len(rows) == 0 {
		return Job{}, fmt.Errorf("job %s: %w", id, ErrNotFound)
	}
	job := scanJob(rows[0])
	job.Text = rows[0].text()
	job.Approval = rows[0].text()
	return job, nil
}

// find returns a job without its text.
func (j *Jobs) find(ctx context.Context, id string) (Job, bool, error) {
	rows, err := j.query(ctx, "SELECT "+jobColumns+" FROM job WHERE id = ?", id)
	if err != nil || len(rows) == 0 {
		return Job{}, false, err
	}
	return scanJob(rows[0]), true, nil
}

// mustFind is find, but returns ErrNotFound if there is no such job.
func (j *Jobs) mustFind(ctx context.Context, id string) (Job, error) {
	job, found, err := j.find(ctx, id)
	if err == nil && !found {
		err = fmt.Errorf("job %s: %w", id, ErrNotFound)
	}
	return job, err
}

// Filter selects the jobs of a list. The zero value selects all jobs.
type Filter struct {
	Statuses []Status `json:"Statuses"`
	Owner    string   `json:"Owner"` // empty: any
}

// Live selects the jobs that have not ended.
func Live() Filter {
	return Filter{Statuses: slices.DeleteFunc(slices.Clone(Statuses), Status.Ended)}
}

// where is the SQL condition on the status.
func (f Filter) where() (sql string, args []any) {
	if len(f.Statuses) == 0 {
		return "status <> ''", nil // always true
	}
	for _, s := range f.Statuses {
		args = append(args, string(s))
	}
	return "status IN (?" + strings.Repeat(", ?", len(f.Statuses)-1) + ")", args
}

// Count returns the number of jobs by status.
func (j *Jobs) Count(ctx context.Context) (map[Status]int, error) {
	rows, err := j.query(ctx, "SELECT status, count(*) FROM job GROUP BY status")
	if err != nil {
		return nil, fmt.Errorf("count jobs: %w", err)
	}
	out := map[Status]int{}
	for _, r := range rows {
		out[Status(r.text())] = int(r.number())
	}
	return out, nil
}

// EndedAfter lists ended jobs, without their texts, in the order in which they ended. after is the
// last job of the previous page, or the zero Job.
func (j *Jobs) EndedAfter(ctx context.Context, f Filter, after Job, limit int) ([]Job, error) {
	status, args := f.where()
	from := int64(0)
	if !after.Finished.IsZero() {
		from = after.Finished.UnixMilli()
	}
	if len(f.Statuses) != 1 { // the plus keeps SQLite from sorting all jobs of these statuses
		status = "+" + status
	}
	rows, err := j.query(ctx, "SELECT "+jobColumns+" FROM job WHERE "+status+" AND finish_ms IS NOT NULL AND (finish_ms, id) > (?, ?) ORDER BY finish_ms, id LIMIT ?",
		append(args, from, after.ID, int64(limit))...)
	if err != nil {
		return nil, fmt.Errorf("list ended jobs: %w", err)
	}
	var out []Job
	for _, r := range rows {
		out = append(out, scanJob(r))
	}
	return out, nil
}

// Ended lists ended jobs, without their texts, the last one to end first. It skips the first offset jobs.
func (j *Jobs) Ended(ctx context.Context, f Filter, offset, limit int) ([]Job, error) {
	status, args := f.where()
	if len(f.Statuses) != 1 { // as in EndedAfter
		status = "+" + status
	}
	rows, err := j.query(ctx, "SELECT "+jobColumns+" FROM job WHERE "+status+" AND finish_ms IS NOT NULL ORDER BY finish_ms DESC, id DESC LIMIT ? OFFSET ?",
		append(args, int64(limit), int64(offset))...)
	if err != nil {
		return nil, fmt.Errorf("list ended jobs: %w", err)
	}
	var out []Job
	for _, r := range rows {
		out = append(out, scanJob(r))
	}
	return out, nil
}

// Jobs lists jobs without their texts, newest first. after is the next of the previous page, or
// empty; next is empty on the last page.
func (j *Jobs) Jobs(ctx context.Context, f Filter, after string, limit int) (jobs []Job, next string, err error) {
	status, args := f.where()
	where := []string{status}
	if f.Owner != "" {
		where, args = append(where, "owner = ?"), append(args, f.Owner)
	}
	if after != "" {
		var at int64
		var id string
		if _, err := fmt.Sscanf(after, "%d:%s", &at, &id); err != nil {
			return nil, "", fmt.Errorf("list jobs: %q is not a valid page token", after)
		}
		where = append(where, "(submit_ms, id) < (?, ?)")
		args = append(args, at, id)
	}
	limit = max(limit, 1)
	rows, err := j.query(ctx, "SELECT "+jobColumns+" FROM job WHERE "+strings.Join(where, " AND ")+
		" ORDER BY submit_ms DESC, id DESC LIMIT ?", append(args, int64(limit)+1)...)
	if err != nil {
		return nil, "", fmt.Errorf("list jobs: %w", err)
	}
	for i, r := range rows {
		if i == limit {
			last := jobs[limit-1]
			return jobs, fmt.Sprintf("%d:%s", last.Submitted.UnixMilli(), last.ID), nil
		}
		jobs = append(jobs, scanJob(r))
	}
	return jobs, "", nil
}

// SetDesired records what the user requested. Repeating a request is not an error. It returns
// ErrConflict if the job has ended or CanRequest does not allow the change.
func (j *Jobs) SetDesired(ctx context.Context, id string, want Desired) (Job, error) {
	return j.change(ctx, "set desired state of job "+id, id, j.desiring(id, want))
}

// desiring is the change that SetDesired makes.
func (j *Jobs) desiring(id string, want Desired) jobChange {
	action := JobCanceled
	if want == WantSavepoint {
		action = JobSavepoint
	}
	return func(ctx context.Context, job *Job) ([]db.Statement, error) {
		switch {
		case job.Desired == want && !job.Status.Ended():
			return nil, nil
		case job.Status.Ended():
			return nil, fmt.Errorf("%w: job %s has ended %s", ErrConflict, id, job.Status)
		case !CanRequest(job.Desired, want):
			return nil, fmt.Errorf("%w: %[3]s was already requested for job %[2]s", ErrConflict, id, job.Desired)
		}
		job.Desired = want
		out, detail := j.auditOf(ctx, action, id), ""
		if out != nil {
			detail = Audited
		}
		return append(out, db.S("UPDATE job SET desired = ? WHERE id = ?", string(want), id),
			j.event(id, "DESIRED", string(want), detail)), nil
	}
}

// Claim changes the owner of a job, the node or process that runs it, and increases its attempt. It
// returns ErrConflict if from is not the current owner.
func (j *Jobs) Claim(ctx context.Context, id, from, owner string) (Job, error) {
	return j.change(ctx, "claim job "+id, id, func(_ context.Context, job *Job) ([]db.Statement, error) {
		if job.Status.Ended() || job.Owner != from {
			return nil, fmt.Errorf("%w: job %s is %s and owned by %q, not by %q", ErrConflict, id, job.Status, job.Owner, from)
		}
		job.Owner, job.Attempt = owner, job.Attempt+1
		return []db.Statement{
			db.S("UPDATE job SET owner = ?, attempt = ? WHERE id = ?", owner, job.Attempt, id),
			j.event(id, "CLAIMED", owner, ""),
		}, nil
	})
}

// jobChange gets the current row of a job, modifies it and returns the statements that make the
// same changes, or nil if there is nothing to do.
type jobChange func(context.Context, *Job) ([]db.Statement, error)

// change updates the row of one job, and returns the updated row.
func (j *Jobs) change(ctx context.Context, what, id string, decide jobChange) (Job, error) {
	op := j.newOp()
	return guarded(ctx, j, what, op, func(ctx context.Context) (d decision[Job], err error) {
		job, err := j.mustFind(ctx, id)
		if err != nil {
			return d, err
		}
		read := job.Version
		statements, err := decide(ctx, &job)
		d.result = job
		if err != nil || statements == nil {
			return d, err
		}
		d.result.Version, d.result.Epoch = read+1, j.epoch
		d.statements = append(db.Guard("(SELECT version FROM job WHERE id = ?) = ?", id, read),
			db.S("UPDATE job SET version = version + 1, epoch = ?, op_id = ? WHERE id = ?", j.epoch, op, id))
		d.statements = append(d.statements, statements...)
		return d, nil
	})
}
