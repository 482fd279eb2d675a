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
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/secret"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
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
	idleness  idleness // guarded by Worker.mu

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
	go r.runToEnd(pause.With(ctx, r.gate), shared)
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

func (r *runningTask) report() rpc.TaskReport {
	r.mu.Lock()
	defer r.mu.Unlock()
	out := rpc.TaskReport{
		TaskKey:  r.spec.TaskKey,
		Slots:    r.spec.Slots,
		Assigned: r.assigned,
		RunNo:    r.spec.RunNo,
		State:    r.state,
		Kind:     r.kind,
		Activity: r.waitingFor,
		Counters: r.restoredCounters,
	}
	if r.err != nil {
		out.Error = secret.Conceal(r.err.Error()) // the master may not have read the same secrets
		out.Permanent = retry.IsPermanent(r.err)
		out.Link = errors.Is(r.err, errLink)
		out.TableStopped = startsAgain(r.err)
		out.Failure = r.failure
		out.Replan = out.TableStopped || errors.Is(r.err, errOtherTables)
	}
	if reason := r.stopReason.Load(); reason != nil && r.state == rpc.Stopped {
		out.StopReason = *reason
	}
	if r.kind == record.Checkpoint && r.coordinator != nil {
		out.Replan = r.coordinator.Splits().Outdated()
	}
	if r.coordinator != nil {
		out.Movable = r.state == rpc.Running && r.coordinator.Movable()
		out.Rebalance, out.Abandoned = r.coordinator.LastRebalance()
		out.CurrentCheckpoint = r.coordinator.CurrentCheckpoint()
	}
	if r.subtask != nil {
		out.Activity = r.subtask.Activity()
		r.count()
		out.Counters = r.counted
	}
	return out
}

// load is what the vertices of a subtask have done, nil for other tasks.
func (r *runningTask) load() []rpc.Load {
	r.mu.Lock()
	subtask := r.subtask
	r.mu.Unlock()
	if subtask == nil {
		return nil
	}
	return subtask.Load()
}

func (r *runningTask) progress() *rpc.Progress {
	r.mu.Lock()
	subtask := r.subtask
	coordinator := r.coordinator
	r.mu.Unlock()
	switch {
	case subtask != nil:
		return subtask.TableProgress()
	case coordinator != nil:
		return coordinator.TableProgress()
	}
	return nil
}

// identity returns the description of the task that is passed to plugins.
func (r *runningTask) identity(shared *sharedPlan) plugin.Task {
	t := plugin.Task{
		JobID:     r.spec.JobID,
		RunID:     r.spec.RunID,
		Pipeline:  r.spec.Pipeline,
		Attempt:   r.spec.Attempt,
		Subtask:   r.spec.Subtask,
		Completes: r.spec.Completes,
		Cutover:   r.cutover.Pending(),
		Notes:     r.w.cfg.Jobs.Notes(r.spec.JobID),
		Log:       r.log,
		Now:       now,

		Differences: shared.plan.LateDifferences,
	}
	if r.spec.Pipeline > 0 {
		t.Parallelism = shared.plan.Pipelines[r.spec.Pipeline-1].Parallelism
	}
	return t
}

// prepare runs the job's save modes.
func (r *runningTask) prepare(ctx context.Context, shared *sharedPlan) error {
	r.setState(rpc.Running)
	allowed := r.w.leaseCheck(ctx)
	err := r.w.environment().SaveModes(ctx, shared.plan, r.identity(shared), allowed)
	if err != nil && allowed() == nil {
		r.endUnstarted(ctx, shared, retry.IsPermanent(err))
	}
	return err
}

// endUnstarted follows an error of the save modes, because the master settles only the pipelines that have started. It
// stores their reports, and removes their staging tables if the job fails for good.
func (r *runningTask) endUnstarted(ctx context.Context, shared *sharedPlan, final bool) {
	env := r.w.environment()
	for _, p := range shared.plan.Pipelines {
		identity := r.identity(shared)
		identity.Pipeline = p.ID
		identity.Parallelism = p.Parallelism
		cfg, err := env.Coordinator(ctx, shared.plan, identity, 0, true)
		if err != nil { // the error of the save modes matters more
			return
		}
		env.ReportUnstarted(ctx, cfg)
		if final {
			env.Abandon(ctx, cfg)
		}
	}
}

// leaseCheck returns a function that fails once the node has lost its lease.
func (w *Worker) leaseCheck(ctx context.Context) func() error {
	return func() error {
		if w.lease.check() != Confirmed {
			return errors.New("the lease expired")
		}
		return ctx.Err()
	}
}

// environment is what this node provides for the pipeline.
func (w *Worker) environment() task.Environment {
	return task.Environment{
		Jobs:     w.cfg.Jobs,
		Blobs:    w.cfg.Blobs,
		Owner:    w.cfg.Owner(),
		Interval: w.cfg.Interval,
		Timeout:  w.cfg.Timeout,
		Retained: w.cfg.Retained,
		Verify:   w.cfg.Verify,
	}
}

// coordinatorConfig is what the pipeline's coordinator starts from.
func (r *runningTask) coordinatorConfig(ctx context.Context, shared *sharedPlan, restore bool) (task.CoordinatorConfig, error) {
	limit := 0
	if r.spec.StateBlobs {
		limit = checkpoint.StateBlobLimit
	}
	cfg, err := r.w.environment().Coordinator(ctx, shared.plan, r.identity(shared), limit, restore)
	if cfg.Manifest != nil {
		r.mu.Lock()
		r.restoredCounters = cfg.Manifest.Counters
		r.mu.Unlock()
	}
	return cfg, err
}

// stateBlobs stores and reads a subtask's large state. Its coordinator sets the limit.
func (r *runningTask) stateBlobs(shared *sharedPlan, limit int) checkpoint.StateBlobs {
	return checkpoint.StateBlobs{
		Blobs:    r.w.cfg.Blobs,
		JobID:    r.spec.JobID,
		Pipeline: r.spec.Pipeline,
		Attempt:  r.spec.Attempt,
		Limit:    limit,
		Sealer:   shared.plan.Sealer,
		Timeout:  r.w.environment().CheckpointTimeout(shared.plan),
	}
}

// runCoordinator commits what the restored checkpoint holds, lets the subtasks connect, and then runs the pipeline's
// checkpoints to its end.
func (r *runningTask) runCoordinator(ctx context.Context, shared *sharedPlan) (kind record.BarrierKind, err error) {
	cfg, err := r.coordinatorConfig(ctx, shared, r.spec.Restore)
	if err != nil {
		return "", err
	}
	tables := cfg.Pipeline.FoundTables()
	if tables != nil {
		err := task.SaveModesOf(ctx, r.w.cfg.Jobs, shared.plan, cfg.Pipeline, r.identity(shared), r.w.leaseCheck(ctx))
		if err != nil {
			return "", err
		}
	}
	env := r.environment()
	if err := cfg.Revision.Apply(ctx); err != nil {
		return "", err
	}
	watching, stop := context.WithCancel(ctx)
	defer stop()
	cfg.Task.OutOfSync = env.OutOfSync(shared.plan, cfg.Task)
	if cfg.Task.Requests, err = env.WatchRequests(watching, shared.plan, cfg.Task); err != nil {
		return "", err
	}
	env.AddCutover(&cfg, r.cutover)
	coordinator := task.NewPipelineCoordinator(cfg)
	defer func() { err = errors.Join(err, coordinator.Close()) }()
	if err := coordinator.Prepare(ctx); err != nil {
		return "", err
	}
	r.mu.Lock()
	r.coordinator = coordinator
	r.tables = tables
	request := r.request
	close(r.prepareDone) // Link may serve subtasks now
	r.mu.Unlock()
	if request != nil {
		request(coordinator)
	}
	r.setState(rpc.Running)
	return r.runUntilCutover(ctx, shared, coordinator)
}

// settle commits the uncommitted work of the newest checkpoint and clears what is staged beyond it.
func (r *runningTask) settle(ctx context.Context, shared *sharedPlan) error {
	cfg, err := r.coordinatorConfig(ctx, shared, true)
	if err != nil {
		return err
	}
	r.setState(rpc.Running)
	r.w.environment().ReportUnstarted(ctx, cfg)
	coordinator := task.NewPipelineCoordinator(cfg)
	settleErr := coordinator.Settle(ctx)
	if err := errors.Join(settleErr, coordinator.Close()); err != nil {
		return err
	}
	if r.spec.Canceled {
		r.w.environment().Release(ctx, cfg)
	} else {
		r.w.environment().Abandon(ctx, cfg)
	}
	return nil
}
