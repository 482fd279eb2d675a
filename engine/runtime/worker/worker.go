// Package worker runs tasks on a node. It reports to the master, which answers with the tasks that should run
// here; the worker starts missing ones, stops others (reconcile.go), and stops everything when its lease
// expires (lease.go). Start reading at Worker.Run.
package worker

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"

	"seikan/db/state"
	"seikan/engine/foundation/clock"
	"seikan/engine/plan"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/crash"
	"seikan/engine/runtime/rpc"
	"seikan/engine/runtime/task"
	"seikan/storage"
)

// Config is what a worker needs of its node.
type Config struct {
	Info func() rpc.NodeInfo
	Jobs *state.Jobs // forwards writes to the leader; checkpoint rows are fenced by attempts
	// Blobs is the checkpoint storage.
	Blobs storage.Store
	// Owner is the cluster that the node belongs to.
	Owner func() *checkpoint.Owner
	// Plan builds a job's plan from its row, on this node.
	Plan func(ctx context.Context, job state.Job, log *slog.Logger) (*plan.Plan, error)
	// Dial connects to a node's RPC port.
	Dial func(addr string) (grpc.ClientConnInterface, error)
	// Master returns the master's RPC address, "" if there is none.
	Master func() string
	// MasterChanges returns a channel that holds a value whenever Master may have changed since the last
	// receive, and a function that closes the subscription.
	MasterChanges func() (changes <-chan struct{}, cancel func())
	// Explain adds to a task's error what this host knows about it; nil adds nothing.
	Explain func(error) error
	// Volume names the volume that holds a path (see rpc.DesiredTasks). It may never return. nil: volumes are
	// unknown.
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
	cfg          Config
	mu           sync.Mutex
	tasks        map[rpc.TaskKey]*runningTask
	plans        map[planKey]*sharedPlan
	rules        Rules
	volumes      volumes
	now          func() time.Time // the clock of leases
	wake         chan struct{}
	checkLease   chan struct{} // wakes watchLease
	tasksStarted chan struct{} // closed when tasks have been started
	began        time.Time
	lastCheck    atomic.Int64 // nanoseconds since began, when the lease was last checked

	renewed       atomic.Int64
	reportWaiters []*reportWaiter

	draining bool
	resumed  chan struct{} // closed by Resume
	idle     struct {      // the first report while draining in which all tasks have ended
		in    *sendTimes
		seq   uint64
		heard chan struct{} // closed when the master has received it
	}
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
	w := &Worker{cfg: cfg, tasks: map[rpc.TaskKey]*runningTask{}, plans: map[planKey]*sharedPlan{}, now: leaseClock, wake: make(chan struct{}, 1), checkLease: make(chan struct{}, 1), tasksStarted: make(chan struct{}), began: time.Now()}
	if cfg.Jobs != nil {
		w.cfg.Jobs = cfg.Jobs.Batched(func() time.Duration { return min(w.linger()/4, 100*time.Millisecond) })
	}
	return w
}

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

// reportInterval is how often to report: every second, or four times per lease if leases are short.
func (w *Worker) reportInterval() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch l := w.rules.Lease(); {
	case l <= 0:
		return firstRenewal
	default:
		return min(renewEvery, l/4)
	}
}

// session reports to the current master and applies its answers until the stream breaks.
func (w *Worker) session(ctx context.Context) error {
	addr := w.cfg.Master()
	if addr == "" {
		return errors.New("no master is known")
	}
	conn, err := w.cfg.Dial(addr)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go w.cancelOnNewMaster(ctx, cancel, addr)
	stream, err := rpc.OpenSession(ctx, conn)
	if err != nil {
		return err
	}
	sent := &sendTimes{at: map[uint64]time.Time{}}
	failed := make(chan error, 1)
	go func() {
		for {
			order, err := stream.Recv()
			if err != nil {
				failed <- err
				return
			}
			w.apply(order, sent)
		}
	}()
	tick := time.NewTicker(firstRenewal)
	defer tick.Stop()
	for {
		every := w.reportInterval() // the first answer tells how long a lease is
		if err := stream.Send(w.nextReport(sent)); err != nil {
			return err
		}
		tick.Reset(every)
		_ = clock.Sleep(ctx, min(w.linger(), every)) // ctx is checked below
		select {
		case <-ctx.Done():
			return ctx.Err()
		case err := <-failed:
			return err
		case <-w.wake:
		case <-tick.C:
		}
	}
}

// cancelOnNewMaster ends a session when another node becomes master. The old master's host may not respond at all, and
// connecting to it would outlast the lease.
func (w *Worker) cancelOnNewMaster(ctx context.Context, cancel context.CancelFunc, addr string) {
	changes, over := w.cfg.MasterChanges()
	defer over()
	for {
		select {
		case <-ctx.Done():
			return
		case <-changes:
			if now := w.cfg.Master(); now != "" && now != addr {
				cancel()
				return
			}
		}
	}
}

// sendTimes remembers when each report was sent, because leases count from then.
type sendTimes struct {
	mu  sync.Mutex
	seq uint64
	at  map[uint64]time.Time
	// lastLoad is when a report had the load of the tasks. Only the session's sender uses it.
	lastLoad time.Time
}

func (s *sendTimes) next(now time.Time) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seq++
	s.at[s.seq] = now
	return s.seq
}

// take returns when a report was sent, zero if that is not known any more.
func (s *sendTimes) take(seq uint64) time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.at[seq]
	maps.DeleteFunc(s.at, func(n uint64, _ time.Time) bool { return n < seq })
	return t
}

// apply carries out an answer of the master as far as the rules allow.
func (w *Worker) apply(o *rpc.DesiredTasks, sent *sendTimes) {
	at := sent.take(o.Seq)
	w.mu.Lock()
	defer w.mu.Unlock()
	if o.Epoch > w.rules.Epoch() {
		w.reportSoon() // a new master counts on a worker only once it has shown the new epoch
	}
	until := w.rules.Expires()
	accepted, lapsed, start := w.rules.Accept(o, at, w.now())
	if w.rules.Expires().After(until) {
		w.renewed.Add(1)
	}
	w.reportAnswered(sent, o.Seq)
	if w.draining && w.idle.in == sent && o.Seq >= w.idle.seq {
		w.idle.in = nil
		close(w.idle.heard)
	}
	if lapsed {
		w.stopTasks("the lease expired")
	}
	switch {
	case !accepted:
	case o.Deny != "":
		w.cfg.Log.Error("the master rejected this node", "reason", o.Deny)
	default:
		w.askVolumes(o.Paths)
		w.reconcile(o.Tasks, start)
	}
}

// reconcile starts missing tasks, if allowed, and stops those that are not desired; w.mu is held.
func (w *Worker) reconcile(specs []rpc.TaskSpec, may bool) {
	start, stop, forget := Reconcile(w.tasks, specs)
	if may && !w.draining && len(start) > 0 {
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

func (w *Worker) stopTasks(reason string) { // w.mu is held
	for _, r := range w.tasks {
		r.stop(reason)
	}
}

func (w *Worker) report() *rpc.Report {
	w.mu.Lock()
	defer w.mu.Unlock()
	r := &rpc.Report{Node: w.cfg.Info(), Epoch: w.rules.Epoch(), ObservedGeneration: w.rules.ObservedGeneration()}
	r.Node.Draining = r.Node.Draining || w.draining
	w.refreshVolumes()
	r.Node.Volumes, r.Volumes = true, maps.Clone(w.volumes.names)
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
