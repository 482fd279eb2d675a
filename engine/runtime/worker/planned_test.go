package worker

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/plan"
	"seikan/engine/runtime/rpc"
)

// planning is a worker whose plans take a minute, and how many were begun and cut off.
func planning(t *testing.T) (w *Worker, begun, cut *int) {
	t.Helper()
	begun, cut = new(int), new(int)
	w = New(Config{Info: func() rpc.NodeInfo { return rpc.NodeInfo{} }, Log: slog.New(slog.DiscardHandler), Jobs: state.New(anyJob{}, time.Now, state.RandomID)})
	w.cfg.JobLog = func(string) *slog.Logger { return w.cfg.Log }
	w.cfg.Plan = func(ctx context.Context, job state.Job, _ *slog.Logger) (*plan.Plan, error) {
		*begun++
		select {
		case <-time.After(time.Minute):
			return &plan.Plan{}, nil
		case <-ctx.Done():
			*cut++
			return nil, ctx.Err()
		}
	}
	return w, begun, cut
}

// anyJob is a state store that knows every job.
type anyJob struct{ db.Store }

func (anyJob) Query(context.Context, db.Statement) (*db.Rows, error) {
	return &db.Rows{Values: [][]any{make([]any, 64)}}, nil
}

// wants has a task wait for its plan.
func wants(ctx context.Context, w *Worker, spec rpc.TaskSpec) <-chan error {
	w.mu.Lock()
	p := w.acquirePlan(spec)
	w.mu.Unlock()
	out := make(chan error, 1)
	go func() { out <- w.awaitPlan(ctx, p, spec) }()
	return out
}

// TestStoppedTaskKeepsThePlanOfOthers: tasks of several pipelines of a job wait for one plan,
// and a pipeline must not fail because another one is stopped.
func TestStoppedTaskKeepsThePlanOfOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, begun, cut := planning(t)
		first, stop := context.WithCancel(t.Context())
		one := wants(first, w, rpc.TaskSpec{TaskKey: rpc.TaskKey{JobID: "1", Pipeline: 1}, RunID: "r", RunNo: 1})
		two := wants(t.Context(), w, rpc.TaskSpec{TaskKey: rpc.TaskKey{JobID: "1", Pipeline: 2}, RunID: "r", RunNo: 1})
		synctest.Wait()
		stop()
		synctest.Wait()
		select {
		case err := <-one:
			if !errors.Is(err, context.Canceled) {
				t.Error(err)
			}
		default:
			t.Error("a task that is stopped waits for the plan")
		}
		if err := <-two; err != nil || *begun != 1 || *cut != 0 {
			t.Errorf("the other task: %v; %d plans were begun, %d cut off", err, *begun, *cut)
		}
	})
}

// TestUnneededPlanningIsCanceled: and who comes then gets one of its own.
func TestUnneededPlanningIsCanceled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, begun, cut := planning(t)
		ctx, stop := context.WithCancel(t.Context())
		spec := rpc.TaskSpec{TaskKey: rpc.TaskKey{JobID: "1", Pipeline: 1}, RunID: "r", RunNo: 1}
		one := wants(ctx, w, spec)
		synctest.Wait()
		stop()
		<-one
		if err := <-wants(t.Context(), w, spec); err != nil {
			t.Error(err)
		}
		synctest.Wait() // the one that is cut off may end later
		if *begun != 2 || *cut != 1 {
			t.Errorf("%d plans were begun, %d cut off", *begun, *cut)
		}
	})
}

// TestRestartedJobIsPlannedAgain: its text may be another one, and a task of the run before that hangs
// keeps the plan of that one.
func TestRestartedJobIsPlannedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, begun, _ := planning(t)
		for n := range int64(2) {
			for range 2 {
				if err := <-wants(t.Context(), w, rpc.TaskSpec{TaskKey: rpc.TaskKey{JobID: "1", Pipeline: 1, Attempt: n}, RunID: "r", RunNo: n + 1}); err != nil {
					t.Fatal(err)
				}
			}
			if *begun != int(n+1) {
				t.Errorf("run %d: %d plans were begun", n+1, *begun)
			}
		}
	})
}

// TestChangedPlanFailsOnlyTheTask: the tables of a job may be others by the time its
// plan is made on a worker.
func TestChangedPlanFailsOnlyTheTask(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, _, _ := planning(t)
		spec := rpc.TaskSpec{TaskKey: rpc.TaskKey{JobID: "1", Pipeline: 2, Role: rpc.Subtask}}
		w.mu.Lock()
		p := w.acquirePlan(spec)
		w.mu.Unlock()
		r := &runningTask{w: w, spec: spec, log: w.cfg.Log}
		if _, err := r.run(t.Context(), p); err == nil || !strings.Contains(err.Error(), "has no pipeline 2") {
			t.Error(err)
		}
	})
}
