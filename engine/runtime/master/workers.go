package master

import (
	"maps"
	"slices"
	"sync"
	"time"

	"seikan/engine/runtime/rpc"
	"seikan/engine/runtime/task"
)

// workers are the nodes that have connected to this master, what they run, and what they should run.
type workers struct {
	*term
	counters *jobCounters
	loads    *loads
	nodes    map[string]*node
	reported map[string]map[reportedTask]bool // by job ID
	touched  map[string]bool                  // IDs of the jobs whose tasks have changed since the last snapshot

	// deciding is locked from reading the leases until the decision is published. An answer confirms paused tasks, so it must not
	// assign an attempt whose node is being declared lost. (Invariant 7)
	deciding   sync.RWMutex
	desired    assignments
	paths      []string      // whose volumes workers should name
	generation uint64        // counts the calls of publish
	published  chan struct{} // closed by the first one
}

// reportedTask locates a report among those of all nodes.
type reportedTask struct {
	node string
	key  rpc.TaskKey
}

// node is what the master knows of a worker from its sessions.
type node struct {
	snapshot     NodeSnapshot // with all its tasks; Heard is the arrival of its newest report
	sessions     uint64       // how many were opened
	session      *session     // the newest that was admitted, or nil
	disconnected bool         // that session has ended

	// Incarnations have no order of their own, so the master orders them by their first session.
	firstSession      map[string]uint64 // by incarnation
	newestIncarnation uint64            // the first session of the newest admitted incarnation; older ones are refused
}

func newWorkers(t *term, counters *jobCounters) *workers {
	return &workers{
		term:      t,
		counters:  counters,
		loads:     newLoads(time.Now),
		nodes:     map[string]*node{},
		reported:  map[string]map[reportedTask]bool{},
		touched:   map[string]bool{},
		desired:   newAssignments(),
		published: make(chan struct{}),
	}
}

// publish replaces the desired tasks of some jobs, and pushes the changes to their nodes.
func (w *workers) publish(jobs map[string]bool, tasks map[NodeInstance][]rpc.TaskSpec, paths []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.generation++
	changed := w.desired.replace(jobs, tasks)
	otherPaths := !slices.Equal(w.paths, paths)
	w.paths = paths
	for _, n := range w.nodes {
		if s := n.session; s != nil && (otherPaths || changed[s.instance]) {
			s.outdated = true
			s.awaited = w.generation
			signal(s.push)
		}
	}
	if w.generation == 1 {
		close(w.published)
	}
}

// openSession numbers a new session of a node.
func (w *workers) openSession(first *rpc.Report) *session {
	w.mu.Lock()
	defer w.mu.Unlock()
	instance := NodeInstance{first.Node.ID, first.Node.Incarnation}
	n := w.nodes[instance.Node]
	if n == nil {
		n = &node{firstSession: map[string]uint64{}}
		w.nodes[instance.Node] = n
	}
	n.sessions++
	if n.firstSession[instance.Incarnation] == 0 {
		n.firstSession[instance.Incarnation] = n.sessions
	}
	return &session{instance: instance, number: n.sessions, push: make(chan struct{}, 1)}
}

// admit makes s its node's session and stores its first reports; false when a later session or process has been admitted.
func (w *workers) admit(s *session, reports []*rpc.Report) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	n := w.nodes[s.instance.Node]
	first := n.firstSession[s.instance.Incarnation]
	overtaken := n.session != nil && s.number < n.session.number
	if overtaken || first < n.newestIncarnation {
		return false
	}
	if n.session != nil && n.session.instance != s.instance {
		w.leases.forget(n.session.instance)
	}
	w.leases.renew(s.instance, w.now()) // a new worker is not lost, even if its first renewal has yet to arrive
	n.newestIncarnation = first
	n.session = s
	n.disconnected = false
	for _, report := range reports {
		w.store(n, report)
	}
	w.wakeUp()
	return true
}

// closeSession notes that a node's session has ended, perhaps because its process has.
func (w *workers) closeSession(s *session) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if n := w.nodes[s.instance.Node]; n.session == s {
		n.disconnected = true
	}
}

// handleReport stores a report; false when the session is no longer the node's.
func (w *workers) handleReport(s *session, report *rpc.Report) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	n := w.nodes[s.instance.Node]
	if n.session != s || report.Epoch > w.epoch {
		return false
	}
	applied := n.snapshot.ObservedGeneration < s.awaited && report.ObservedGeneration >= s.awaited
	if changed := w.store(n, report); changed || applied {
		w.wakeUp()
	}
	return true
}

// store takes in a report, and returns whether it calls for a decision; w.mu is held.
func (w *workers) store(n *node, report *rpc.Report) bool {
	tasks, nodeChanged := n.snapshot.apply(report, w.now(), w.generation)
	for _, key := range tasks {
		w.touched[key.JobID] = true
		w.index(n, key)
	}
	addr := n.snapshot.Info.Addr
	w.loads.heardFrom(addr)
	for _, change := range report.Tasks {
		t := n.snapshot.Tasks[change.TaskKey]
		hasCounters := t.Role == rpc.Coordinator || t.Role == rpc.Subtask
		if hasCounters && t.State != rpc.Starting {
			w.counters.count(t)
		}
		if task.Sum(change.Counters, "DirtyCount") > 0 { // the job may have reached its limit
			w.touched[t.JobID] = true
		}
		w.loads.report(addr, t)
	}
	return nodeChanged || len(tasks) > 0
}

// index updates w.reported for a task that has changed on a node; w.mu is held.
func (w *workers) index(n *node, key rpc.TaskKey) {
	at := reportedTask{n.snapshot.Info.ID, key}
	if _, present := n.snapshot.Tasks[key]; present {
		putIn(w.reported, key.JobID, at, true)
		return
	}
	deleteIn(w.reported, key.JobID, at)
	w.loads.report(n.snapshot.Info.Addr, rpc.TaskReport{TaskKey: key, State: rpc.Stopped})
}

// apply updates a node's snapshot with a report. It returns the tasks that have appeared, changed their state or gone, and whether
// the node has changed in a way that calls for a decision. generation is the newest generation of desired tasks.
func (n *NodeSnapshot) apply(report *rpc.Report, now time.Duration, generation uint64) (tasks []rpc.TaskKey, nodeChanged bool) {
	nodeChanged = n.applyInfo(report, now)
	if n.Tasks == nil {
		n.Tasks = map[rpc.TaskKey]rpc.TaskReport{}
	}
	tasks = n.gone(report)
	for _, key := range tasks {
		delete(n.Tasks, key)
	}
	for _, t := range report.Tasks {
		old := n.Tasks[t.TaskKey]
		if report.Partial {
			t.Counters = rpc.MergeCounters(old.Counters, t.Counters)
		}
		t.SinceGeneration = old.SinceGeneration
		if t.State.Ended() && !old.State.Ended() {
			t.SinceGeneration = generation + 1
		}
		if t.State != old.State {
			tasks = append(tasks, t.TaskKey)
		}
		n.Tasks[t.TaskKey] = t
	}
	return tasks, nodeChanged
}

// applyInfo is apply for all but the tasks.
func (n *NodeSnapshot) applyInfo(report *rpc.Report, now time.Duration) (changed bool) {
	info := report.Node
	if info.ID == "" {
		info = n.Info
	}
	otherPhase := info.Incarnation != n.Info.Incarnation || info.Draining != n.Info.Draining
	if otherPhase {
		n.Draining = now
	}
	if otherPhase || n.Info.CPU < overloadedFrom {
		n.Loaded = now
	}
	changed = otherPhase || info.Waits != n.Info.Waits || !maps.Equal(info.Tags, n.Info.Tags) || !maps.Equal(report.Volumes, n.Volumes)
	n.Info = info
	n.Heard = now
	n.Dead = false
	n.ObservedGeneration = report.ObservedGeneration
	n.Volumes = report.Volumes
	return changed
}

// gone returns the tasks that a report takes from the node.
func (n *NodeSnapshot) gone(report *rpc.Report) (keys []rpc.TaskKey) {
	if report.Partial {
		return slices.Clone(report.Gone)
	}
	listed := make(map[rpc.TaskKey]bool, len(report.Tasks))
	for _, t := range report.Tasks {
		listed[t.TaskKey] = true
	}
	for key := range n.Tasks {
		if !listed[key] {
			keys = append(keys, key)
		}
	}
	return keys
}

// addNodes adds the nodes to a snapshot, without their tasks; w.mu is held.
func (w *workers) addNodes(s *Snapshot, alone bool) {
	s.Renewed = w.leases.all()
	s.Nodes = make(map[string]NodeSnapshot, len(w.nodes))
	for id, n := range w.nodes {
		if n.snapshot.Tasks == nil { // none of its reports counts yet
			continue
		}
		out := n.snapshot
		out.Tasks = map[rpc.TaskKey]rpc.TaskReport{}
		out.Disconnected = n.disconnected
		out.Heard = heard(s.Renewed[NodeInstance{id, out.Info.Incarnation}], out.Heard, s.Lease)
		if alone && id == w.cluster.Node {
			out.Heard = s.Now
		}
		s.Nodes[id] = out
	}
}

// addReports adds the reports of a job's tasks to the nodes of a snapshot; w.mu is held.
func (w *workers) addReports(s *Snapshot, jobID string) {
	for at := range w.reported[jobID] {
		s.Nodes[at.node].Tasks[at.key] = w.nodes[at.node].snapshot.Tasks[at.key]
	}
}

// putIn sets a value in a map of maps.
func putIn[A, B comparable, V any, M ~map[B]V](m map[A]M, outer A, inner B, v V) {
	if m[outer] == nil {
		m[outer] = M{}
	}
	m[outer][inner] = v
}

// deleteIn deletes a value from a map of maps, and leaves no empty map behind.
func deleteIn[A, B comparable, V any, M ~map[B]V](m map[A]M, outer A, inner B) {
	delete(m[outer], inner)
	if len(m[outer]) == 0 {
		delete(m, outer)
	}
}
