package master

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"

	"seikan/db"
	states "seikan/db/local"
	"seikan/db/state"
	"seikan/engine/plan"
)

// forgetful is a store that does not respond to the first reads of a job.
type forgetful struct {
	db.Store
	fails atomic.Int64
}

func (f *forgetful) Query(ctx context.Context, s db.Statement) (*db.Rows, error) {
	if strings.HasSuffix(s.SQL, ", text, approval FROM job WHERE id = ?") && f.fails.Add(-1) >= 0 {
		return nil, errors.New("the disk does not answer")
	}
	return f.Store.Query(ctx, s)
}

// Only a problem of the job itself ends it.
func TestUnresponsiveStoreDoesNotFailPlanning(t *testing.T) {
	t.Parallel()
	c, log := leading(t)
	rows, err := states.Open(filepath.Join(t.TempDir(), "state.db"), states.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = rows.Close() })
	store := &forgetful{Store: rows}
	c.Jobs = state.New(store, time.Now, state.RandomID)
	c.Plan = func(context.Context, state.Job, *slog.Logger) (*plan.Plan, error) {
		return nil, errors.New("the file names no source")
	}
	if _, err := c.Jobs.CreateJob(t.Context(), state.Submit{ID: "1", Name: "n", Mode: "BATCH", Text: "{}", TextFormat: "json"}, "op"); err != nil {
		t.Fatal(err)
	}
	store.fails.Store(2)
	c.leads(t)
	wait.For(t, "the job fails", func() bool {
		jobs, _, err := c.Jobs.Jobs(t.Context(), state.Filter{}, "", 1)
		if err != nil || len(jobs) != 1 {
			t.Fatal(err, jobs)
		}
		if jobs[0].Status == state.Failed && jobs[0].Error != "the file names no source" {
			t.Fatalf("it failed by %q", jobs[0].Error)
		}
		return jobs[0].Status == state.Failed
	})
	if !strings.Contains(log.String(), "the disk does not answer") {
		t.Error("nothing is said of the store")
	}
}

// Else one master after the other would fail.
func TestMasterSurvivesUnreadableRows(t *testing.T) {
	t.Parallel()
	c, _ := leading(t)
	for id, shape := range map[string]string{"broken": "{", "none": ""} {
		if _, err := c.Jobs.CreateJob(t.Context(), state.Submit{ID: id, Name: "n", Mode: "BATCH", Text: "{}", TextFormat: "json"}, id); err != nil {
			t.Fatal(err)
		}
		for _, s := range []state.Status{state.Created, state.Pending, state.Running} {
			if _, err := c.Jobs.Move(t.Context(), id, state.Move{To: s, Shape: shape}); err != nil {
				t.Fatal(err)
			}
		}
	}
	c.leads(t)
	for _, id := range []string{"broken", "none"} {
		wait.For(t, "job "+id+" fails", func() bool {
			j, err := c.Jobs.Job(t.Context(), id)
			return err == nil && j.Status == state.Failed && strings.Contains(j.Error, "plan summary")
		})
	}
}

// A thousand jobs may be submitted at once, and a job that waits for its turn is not overdue.
func TestPlanningIsLimited(t *testing.T) {
	t.Parallel()
	c, _ := leading(t)
	const jobs = plansAtOnce + 20
	var begun atomic.Int64
	gate := make(chan struct{})
	c.Plan = func(ctx context.Context, _ state.Job, _ *slog.Logger) (*plan.Plan, error) {
		begun.Add(1)
		select {
		case <-gate:
		case <-ctx.Done():
		}
		return nil, errors.New("the file names no source")
	}
	for i := range jobs {
		id := fmt.Sprint(i)
		if _, err := c.Jobs.CreateJob(t.Context(), state.Submit{ID: id, Name: "n", Mode: "BATCH", Text: "{}", TextFormat: "json"}, id); err != nil {
			t.Fatal(err)
		}
	}
	c.leads(t)
	queued := func() (n int, late bool) {
		r := c.current()
		if r == nil {
			return 0, false
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		for _, j := range r.lastSnapshot.Jobs {
			if p := r.planner.plans[j.Job.ID]; p != nil && !p.begun {
				n++
				late = late || j.Since != r.lastSnapshot.Now
			}
		}
		return n, late
	}
	wait.For(t, "all but the last wait for their plans", func() bool {
		n, late := queued()
		if begun.Load() > plansAtOnce {
			t.Fatalf("%d plans at once", begun.Load())
		}
		return n == jobs-plansAtOnce && !late && begun.Load() == plansAtOnce
	})
	close(gate)
	wait.For(t, "all are planned", func() bool {
		counts, err := c.Jobs.Count(t.Context())
		return err == nil && counts[state.Failed] == jobs
	})
}
