package state

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"
)

// JobVersion is a version of a saved job.
type JobVersion struct {
	Name    string `json:"-"`
	Version int64  `json:"version"`
	SavedBy string `json:"saved_by"`
	SavedMS int64  `json:"saved_ms"`
	Note    string `json:"note,omitempty"` // only from NotedVersions
}

// JobVersions returns the versions of a saved job, or of all if name is empty, the newest first.
func (j *Jobs) JobVersions(ctx context.Context, name string) ([]JobVersion, error) {
	return j.jobVersions(ctx, name, "''")
}

// NotedSubmit is SavedJob.Job: what a version starts, and what its author has said about it.
type NotedSubmit struct {
	Submit
	Note string `json:",omitempty"`
	// Flows are the plan.Flow that the version had when it was saved. They are missing if it could not be planned then.
	Flows json.RawMessage `json:",omitempty"`
}

// SavedFlows returns the NotedSubmit.Flows of the current version of some saved jobs, by name. Jobs without any are left out.
func (j *Jobs) SavedFlows(ctx context.Context, names []string) (map[string]string, error) {
	rows, err := j.query(ctx, `SELECT name, iif(json_valid(job_json), job_json ->> 'Flows', NULL) AS flows FROM schedule
		WHERE name IN (SELECT value FROM json_each(?)) AND flows IS NOT NULL`, detailOf(names))
	byName := map[string]string{}
	for _, r := range rows {
		name := r.text()
		byName[name] = r.text()
	}
	return byName, err
}

// NotedVersions is JobVersions with the notes, for which it reads the file of each version.
func (j *Jobs) NotedVersions(ctx context.Context, name string) ([]JobVersion, error) {
	return j.jobVersions(ctx, name, "coalesce(job_json ->> 'Note', '')")
}

// jobVersions reads versions. note is the SQL expression for their notes.
func (j *Jobs) jobVersions(ctx context.Context, name, note string) ([]JobVersion, error) {
	return list(ctx, j, func(r *row) JobVersion { return JobVersion{r.text(), r.number(), r.text(), r.number(), r.text()} },
		`SELECT name, version, owner, changed_ms, `+note+` FROM job_version WHERE ? IN ('', name)
		UNION ALL SELECT name, file_version, owner, changed_ms, `+note+` FROM schedule WHERE ? IN ('', name) ORDER BY 1, 2 DESC`, name, name)
}

// JobOfVersion returns the Job that s had in a version, 0 for the current one, or ErrNotFound.
func (j *Jobs) JobOfVersion(ctx context.Context, s SavedJob, version int64) (string, error) {
	if version == 0 || version == s.Version {
		return s.Job, nil
	}
	found, err := list(ctx, j, (*row).text, "SELECT job_json FROM job_version WHERE name = ? AND version = ?", s.Name, version)
	if len(found) == 0 {
		return "", cmp.Or(err, fmt.Errorf("version %d of job %s: %w", version, s.Name, ErrNotFound))
	}
	return found[0], nil
}

// jobHeadColumns are jobColumns without the long values.
var jobHeadColumns = strings.NewReplacer("metrics_json", "''", "shape", "''").Replace(jobColumns)

// JobHeads returns the jobs that have not ended and the newest start of each saved job, without text, metrics and shape.
func (j *Jobs) JobHeads(ctx context.Context) ([]Job, error) {
	live, args := Live().where()
	return list(ctx, j, scanJob, "SELECT "+jobHeadColumns+" FROM job WHERE "+live+" OR id IN (SELECT job_id FROM schedule)", args...)
}

// ContinuableStreams returns all streaming jobs that run, have failed or have stopped with a savepoint, as JobHeads does. Those that
// run come first.
func (j *Jobs) ContinuableStreams(ctx context.Context) ([]Job, error) {
	status, args := Filter{Statuses: append(Live().Statuses, SavepointDone, Failed)}.where()
	return list(ctx, j, scanJob, "SELECT "+jobHeadColumns+" FROM job WHERE "+status+
		" AND mode = 'STREAMING' ORDER BY finish_ms IS NOT NULL, submit_ms DESC, id DESC", args...)
}

// RunsOfSaved returns the JobHeads that belong to any saved job.
func (j *Jobs) RunsOfSaved(ctx context.Context) ([]Job, error) {
	live, args := Live().where()
	// The plus keeps SQLite from walking the ended runs of each name.
	return list(ctx, j, scanJob, "SELECT "+jobHeadColumns+" FROM job WHERE ("+live+` AND +name IN (SELECT name FROM schedule))
		OR id IN (SELECT job_id FROM schedule)`, args...)
}

// RunsOf returns the JobHeads that belong to a saved job.
func (j *Jobs) RunsOf(ctx context.Context, s SavedJob) ([]Job, error) {
	live, args := Live().where()
	return list(ctx, j, scanJob, "SELECT "+jobHeadColumns+" FROM job WHERE "+live+" AND name = ? OR id = ?", append(args, s.Name, s.JobID)...)
}

// RemovedJobs returns when saved jobs were last removed, by name, as far as the audit events after one ID tell. last is the ID to continue from.
func (j *Jobs) RemovedJobs(ctx context.Context, after int64) (removed map[string]time.Time, last int64, _ error) {
	rows, err := j.query(ctx, `SELECT id, at_ms, iif(kind = ?1 AND message IN (?2, ?3), detail ->> 'schedule', '') AS name FROM event
		WHERE job_id = '' AND id > ?4 AND (name <> '' OR id = (SELECT max(id) FROM event WHERE job_id = '')) ORDER BY id`,
		AuditKind, JobRemoved, ScheduleRemoved, after)
	removed, last = map[string]time.Time{}, after
	for _, r := range rows {
		last = r.number()
		at := r.time()
		if name := r.text(); name != "" {
			removed[name] = at
		}
	}
	return removed, last, err
}
