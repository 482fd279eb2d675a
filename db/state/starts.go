package state

import (
	"context"
	"errors"
	"fmt"

	"seikan/db"
)

// ErrOvertaken means that a job was not started, because another one has started after its Submit.Seen.
var ErrOvertaken = errors.New("another job has started in the meantime")

// StartMark is a place in the order in which jobs start. The zero value precedes all of them, and as Submit.Seen is no condition.
type StartMark struct{ nextEvent int64 }

// startsFrom selects the jobs that have started at or after a mark.
const startsFrom = "SELECT job_id FROM event WHERE id >= ? AND kind = 'STATUS' AND message = '" + string(Initializing) + "'"

// StartedSince returns the jobs, with their texts, that have started since a mark and have not ended. next is the mark for a later call.
func (j *Jobs) StartedSince(ctx context.Context, mark StartMark) (jobs []Job, next StartMark, err error) {
	rows, err := j.query(ctx, "SELECT COALESCE(max(id), 0) + 1 FROM event") // first, so that no start is missed
	if err != nil {
		return nil, next, fmt.Errorf("list running jobs: %w", err)
	}
	next.nextEvent = rows[0].number()
	where, args := Live().where()
	if mark != (StartMark{}) {
		where = "+" + where + " AND id IN (" + startsFrom + ")" // the plus keeps SQLite from walking all running jobs
		args = append(args, mark.nextEvent)
	}
	rows, err = j.query(ctx, "SELECT "+jobColumns+", text FROM job WHERE "+where+" ORDER BY submit_ms, id", args...)
	if err != nil {
		return nil, next, fmt.Errorf("list running jobs: %w", err)
	}
	for _, r := range rows {
		job := scanJob(r)
		job.Text = r.text()
		jobs = append(jobs, job)
	}
	return jobs, next, nil
}

// guardSeen returns the guard for Submit.Seen, or ErrOvertaken.
func (j *Jobs) guardSeen(ctx context.Context, s Submit) ([]db.Statement, error) {
	if s.Seen == (StartMark{}) {
		return nil, nil
	}
	rows, err := j.query(ctx, startsFrom+" LIMIT 1", s.Seen.nextEvent)
	if err == nil && len(rows) > 0 {
		err = ErrOvertaken
	}
	return db.Guard("NOT EXISTS ("+startsFrom+")", s.Seen.nextEvent), err
}
