package master

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"seikan/engine/foundation/clock"
	"seikan/engine/runtime/rpc"
)

// Session serves a worker. Each report renews its lease and is answered with the tasks that it should run.
// (rpc.Handler)
func (c *Cluster) Session(s rpc.Stream[rpc.DesiredTasks, rpc.Report]) error {
	l := c.current()
	if l == nil {
		return status.Error(codes.Unavailable, ErrNotMaster.Error())
	}
	first, err := s.Recv()
	if err != nil {
		return err
	}
	instance := NodeInstance{first.Node.ID, first.Node.Incarnation}
	n, session := l.workers.openSession(instance)
	for first.Epoch < l.epoch {
		if err := l.workers.sendWithoutLease(s, instance); err != nil {
			return err
		}
		if first, err = s.Recv(); err != nil {
			return err
		}
	}
	if first.Epoch > l.epoch {
		return status.Error(codes.Unavailable, ErrNotMaster.Error())
	}
	push, ok := l.workers.admit(n, session, first)
	if !ok {
		return status.Error(codes.FailedPrecondition, fmt.Sprintf("incarnation %s of node %s was replaced by a newer one", instance.Incarnation, instance.Node))
	}
	defer l.workers.closeSession(n, session)
	reports := make(chan error, 1)
	go func() {
		for {
			report, err := s.Recv()
			if err != nil {
				reports <- err
				return
			}
			if !l.workers.handleReport(report, session) {
				reports <- errors.New("replaced by a newer session of this node or a newer master")
				return
			}
		}
	}()
	for {
		select {
		case err := <-reports:
			return err
		case <-s.Context().Done():
			return s.Context().Err()
		case <-l.ended:
			return status.Error(codes.Unavailable, ErrNotMaster.Error())
		case <-push:
		}
		order, ready := l.workers.desiredTasksFor(first.Node.ID, n)
		if !ready {
			continue
		}
		if err := s.Send(order); err != nil {
			return err
		}
		_ = clock.Sleep(s.Context(), min(rpc.Linger(len(order.Tasks)), c.Lease/16)) // the next select sees the error
	}
}

// workers are the nodes that have connected to this master, and the tasks that they should run.
type workers struct {
	*term
	counters *jobCounters
	loads    *loads
	nodes    map[string]*node
	desired  desiredTasks
	admitted chan struct{} // a node was admitted and waits for its lease
	unsteady atomic.Bool   // a job may be waiting for a node to apply a generation
}

// desiredTasks are the tasks that each worker should run.
type desiredTasks struct {
	tasks      map[NodeInstance][]rpc.TaskSpec // nil before the first decision
	paths      []string                        // whose volumes workers should name
	generation uint64
	published  chan struct{} // closed when there are desired tasks
}

// node is a worker as its sessions show it.
type node struct {
	snapshot          NodeSnapshot
	sessions          uint64            // sessions so far
	session           uint64            // the present one
	seq               uint64            // of the newest report
	confirmed         uint64            // newest report received before leadership was last confirmed
	firstSession      map[string]uint64 // session in which each incarnation was first seen
	newestIncarnation uint64            // newest session whose incarnation knows this master; older incarnations are refused
	push              chan struct{}     // of the present session
	disconnected      bool              // the present session has ended
}

func newWorkers(t *term, counters *jobCounters) *workers {
	return &workers{term: t, counters: counters, loads: newLoads(time.Now), nodes: map[string]*node{}, desired: desiredTasks{published: make(chan struct{})}, admitted: make(chan struct{}, 1)}
}

// publish replaces the desired tasks and pushes them to the nodes for which they changed.
func (w *workers) publish(tasks map[NodeInstance][]rpc.TaskSpec, paths []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	first := w.desired.tasks == nil
	for id, n := range w.nodes {
		instance := NodeInstance{id, n.snapshot.Info.Incarnation}
		if n.push != nil && (first || !slices.Equal(w.desired.tasks[instance], tasks[instance]) || !slices.Equal(w.desired.paths, paths)) {
			select {
			case n.push <- struct{}{}:
			default:
			}
		}
	}
	w.desired.tasks, w.desired.paths = tasks, paths
	w.desired.generation++
	if first {
		close(w.desired.published)
	}
}

// openSession numbers a new session of a node.
func (w *workers) openSession(instance NodeInstance) (n *node, session uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	n = w.nodes[instance.Node]
	if n == nil {
		n = &node{firstSession: map[string]uint64{}}
		w.nodes[instance.Node] = n
	}
	n.sessions++
	if n.firstSession[instance.Incarnation] == 0 {
		n.firstSession[instance.Incarnation] = n.sessions
	}
	return n, n.sessions
}

// sendWithoutLease answers a worker that does not know this master yet. Its report may be a delayed message of
// a process that has ended, so it counts only once the worker has shown the new epoch.
func (w *workers) sendWithoutLease(s rpc.Stream[rpc.DesiredTasks, rpc.Report], instance NodeInstance) error {
	select {
	case <-w.desired.published:
	case <-w.ended:
		return status.Error(codes.Unavailable, ErrNotMaster.Error())
	case <-s.Context().Done():
		return s.Context().Err()
	}
	w.mu.Lock()
	o := &rpc.DesiredTasks{Epoch: w.epoch, Generation: w.desired.generation, Tasks: w.desired.tasks[instance]}
	w.mu.Unlock()
	return s.Send(o)
}

// admit makes this the node's session, in place of an earlier one; false when a later session or process has
// been admitted.
func (w *workers) admit(n *node, session uint64, report *rpc.Report) (push chan struct{}, ok bool) {
	w.mu.Lock()
	first := n.firstSession[report.Node.Incarnation]
	if session < n.session || first < n.newestIncarnation {
		w.mu.Unlock()
		return nil, false
	}
	n.newestIncarnation = max(n.newestIncarnation, first)
	n.session = session
	n.seq = 0
	n.confirmed = 0
	push = make(chan struct{}, 1)
	n.push, n.disconnected = push, false
	w.mu.Unlock()
	w.handleReport(report, session)
	w.wakeForNode()
	select {
	case w.admitted <- struct{}{}:
	default:
	}
	return push, true
}

// handleReport stores a report; false when the session is no longer the node's.
func (w *workers) handleReport(report *rpc.Report, session uint64) bool {
	w.mu.Lock()
	n := w.nodes[report.Node.ID]
	if n == nil || n.session != session || report.Epoch > w.epoch {
		w.mu.Unlock()
		return false
	}
	for _, t := range report.Tasks {
		if (t.Role == rpc.Coordinator || t.Role == rpc.Subtask) && t.State != rpc.Starting { // other tasks have no counters, or none yet
			w.counters.count(t)
		}
	}
	fact, changed := n.snapshot.next(report, w.now(), w.desired.generation)
	applied := fact.ObservedGeneration != n.snapshot.ObservedGeneration
	n.snapshot = fact
	n.seq = report.Seq
	w.mu.Unlock()
	for _, t := range report.Tasks {
		w.loads.report(report.Node.Addr, t)
	}
	if changed {
		w.wakeForNode()
	} else if applied && w.unsteady.Load() {
		w.wakeUp()
	}
	return true
}

// next returns the node's snapshot after a report, and whether anything but the time has changed. ordered is
// the newest generation of desired tasks.
func (n NodeSnapshot) next(report *rpc.Report, now time.Duration, ordered uint64) (out NodeSnapshot, changed bool) {
	out = NodeSnapshot{Info: report.Node, Heard: now, ObservedGeneration: report.ObservedGeneration, Volumes: report.Volumes, Tasks: make(map[rpc.TaskKey]rpc.TaskReport, len(report.Tasks))}
	changed = n.Info.Incarnation != out.Info.Incarnation || n.Info.Draining != out.Info.Draining || n.Info.Waits != out.Info.Waits || !maps.Equal(n.Info.Tags, out.Info.Tags) || !maps.Equal(n.Volumes, out.Volumes)
	if out.Info.Draining {
		out.Draining = now
		if n.Info.Draining && n.Info.Incarnation == out.Info.Incarnation {
			out.Draining = n.Draining
		}
	}
	for _, t := range report.Tasks {
		old, known := n.Tasks[t.TaskKey]
		changed = changed || !known || old.State != t.State
		if t.State.Ended() {
			t.SinceGeneration = ordered + 1
			if known && old.State.Ended() {
				t.SinceGeneration = old.SinceGeneration
			}
		}
		out.Tasks[t.TaskKey] = t
	}
	return out, changed || len(out.Tasks) != len(n.Tasks)
}

func (w *workers) desiredTasksFor(id string, n *node) (*rpc.DesiredTasks, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.desired.tasks == nil {
		return nil, false
	}
	return &rpc.DesiredTasks{Epoch: w.epoch, Generation: w.desired.generation, Seq: n.confirmed, Lease: w.cluster.Lease.Milliseconds(),
		Tasks: w.desired.tasks[NodeInstance{id, n.snapshot.Info.Incarnation}], Paths: w.desired.paths}, true
}

// closeSession notes that a node's session has ended, perhaps because its process has.
func (w *workers) closeSession(n *node, session uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if n.session == session {
		n.disconnected = true
	}
}
