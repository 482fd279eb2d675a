package api

import (
	"context"
	"database/sql"
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"seikan/db/local"
	"seikan/db/query"
	"seikan/db/state"
	"seikan/engine/runtime/master"
)

// alone is the backend of a node without history, logs or a master.
type alone struct{ jobs *state.Jobs }

func (b alone) Addr() string                                               { return "n:5801" }
func (b alone) Settings() Settings                                         { return Settings{} }
func (b alone) Jobs() *state.Jobs                                          { return b.jobs }
func (b alone) Nodes(context.Context) (NodeFacts, error)                   { return NodeFacts{}, nil }
func (b alone) Running(context.Context, []string) (Running, error)         { return Running{}, nil }
func (b alone) Live(context.Context, string) (*master.Live, error)         { return nil, nil }
func (b alone) Logs(context.Context, string, LogSearch) ([]LogPart, error) { return nil, nil }
func (b alone) History() *sql.DB                                           { return nil }
func (b alone) Control() Control                                           { return nil }
func (b alone) SQL() *query.Gateway                                        { return nil }
func (b alone) Config(context.Context, string) (NodeConfig, error)         { return NodeConfig{}, nil }

// TestTheIndexFollowsTheState: after each change, the index has the jobs of the state with their present status.
func TestTheIndexFollowsTheState(t *testing.T) {
	t.Parallel()
	store, err := local.Open(filepath.Join(t.TempDir(), "state.db"), local.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	now, op := time.Unix(1_700_000_000, 0), 0
	clock := func() time.Time { return now }
	jobs := state.New(store, clock, func() string {
		op++
		return fmt.Sprint("op-", op)
	})
	a := New(alone{jobs}, Config{Clock: clock})
	check := func(what string) {
		t.Helper()
		now = now.Add(wholeEvery)
		var want, got []string
		all, _, err := jobs.Jobs(t.Context(), state.Filter{}, "", 100)
		if err != nil {
			t.Fatal(err)
		}
		for _, j := range all {
			want = append(want, j.ID+" "+string(j.Status))
		}
		list, _, err := a.entries(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range list {
			got = append(got, e.job.JobID+" "+e.job.Status)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: %v, want %v", what, got, want)
		}
	}
	do := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	check("no jobs")
	for i := range 3 {
		now = now.Add(time.Second)
		do(jobs.CreateJob(t.Context(), state.Submit{ID: fmt.Sprint(i), Name: "a", Text: "{}", TextFormat: "json"}, fmt.Sprint("submit ", i)))
	}
	check("submitted")
	move := func(id string, to ...state.Status) {
		for _, s := range to {
			do(jobs.Move(t.Context(), id, state.Move{To: s}))
		}
	}
	move("1", state.Canceling, state.Canceled)
	check("one was canceled")
	move("0", state.Created, state.Pending, state.Running, state.Finished)
	check("another finished")
	now = now.Add(-5 * time.Second)
	move("2", state.Canceling, state.Canceled)
	check("the last one ended by a slow clock")
	do(jobs.Restart(t.Context(), state.Submit{ID: "1", Name: "a", Text: "{}", TextFormat: "json"}, "again"))
	check("one was started again")
}

// withHistory is a backend whose history lags behind the state.
type withHistory struct {
	alone
	past *sql.DB
}

func (b withHistory) History() *sql.DB { return b.past }

// TestARestoredJobHasTheNumberOfItsNewRun: right after a restore, the history knows only the run before.
func TestARestoredJobHasTheNumberOfItsNewRun(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	store, err := local.Open(filepath.Join(dir, "state.db"), local.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	past, err := sql.Open("sqlite", filepath.Join(dir, "history.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer past.Close()
	now, op := time.Unix(1_700_000_000, 0), 0
	clock := func() time.Time {
		now = now.Add(time.Second)
		return now
	}
	jobs := state.New(store, clock, func() string {
		op++
		return fmt.Sprint("op-", op)
	})
	job := state.Submit{ID: "1", Name: "a", Text: "{}", TextFormat: "json"}
	if _, err := jobs.CreateJob(t.Context(), job, "first"); err != nil {
		t.Fatal(err)
	}
	for _, to := range []state.Status{state.Canceling, state.Canceled} {
		if _, err := jobs.Move(t.Context(), "1", state.Move{To: to}); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := jobs.Restart(t.Context(), job, "again"); err != nil {
		t.Fatal(err)
	}
	row, err := jobs.Job(t.Context(), "1")
	if err != nil {
		t.Fatal(err)
	}
	a := New(withHistory{alone{jobs}, past}, Config{Clock: clock})
	for run, submitted := range map[int]int64{1: row.Submitted.UnixMilli() - 1, 2: row.Submitted.UnixMilli()} {
		if _, err := past.ExecContext(t.Context(), `DROP TABLE IF EXISTS job_runs;
			CREATE TABLE job_runs AS SELECT '1' AS job_id, ? AS run_no, 'ana' AS submitted_by, ? AS submitted_ms, 1 AS is_latest`, run, submitted); err != nil {
			t.Fatal(err)
		}
		a.index = index{}
		_, byID, err := a.entries(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if got := byID["1"].job.RunNo; got != map[int]int{1: 0, 2: 2}[run] {
			t.Errorf("the history's newest run is %d, and the job's is %d", run, got)
		}
	}
}
