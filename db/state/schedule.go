package state

import (
	"context"
	"fmt"
	"strings"
	"time"

	"seikan/db"
	"seikan/engine/secret"
)

// Schedule starts a job at certain times.
type Schedule struct {
	Name    string    // of the job, or the path of its file if it has none
	Times   string    // a cron expression
	Zone    string    // the time zone of Times; empty: that of the host
	Paused  bool      // no start happens
	Job     string    // what to start, as JSON
	Alert   string    // where failures are reported; may be empty
	Owner   string    // who scheduled it
	Changed time.Time // by a user

	Done    time.Time // starts until then have happened or were skipped
	Started time.Time // planned time of the newest start; zero: none
	JobID   string    // of the newest start
	Problem string    // why the newest start has no job
	Skipped int64     // starts since then that were skipped because the job was still running
	Alerted bool      // the newest alert is about a failure
	version int64
}

const scheduleColumns = `name, times, zone, paused, job_json, alert, owner, changed_ms, done_ms, start_ms, job_id, problem, skipped, alerted, version`

func scanSchedule(r *row) Schedule {
	return Schedule{Name: r.text(), Times: r.text(), Zone: r.text(), Paused: r.number() == 1, Job: r.text(), Alert: r.text(), Owner: r.text(), Changed: r.time(),
		Done: r.time(), Started: r.time(), JobID: r.text(), Problem: r.text(), Skipped: r.number(), Alerted: r.number() == 1, version: r.number()}
}

// Schedules returns all schedules by name.
func (j *Jobs) Schedules(ctx context.Context) ([]Schedule, error) {
	rows, err := j.query(ctx, "SELECT "+scheduleColumns+" FROM schedule ORDER BY name")
	out := make([]Schedule, len(rows))
	for i, r := range rows {
		out[i] = scanSchedule(r)
	}
	return out, err
}

// Schedule returns a schedule, or ErrNotFound.
func (j *Jobs) Schedule(ctx context.Context, name string) (Schedule, error) {
	rows, err := j.query(ctx, "SELECT "+scheduleColumns+" FROM schedule WHERE name = ?", name)
	if err != nil {
		return Schedule{}, err
	}
	if len(rows) == 0 {
		return Schedule{}, fmt.Errorf("schedule %s: %w", name, ErrNotFound)
	}
	return scanSchedule(rows[0]), nil
}

// ScheduleTimes returns all schedules without their jobs, which may be long, and with "*" for each alert.
func (j *Jobs) ScheduleTimes(ctx context.Context) ([]Schedule, error) {
	rows, err := j.query(ctx, "SELECT "+strings.NewReplacer("job_json", "''", "alert,", "CASE alert WHEN '' THEN '' ELSE '*' END,").Replace(scheduleColumns)+" FROM schedule ORDER BY name")
	out := make([]Schedule, len(rows))
	for i, r := range rows {
		out[i] = scanSchedule(r)
	}
	return out, err
}

// SaveSchedule adds a schedule, or changes what starts when. The first start comes after now.
func (j *Jobs) SaveSchedule(ctx context.Context, s Schedule) error {
	return j.do(ctx, "save the schedule of "+s.Name, func() ([]db.Statement, error) {
		now := j.now().UnixMilli()
		return append(j.auditOfSchedule(ctx, ScheduleSaved, s.Name), db.S(`INSERT INTO schedule(`+scheduleColumns+`) VALUES (?, ?, ?, 0, ?, ?, ?, ?, ?, NULL, '', '', 0, 0, 1)
			ON CONFLICT (name) DO UPDATE SET times = excluded.times, zone = excluded.zone, paused = 0, job_json = excluded.job_json, alert = excluded.alert,
			owner = excluded.owner, changed_ms = excluded.changed_ms, done_ms = excluded.done_ms, version = version + 1`,
			s.Name, s.Times, s.Zone, s.Job, s.Alert, s.Owner, now, now)), nil
	})
}

// ChangeSchedule reads a schedule, lets change modify its state, and writes it, unless somebody else has changed it in between: then
// it starts again. An error of change is returned, and nothing is written.
func (j *Jobs) ChangeSchedule(ctx context.Context, name string, change func(*Schedule) error) (Schedule, error) {
	return once(ctx, j, "change the schedule of "+name, j.newID(), func() (d decision[Schedule], err error) {
		s, err := j.Schedule(ctx, name)
		if err != nil {
			return d, err
		}
		d.result = s
		if err := change(&d.result); err != nil || d.result == s {
			return d, err
		}
		d.statements = append(unchanged(s), d.result.update())
		if paused := d.result.Paused; paused != s.Paused {
			action := ScheduleResumed
			if paused {
				action = SchedulePaused
			}
			d.statements = append(d.statements, j.auditOfSchedule(ctx, action, name)...)
		}
		return d, nil
	})
}

// StartScheduled starts the job of a schedule: it adds the job and records the start in one write. planned is the time of the start,
// before the schedule as it was read when the start was decided. If it has changed since, possibly by this very start, nothing is
// written and the error is ErrConflict.
func (j *Jobs) StartScheduled(ctx context.Context, before Schedule, planned time.Time, s Submit) error {
	op := j.newID()
	if s.RunID == "" {
		s.RunID = j.newID()
	}
	_, err := once(ctx, j, "start the scheduled job "+before.Name, op, func() (d decision[struct{}], err error) {
		now, err := j.Schedule(ctx, before.Name)
		if err != nil {
			return d, err
		}
		if now.version != before.version {
			return d, fmt.Errorf("%w: the schedule has changed", ErrConflict)
		}
		next := before
		next.Done, next.Started, next.JobID, next.Problem, next.Skipped = planned, planned, s.ID, "", 0
		d.statements = append(append(unchanged(before), next.update()), j.creation(ctx, s, op)...)
		return d, nil
	})
	return err
}

// unchanged guards a write against changes of the schedule since it was read.
func unchanged(s Schedule) []db.Statement {
	return db.Guard("EXISTS (SELECT 1 FROM schedule WHERE name = ? AND version = ?)", s.Name, s.version)
}

// auditOfSchedule returns the event of a change to a schedule, if ctx has an actor.
func (j *Jobs) auditOfSchedule(ctx context.Context, action, name string) []db.Statement {
	by, known := ActorOf(ctx)
	if !known {
		return nil
	}
	return []db.Statement{j.audit(action, "", AuditDetail{Actor: by, Schedule: name})}
}

// Running returns the ID of a job that has not ended, either the given one or one with the given name; "" if there is none. An
// empty name is that of no job.
func (j *Jobs) Running(ctx context.Context, id, name string) (string, error) {
	live, args := Live().where()
	rows, err := j.query(ctx, "SELECT id FROM job WHERE "+live+" AND (id = ? OR name = ? AND name <> '') LIMIT 1", append(args, id, name)...)
	if err != nil || len(rows) == 0 {
		return "", err
	}
	return rows[0].text(), nil
}

// update writes what changes with each start.
func (s *Schedule) update() db.Statement {
	s.version++
	return db.S("UPDATE schedule SET paused = ?, done_ms = ?, start_ms = ?, job_id = ?, problem = ?, skipped = ?, alerted = ?, version = ? WHERE name = ?",
		truth(s.Paused), s.Done.UnixMilli(), ms(s.Started), s.JobID, secret.Mask(s.Problem), s.Skipped, truth(s.Alerted), s.version, s.Name)
}

// truth is a bool as it is stored.
func truth(b bool) int64 {
	if b {
		return 1
	}
	return 0
}

// RemoveSchedule deletes a schedule. Its jobs remain.
func (j *Jobs) RemoveSchedule(ctx context.Context, name string) error {
	return j.do(ctx, "remove the schedule of "+name, func() ([]db.Statement, error) {
		if _, err := j.Schedule(ctx, name); err != nil {
			return nil, err
		}
		return append(append(db.Guard("EXISTS (SELECT 1 FROM schedule WHERE name = ?)", name), db.S("DELETE FROM schedule WHERE name = ?", name)),
			j.auditOfSchedule(ctx, ScheduleRemoved, name)...), nil
	})
}
