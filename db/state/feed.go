package state

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"seikan/db"
)

// Feed tells which of the jobs that have not ended have changed. It is not safe for concurrent use. Its queries must go
// to a single node, so that rows are never older than the write number read before them.
type Feed struct {
	jobs     *Jobs
	seq      int64             // of the newest write that was read; -1 before the first
	listed   int64             // seq when all jobs were last listed
	event    int64             // the newest one that was read
	versions map[string]string // of the jobs that were returned and have not ended
}

// LiveJob is a job that has not ended, without its text, and the started pipelines of its current
// run, ordered by ID. It is immutable: a change creates another one.
type LiveJob struct {
	Job       Job
	Pipelines []Pipeline
	// Requests grows with each request for a table or for a cutover.
	Requests int64
}

// CompareSubmits orders jobs by the time of their submit.
func CompareSubmits(a, b *LiveJob) int {
	return cmp.Or(a.Job.Submitted.Compare(b.Job.Submitted), cmp.Compare(a.Job.ID, b.Job.ID))
}

// JobChanges are the rows of the jobs that have changed, by ID. They are nil for a job that has ended.
type JobChanges map[string]*LiveJob

// Feed starts to follow the jobs. Its first answer has all that have not ended.
func (j *Jobs) Feed() *Feed {
	return &Feed{jobs: j, seq: -1, listed: -1, versions: map[string]string{}}
}

// Next returns the changes since the last answer, at a cost that does not depend on the number of jobs. It examines the given
// jobs, those with a pending request, and those with an event, which includes all that were submitted, restarted or asked to stop.
func (f *Feed) Next(ctx context.Context, ids []string) (JobChanges, error) {
	if f.listed < 0 {
		return f.Audit(ctx)
	}
	ctx = db.Weak(ctx) // a deposed master can do nothing with outdated rows
	seq, err := f.jobs.Changes(ctx)
	if err != nil || seq == f.seq {
		return nil, err
	}
	const candidates = `(SELECT value FROM json_each(?) UNION SELECT +job_id FROM event WHERE id > ?
		UNION SELECT job_id FROM table_request UNION SELECT job_id FROM cutover
		UNION SELECT job_id FROM schema_change WHERE request > 0)`
	return f.read(ctx, seq, candidates, detailOf(append([]string{}, ids...)), f.event)
}

// Audit is Next for all jobs. It also finds a write in doubt that has taken effect late.
func (f *Feed) Audit(ctx context.Context) (JobChanges, error) {
	ctx = db.Weak(ctx)
	seq, err := f.jobs.Changes(ctx)
	if err != nil || seq == f.listed {
		return nil, err
	}
	live, statuses := Live().where()
	known := detailOf(slices.AppendSeq([]string{}, maps.Keys(f.versions)))
	candidates := "(SELECT value FROM json_each(?) UNION SELECT id FROM job WHERE " + live + ")"
	changes, err := f.read(ctx, seq, candidates, append([]any{known}, statuses...)...)
	if err == nil {
		f.listed = seq
	}
	return changes, err
}

// inOneQuery is the number of jobs that are read by one query.
const inOneQuery = 500

// jobRequests is LiveJob.Requests.
const jobRequests = "job.last_table_request + COALESCE((SELECT number FROM cutover WHERE job_id = job.id), 0)"

// read returns the changes among the jobs whose IDs a subquery selects. After an error, the next call finds them again.
func (f *Feed) read(ctx context.Context, seq int64, candidates string, args ...any) (JobChanges, error) {
	// Each line has an ID and, unless the job has ended, a text that changes with its rows. The store returns one long value
	// much faster than many rows.
	live, statuses := Live().where()
	rows, err := f.jobs.query(ctx, `SELECT group_concat(concat(value, ' ', (SELECT concat(version, ' ', `+jobRequests+`, ' ',
		(SELECT group_concat(p.id || ':' || p.op_id) FROM pipeline p WHERE p.job_id = job.id AND p.run_no = job.run_no))
		FROM job WHERE job.id = value AND +`+live+`)), char(10)), (SELECT max(id) FROM event) FROM `+candidates, append(statuses, args...)...)
	if err != nil {
		return nil, fmt.Errorf("list the jobs that have changed: %w", err)
	}
	versions := map[string]string{}
	for line := range strings.SplitSeq(rows[0].text(), "\n") {
		if id, version, _ := strings.Cut(line, " "); version != f.versions[id] {
			versions[strings.Clone(id)] = strings.Clone(version)
		}
	}
	changes := make(JobChanges, len(versions))
	for ids := range slices.Chunk(slices.Collect(maps.Keys(versions)), inOneQuery) {
		if err := f.jobs.readLive(ctx, ids, changes); err != nil {
			return nil, err
		}
	}
	// The versions are never newer than the rows, so a row that has changed in between is read again.
	for id, version := range versions {
		if changes[id] == nil || version == "" {
			changes[id] = nil
			delete(f.versions, id)
			continue
		}
		f.versions[id] = version
	}
	f.seq = seq
	f.event = rows[0].number()
	return changes, nil
}

// readLive adds the rows of some jobs to a map, except for those that have ended.
func (j *Jobs) readLive(ctx context.Context, ids []string, to map[string]*LiveJob) error {
	const in = " IN (SELECT value FROM json_each(?))"
	rows, err := j.query(ctx, "SELECT "+jobRequests+", "+jobColumns+" FROM job WHERE id"+in, detailOf(ids))
	if err != nil {
		return fmt.Errorf("read jobs: %w", err)
	}
	for _, r := range rows {
		requests := r.number()
		if job := scanJob(r); !job.Status.Ended() {
			to[job.ID] = &LiveJob{Job: job, Requests: requests}
		}
	}
	rows, err = j.query(ctx, "SELECT "+pipelineColumns+` FROM pipeline p JOIN job ON job.id = p.job_id AND job.run_no = p.run_no
		WHERE p.job_id`+in+" ORDER BY p.job_id, p.id", detailOf(ids))
	if err != nil {
		return fmt.Errorf("read pipelines: %w", err)
	}
	for _, r := range rows {
		p := scanPipeline(r)
		if l := to[p.JobID]; l != nil {
			l.Pipelines = append(l.Pipelines, p)
		}
	}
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
