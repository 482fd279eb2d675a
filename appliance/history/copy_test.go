package history

import (
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"seikan/db"
	"seikan/db/state"
	"seikan/db/views"
)

// copied is a history database that is filled from a state.
type copied struct {
	*Copy
	t    testing.TB
	past *bygone
	read *sql.DB
	path string
}

func newCopied(t testing.TB, jobs int) *copied {
	t.Helper()
	c := &copied{t: t, past: newPast(t, jobs), path: filepath.Join(t.TempDir(), views.File)}
	c.reopen()
	return c
}

// reopen continues like a new process.
func (c *copied) reopen() {
	c.t.Helper()
	if c.Copy != nil {
		_, _ = c.To.Close(), c.read.Close()
	}
	to, err := views.Create(c.path, "1.2.3", slog.New(slog.DiscardHandler))
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = to.Close() })
	if c.read, err = views.Open(c.path); err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = c.read.Close() })
	c.Copy = &Copy{Jobs: c.past.rows(c.past.store), To: to, Log: slog.New(slog.DiscardHandler), Now: func() time.Time { return c.past.now }}
}

func (c *copied) pass() {
	c.t.Helper()
	for more := true; more; more = c.behind() {
		if err := c.Pass(c.t.Context()); err != nil {
			c.t.Fatal(err)
		}
	}
}

// expect compares the rows of a query, their values separated by spaces.
func (c *copied) expect(query string, want ...string) {
	c.t.Helper()
	got, err := lines(c.t.Context(), c.read, query)
	if err != nil || strings.Join(got, "\n") != strings.Join(want, "\n") {
		c.t.Errorf("%s:\n%s\nwant:\n%s\n(%v)", query, strings.Join(got, "\n"), strings.Join(want, "\n"), err)
	}
}

func lines(ctx context.Context, from *sql.DB, query string) (out []string, err error) {
	rows, err := from.QueryContext(ctx, query)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()
	columns, err := rows.Columns()
	if err != nil {
		return nil, err
	}
	for rows.Next() {
		values := make([]any, len(columns))
		to := make([]any, len(columns))
		for i := range values {
			to[i] = &values[i]
		}
		if err := rows.Scan(to...); err != nil {
			return nil, err
		}
		out = append(out, strings.TrimSuffix(fmt.Sprintln(values...), "\n"))
	}
	return out, rows.Err()
}

func TestRunsAndEventsAreCopied(t *testing.T) {
	t.Parallel()
	c := newCopied(t, 2)
	c.pass()
	const runs = "SELECT run_id, job_id, status, run_no, is_latest FROM job_runs ORDER BY run_id"
	c.expect(runs, "0-1 0 FINISHED 1 1", "1-1 1 FINISHED 1 1")
	c.expect("SELECT event_type, count(*) FROM events GROUP BY 1", "job_finished 2", "job_started 2", "job_status 6")

	c.past.ended("2", state.Failed)
	c.pass()
	c.expect(runs, "0-1 0 FINISHED 1 1", "1-1 1 FINISHED 1 1", "2-1 2 FAILED 1 1")
	c.reopen() // it continues where it ended
	c.past.ended("3", state.Failed)
	c.pass()
	c.expect("SELECT count(*), count(DISTINCT run_id) FROM job_runs", "4 4")
	c.expect("SELECT count(*) FROM events", fmt.Sprint(c.past.events))
}

func TestAReplayedLogDoesNotReviveAnEndedRun(t *testing.T) {
	t.Parallel()
	c := newCopied(t, 1)
	c.pass()
	// After a restart, the replica replays its log, and so passes through the time when the job ran.
	_, err := c.past.store.Write(t.Context(), db.S("DELETE FROM job_run"), db.S("UPDATE job SET status = 'RUNNING', finish_ms = NULL"),
		db.S("DELETE FROM event WHERE id = (SELECT max(id) FROM event)"))
	if err != nil {
		t.Fatal(err)
	}
	c.reopen()
	c.pass()
	c.expect("SELECT run_id, status FROM job_runs", "0-1 FINISHED")
}

func TestARestartedJobIsANewRunOfTheSameJob(t *testing.T) {
	t.Parallel()
	c := newCopied(t, 0)
	submit := func(id, name string) {
		if _, err := c.Jobs.CreateJob(t.Context(), state.Submit{ID: id, Name: name, Mode: "BATCH", Text: "{}", TextFormat: "json"}, "op"+id); err != nil {
			t.Fatal(err)
		}
	}
	submit("1", "orders")
	submit("2", "orders")
	submit("3", "SeaTunnel_Job")
	submit("4", "SeaTunnel_Job")
	c.pass()
	for _, s := range []state.Status{state.Canceling, state.Canceled} {
		if _, err := c.Jobs.SetStatus(t.Context(), "1", nil, s); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := c.Jobs.Restart(t.Context(), state.Submit{ID: "1", Name: "orders", Mode: "BATCH", RestoredFrom: "latest", Text: "{}", TextFormat: "json"}, "again"); err != nil {
		t.Fatal(err)
	}
	c.pass()
	c.expect("SELECT run_id, run_no, is_latest, start_type, status FROM job_runs ORDER BY submitted_ms", "1-1 1 0 NEW CANCELED", "2-1 2 1 NEW INITIALIZING",
		"3-1 1 1 NEW INITIALIZING", "4-1 1 1 NEW INITIALIZING", "1-2 3 1 CHECKPOINT INITIALIZING")
	c.expect("SELECT job_key, run_count, last_run_id FROM jobs ORDER BY 1", "3 1 3-1", "4 1 4-1", "orders 3 1-2")

	for _, id := range []string{"3", "4"} { // without a name, the file counts
		if err := c.Jobs.AddEvent(t.Context(), id, state.FileKind, "/jobs/a.conf", ""); err != nil {
			t.Fatal(err)
		}
	}
	c.pass()
	c.expect("SELECT job_key, run_count, last_run_id FROM jobs ORDER BY 1", "/jobs/a.conf 2 4-1", "orders 3 1-2")
}

// late does something before the next query that contains a word.
type late struct {
	db.Store
	word string
	do   func()
}

func (l *late) Query(ctx context.Context, s db.Statement) (*db.Rows, error) {
	if l.do != nil && strings.Contains(s.SQL, l.word) {
		do := l.do
		l.do = nil
		do()
	}
	return l.Store.Query(ctx, s)
}

// A job may take its last checkpoint and end while the copy reads: then one query still shows it running.
func TestACheckpointThatCompletesDuringACopyIsComplete(t *testing.T) {
	t.Parallel()
	c := newCopied(t, 1)
	c.pass()
	store := &late{Store: c.past.store, word: "FROM event WHERE id >"}
	c.Jobs = c.past.rows(store)
	ctx, j := t.Context(), c.past.rows(c.past.store)
	set := func(s state.Status) {
		if _, err := j.SetStatus(ctx, "7", nil, s); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := j.CreateJob(ctx, state.Submit{ID: "7", Name: "a", Mode: "BATCH", Text: "{}", TextFormat: "json"}, "s7"); err != nil {
		t.Fatal(err)
	}
	set(state.Created)
	set(state.Pending)
	set(state.Running)
	store.do = func() {
		p, err := j.StartAttempt(ctx, "7", 1)
		if err != nil {
			t.Fatal(err)
		}
		cp, err := j.BeginCheckpoint(ctx, "7", 1, p.Attempt, state.Periodic, 0)
		if err == nil {
			err = j.CompleteCheckpoint(ctx, cp.Key, state.Manifest{Name: "a", Size: 10, Settled: true})
		}
		if err != nil {
			t.Fatal(err)
		}
		set(state.Finished)
	}
	c.pass()
	c.pass()
	c.expect("SELECT job_runs.status, checkpoints.status FROM job_runs LEFT JOIN checkpoints USING (run_id) WHERE job_runs.job_id = '7'", "FINISHED COMPLETED")
}

func TestARunAfterASavepointHasThatStartType(t *testing.T) {
	t.Parallel()
	c := newCopied(t, 1)
	ctx, j := t.Context(), c.past.rows(c.past.store)
	check := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	job := state.Submit{ID: "7", Name: "a", Mode: "STREAMING", Text: "{}", TextFormat: "json"}
	check(j.CreateJob(ctx, job, "first"))
	for _, s := range []state.Status{state.Created, state.Pending, state.Running} {
		check(j.SetStatus(ctx, "7", nil, s))
	}
	p, err := j.StartAttempt(ctx, "7", 1)
	check(p, err)
	check(j.SetStatus(ctx, "7", nil, state.DoingSavepoint))
	savepoint, err := j.BeginCheckpoint(ctx, "7", 1, p.Attempt, state.Savepoint, 0)
	check(savepoint, err)
	check(nil, j.CompleteCheckpoint(ctx, savepoint.Key, state.Manifest{Name: "a", Size: 10, Settled: true}))
	check(j.SetStatus(ctx, "7", nil, state.SavepointDone))
	job.RestoredFrom = "latest"
	check(j.Restart(ctx, job, "second"))
	c.pass()
	c.expect("SELECT start_type, restored_checkpoint_id FROM job_runs WHERE job_id = '7' AND is_latest", "SAVEPOINT savepoint 1")
}
