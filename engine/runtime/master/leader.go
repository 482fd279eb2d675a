package master

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"seikan/db/state"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/foundation/outage"
	"seikan/engine/plan"
	"seikan/storage"
)

// Cluster is the master of a cluster. Its control loop runs while its node is the Raft leader.
type Cluster struct {
	Jobs  *state.Jobs   // writes go through this node's own store only
	Blobs storage.Store // the checkpoint storage
	// Plan builds a job's plan from its row.
	Plan func(ctx context.Context, job state.Job, log *slog.Logger) (*plan.Plan, error)
	// Missing names what a job needs and this node lacks, such as the cluster key, or returns "". It may be nil.
	Missing func(jobID string) string
	// FindMissing prepares the answers of Missing, after the epoch is taken and before the first decision. It may be nil.
	FindMissing func(context.Context) error
	// Outlasts reports whether a job outlasts outages: it is retried until an error is permanent, instead of
	// job.retry.times times. It may be nil.
	Outlasts func(ctx context.Context, jobID string) (bool, error)
	// MayRebalance reports whether running pipelines may be moved to balance the nodes. If it is nil, none is.
	MayRebalance func() bool

	// Leadership returns a check that a quorum still follows this node in its present term as Raft leader. After that term, the
	// check fails with db.ErrNotLeader.
	Leadership func() (confirm func(context.Context) error)
	// Alone reports whether this is the cluster's only node, which needs no lease. It may be nil.
	Alone func() bool

	// Hosts reaches the other nodes. If it is nil, all jobs are planned on the master, and no routes are probed.
	Hosts Hosts

	Node  string // this node's ID
	Lease time.Duration
	Wait  bool // job-schedule-strategy WAIT
	// LogStatsEvery is how often the numbers of jobs and tasks are logged, 0 for never.
	LogStatsEvery time.Duration
	Log           *slog.Logger

	mu         sync.Mutex
	leadership *leadership
}

// leadership is the state of one term as master. All of it is rebuilt from rows and reports by the next master.
type leadership struct {
	*term
	workers      *workers        // their sessions, reports and desired tasks
	planner      *planner        // makes plans beside the control loop
	counters     *jobCounters    // as reported by tasks
	balancer     *balancer       // remembers the moves of pipelines
	reach        *prober         // finds the nodes that cannot reach a server
	cache        *stateCache     // decoded rows
	agenda       *agenda         // the jobs that need a decision
	inDoubt      inDoubt         // placements whose write got no answer
	lastSnapshot Snapshot        // of the newest step
	waiting      map[string]Wait // why each waiting job waits
	waitingLog   waitingLog      // used by the control loop only
	progressed   atomic.Int64    // nanoseconds since began, when the control loop last made progress
	jobEnded     chan struct{}   // a job has ended, so its checkpoints can be deleted
}

// ErrNotMaster indicates that this node is not, or no longer, the master.
var ErrNotMaster = errors.New("this node is not the master")

// Run takes the next epoch and runs the control loop until ctx ends. The caller ends ctx when the node is no
// longer the Raft leader; before that, a deposed master notices by its refused writes.
func (c *Cluster) Run(ctx context.Context) error {
	confirm := c.Leadership()
	failpoint.Point("epoch.before")
	epoch, err := c.Jobs.TakeEpoch(ctx, c.Node)
	failpoint.Point("epoch.after")
	if err != nil {
		return fmt.Errorf("take over as master: %w", err)
	}
	l := newLeadership(c, c.Jobs.InEpoch(epoch), epoch)
	c.mu.Lock()
	c.leadership = l
	c.mu.Unlock()
	c.Log.Info("this node is the master", "epoch", epoch)
	defer func() {
		c.mu.Lock()
		c.leadership = nil
		c.mu.Unlock()
		close(l.ended)
	}()
	group, inner := errgroup.WithContext(ctx)
	group.Go(func() error { return l.loop(inner) })
	group.Go(func() error { return l.grantLeases(inner, confirm) })
	group.Go(func() error { return l.keepTime(inner) })
	group.Go(func() error { return l.sweep(inner) })
	group.Go(func() error { return l.counters.countFinals(inner) })
	group.Go(func() error { return l.logStats(inner) })
	group.Go(func() error { return l.watchDepartures(inner) })
	group.Go(func() error { return l.reach.watch(inner) })
	return group.Wait()
}

// The time between two steps, unless the loop is woken.
const (
	pollInterval     = 250 * time.Millisecond // while few jobs start, wait or stop
	busyPollInterval = 2 * time.Second        // the limit while many do
	idlePollInterval = time.Second            // without jobs; submitting one wakes the master
)

// loop repeats step, at once while there is something to do, until ctx ends or another node is the master.
func (l *leadership) loop(ctx context.Context) error {
	if find := l.cluster.FindMissing; find != nil {
		if err := find(ctx); err != nil {
			return fmt.Errorf("find the jobs that this node cannot run: %w", err)
		}
	}
	failing := outage.Log{To: l.cluster.Log, Tolerate: 1, What: "reconcile failed; retrying"}
	for {
		l.markProgress()
		acted, err := l.step(ctx)
		if !errors.Is(err, state.ErrDeposed) {
			failing.Note(ctx, err)
		}
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case errors.Is(err, state.ErrDeposed):
			return err
		case err == nil && acted:
			continue
		}

		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-l.wake:
		case <-time.After(stepEvery(len(l.cache.known), len(l.agenda.due), err)):
		}
	}
}

// stepEvery keeps the loop's share of a core about the same as more of the jobs are due.
func stepEvery(jobs, due int, lastStep error) time.Duration {
	if jobs == 0 && lastStep == nil {
		return idlePollInterval
	}
	return min(max(pollInterval, time.Duration(due)*time.Millisecond), busyPollInterval)
}

// step reads the rows that have changed, decides for the jobs that are due, and carries out the actions.
func (l *leadership) step(ctx context.Context) (acted bool, err error) {
	if err := l.readChanges(ctx); err != nil {
		return false, err
	}
	l.markProgress()
	balance, err := l.balancer.current(ctx)
	if err != nil {
		return false, err
	}
	limits, err := l.runLimits(ctx)
	if err != nil {
		return false, err
	}
	return l.act(ctx, l.decide(balance, limits))
}

// decide takes a snapshot, publishes the desired tasks and returns the actions. It waits for neither the disk nor the network.
func (l *leadership) decide(balance *Balance, runLimits map[string]int) []Action {
	alone := l.cluster.Alone != nil && l.cluster.Alone()
	l.workers.deciding.Lock()
	defer l.workers.deciding.Unlock()
	s := l.snapshot(balance, alone)
	s.RunLimits = runLimits
	actions := Decide(s)
	l.balancer.balance.note(actions, s.Now)
	l.noteLosses(actions)
	l.reach.noteFailures(s, actions)
	l.workers.publish(l.agenda.due, DesiredTasks(s), Paths(s))
	l.agenda.close(s, actions)
	return actions
}

func (l *leadership) markProgress() { l.progressed.Store(int64(l.now())) }

// SinceLastStep returns how long ago the control loop last made progress; false if this node is not the master.
// It blocks while a lock that the loop needs is held.
func (c *Cluster) SinceLastStep() (ago time.Duration, leading bool) {
	l := c.current()
	if l == nil {
		return 0, false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.now() - time.Duration(l.progressed.Load()), true
}

// current returns this node's leadership, or nil if the node is not the master.
func (c *Cluster) current() *leadership {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.leadership
}

// Wake makes the control loop run soon.
func (c *Cluster) Wake() {
	if l := c.current(); l != nil {
		l.wakeUp()
	}
}

// Waiting returns the reason why each waiting job waits, by job ID. On other nodes the error is ErrNotMaster.
func (c *Cluster) Waiting() (map[string]Wait, error) {
	l := c.current()
	if l == nil {
		return nil, ErrNotMaster
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.waiting), nil
}

// term is what all parts of a leadership share.
type term struct {
	cluster    *Cluster
	jobs       *state.Jobs // writes are fenced by epoch
	epoch      int64
	began      time.Time
	clock      attentiveClock
	leases     *leases
	wake       chan struct{}
	ended      chan struct{} // closed when the leadership has ended
	departures departures
	mu         sync.Mutex // guards the state of all parts
}

func newLeadership(c *Cluster, jobs *state.Jobs, epoch int64) *leadership {
	t := &term{
		cluster:    c,
		jobs:       jobs,
		epoch:      epoch,
		began:      time.Now(),
		leases:     newLeases(),
		wake:       make(chan struct{}, 1),
		ended:      make(chan struct{}),
		departures: departures{absent: map[string]time.Duration{}},
	}
	counters := newJobCounters(t)
	workers := newWorkers(t, counters)
	reach := newProber(t)
	return &leadership{
		term:       t,
		workers:    workers,
		reach:      reach,
		planner:    newPlanner(t, workers, reach),
		counters:   counters,
		balancer:   newBalancer(t),
		cache:      newStateCache(jobs),
		agenda:     newAgenda(),
		inDoubt:    inDoubt{},
		waiting:    map[string]Wait{},
		waitingLog: waitingLog{},
		jobEnded:   make(chan struct{}, 1),
	}
}

// wakeUp makes the control loop run soon.
func (t *term) wakeUp() { signal(t.wake) }

// signal wakes the receiver of a channel with capacity 1. It never blocks: signals that are not yet received merge.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
