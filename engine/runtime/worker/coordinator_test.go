package worker

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"

	"seikan/engine/runtime/rpc"
)

// TestSubtaskWaitsForItsCoordinator: their orders go to two nodes, and either may come first.
func TestSubtaskWaitsForItsCoordinator(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := New(Config{Info: func() rpc.NodeInfo { return rpc.NodeInfo{} }, Log: slog.New(slog.DiscardHandler)})
		w.now = time.Now
		chain := rpc.TaskKey{JobID: "1", Pipeline: 1, Attempt: 2, Role: rpc.Subtask, Subtask: 1}
		type answer struct {
			r   *runningTask
			err error
		}
		answers := make(chan answer, 1)
		ask := func() {
			r, err := w.coordinatorFor(t.Context(), chain)
			answers <- answer{r, err}
		}
		go ask()
		if a := <-answers; a.err == nil || !strings.Contains(a.err.Error(), "attempt 2 of job 1 does not run on this node") {
			t.Errorf("%v without a coordinator", a.err)
		}
		go ask()
		time.Sleep(coordinatorWait / 2)
		head := &runningTask{w: w, spec: rpc.TaskSpec{TaskKey: chain}, prepareDone: make(chan struct{}), ended: make(chan struct{}), state: rpc.Starting}
		key := chain
		key.Role, key.Subtask = rpc.Coordinator, 0
		w.mu.Lock() // as obey does
		w.tasks[key] = head
		close(w.tasksStarted)
		w.tasksStarted = make(chan struct{})
		w.mu.Unlock()
		close(head.prepareDone)
		if a := <-answers; a.err != nil || a.r != head {
			t.Errorf("%v with a head", a.err)
		}
	})
}

// TestUnreachableCoordinatorIsReported: the attempt fails in the end with what its tasks wait for.
func TestUnreachableCoordinatorIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tries := 0
		w := New(Config{Info: func() rpc.NodeInfo { return rpc.NodeInfo{} },
			Log: slog.New(slog.DiscardHandler), Dial: func(addr string) (grpc.ClientConnInterface, error) {
				tries++
				return nil, errors.New("this node is of an older version")
			}})
		r := &runningTask{w: w, spec: rpc.TaskSpec{CoordinatorAddr: "h1:5801"}, state: rpc.Starting}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		done := make(chan error, 1)
		go func() {
			_, _, err := r.connect(ctx)
			done <- err
		}()
		synctest.Wait()
		if got := r.report().Activity; !strings.Contains(got, "connect to the pipeline's coordinator at h1:5801: this node is of an older version") {
			t.Errorf("it is %q", got)
		}
		if err := <-done; err == nil || tries > 200 {
			t.Errorf("%v after %d tries in a minute", err, tries)
		}
	})
}
