package state

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"seikan/db"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/secret"
)

// SavedJob is a job file with its trigger: a schedule if it has Times, another job if it has After, else continuous
// or manual.
type SavedJob struct {
	Name         string // of the job, or the path of its file if it has none
	Times        string // a cron expression
	Zone         string // the time zone of Times; empty: that of the host
	Continuous   bool
	AfterFailure string    // ResumeAfterFailure, RestartAfterFailure, or empty for the default
	Paused       bool      // the trigger starts nothing
	Job          string    // what to start, as JSON
	Version      int64     // of Job, from 1
	Alert        string    // target of --on-failure; may be empty
	Owner        string    // who saved this version
	Changed      time.Time // when
	Group        string    // empty: none; only SaveJob and a GroupChange store it
	// File is the path from which the job was last saved. It belongs to no version, and a node of release 0.5.0 drops it.
	File string

	// These describe a pause. They are zero without one, and after a node of release 0.5.0 has written the row.
	PausedBy string
	PausedAt time.Time
	PauseID  string // of the bulk action that has paused the job, or empty

	After     string        // the saved job whose finished runs start this one
	Labels    string        // sorted, separated by commas
	TimeLimit time.Duration // of a run; 0: none
	Overlap   string        // for a start during a run: SkipStart, QueueStart, or empty for the default
	Missed    string        // for starts during an outage: RunOnce, SkipStart, RunAll, CatchUp, or empty for RunOnce
	// AfterRejected is for a run of After that has rejected rows: SkipStart, StartAnyway, or empty for StartAnyway.
	AfterRejected string

	Verify   string    // cron expression of comparisons, in Zone or else UTC; may be empty
	Verified time.Time // comparisons until then are done

	Request     Request // what is yet to be done
	RequestedBy Actor
	Done        time.Time // starts until then have happened or were skipped
	Started     time.Time // planned time of the newest start; zero: none
	JobID       string    // of the newest start
	RunVersion  int64     // of the newest start
	Problem     string    // why the newest start failed
	Skipped     int64     // starts since then that were skipped because the job was still running
	Alerted     bool      // the newest message to Alert is about a failure

	RequestGiven Parameters // for the run of Request
	Queued       Queue
	Origin       Origin   // of the newest start
	Backfill     Backfill // the newest one

	Change       PendingChange
	storedChange PendingChange

	Step Step

	revision int64 // of the row
}

// The values of SavedJob.AfterFailure.
const (
	ResumeAfterFailure  = "resume"
	RestartAfterFailure = "restart"
)

// Request is a start of a saved job that waits for its turn.
type Request string

// The requests.
const (
	RequestRun       Request = "run"        // unless the job is running
	RequestApply     Request = "apply"      // stop with a savepoint, then resume with the current version
	RequestStartOver Request = "start_over" // stop, then start without the position
	RequestCatchUp   Request = "catch_up"   // the start at Done, if the resumed run before it finishes
)

const (
	savedColumns = "name, times, zone, paused, job_json, alert, owner, changed_ms, done_ms, start_ms, job_id, problem, skipped, alerted, version, " +
		"continuous, after_failure, file_version, run_version, request, verify, verified_ms, requested_by, " + triggerColumns
	keptVersions = 50
)

// savedHeadColumns are savedColumns without the job file.
var savedHeadColumns = strings.Replace(savedColumns, "job_json", "''", 1)

func (j *Jobs) savedJobs(ctx context.Context, columns, where string, args ...any) (out []SavedJob, _ error) {
	rows, err := j.query(ctx, "SELECT "+columns+" FROM schedule "+where, args...)
	for _, r := range rows {
		s := SavedJob{Name: r.text(), Times: r.text(), Zone: r.text(), Paused: r.number() == 1, Job: r.text(), Alert: r.text(), Owner: r.text(), Changed: r.time(),
			Done: r.time(), Started: r.time(), JobID: r.text(), Problem: r.text(), Skipped: r.number(), Alerted: r.number() == 1, revision: r.number(),
			Continuous: r.number() == 1, AfterFailure: r.text(), Version: r.number(), RunVersion: r.number(),
			Request: Request(r.text()), Verify: r.text(), Verified: r.time()}
		r.decode(&s.RequestedBy)
		s.scanTrigger(r)
		out = append(out, s)
	}
	if err == nil && len(out) > 0 {
		err = cmp.Or(j.addChanges(ctx, out, where, args...), j.addJobGroups(ctx, out, where, args...))
	}
	return out, err
}

// SavedJobs returns all saved jobs by name.
func (j *Jobs) SavedJobs(ctx context.Context) ([]SavedJob, error) {
	return j.savedJobs(ctx, savedColumns, "ORDER BY name")
}

// SavedJobHeads is SavedJobs without Job, which may be long.
func (j *Jobs) SavedJobHeads(ctx context.Context) ([]SavedJob, error) {
	return j.savedJobs(ctx, savedHeadColumns, "ORDER BY name")
}

// SavedJobsWithVerify returns the SavedJobHeads that have scheduled comparisons.
func (j *Jobs) SavedJobsWithVerify(ctx context.Context) ([]SavedJob, error) {
	return j.savedJobs(ctx, savedHeadColumns, "WHERE verify <> '' ORDER BY name")
}

// SavedJobsWithAlert returns the SavedJobHeads that have an Alert.
func (j *Jobs) SavedJobsWithAlert(ctx context.Context) ([]SavedJob, error) {
	return j.savedJobs(ctx, savedHeadColumns, "WHERE alert <> '' ORDER BY name")
}

// SavedJobsOfRun returns the SavedJobHeads that have a name, or whose newest start has an ID.
func (j *Jobs) SavedJobsOfRun(ctx context.Context, name, jobID string) ([]SavedJob, error) {
	return j.savedJobs(ctx, savedHeadColumns, "WHERE name = ? OR job_id = ? ORDER BY name", name, jobID)
}

// SavedJob returns a saved job, or ErrNotFound and one that has only its name.
func (j *Jobs) SavedJob(ctx context.Context, name string) (SavedJob, error) {
	all, err := j.savedJobs(ctx, savedColumns, "WHERE name = ?", name)
	if len(all) == 0 || err != nil {
		return SavedJob{Name: name}, cmp.Or(err, fmt.Errorf("saved job %s: %w", name, ErrNotFound))
	}
	return all[0], nil
}

// IsContinuous reports whether a job is the newest start of a saved job with the trigger continuous.
func (j *Jobs) IsContinuous(ctx context.Context, jobID string) (bool, error) {
	found, err := j.savedJobs(ctx, savedColumns, "WHERE job_id = ?", jobID)
	return len(found) > 0 && found[0].Continuous, err
}

// SaveJob lets edit change a saved job, whose Version is 0 if it is new. A changed Job becomes the next version. A changed schedule
// has its first start after now. edit is called again after a concurrent change. The cleanups are stored with a new version or Change.
func (j *Jobs) SaveJob(ctx context.Context, name string, edit func(*SavedJob) error, cleanups ...Cleanup) (SavedJob, error) {
	return once(ctx, j, "save job "+name, j.newOp(), func() (d decision[SavedJob], err error) {
		old, err := j.SavedJob(ctx, name)
		if err != nil && !errors.Is(err, ErrNotFound) {
			return d, err
		}
		if old, err = j.claimed(ctx, old); err != nil {
			return d, err
		}
		d.result = old
		s := &d.result
		if err := edit(s); err != nil || *s == old {
			return d, err
		}
		j.notePause(ctx, old, s)
		newTrigger := s.Times != old.Times || s.Zone != old.Zone || s.After != old.After
		if old.Version == 0 || newTrigger || (old.Paused && !s.Paused) {
			s.Done, s.Skipped = j.now(), 0
			s.Queued = ""
		}
		if s.Verify != old.Verify {
			s.Verified = j.now()
		}
		if s.Job != old.Job {
			by, _ := ActorOf(ctx)
			s.Version = old.Version + 1
			s.Owner = by.Name
			s.Changed = j.now()
		}
		d.statements = append(s.update(), db.S("UPDATE schedule SET job_json = ? WHERE name = ?", s.Job, name))
		if s.After != "" && s.After != old.After {
			d.statements = append(guardOrder(*s), d.statements...)
		}
		if s.Job != old.Job && old.Version > 0 {
			d.statements = append(d.statements, db.S("DELETE FROM job_version WHERE name = ? AND (version >= ? OR version <= ?)", name, old.Version, s.Version-keptVersions),
				db.S("INSERT INTO job_version(name, version, job_json, owner, changed_ms) VALUES (?, ?, ?, ?, ?)", name, old.Version, old.Job, old.Owner, ms(old.Changed)))
		}
		d.statements = append(d.statements, j.auditOfSave(ctx, old, *s)...)
		if s.Group != old.Group || (old.Version == 0 && s.Group != "") {
			d.statements = append(d.statements, j.regroupJob(ctx, name, s.Group)...)
		}
		if s.Job == old.Job && s.Change == old.Change {
			return d, nil
		}
		requested, err := j.replaceCleanups(ctx, old, *s, cleanups)
		d.statements = append(d.statements, requested...)
		return d, err
	})
}

// SaveSchedule is SaveJob with the schedule, Job and Alert of to. It ends a pause.
func (j *Jobs) SaveSchedule(ctx context.Context, to SavedJob) error {
	_, err := j.SaveJob(ctx, to.Name, func(s *SavedJob) error {
		s.Times = to.Times
		s.Zone = to.Zone
		s.AfterFailure = to.AfterFailure
		s.Job = to.Job
		s.Alert = to.Alert
		s.Paused = false
		s.Done = j.now()
		return nil
	})
	return err
}

// ChangeSavedJob lets change modify a saved job, except for its Job. change is called again after a concurrent change. If it
// returns an error, nothing is written.
func (j *Jobs) ChangeSavedJob(ctx context.Context, name string, change func(*SavedJob) error) (SavedJob, error) {
	return once(ctx, j, "change job "+name, j.newOp(), func() (d decision[SavedJob], err error) {
		old, err := j.SavedJob(ctx, name)
		if err = cmp.Or(err, CallerOf(ctx).Check(old.Owned())); err != nil {
			return d, err
		}
		d.result = old
		if err := change(&d.result); err != nil || d.result == old {
			return d, err
		}
		j.notePause(ctx, old, &d.result)
		d.statements = append(d.result.update(), j.auditOfBackfill(ctx, old, d.result)...)
		d.statements = append(d.statements, j.skipEvents(d.result)...)
		switch paused := d.result.Paused; {
		case paused && !old.Paused:
			d.statements = append(d.statements, j.auditOfSaved(ctx, old, SchedulePaused, JobPaused)...)
		case old.Paused && !paused:
			d.statements = append(d.statements, j.auditOfSaved(ctx, old, ScheduleResumed, JobResumed)...)
		}
		return d, nil
	})
}

// AdvanceSavedJob stores a modified saved job and, in the same write, starts run: as Restart does if it has RestoredFrom, otherwise
// as CreateJob does. run may be nil. It returns ErrConflict if the saved job has changed since it was read, so a start happens once.
// followers are modified jobs that run after s. They are stored in the same write, on the same condition.
func (j *Jobs) AdvanceSavedJob(ctx context.Context, s SavedJob, run *Submit, followers ...SavedJob) error {
	if run == nil {
		s.refuseStep()
	}
	ctx = WithPlannedStart(ctx, s)
	op := j.newOp()
	_, err := once(ctx, j, "start job "+s.Name, op, func() (d decision[struct{}], err error) {
		var updates, events []db.Statement
		for _, next := range append([]SavedJob{s}, followers...) {
			stored, err := j.readUnchanged(ctx, next)
			if err != nil {
				return d, err
			}
			updates = append(updates, next.update()...)
			events = append(events, j.returnEvent(stored, next)...)
			events = append(events, j.skipEvents(next)...)
		}
		// The last run may be known only by the ID in this row, or only from the row that the restore overwrites.
		if run != nil && (run.Name != s.Name || run.RestoredFrom != "") {
			kept, err := j.keepOutcomes(ctx, "s.name = ?", s.Name)
			if err != nil {
				return d, err
			}
			updates = append(kept, updates...)
		}
		switch {
		case run == nil:
		case run.RestoredFrom != "":
			d, err = j.restart(ctx, *run, op)
		default:
			first := *run
			first.RunID = j.newID()
			d.statements, err = j.creation(ctx, first, op)
		}
		if err != nil {
			return d, err
		}
		d.statements = append(updates, d.statements...)
		d.statements = append(d.statements, events...)
		return d, nil
	})
	return err
}

// StopLastRun requests a savepoint of the last run of s. It returns ErrConflict as SetDesired does, or if the saved job has
// changed since it was read.
func (j *Jobs) StopLastRun(ctx context.Context, s SavedJob) error {
	return j.changeLastRun(ctx, "stop job "+s.Name, s, j.desiring(s.JobID, WantSavepoint))
}

// FailLastRun moves the last run of s to FAILING, so that the master stops it as any run that fails. It returns ErrConflict as
// Move does, or if the saved job has changed since it was read.
func (j *Jobs) FailLastRun(ctx context.Context, s SavedJob, reason string) error {
	failing := Move{To: Failing, Error: reason, Failure: &Failure{Summary: reason, Cause: CauseOf(cause.TimeLimit)}}
	return j.changeLastRun(ctx, "fail job "+s.Name, s, j.moving(s.JobID, failing))
}

// changeLastRun changes the last run of s only while s is unchanged. A resumed run keeps its ID, so the ID alone does not tell
// the run that the caller has seen from its successor.
func (j *Jobs) changeLastRun(ctx context.Context, what string, s SavedJob, decide jobChange) error {
	_, err := j.change(ctx, what, s.JobID, func(ctx context.Context, job *Job) ([]db.Statement, error) {
		if _, err := j.readUnchanged(ctx, s); err != nil {
			return nil, err
		}
		statements, err := decide(ctx, job)
		if err != nil || statements == nil {
			return nil, err
		}
		return append(unchanged(s), statements...), nil
	})
	return err
}

// readUnchanged returns s as it is stored, or ErrConflict if it has changed since it was read.
func (j *Jobs) readUnchanged(ctx context.Context, s SavedJob) (SavedJob, error) {
	stored, err := j.SavedJob(ctx, s.Name)
	if err == nil && stored.revision != s.revision {
		err = fmt.Errorf("%w: the saved job has changed", ErrConflict)
	}
	return stored, err
}

// unchanged guards a write against changes of a saved job since it was read.
func unchanged(s SavedJob) []db.Statement {
	return db.Guard("COALESCE((SELECT version FROM schedule WHERE name = ?), 0) = ?", s.Name, s.revision)
}

// update returns the guarded statements that store everything but Job.
func (s *SavedJob) update() []db.Statement {
	out := append(unchanged(*s), s.updateChange()...)
	s.revision++
	args := []any{s.Name, s.Times, s.Zone, s.Paused, s.Name, s.Alert, s.Owner, ms(s.Changed), s.Done.UnixMilli(), ms(s.Started), s.JobID, secret.Mask(s.Problem), s.Skipped, s.Alerted, s.revision}
	args = append(args, s.Continuous, s.AfterFailure, s.Version, s.RunVersion, string(s.Request), s.Verify, ms(s.Verified), detailOf(s.RequestedBy))
	args = append(args, s.triggerValues()...)
	return append(out, db.S("INSERT OR REPLACE INTO schedule("+savedColumns+") VALUES (?, ?, ?, ?, COALESCE((SELECT job_json FROM schedule WHERE name = ?), '')"+
		strings.Repeat(", ?", len(args)-5)+")", args...))
}

// auditOfSaved returns the event of a change, if ctx has an actor. Jobs with a schedule have actions of their own.
func (j *Jobs) auditOfSaved(ctx context.Context, s SavedJob, ofSchedule, action string) []db.Statement {
	by, known := ActorOf(ctx)
	if !known {
		return nil
	}
	if s.Times != "" {
		action = ofSchedule
	}
	return []db.Statement{j.audit(action, "", AuditDetail{Actor: by, Schedule: s.Name})}
}

// RemoveSavedJob deletes a saved job with its versions and its Deletions, and stores the cleanups that it leaves. Its runs remain,
// and the jobs that ran after it become manual.
func (j *Jobs) RemoveSavedJob(ctx context.Context, name string, cleanups ...Cleanup) error {
	return j.do(ctx, "remove job "+name, func() ([]db.Statement, error) {
		s, err := j.SavedJob(ctx, name)
		if err != nil {
			return nil, err
		}
		return j.removal(ctx, s, cleanups)
	})
}

// removal returns the statements of RemoveSavedJob.
func (j *Jobs) removal(ctx context.Context, s SavedJob, cleanups []Cleanup) ([]db.Statement, error) {
	name := s.Name
	if err := CallerOf(ctx).Check(s.Owned()); err != nil {
		return nil, err
	}
	deletions, err := j.Deletions(ctx, name)
	if err != nil {
		return nil, err
	}
	forgotten, err := j.forgetOutcomes(ctx, name)
	if err != nil {
		return nil, err
	}
	out := append(unchanged(s), db.S("DELETE FROM schedule WHERE name = ?", name))
	out = append(out, forgotten...)
	out = append(out, forgetSchemas(s)...)
	out = append(out, j.endCleanups(CleanupCanceled, deletions...)...)
	out = append(out, j.addCleanups(ctx, cleanups)...)
	out = append(out, releaseFollowers(s)...)
	out = append(out, db.S("DELETE FROM job_version WHERE name = ?", name), db.S("DELETE FROM table_check WHERE job_name = ?", name))
	s.Change = PendingChange{}
	out = append(out, s.updateChange()...)
	return append(out, j.auditOfSaved(ctx, s, ScheduleRemoved, JobRemoved)...), nil
}
