package worker

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/pause"
	"seikan/engine/record"
	"seikan/engine/runtime/fault"
	"seikan/engine/runtime/rpc"
	"seikan/engine/runtime/task"
)

// runningTask is one task on this node.
type runningTask struct {
	w         *Worker
	spec      rpc.TaskSpec
	assigned  time.Time
	log       *slog.Logger
	cancel    context.CancelCauseFunc
	ended     chan struct{}
	cutover   state.Cutover // the newest one when a coordinator or a subtask began
	requests  announcements
	streaming atomic.Bool
	moveWaits atomic.Bool // see plan.Pipeline.MoveWaits

	// These are guarded by Worker.mu.
	idleness idleness
	effort   effort
	work     int // see rpc.TaskReport

	// The lease uses these without taking mu, since a task checks the lease while it holds its own locks.
	gate       *pause.Gate
	pausable   atomic.Bool            // it is a coordinator or a subtask, and has reached RUNNING
	stopReason atomic.Pointer[string] // nil until the task is asked to stop

	mu         sync.Mutex
	state      rpc.TaskState
	err        error
	failure    *state.Failure     // details of err
	waitingFor string             // what keeps the task from running
	kind       record.BarrierKind // of a finished coordinator's last checkpoint

	// Of a coordinator, and restoredCounters also of a settle task.
	coordinator      *task.PipelineCoordinator
	request          func(*task.PipelineCoordinator) // a savepoint or a move that the master has requested
	prepareDone      chan struct{}                   // closed when Link may serve subtasks
	tables           []string                        // see rpc.Welcome
	restoredCounters map[string]int64                // of earlier attempts

	// Of a subtask.
	subtask  *task.Subtask
	counters *task.Counters
	seen     task.CountersSeen
	counted  map[string]int64 // as of seen; reports share it, so it is replaced and never modified
	moves    int              // how often counted was replaced
}

var errStopped = errors.New("the task was stopped")

// slowStop is how long a task may take to stop before a warning is logged.
const slowStop = 10 * time.Second

// start starts a task; w.mu is held.
func (w *Worker) start(spec rpc.TaskSpec) *runningTask {
	ctx, cancel := context.WithCancelCause(context.Background())
	log := w.cfg.JobLog(spec.JobID).With("pipeline", spec.Pipeline, "attempt", spec.Attempt)
	r := &runningTask{
		w:           w,
		spec:        spec,
		assigned:    time.Now(),
		log:         log,
		cancel:      cancel,
		ended:       make(chan struct{}),
		state:       rpc.Starting,
		prepareDone: make(chan struct{}),
		requests:    announcements{number: spec.Requests},
		gate:        pause.NewGate(func() { w.lease.check() }),
	}
	w.lease.cover(r)
	shared := w.acquirePlan(spec)
	go r.runToEnd(pause.WithLease(pause.With(ctx, r.gate), w.lease.left), shared)
	return r
}

// runToEnd is the goroutine of a task.
func (r *runningTask) runToEnd(ctx context.Context, shared *sharedPlan) {
	var kind record.BarrierKind
	leave := r.w.cfg.Crashes.Enter(r.spec.JobID)
	err := fault.CatchPanic(r.log, func() (err error) {
		kind, err = r.run(ctx, shared)
		return err
	})
	leave()
	wasRunning := r.setOutcome(kind, err)
	close(r.ended)
	r.w.lease.release(r)
	r.w.reportSoon()
	last := r.report()
	last.Load = r.load()
	r.w.cfg.Ended(last)
	if wasRunning {
		r.w.cfg.Event(r.spec, false)
	}
}

// setOutcome gives the task its final state, and reports whether the task had reached RUNNING.
func (r *runningTask) setOutcome(kind record.BarrierKind, err error) (wasRunning bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	wasRunning = r.state == rpc.Running
	switch {
	case r.stopReason.Load() != nil:
		r.state = rpc.Stopped
	case err != nil:
		r.state = rpc.Failed
		r.err = r.w.cfg.Explain(err)
		r.failure = task.Describe(r.err)
		if errors.Is(err, errLink) { // the vertex that was working is not to blame
			r.failure.Vertex = 0
			r.failure.Plugin = ""
			r.failure.Line = 0
		}
	default:
		r.state = rpc.Finished
		r.kind = kind
	}
	return wasRunning
}

// run waits for the job's plan, and then does the work of the task's role.
func (r *runningTask) run(ctx context.Context, shared *sharedPlan) (record.BarrierKind, error) {
	if err := r.w.awaitPlan(ctx, shared, r.spec); err != nil {
		return "", err
	}
	if have := len(shared.plan.Pipelines); r.spec.Pipeline > have {
		return "", fmt.Errorf("the plan has no pipeline %d, but %d: what the job reads or writes has changed since it was submitted",
			r.spec.Pipeline, have)
	}
	switch r.spec.Role {
	case rpc.Prepare:
		return "", r.prepare(ctx, shared)
	case rpc.Coordinator, rpc.Subtask:
		return r.runPipeline(ctx, shared)
	case rpc.Settle:
		return "", r.settle(ctx, shared)
	}
	return "", fmt.Errorf("tasks with role %q are unknown to this version: upgrade this node", r.spec.Role)
}

// runPipeline runs the coordinator or a subtask.
func (r *runningTask) runPipeline(ctx context.Context, shared *sharedPlan) (kind record.BarrierKind, err error) {
	env := r.w.environment()
	if shared, err = r.readCutover(ctx, shared); err != nil {
		return "", err
	}
	r.streaming.Store(shared.plan.Env.Streaming)
	r.moveWaits.Store(shared.plan.Pipelines[r.spec.Pipeline-1].MoveWaits())
	if r.spec.Role == rpc.Coordinator {
		kind, err = r.runCoordinator(ctx, shared)
	} else {
		err = r.runSubtask(ctx, shared)
	}
	return kind, env.StopFailedTable(ctx, shared.plan, r.identity(shared), err)
}

func (r *runningTask) setState(s rpc.TaskState) {
	r.mu.Lock()
	r.state = s
	r.mu.Unlock()
	r.w.reportSoon()
	if s == rpc.Running {
		r.pausable.Store(r.spec.Role == rpc.Coordinator || r.spec.Role == rpc.Subtask)
		r.w.cfg.Event(r.spec, true)
	}
}

// stop asks the task to stop, unless it has ended or was asked before. It does not wait.
func (r *runningTask) stop(reason string) {
	select {
	case <-r.ended:
		return
	default:
	}
	if !r.stopReason.CompareAndSwap(nil, &reason) {
		return
	}
	r.log.Info("stopping task", "task", r.spec.Title(), "reason", reason)
	r.cancel(errStopped)
	time.AfterFunc(slowStop, func() {
		if !r.Ended() {
			r.log.Warn("task did not stop in time; it will be abandoned, and its attempt is fenced off",
				"task", r.spec.Title(), "activity", r.report().Activity)
		}
	})
}

// beginPause keeps the task from further calls of its connectors. A task that starts, prepares or settles is stopped.
func (r *runningTask) beginPause() {
	r.gate.Pause()
	if !r.pausable.Load() {
		r.stop("the lease expired")
	}
}

// stopUnlessPaused stops the task if it is still in the middle of something after beginPause.
func (r *runningTask) stopUnlessPaused() {
	if busyWith := r.gate.Pause(); busyWith != "" {
		r.stop("the lease expired during " + busyWith)
	}
}

// follow carries out what the task's present assignment asks for.
func (r *runningTask) follow(spec rpc.TaskSpec) {
	r.requests.set(spec.Requests)
	switch {
	case spec.Savepoint:
		r.askCoordinator((*task.PipelineCoordinator).Savepoint)
	case spec.Move:
		r.askCoordinator((*task.PipelineCoordinator).Move)
	case spec.Rebalance != 0:
		number := spec.Rebalance
		r.askCoordinator(func(c *task.PipelineCoordinator) { c.Rebalance(number) })
	}
}

// askCoordinator passes a request to the coordinator, now or once it runs. Repeated requests have no effect.
func (r *runningTask) askCoordinator(request func(*task.PipelineCoordinator)) {
	r.mu.Lock()
	coordinator := r.coordinator
	r.request = request
	r.mu.Unlock()
	if coordinator != nil {
		request(coordinator)
	}
}

// Ended reports whether the task is over.
func (r *runningTask) Ended() bool { return r.currentState().Ended() }

func (r *runningTask) currentState() rpc.TaskState {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.state
}

func (r *runningTask) setWaitingFor(what string) {
	r.mu.Lock()
	r.waitingFor = what
	r.mu.Unlock()
}
