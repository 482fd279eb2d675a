package master

import (
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"seikan/engine/foundation/clock"
	"seikan/engine/runtime/rpc"
)

// Session implements rpc.Handler. It serves one worker: each report renews the worker's lease and is answered with the
// tasks that the worker should run.
func (c *Cluster) Session(stream rpc.Stream[rpc.DesiredTasks, rpc.Report]) error {
	l := c.current()
	if l == nil {
		return notMasterStatus()
	}
	report, err := stream.Recv()
	if err != nil {
		return err
	}
	instance := NodeInstance{report.Node.ID, report.Node.Incarnation}
	n, session := l.workers.openSession(instance)
	for report.Epoch < l.epoch {
		if err := l.workers.sendWithoutLease(stream, instance); err != nil {
			return err
		}
		report, err = stream.Recv()
		if err != nil {
			return err
		}
	}
	if report.Epoch > l.epoch { // the worker knows a newer master (Invariant 6)
		return notMasterStatus()
	}
	push, ok := l.workers.admit(n, session, report)
	if !ok {
		return status.Errorf(codes.FailedPrecondition, "incarnation %s of node %s was replaced by a newer one",
			instance.Incarnation, instance.Node)
	}
	defer l.workers.closeSession(n, session)

	receiveErr := make(chan error, 1)
	go func() { receiveErr <- l.workers.receiveReports(stream, session) }()
	for {
		select {
		case err := <-receiveErr:
			return err
		case <-stream.Context().Done():
			return stream.Context().Err()
		case <-l.ended:
			return notMasterStatus()
		case <-push:
		}
		desired, ready := l.workers.desiredTasksFor(report.Node.ID, n)
		if !ready {
			continue
		}
		if err := stream.Send(desired); err != nil {
			return err
		}
		if desired.Seq == 0 { // the worker still waits for the first lease of this session
			continue
		}
		linger := min(rpc.Linger(len(desired.Tasks)), c.Lease/16)
		_ = clock.Sleep(stream.Context(), linger) // the next select sees the error
	}
}

// notMasterStatus is ErrNotMaster as a gRPC status, which makes the worker look for the master again.
func notMasterStatus() error { return status.Error(codes.Unavailable, ErrNotMaster.Error()) }

// receiveReports handles the reports of a session until the stream fails or the session is replaced.
func (w *workers) receiveReports(stream rpc.Stream[rpc.DesiredTasks, rpc.Report], session uint64) error {
	for {
		report, err := stream.Recv()
		if err != nil {
			return err
		}
		if !w.handleReport(report, session) {
			return errors.New("replaced by a newer session of this node or a newer master")
		}
	}
}

// workers are the nodes that have connected to this master, and the tasks that they should run.
type workers struct {
	*term
	counters *jobCounters
	loads    *loads
	nodes    map[string]*node
	desired  desiredTasks
	admitted chan struct{} // a node waits for an answer: it was admitted, or is draining
	unsteady atomic.Bool   // a job may be waiting for a node to apply a generation
}

// desiredTasks are the tasks that each worker should run.
type desiredTasks struct {
	tasks      map[NodeInstance][]rpc.TaskSpec // nil before the first decision
	paths      []string                        // whose volumes workers should name
	generation uint64                          // counts the calls of publish
	published  chan struct{}                   // closed when there are desired tasks
}

// node is what the master knows of a worker from its sessions, which are numbered from 1.
type node struct {
	snapshot  NodeSnapshot
	sessions  uint64 // how many were opened
	session   uint64 // the number of the present one
	seq       uint64 // the number of the newest report
	confirmed uint64 // the newest report received before leadership was last confirmed

	// Incarnations have no order of their own, so the master orders them by their first session.
	firstSession      map[string]uint64 // by incarnation
	newestIncarnation uint64            // the first session of the newest admitted incarnation; older ones are refused

	push         chan struct{} // makes the present session send the desired tasks
	disconnected bool          // the present session has ended
}

func newWorkers(t *term, counters *jobCounters) *workers {
	return &workers{
		term:     t,
		counters: counters,
		loads:    newLoads(time.Now),
		nodes:    map[string]*node{},
		desired:  desiredTasks{published: make(chan struct{})},
		admitted: make(chan struct{}, 1),
	}
}

// publish replaces the desired tasks and pushes them to the nodes for which they changed.
func (w *workers) publish(tasks map[NodeInstance][]rpc.TaskSpec, paths []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	first := w.desired.tasks == nil
	for id, n := range w.nodes {
		if n.push == nil {
			continue
		}
		instance := NodeInstance{id, n.snapshot.Info.Incarnation}
		unchanged := slices.Equal(w.desired.tasks[instance], tasks[instance]) && slices.Equal(w.desired.paths, paths)
		if first || !unchanged {
			signal(n.push)
		}
	}
	w.desired.tasks = tasks
	w.desired.paths = paths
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
func (w *workers) sendWithoutLease(stream rpc.Stream[rpc.DesiredTasks, rpc.Report], instance NodeInstance) error {
	select {
	case <-w.desired.published:
	case <-w.ended:
		return notMasterStatus()
	case <-stream.Context().Done():
		return stream.Context().Err()
	}
	w.mu.Lock()
	desired := &rpc.DesiredTasks{Epoch: w.epoch, Generation: w.desired.generation, Tasks: w.desired.tasks[instance]}
	w.mu.Unlock()
	return stream.Send(desired)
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
	n.push = push
	n.disconnected = false
	w.mu.Unlock()
	w.handleReport(report, session)
	w.wakeForNode()
	signal(w.admitted)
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
		hasCounters := t.Role == rpc.Coordinator || t.Role == rpc.Subtask
		if hasCounters && t.State != rpc.Starting {
			w.counters.count(t)
		}
	}
	next, changed := n.snapshot.next(report, w.now(), w.desired.generation)
	applied := next.ObservedGeneration != n.snapshot.ObservedGeneration
	n.snapshot = next
	n.seq = report.Seq
	w.mu.Unlock()
	for _, t := range report.Tasks {
		w.loads.report(report.Node.Addr, t)
	}
	if changed && report.Node.Draining { // its process ends only when the report of its last task is answered
		signal(w.admitted)
	}
	if changed {
		w.wakeForNode()
	} else if applied && w.unsteady.Load() {
		w.wakeUp()
	}
	return true
}

// next returns the node's snapshot after a report, and whether the change calls for a full step. generation is the
// newest generation of desired tasks.
func (n NodeSnapshot) next(report *rpc.Report, now time.Duration, generation uint64) (out NodeSnapshot, changed bool) {
	out = NodeSnapshot{
		Info:               report.Node,
		Heard:              now,
		ObservedGeneration: report.ObservedGeneration,
		Volumes:            report.Volumes,
		Tasks:              make(map[rpc.TaskKey]rpc.TaskReport, len(report.Tasks)),
	}
	changed = n.Info.Incarnation != out.Info.Incarnation ||
		n.Info.Draining != out.Info.Draining ||
		n.Info.Waits != out.Info.Waits ||
		!maps.Equal(n.Info.Tags, out.Info.Tags) ||
		!maps.Equal(n.Volumes, out.Volumes)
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
			t.SinceGeneration = generation + 1
			if known && old.State.Ended() {
				t.SinceGeneration = old.SinceGeneration
			}
		}
		out.Tasks[t.TaskKey] = t
	}
	return out, changed || len(out.Tasks) != len(n.Tasks)
}

// desiredTasksFor returns the next message for a node, or false before the master's first decision.
func (w *workers) desiredTasksFor(id string, n *node) (*rpc.DesiredTasks, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.desired.tasks == nil {
		return nil, false
	}
	return &rpc.DesiredTasks{
		Epoch:      w.epoch,
		Generation: w.desired.generation,
		Seq:        n.confirmed,
		Lease:      w.cluster.Lease.Milliseconds(),
		Tasks:      w.desired.tasks[NodeInstance{id, n.snapshot.Info.Incarnation}],
		Paths:      w.desired.paths,
	}, true
}

// closeSession notes that a node's session has ended, perhaps because its process has.
func (w *workers) closeSession(n *node, session uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if n.session == session {
		n.disconnected = true
	}
}
