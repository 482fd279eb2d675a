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
	"seikan/engine/foundation/secret"
)

// ErrRepeated: an earlier request with the same ID has taken effect. Nothing was changed.
var ErrRepeated = errors.New("the request has taken effect before")

// keptBulkRecords is how long a bulk action can be repeated safely.
const keptBulkRecords = 24 * time.Hour

// BulkRecord is what one write of a bulk action has done.
type BulkRecord struct {
	ID     string // of the action; empty: nothing is recorded
	Action string
	Actor  string
	Result string // JSON
}

// BulkRecords returns the records of a bulk action, the oldest first. There are none while the schema lacks their table.
func (j *Jobs) BulkRecords(ctx context.Context, id string) ([]BulkRecord, error) {
	all, err := list(ctx, j, func(r *row) BulkRecord { return BulkRecord{id, r.text(), r.text(), r.text()} },
		"SELECT action, actor, result FROM bulk_action WHERE id = ? ORDER BY rowid", id)
	if errors.Is(err, ErrUpgrading) {
		return nil, nil
	}
	return all, err
}

func (j *Jobs) addBulkRecord(ctx context.Context, r BulkRecord) ([]db.Statement, error) {
	if r.ID == "" {
		return nil, nil
	}
	_, err := j.query(db.Stale(ctx), "SELECT 1 FROM bulk_action LIMIT 0")
	if errors.Is(err, ErrUpgrading) {
		return nil, nil
	}
	now := j.now()
	return []db.Statement{
		db.S("DELETE FROM bulk_action WHERE at_ms < ?", now.Add(-keptBulkRecords).UnixMilli()),
		db.S("INSERT INTO bulk_action(id, action, actor, at_ms, result) VALUES (?, ?, ?, ?, ?)", r.ID, r.Action, r.Actor, now.UnixMilli(), r.Result),
	}, err
}

// BulkChange is one write to many saved jobs. Each list has SavedJobBriefs, and means what ChangeSavedJob does for one job.
type BulkChange struct {
	Pause   []SavedJob
	PauseID string // for these
	Resume  []SavedJob
	Run     []SavedJob // get RequestRun, unless they have a request
	Relabel []SavedJob // with their new Labels
	Record  BulkRecord
}

// The columns of SavedJobBriefs. Only users change them, so that a guard on them holds while jobs start and end.
const (
	briefColumns = `name, times, zone, continuous, after_job, paused, labels,
		iif(paused AND origin <> '', coalesce(origin ->> '$.pause.id', ''), ''),
		coalesce((SELECT group_name FROM job_group g WHERE g.name = schedule.name), '')`
	briefAsText = "json_array(" + briefColumns + ")"
	namedJobs   = "name IN (SELECT value FROM json_each(?))"
)

// SavedJobBriefs returns those of the named jobs that exist, by name. They have only their trigger, labels, group, Paused and PauseID.
func (j *Jobs) SavedJobBriefs(ctx context.Context, names []string) (map[string]SavedJob, error) {
	byName, _, err := j.savedJobBriefs(ctx, names)
	return byName, err
}

// savedJobBriefs also returns the guard against their change.
func (j *Jobs) savedJobBriefs(ctx context.Context, names []string) (map[string]SavedJob, []db.Statement, error) {
	const from = " FROM schedule WHERE " + namedJobs + " ORDER BY name"
	named := detailOf(names)
	rows, err := j.query(ctx, "SELECT "+briefColumns+", "+briefAsText+from, named)
	byName := make(map[string]SavedJob, len(rows))
	var seen strings.Builder
	for _, r := range rows {
		s := SavedJob{Name: r.text(), Times: r.text(), Zone: r.text(), Continuous: r.number() == 1, After: r.text(), Paused: r.number() == 1,
			Labels: r.text(), PauseID: r.text(), Group: r.text()}
		byName[s.Name] = s
		seen.WriteString(r.text())
	}
	const same = "(SELECT coalesce(group_concat(brief, ''), '') FROM (SELECT " + briefAsText + " AS brief" + from + ")) = ?"
	return byName, db.Guard(same, named, seen.String()), err
}

// ChangeSavedJobs lets decide choose a change from the SavedJobBriefs of some jobs, and stores it in one write, with an audit event for
// each job. decide is called again after a concurrent change, and the result is that of the change that was stored. If id is not
// empty, it returns ErrRepeated for all but one of the calls with it that follow each other within minutes.
func ChangeSavedJobs[T any](ctx context.Context, j *Jobs, id string, names []string, decide func(map[string]SavedJob) (BulkChange, T)) (T, error) {
	return once(ctx, j, "change saved jobs", j.newOp(), func() (d decision[T], err error) {
		unique, err := j.claimRequest(ctx, id)
		if err != nil {
			return d, err
		}
		byName, guard, err := j.savedJobBriefs(ctx, names)
		if err != nil {
			return d, err
		}
		var change BulkChange
		change, d.result = decide(byName)
		recorded, err := j.addBulkRecord(ctx, change.Record)
		if updates := slices.Concat(j.bulkUpdates(ctx, change), recorded); len(updates) > 0 {
			d.statements = slices.Concat(guard, unique, updates)
		}
		return d, err
	})
}

// claimRequest returns the statements that let only one write have a client's ID.
func (j *Jobs) claimRequest(ctx context.Context, id string) ([]db.Statement, error) {
	if id == "" {
		return nil, nil
	}
	op := "bulk " + id
	winner, err := j.applied(ctx, op)
	if err == nil && winner >= 0 {
		err = ErrRepeated
	}
	return append(db.Guard("NOT EXISTS (SELECT 1 FROM op WHERE id = ?)", op), db.S("INSERT INTO op(id, try) VALUES (?, 0)", op)), err
}

// bulkUpdates needs the same few statements for any number of jobs with the same labels.
func (j *Jobs) bulkUpdates(ctx context.Context, c BulkChange) (out []db.Statement) {
	by, _ := ActorOf(ctx)
	now := j.now().UnixMilli()
	update := func(jobs []SavedJob, set string, args ...any) {
		names := make([]string, len(jobs))
		for i := range jobs {
			names[i] = jobs[i].Name
		}
		if len(names) > 0 {
			out = append(out, db.S("UPDATE schedule SET version = version + 1, "+set+" WHERE "+namedJobs, append(args, detailOf(names))...))
		}
	}
	const origin = "iif(origin = '', '{}', origin)"
	update(c.Pause, "requested_by = ?, paused = 1, queued = '', origin = json_set("+origin+", '$.pause', json(?))",
		detailOf(by), detailOf(storedPause{by.Name, now, c.PauseID}))
	update(c.Resume, "requested_by = ?, paused = 0, done_ms = iif(continuous, done_ms, ?), origin = json_remove("+origin+", '$.pause')",
		detailOf(by), now)
	update(c.Run, "requested_by = ?, request = iif(request = '', ?, request)", detailOf(by), string(RequestRun))
	byLabels := map[string][]SavedJob{}
	for _, s := range c.Relabel {
		byLabels[s.Labels] = append(byLabels[s.Labels], s)
	}
	for _, labels := range slices.Sorted(maps.Keys(byLabels)) {
		update(byLabels[labels], "labels = ?", labels)
	}
	return slices.Concat(out, j.auditOfEach(ctx, c.Pause, SchedulePaused, JobPaused), j.auditOfEach(ctx, c.Resume, ScheduleResumed, JobResumed),
		j.auditOfRelabeled(ctx, c.Relabel))
}

// auditOfEach is auditOfSaved for many jobs.
func (j *Jobs) auditOfEach(ctx context.Context, jobs []SavedJob, ofSchedule, action string) (out []db.Statement) {
	by, known := ActorOf(ctx)
	if !known {
		return nil
	}
	names := map[string][]string{}
	for i := range jobs {
		own := action
		if jobs[i].Times != "" {
			own = ofSchedule
		}
		names[own] = append(names[own], secret.Mask(jobs[i].Name))
	}
	const insert = `INSERT INTO event(job_id, run_no, at_ms, kind, message, detail)
		SELECT '', 0, ?, ?, ?, json_set(?, '$.schedule', value) FROM json_each(?)`
	for _, own := range slices.Sorted(maps.Keys(names)) {
		out = append(out, db.S(insert, j.now().UnixMilli(), AuditKind, own, secret.Mask(detailOf(AuditDetail{Actor: by})), detailOf(names[own])))
	}
	return out
}

func (j *Jobs) auditOfRelabeled(ctx context.Context, jobs []SavedJob) (out []db.Statement) {
	for _, s := range jobs {
		s.Version = 1 // the job is not new
		out = append(out, j.auditOfSave(ctx, s, s)...)
	}
	return out
}

// RemoveSeenJob is RemoveSavedJob for a bulk action. It returns ErrConflict if another file has been saved since seen was read.
func (j *Jobs) RemoveSeenJob(ctx context.Context, seen SavedJob, record BulkRecord, cleanups ...Cleanup) error {
	return j.do(ctx, "remove job "+seen.Name, func() ([]db.Statement, error) {
		s, err := j.SavedJob(ctx, seen.Name)
		if err != nil {
			return nil, err
		}
		if s.Version != seen.Version || !s.Changed.Equal(seen.Changed) {
			return nil, fmt.Errorf("%w: the saved job has changed", ErrConflict)
		}
		out, err := j.removal(ctx, s, cleanups)
		if err != nil {
			return nil, err
		}
		recorded, err := j.addBulkRecord(ctx, record)
		return append(out, recorded...), err
	})
}
