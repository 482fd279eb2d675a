package state

import (
	"context"
	"errors"
	"slices"
	"time"

	"seikan/db"
)

const (
	// keepRunGroup is how long the group of a run is known after the run: longer than logs and the history are commonly kept.
	keepRunGroup = 400 * 24 * time.Hour
	// renewRunGroup is how often that period starts again for a run that has not ended.
	renewRunGroup = 24 * time.Hour
)

// UsesGroups reports whether a connection, a job or a run belongs to a group.
func (j *Jobs) UsesGroups(ctx context.Context) (bool, error) {
	found, err := list(ctx, j, (*row).number,
		"SELECT 1 WHERE EXISTS (SELECT 1 FROM connection_group) OR EXISTS (SELECT 1 FROM job_group) OR EXISTS (SELECT 1 FROM run_group)")
	if errors.Is(err, ErrStarting) { // the schema has no groups yet
		return false, nil
	}
	return len(found) > 0, err
}

// IsRestricted reports whether there may be something that the caller of ctx must not use.
func (j *Jobs) IsRestricted(ctx context.Context) (bool, error) {
	if CallerOf(ctx).Admin {
		return false, nil
	}
	return j.UsesGroups(ctx)
}

// SeesAllRows reports whether a caller may see the row data of every run, which takes the membership of each group that is in use.
// It reads this node's copy of the state, and reports false if that fails.
func (j *Jobs) SeesAllRows(ctx context.Context, c Caller) bool {
	if c.Admin || c.WithoutRows {
		return !c.WithoutRows
	}
	// The history may have a run before this copy does, but not before the group of its job or connection.
	groups, err := list(db.Stale(ctx), j, (*row).text,
		"SELECT group_name FROM connection_group UNION SELECT group_name FROM job_group UNION SELECT group_name FROM run_group")
	return err == nil && !slices.ContainsFunc(groups, func(group string) bool { return !c.May(group) })
}

// owned returns an object with the group that a query finds for its name, if any.
func (j *Jobs) owned(ctx context.Context, kind, name, sql string) (Owned, error) {
	out := Owned{Kind: kind, Name: name}
	groups, err := list(ctx, j, (*row).text, sql, name)
	if len(groups) > 0 {
		out.Group = groups[0]
	}
	return out, err
}

// OwnedConnections returns connections with their groups. An unknown connection has none.
func (j *Jobs) OwnedConnections(ctx context.Context, names ...string) ([]Owned, error) {
	var out []Owned
	for _, name := range names {
		c, err := j.owned(ctx, "connection", name, "SELECT group_name FROM connection_group WHERE name = ?")
		if err != nil {
			return nil, err
		}
		out = append(out, c)
	}
	return out, nil
}

// OwnedJob returns the job with a name or a path, saved or not, with its group. A name that only runs have, because the saved
// job's name has variables, belongs to the group of these runs.
func (j *Jobs) OwnedJob(ctx context.Context, name string) (Owned, error) {
	if name == "" || name == DefaultName {
		return Owned{Kind: "job", Name: DefaultName}, nil
	}
	return j.owned(ctx, "job", name, `SELECT group_name, 0 FROM job_group WHERE name = ?1
		UNION ALL SELECT group_name, 1 FROM job JOIN run_group ON job_id = id WHERE name = ?1 ORDER BY 2 LIMIT 1`)
}

// OwnedRun returns the run with a job ID with its group. An unknown run has none.
func (j *Jobs) OwnedRun(ctx context.Context, jobID string) (Owned, error) {
	return j.owned(ctx, "job", jobID, "SELECT group_name FROM run_group WHERE job_id = ?")
}

// CheckConnection returns an ErrForbidden unless the caller of ctx may use a connection.
func (j *Jobs) CheckConnection(ctx context.Context, name string) error {
	if CallerOf(ctx).Admin {
		return nil
	}
	found, err := j.OwnedConnections(ctx, name)
	if err != nil {
		return err
	}
	return CallerOf(ctx).Check(found...)
}

// CheckJob returns an ErrForbidden unless the caller of ctx may change the job with a name or a path.
func (j *Jobs) CheckJob(ctx context.Context, name string) error {
	return check(ctx, j.OwnedJob, name)
}

// CheckRun returns an ErrForbidden unless the caller of ctx may change a run and see its rows.
func (j *Jobs) CheckRun(ctx context.Context, jobID string) error {
	return check(ctx, j.OwnedRun, jobID)
}

func check(ctx context.Context, find func(context.Context, string) (Owned, error), name string) error {
	caller := CallerOf(ctx)
	if caller.Admin {
		return nil
	}
	found, err := find(ctx, name)
	if err != nil {
		return err
	}
	return caller.Check(found)
}

// HiddenRuns returns a function that reports whether the values of a run's rows must be withheld from the caller of ctx, as they
// must if its group cannot be read. The result is nil if nothing is hidden. The function reads this node's copy of the state,
// and is not safe for concurrent use.
func (j *Jobs) HiddenRuns(ctx context.Context) func(jobID string) bool {
	ctx = db.Stale(ctx)
	if restricted, err := j.IsRestricted(ctx); err == nil && !restricted {
		return nil
	}
	known := map[string]bool{"": false}
	return func(jobID string) bool {
		hidden, found := known[jobID]
		if !found {
			hidden = j.CheckRun(ctx, jobID) != nil
			known[jobID] = hidden
		}
		return hidden
	}
}

// Owned returns the saved job's name and group.
func (s SavedJob) Owned() Owned { return Owned{"job", s.Name, s.Group} }

// addJobGroups sets the Group of saved jobs that were selected by a condition.
func (j *Jobs) addJobGroups(ctx context.Context, jobs []SavedJob, where string, args ...any) error {
	all, err := list(ctx, j, func(r *row) Owned { return Owned{Name: r.text(), Group: r.text()} },
		"SELECT name, group_name FROM job_group WHERE name IN (SELECT name FROM schedule "+where+")", args...)
	byName := map[string]string{}
	for _, o := range all {
		byName[o.Name] = o.Group
	}
	for i := range jobs {
		jobs[i].Group = byName[jobs[i].Name]
	}
	return err
}

// claimed returns a job that is about to be saved, or an ErrForbidden. A new one gets the group that its name already has.
func (j *Jobs) claimed(ctx context.Context, s SavedJob) (SavedJob, error) {
	if s.Version == 0 {
		job, err := j.OwnedJob(ctx, s.Name)
		if err != nil {
			return s, err
		}
		s.Group = job.Group
	}
	return s, CallerOf(ctx).Check(s.Owned())
}

// GroupChange gives connections and jobs to a group.
type GroupChange struct {
	Group       string // empty: none
	Connections []string
	Jobs        []string // names or paths; their runs follow
	Runs        []string // job IDs of runs that have neither
}

// ChangeGroups carries out a change in one write.
func (j *Jobs) ChangeGroups(ctx context.Context, change GroupChange) error {
	return j.do(ctx, "change the group", func() ([]db.Statement, error) {
		return j.regroup(ctx, change), nil
	})
}

// regroup returns the statements of a change with its events.
func (j *Jobs) regroup(ctx context.Context, change GroupChange) (out []db.Statement) {
	by, _ := ActorOf(ctx)
	for _, name := range change.Connections {
		out = append(out, setGroup("connection_group", name, change.Group),
			j.audit(ConnectionGroupChanged, "", AuditDetail{Actor: by, Data: name, Group: change.Group}))
	}
	for _, name := range change.Jobs {
		out = append(out, j.regroupJob(ctx, name, change.Group)...)
		out = append(out, db.S("UPDATE schedule SET version = version + 1 WHERE name = ?", name)) // a start that has read the old group fails
	}
	for _, id := range change.Runs {
		out = append(out, j.setRunGroup(id, "", change.Group),
			j.audit(JobGroupChanged, id, AuditDetail{Actor: by, Schedule: id, Group: change.Group}))
	}
	return out
}

func setGroup(table, name, group string) db.Statement {
	if group == "" {
		return db.S("DELETE FROM "+table+" WHERE name = ?", name)
	}
	return db.S("INSERT OR REPLACE INTO "+table+"(name, group_name) VALUES (?, ?)", name, group)
}

func (j *Jobs) setRunGroup(jobID, name, group string) db.Statement {
	if group == "" {
		return db.S("DELETE FROM run_group WHERE job_id = ?", jobID)
	}
	return db.S("INSERT OR REPLACE INTO run_group(job_id, job_name, group_name, since_ms) VALUES (?, ?, ?, ?)", jobID, name, group, ms(j.now()))
}

// regroupJob returns the statements that give a job and its runs to a group, with their event.
func (j *Jobs) regroupJob(ctx context.Context, name, group string) []db.Statement {
	by, _ := ActorOf(ctx)
	out := []db.Statement{setGroup("job_group", name, group), j.audit(JobGroupChanged, "", AuditDetail{Actor: by, Schedule: name, Group: group})}
	if group == "" {
		return append(out, db.S("DELETE FROM run_group WHERE job_name = ?", name))
	}
	return append(out, db.S("UPDATE run_group SET group_name = ? WHERE job_name = ?", group, name),
		db.S(`INSERT OR IGNORE INTO run_group(job_id, job_name, group_name, since_ms) SELECT id, ?, ?, ? FROM (
			SELECT id FROM job WHERE name = ?
			UNION SELECT job_id FROM event WHERE kind = '`+FileKind+`' AND message = ?
			UNION SELECT job_id FROM schedule WHERE name = ? AND job_id <> ''
			UNION SELECT job_id FROM kept_rejected WHERE name = ?)`, name, group, ms(j.now()), name, name, name, name))
}

// RunGroup is the group to which a run is given when it is submitted.
type RunGroup struct {
	Name string // of the group; empty: the run keeps the group that it has, if any
	Job  string // name or path of the job whose group the run follows; may be empty
	// Claims indicates that the job has had no group so far, and gets this one.
	Claims bool
}

// keepGroup returns the statements that store the group of a run, and forget those of runs that ended long ago.
func (j *Jobs) keepGroup(ctx context.Context, s Submit) []db.Statement {
	if s.Group.Name == "" {
		return nil
	}
	now := j.now()
	// Only the first submit of an hour walks the old rows. For the others, the range is empty.
	const old = "since_ms < iif((SELECT max(since_ms) FROM run_group) / 3600000 <> ? / 3600000, ?, 0)"
	out := []db.Statement{
		db.S("DELETE FROM run_group WHERE "+old+" AND job_id NOT IN (SELECT id FROM job) AND job_id NOT IN (SELECT job_id FROM kept_rejected)",
			ms(now), ms(now.Add(-keepRunGroup))),
		db.S("UPDATE run_group SET since_ms = ? WHERE "+old+" AND (SELECT finish_ms IS NULL FROM job WHERE id = job_id)",
			ms(now), ms(now), ms(now.Add(-renewRunGroup))),
		j.setRunGroup(s.ID, s.Group.Job, s.Group.Name),
	}
	if !s.Group.Claims {
		return out
	}
	out = append(out, db.Guard("NOT EXISTS (SELECT 1 FROM job_group WHERE name = ? AND group_name <> ?)", s.Group.Job, s.Group.Name)...)
	return append(out, j.regroupJob(ctx, s.Group.Job, s.Group.Name)...)
}

// checkRule returns an ErrForbidden if the stored alert rule with a name is for a job that the caller may not change.
func (j *Jobs) checkRule(ctx context.Context, name string) error {
	jobs, err := list(ctx, j, (*row).text, "SELECT job FROM alert_rule WHERE name = ?", name)
	if err != nil || len(jobs) == 0 {
		return err
	}
	return j.CheckJob(ctx, jobs[0])
}
