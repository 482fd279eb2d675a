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
	"seikan/engine/runtime/cutover"
	"seikan/engine/runtime/rpc"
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
	Verify cutover.Verifier
	// Dial connects to a node's RPC port.
	Dial func(addr string) (grpc.ClientConnInterface, error)
	// DialLease is Dial for a connection that carries only the renewals of the lease.
	DialLease func(addr string) (grpc.ClientConnInterface, error)
	// Alone is Rules.Alone.
	Alone func() bool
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
	// CPU may be zero, and the node then reports no use of its processors.
	CPU CPU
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
	lease      *lease

	mu            sync.Mutex
	tasks         map[rpc.TaskKey]*runningTask // including ended ones that the master still names
	tasksStarted  chan struct{}                // closed and replaced when tasks have been started
	plans         map[planKey]*sharedPlan
	volumes       volumes
	cpu           cpuMeter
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
		cpu:          cpuMeter{cpu: cfg.CPU},
		tasks:        map[rpc.TaskKey]*runningTask{},
		plans:        map[planKey]*sharedPlan{},
		now:          leaseClock,
		wake:         make(chan struct{}, 1),
		checkLease:   make(chan struct{}, 1),
		tasksStarted: make(chan struct{}),
		began:        time.Now(),
	}
	w.lease = &lease{now: func() time.Time { return w.now() }, log: cfg.Log, rules: Rules{Alone: cfg.Alone}, tasks: map[*runningTask]bool{}}
	if cfg.Jobs != nil {
		w.cfg.Jobs = cfg.Jobs.Batched(w.batchWindow)
	}
	return w
}

// batchWindow returns how long a checkpoint waits for others to share its write. It is 0 on a node with few tasks.
func (w *Worker) batchWindow() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	return min(time.Duration(len(w.tasks)/20)*8*time.Millisecond, 100*time.Millisecond)
}

// SinceLastStep returns how long ago the lease and the tasks were last checked. It blocks while the tasks are locked.
func (w *Worker) SinceLastStep() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	return time.Since(w.began) - time.Duration(w.lastCheck.Load())
}

// Renewed returns how often the lease was renewed.
func (w *Worker) Renewed() int64 {
	w.lease.mu.Lock()
	defer w.lease.mu.Unlock()
	return w.lease.renewals
}

// reportSoon makes the session send a report soon.
func (w *Worker) reportSoon() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// Run keeps a lease and a session with the current master until ctx ends, then stops all tasks.
func (w *Worker) Run(ctx context.Context) error {
	watching, stop := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() { w.watchLease(watching) })
	go w.clearStaged(watching) // not waited for: a plugin may hang in it, and tasks must be stopped in time
	wg.Go(func() { w.followMaster(ctx, "no lease from a master", w.renewLease) })
	w.followMaster(ctx, "no session with a master", w.runSession)
	stop()
	wg.Wait()
	w.stopAll("the node is stopping")
	return w.awaitTasks(context.WithoutCancel(ctx), 30*time.Second)
}

// apply carries out an answer of the master as far as the rules allow.
func (w *Worker) apply(desired *rpc.DesiredTasks, s *session) {
	w.mu.Lock()
	defer w.mu.Unlock()
	s.answered = true
	s.assigned.Apply(desired)
	w.reportAnswered(s, desired.Seq)
	if !w.lease.accept(desired, s.take(desired.Seq)) {
		return
	}
	if desired.Deny != "" {
		w.cfg.Log.Error("the master rejected this node", "reason", desired.Deny)
		return
	}
	w.askVolumes(desired.Paths)
	w.reconcile(s)
	if desired.Partial && len(desired.Tasks)+len(desired.Gone) > 0 {
		w.reportSoon() // the master waits until the change is applied
	}
}

// reconcile stops the tasks that are not assigned and, if the lease allows it, resumes and starts the others; w.mu is held.
func (w *Worker) reconcile(s *session) {
	start, stop, forget := Reconcile(w.tasks, s.assigned)
	for _, key := range stop {
		w.tasks[key].stop("no longer assigned to this node")
	}
	if mayRun := w.lease.resume(); mayRun && !w.draining && len(start) > 0 {
		w.startAll(start)
	}
	for key, spec := range s.assigned {
		if r := w.tasks[key]; r != nil {
			r.follow(spec)
		}
	}
	for _, key := range forget {
		delete(w.tasks, key)
		w.forgetPlan(key)
		w.reportSoon()
	}
}

// startAll starts tasks; w.mu is held.
func (w *Worker) startAll(specs []rpc.TaskSpec) {
	for _, spec := range specs {
		w.tasks[spec.TaskKey] = w.start(spec)
	}
	select { // watchLease sleeps long while there are no tasks
	case w.checkLease <- struct{}{}:
	default:
	}
	close(w.tasksStarted)
	w.tasksStarted = make(chan struct{})
	w.reportSoon()
}

// stopAll stops every task. Stopped tasks are remembered, so that they are not started again while the master
// still names them.
func (w *Worker) stopAll(reason string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, r := range w.tasks {
		r.stop(reason)
	}
}

// Tasks returns the reports of the tasks on this node, with their load.
func (w *Worker) Tasks() []rpc.TaskReport {
	w.mu.Lock()
	defer w.mu.Unlock()
	reports := make([]rpc.TaskReport, 0, len(w.tasks))
	for _, key := range slices.SortedFunc(maps.Keys(w.tasks), compareKeys) {
		reports = append(reports, w.tasks[key].sample(true))
	}
	return reports
}
