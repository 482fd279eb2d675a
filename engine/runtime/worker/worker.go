package worker

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"

	"seikan/db/state"
	"seikan/engine/plan"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/crash"
	"seikan/engine/runtime/rpc"
	"seikan/engine/runtime/task"
	"seikan/storage"
)

// Config is what a worker needs of its node.
type Config struct {
	// Info returns the present state of the node, for each report.
	Info func() rpc.NodeInfo
	Jobs *state.Jobs // forwards writes to the leader; checkpoint rows are fenced by attempts
	// Blobs is the checkpoint storage.
	Blobs storage.Store
	// Owner is the cluster that the node belongs to.
	Owner func() *checkpoint.Owner
	// Plan builds a job's plan from its row, on this node.
	Plan func(ctx context.Context, job state.Job, log *slog.Logger) (*plan.Plan, error)
	// Verify is task.Environment.Verify.
	Verify task.Verifier
	// Dial connects to a node's RPC port.
	Dial func(addr string) (grpc.ClientConnInterface, error)
	// Master returns the master's RPC address, "" if there is none.
	Master func() string
	// MasterChanges returns a channel that holds a value whenever Master may have changed since the last
	// receive, and a function that closes the subscription.
	MasterChanges func() (changes <-chan struct{}, cancel func())
	// Explain adds to a task's error what this host knows about it; nil adds nothing.
	Explain func(error) error
	// Volume names the volume that holds a path (see rpc.DesiredTasks). It may hang on a broken mount. If it is nil,
	// volumes are unknown.
	Volume func(path string) string
	// Event is called when a task has started to work, and when it has ended after that. It must not block; may
	// be nil.
	Event func(task rpc.TaskSpec, begun bool)
	// Ended is called with the last report of each task, with its load. It must not block; may be nil.
	Ended func(rpc.TaskReport)
	// Crashes learns which goroutines belong to which job; may be nil.
	Crashes *crash.Recorder
	// JobLog returns the log of one job.
	JobLog            func(jobID string) *slog.Logger
	Log               *slog.Logger
	Interval, Timeout time.Duration // of checkpoints, for jobs that do not set them
	Retained          int
}

// Worker runs the tasks of one node. Use New and Run.
type Worker struct {
	cfg        Config
	now        func() time.Time // the clock of leases
	began      time.Time
	wake       chan struct{} // makes the session send a report
	checkLease chan struct{} // wakes watchLease
	lastCheck  atomic.Int64  // nanoseconds since began, when the lease was last checked
	renewed    atomic.Int64  // how often the lease was renewed

	mu            sync.Mutex
	tasks         map[rpc.TaskKey]*runningTask // including ended ones that the master still names
	tasksStarted  chan struct{}                // closed and replaced when tasks have been started
	plans         map[planKey]*sharedPlan
	rules         Rules
	volumes       volumes
	reportWaiters []*reportWaiter
	draining      bool
	resumed       chan struct{} // closed by Resume
	idle          reportWaiter  // for the first report while draining in which all tasks have ended
}

// New makes a worker.
func New(cfg Config) *Worker {
	if cfg.Explain == nil {
		cfg.Explain = func(err error) error { return err }
	}
	if cfg.Volume == nil {
		cfg.Volume = func(string) string { return "" }
	}
	if cfg.Owner == nil {
		cfg.Owner = func() *checkpoint.Owner { return nil }
	}
	if cfg.Event == nil {
		cfg.Event = func(rpc.TaskSpec, bool) {}
	}
	if cfg.Ended == nil {
		cfg.Ended = func(rpc.TaskReport) {}
	}
	w := &Worker{
		cfg:          cfg,
		tasks:        map[rpc.TaskKey]*runningTask{},
		plans:        map[planKey]*sharedPlan{},
		now:          leaseClock,
		wake:         make(chan struct{}, 1),
		checkLease:   make(chan struct{}, 1),
		tasksStarted: make(chan struct{}),
		began:        time.Now(),
	}
	if cfg.Jobs != nil {
		// The checkpoints of a node with many tasks share their writes.
		w.cfg.Jobs = cfg.Jobs.Batched(func() time.Duration { return min(w.linger()/4, 100*time.Millisecond) })
	}
	return w
}

// linger returns how long changes are collected before they are reported. See rpc.Linger.
func (w *Worker) linger() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	return rpc.Linger(len(w.tasks))
}

// SinceLastStep returns how long ago the lease and the tasks were last checked.
func (w *Worker) SinceLastStep() time.Duration {
	return time.Since(w.began) - time.Duration(w.lastCheck.Load())
}

// Renewed returns how often the lease was renewed.
func (w *Worker) Renewed() int64 { return w.renewed.Load() }

// reportSoon makes the session send a report soon.
func (w *Worker) reportSoon() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// Run keeps a session with the current master until ctx ends, then stops all tasks.
func (w *Worker) Run(ctx context.Context) error {
	watching, stop := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() { w.watchLease(watching) })
	go w.clearStaged(watching) // not waited for: a plugin may hang in it, and tasks must be stopped in time
	for ctx.Err() == nil {
		if err := w.session(ctx); err != nil && ctx.Err() == nil {
			w.cfg.Log.Debug("no session with a master", "error", err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(sessionRetry):
		}
	}
	stop()
	wg.Wait()
	w.stopAll("the node is stopping")
	return w.awaitTasks(context.WithoutCancel(ctx), 30*time.Second)
}

const (
	sessionRetry = 100 * time.Millisecond
	renewEvery   = time.Second
	firstRenewal = 50 * time.Millisecond
)

// apply carries out an answer of the master as far as the rules allow.
func (w *Worker) apply(desired *rpc.DesiredTasks, sent *sendTimes) {
	sentAt := sent.take(desired.Seq)
	w.mu.Lock()
	defer w.mu.Unlock()
	if desired.Epoch > w.rules.Epoch() {
		w.reportSoon() // a new master counts on a worker only once it has shown the new epoch
	}
	oldExpiry := w.rules.Expires()
	accepted, lapsed, mayStart := w.rules.Accept(desired, sentAt, w.now())
	if w.rules.Expires().After(oldExpiry) {
		w.renewed.Add(1)
	}
	w.reportAnswered(sent, desired.Seq)
	if w.draining && w.idle.answeredBy(sent, desired.Seq) {
		w.idle.session = nil
		close(w.idle.heard)
	}
	if lapsed {
		w.stopTasks("the lease expired")
	}
	if !accepted {
		return
	}
	if desired.Deny != "" {
		w.cfg.Log.Error("the master rejected this node", "reason", desired.Deny)
		return
	}
	w.askVolumes(desired.Paths)
	w.reconcile(desired.Tasks, mayStart)
}

// reconcile starts missing tasks, if allowed, and stops those that are not desired; w.mu is held.
func (w *Worker) reconcile(specs []rpc.TaskSpec, mayStart bool) {
	start, stop, forget := Reconcile(w.tasks, specs)
	if mayStart && !w.draining && len(start) > 0 {
		for _, s := range start {
			w.tasks[s.TaskKey] = w.start(s)
		}
		select { // watchLease sleeps long while there are no tasks
		case w.checkLease <- struct{}{}:
		default:
		}
		close(w.tasksStarted)
		w.tasksStarted = make(chan struct{})
	}
	for _, s := range specs {
		switch r := w.tasks[s.TaskKey]; {
		case r == nil:
		case s.Savepoint:
			r.askCoordinator((*task.PipelineCoordinator).Savepoint)
		case s.Move:
			r.askCoordinator((*task.PipelineCoordinator).Move)
		case s.Rebalance != 0:
			r.askCoordinator(func(c *task.PipelineCoordinator) { c.Rebalance(s.Rebalance) })
		}
	}
	for _, key := range stop {
		w.tasks[key].stop("no longer assigned to this node")
	}
	for _, key := range forget {
		delete(w.tasks, key)
		w.forgetPlan(key)
	}
	if len(start)+len(stop)+len(forget) > 0 {
		w.reportSoon() // the master waits until it is applied
	}
}

// stopAll stops every task. Stopped tasks are remembered, so that they are not started again while the master
// still names them.
func (w *Worker) stopAll(reason string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.stopTasks(reason)
}

// stopTasks is stopAll for a caller that holds w.mu.
func (w *Worker) stopTasks(reason string) {
	for _, r := range w.tasks {
		r.stop(reason)
	}
}

// report returns the present state of the node and its tasks, without their load.
func (w *Worker) report() *rpc.Report {
	w.mu.Lock()
	defer w.mu.Unlock()
	r := &rpc.Report{Node: w.cfg.Info(), Epoch: w.rules.Epoch(), ObservedGeneration: w.rules.ObservedGeneration()}
	r.Node.Draining = r.Node.Draining || w.draining
	w.refreshVolumes()
	r.Node.Volumes = true
	r.Volumes = maps.Clone(w.volumes.names)
	for _, t := range w.tasks {
		r.Tasks = append(r.Tasks, t.report())
	}
	slices.SortFunc(r.Tasks, func(a, b rpc.TaskReport) int { return compareKeys(a.TaskKey, b.TaskKey) })
	return r
}

// Tasks returns the reports of the tasks on this node.
func (w *Worker) Tasks() []rpc.TaskReport {
	r := w.report()
	w.addLoad(r)
	return r.Tasks
}
