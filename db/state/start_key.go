package state

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"seikan/db"
)

// KeyLifetime is how long a StartKey lasts after it has started or continued a job. It also lasts while that job is active.
const KeyLifetime = 7 * 24 * time.Hour

// ErrRunning means that a start with a key has found another run of its job.
var ErrRunning = errors.New("the job is already running")

// StartKey makes a start repeatable. The zero StartKey is none.
type StartKey struct {
	Job       string // its name
	Key       string // chosen by the caller
	Variables string // a digest
}

// KeyedStart is what a StartKey has started.
type KeyedStart struct {
	Variables string
	JobID     string
	Status    Status // "" if the job has expired without having finished
}

// keyIsExpired is the SQL condition for a row of start_key. Its argument is keysFrom.
const keyIsExpired = "(used_ms < ? AND NOT EXISTS (SELECT 1 FROM job WHERE id = start_key.job_id AND finish_ms IS NULL))"

func (j *Jobs) keysFrom() int64 { return j.now().Add(-KeyLifetime).UnixMilli() }

// StartOf returns what a key has started, whatever its variables were, or ErrNotFound.
func (j *Jobs) StartOf(ctx context.Context, key StartKey) (KeyedStart, error) {
	rows, err := j.query(ctx, `SELECT variables, job_id, COALESCE((SELECT status FROM job WHERE id = job_id), iif(finished, ?, ''))
		FROM start_key WHERE job = ? AND key = ? AND NOT `+keyIsExpired, string(Finished), key.Job, key.Key, j.keysFrom())
	switch {
	case err != nil:
		return KeyedStart{}, err
	case len(rows) == 0:
		return KeyedStart{}, ErrNotFound
	}
	r := rows[0]
	return KeyedStart{Variables: r.text(), JobID: r.text(), Status: Status(r.text())}, nil
}

// claimKey returns the guarded statements that give the key of a start to its job. They precede those that make the job active.
func (j *Jobs) claimKey(ctx context.Context, s Submit) ([]db.Statement, error) {
	key := s.Key
	if key == (StartKey{}) {
		return nil, nil
	}
	const rival = `SELECT id FROM job WHERE name = ? AND finish_ms IS NULL UNION ALL
		SELECT job_id FROM start_key WHERE job = ? AND key = ? AND job_id <> ? AND NOT ` + keyIsExpired
	args := []any{s.Name, key.Job, key.Key, s.ID, j.keysFrom()}
	rows, err := j.query(ctx, rival, args...)
	if err != nil {
		return nil, err
	}
	if len(rows) > 0 {
		return nil, fmt.Errorf("%w as job %s", ErrRunning, rows[0].text())
	}
	return slices.Concat(db.Guard("NOT EXISTS ("+rival+")", args...), []db.Statement{
		db.S("DELETE FROM start_key WHERE "+keyIsExpired, j.keysFrom()),
		db.S("INSERT OR REPLACE INTO start_key(job, key, variables, job_id, used_ms, finished) VALUES (?, ?, ?, ?, ?, 0)",
			key.Job, key.Key, key.Variables, s.ID, j.now().UnixMilli()),
	}), nil
}

// DropUnfinishedKeys makes the keys of a job start new runs, instead of continuing those that have stopped.
func (j *Jobs) DropUnfinishedKeys(ctx context.Context, name string) error {
	const unfinished = "FROM start_key WHERE job = ? AND job_id IN (SELECT id FROM job WHERE finish_ms IS NOT NULL AND status <> ?)"
	rows, err := j.query(ctx, "SELECT 1 "+unfinished, name, string(Finished))
	if errors.Is(err, ErrUpgrading) {
		return nil
	}
	if len(rows) == 0 {
		return err
	}
	return j.do(ctx, "forget the keys of job "+name, func() ([]db.Statement, error) {
		return []db.Statement{db.S("DELETE "+unfinished, name, string(Finished))}, nil
	})
}

// markKeyed sets EndedJob.Keyed.
func (j *Jobs) markKeyed(ctx context.Context, ended []EndedJob) error {
	if len(ended) == 0 {
		return nil
	}
	rows, err := j.query(ctx, "SELECT job_id FROM job JOIN start_key ON job_id = id WHERE finish_ms BETWEEN ? AND ? AND used_ms >= ?",
		ended[0].Finished.UnixMilli(), ended[len(ended)-1].Finished.UnixMilli(), j.keysFrom())
	if errors.Is(err, ErrUpgrading) {
		return nil
	}
	keyed := map[string]bool{}
	for _, r := range rows {
		keyed[r.text()] = true
	}
	for i := range ended {
		ended[i].Keyed = keyed[ended[i].ID]
	}
	return err
}
