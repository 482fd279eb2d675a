package state

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"seikan/db"
)

// Watch tracks the jobs that have not ended, for the master. It reads a row only if it has changed,
// and nothing while nothing is written. It is not safe for concurrent use. Its store must read from
// a single node (LeaderStore), so that rows are never older than the write number read before them.
type Watch struct {
	jobs     *Jobs
	seq      int64  // of the newest write that was read; -1 before the first
	event    int64  // the newest one at the last Read
	versions string // see liveVersions
	byID     map[string]*LiveJob
	list     []*LiveJob
}

// LiveJob is a job that has not ended, without its text, and the started pipelines of its current
// run, ordered by ID. It is immutable: a change creates another one.
type LiveJob struct {
	Job       Job
	Pipelines []Pipeline
	// Requests grows with each request for a table or for a cutover.
	Requests int64
	version  string // of all its rows
}

// Watch starts to track the jobs.
func (j *Jobs) Watch() *Watch { return &Watch{jobs: j, seq: -1, byID: map[string]*LiveJob{}} }

// inOneQuery is the number of jobs that are read by one query.
const inOneQuery = 500

// Read returns the jobs, oldest first. The slice is valid until the next Read.
func (w *Watch) Read(ctx context.Context) ([]*LiveJob, error) {
	seq, err := w.jobs.Changes(ctx)
	if err != nil || seq == w.seq {
		return w.list, err
	}
	ctx = db.Weak(ctx) // leadership was verified just now
	versions, event, err := w.jobs.liveVersions(ctx, "job")
	if err != nil {
		return nil, err
	}
	if versions != w.versions || len(w.byID) != len(w.list) { // most writes are checkpoints
		list, err := w.update(ctx, versions)
		if err != nil {
			return nil, err
		}
		w.versions = versions
		w.list = list
		w.byID = make(map[string]*LiveJob, len(list))
		for _, l := range list {
			w.byID[l.Job.ID] = l
		}
	}
	w.seq, w.event = seq, event // writes during this read have higher numbers, so the next one sees them
	return w.list, nil
}

// ReadSome is Read for the given jobs and those with an event since the last Read, which includes all that were submitted, restarted or
// told to stop. Its cost does not depend on the other jobs.
func (w *Watch) ReadSome(ctx context.Context, ids []string) ([]*LiveJob, error) {
	versions, _, err := w.jobs.liveVersions(ctx, "(SELECT value FROM json_each(?) UNION SELECT +job_id FROM event WHERE id > ?) CROSS JOIN job ON job.id = value",
		detailOf(append([]string{}, ids...)), w.event)
	if err != nil {
		return nil, err
	}
	return w.update(db.Weak(ctx), versions)
}

// update returns the jobs that liveVersions has listed, and reads those that have changed.
func (w *Watch) update(ctx context.Context, listed string) (list []*LiveJob, err error) {
	var order, changed []string
	versions := map[string]string{}
	for line := range strings.Lines(listed) {
		id, version, _ := strings.Cut(line, " ")
		order = append(order, id)
		if old := w.byID[id]; old == nil || old.version != version {
			changed = append(changed, id)
			versions[id] = strings.Clone(version)
		}
	}
	for some := range slices.Chunk(changed, inOneQuery) {
		if err := w.take(ctx, some, versions); err != nil {
			return nil, err
		}
	}
	for _, id := range order {
		// A job that ended between two queries is removed by the next Read.
		if l := w.byID[id]; l != nil && !l.Job.Status.Ended() {
			list = append(list, l)
		}
	}
	return list, nil
}

// take reads jobs. They get the version that was read before, which is never newer than the rows,
// so that a row that changed in between is read again.
func (w *Watch) take(ctx context.Context, ids []string, versions map[string]string) error {
	in := " IN (?" + strings.Repeat(", ?", len(ids)-1) + ")"
	args := make([]any, len(ids))
	for i, id := range ids {
		args[i] = id
	}
	rows, err := w.jobs.query(ctx, "SELECT "+jobColumns+" FROM job WHERE id"+in, args...)
	if err != nil {
		return fmt.Errorf("read jobs: %w", err)
	}
	read := make(map[string]*LiveJob, len(rows)) // published when all their pipelines are known
	for _, r := range rows {
		j := scanJob(r)
		read[j.ID] = &LiveJob{Job: j, version: versions[j.ID]}
	}
	rows, err = w.jobs.query(ctx, "SELECT "+pipelineColumns+` FROM pipeline p JOIN job ON job.id = p.job_id AND job.run_no = p.run_no
		WHERE p.job_id`+in+" ORDER BY p.job_id, p.id", args...)
	if err != nil {
		return fmt.Errorf("read pipelines: %w", err)
	}
	for _, r := range rows {
		p := scanPipeline(r)
		if l := read[p.JobID]; l != nil {
			l.Pipelines = append(l.Pipelines, p)
		}
	}
	maps.Copy(w.byID, read)
	return nil
}

// Changes is the number of the newest write, which increases with every change through Jobs. Backups
// use it to detect changes, too.
func (j *Jobs) Changes(ctx context.Context) (int64, error) {
	rows, err := j.query(ctx, "SELECT COALESCE(max(seq), 0) FROM op")
	if err != nil {
		return 0, err
	}
	return rows[0].number(), nil
}

// liveVersions returns a line for each job that has not ended, in the order in which they were submitted: its ID, a space, and a text
// that changes with its rows. The store returns one long value much faster than many rows.
func (j *Jobs) liveVersions(ctx context.Context, from string, args ...any) (versions string, newestEvent int64, err error) {
	live, statuses := Live().where()
	rows, err := j.query(ctx, `SELECT group_concat(concat(id, ' ', version, ' ',
		(SELECT group_concat(p.id || ':' || p.op_id) FROM pipeline p WHERE p.job_id = job.id AND p.run_no = job.run_no), char(10)), '' ORDER BY submit_ms, id),
		(SELECT max(id) FROM event) FROM `+from+" WHERE "+live, append(args, statuses...)...)
	if err != nil {
		return "", 0, fmt.Errorf("list the jobs that have not ended: %w", err)
	}
	return rows[0].text(), rows[0].number(), nil
}
