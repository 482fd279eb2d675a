package master

import (
	"fmt"
	"maps"
	"slices"

	"seikan/db/state"
	"seikan/engine/runtime/rpc"
	"seikan/engine/runtime/task"
)

// Decide returns the next actions for each job. It is a pure function of the snapshot. First start, failover,
// restart of the whole cluster and upgrade all go through it.
func Decide(f Snapshot) []Action {
	d := newDecider(f)
	blocked := false
	for _, j := range f.Jobs {
		if !isWaiting(j) {
			d.decideJob(j, &blocked)
		}
	}
	for _, j := range f.Jobs { // after the running ones, whose capacity is reserved
		if isWaiting(j) {
			d.decideJob(j, &blocked)
		}
	}
	return d.actions
}

// isWaiting says whether a planned job waits for capacity.
func isWaiting(j JobSnapshot) bool {
	switch j.Job.Status {
	case state.Initializing:
		return j.Summary != nil
	case state.Created, state.Pending, state.Scheduled:
		return true
	}
	return false
}

func isEnding(j JobSnapshot) bool {
	return j.Job.Status == state.Failing || j.Job.Status == state.Canceling
}

type decider struct {
	Snapshot
	capacities []nodeCapacity // sorted by node ID
	nodeIndex  map[string]int
	trial      []placementStep         // what was placed since fits started
	homes      map[string]TaskLocation // node of each job's node-bound pipelines, see home
	actions    []Action
}

func newDecider(f Snapshot) *decider {
	d := &decider{Snapshot: f, homes: map[string]TaskLocation{}}
	d.countUsedCapacity()
	return d
}

func (d *decider) emit(a Action) { d.actions = append(d.actions, a) }

func (d *decider) decideJob(j JobSnapshot, blocked *bool) {
	id := j.Job.ID
	if j.NewerVersion != "" {
		d.emit(Hold{id, j.NewerVersion})
		return
	}
	cancel := j.Job.Desired == state.WantCancel
	if j.PlanErr != nil && !isEnding(j) && !(cancel && j.Job.Status == state.Initializing) {
		d.fail(j, j.PlanErr.Error(), task.Describe(j.PlanErr)) // not canceled: without the plan summary its uncommitted work cannot be committed
		return
	}
	switch j.Job.Status {
	case state.Initializing:
		switch {
		case cancel:
			d.emit(Move{id, moveTo(j, state.Canceling)})
		case j.Summary != nil:
			d.decideWaiting(j, blocked)
		case j.Missing != "" && j.Job.Desired != state.WantRun:
			d.stopBeforeStart(j)
		case j.Missing != "":
			d.emit(Hold{id, j.Missing})
		case d.overdue(j):
			d.failFor(j, fmt.Sprintf("planning took longer than %v: a source or sink does not respond", timeLimit(j)))
		case !j.Planning:
			d.emit(Plan{id})
		}
	case state.Created, state.Pending, state.Scheduled:
		d.decideWaiting(j, blocked)
	case state.Running, state.DoingSavepoint:
		d.decideRunning(j)
	case state.Failing:
		d.decideEnding(j, state.Failed)
	case state.Canceling:
		d.decideEnding(j, state.Canceled)
	}
}

// fail starts to end a job as FAILED. details is nil if a pipeline has recorded the error.
func (d *decider) fail(j JobSnapshot, reason string, details *state.Failure) {
	m := moveTo(j, state.Failing)
	m.Error, m.Failure = reason, details
	d.emit(Move{j.Job.ID, m})
}

// failFor is fail for a reason of the master's own, which quotes no error.
func (d *decider) failFor(j JobSnapshot, reason string) {
	d.fail(j, reason, &state.Failure{Summary: reason})
}

// behindAnother is why most jobs of a queue wait.
const behindAnother = "waiting behind an earlier job"

// decideWaiting starts a job once there is capacity for all of it. The queue is first in, first out.
func (d *decider) decideWaiting(j JobSnapshot, blocked *bool) {
	id := j.Job.ID
	switch {
	case j.Job.Desired != state.WantRun:
		d.stopBeforeStart(j)
		return
	case j.Missing != "":
		d.queue(j, j.Missing)
		return
	case *blocked:
		d.queue(j, behindAnother)
		return
	}
	reason, full := d.fits(j)
	switch {
	case reason == "":
		d.emit(Move{id, advanceTo(j, state.Running)})
	case d.Wait || d.Now < d.Lease || !d.hasWorkers() || d.nodeAwaitingMount() != nil:
		// Right after a change of master, or a restart of all nodes, workers have yet to report, so it is too
		// early to reject the job. The same is true while a worker waits for its checkpoint folder. A job that
		// lacks more than capacity must not block the queue.
		*blocked = full
		d.queue(j, reason)
	case j.Job.Status != state.Pending && j.Job.Status != state.Scheduled:
		d.queue(j, "") // so that its plan can be inspected
	default:
		d.failFor(j, "NoEnoughResourceException: "+reason)
	}
}

// queue keeps a job PENDING.
func (d *decider) queue(j JobSnapshot, reason string) {
	switch j.Job.Status {
	case state.Pending, state.Scheduled:
		d.emit(Hold{j.Job.ID, reason})
	default:
		d.emit(Move{j.Job.ID, advanceTo(j, state.Pending)})
	}
}

// advanceTo moves a waiting job to PENDING or RUNNING, passing the statuses in between in the same write.
func advanceTo(j JobSnapshot, s state.Status) state.Move {
	m := state.Move{From: []state.Status{j.Job.Status}, To: s}
	way := []state.Status{state.Created, state.Pending}
	switch j.Job.Status {
	case state.Initializing:
		m.Shape = j.Summary.encode()
	case state.Created:
		way = way[1:]
	default:
		way = nil
	}
	for _, via := range way {
		if via != s {
			m.Via = append(m.Via, via)
		}
	}
	return m
}

// stopBeforeStart ends a job that was told to stop before it started.
func (d *decider) stopBeforeStart(j JobSnapshot) {
	if j.Job.Desired != state.WantCancel && j.Job.RestoredFrom != "" { // canceling would delete the checkpoints it was restored from
		d.failFor(j, "stopped before it ran; its checkpoints are kept")
		return
	}
	d.emit(Move{j.Job.ID, moveTo(j, state.Canceling)})
}

// decideRunning starts pipelines, applies what their tasks report, and ends the job when all pipelines have ended.
func (d *decider) decideRunning(j JobSnapshot) {
	id := j.Job.ID
	switch {
	case j.Job.Desired == state.WantCancel:
		d.emit(Move{id, moveTo(j, state.Canceling)})
		return
	case (j.Job.Desired == state.WantSavepoint || j.Job.Desired == state.WantStop) && j.Job.Status == state.Running:
		m := moveTo(j, state.DoingSavepoint)
		m.From = []state.Status{state.Running}
		d.emit(Move{id, m})
		return
	}
	if limit := j.Summary.DirtyMaxCount; limit > 0 && j.Dirty > limit { // each coordinator sees only its own pipeline
		d.failFor(j, fmt.Sprintf("%d rejected rows in all pipelines exceed env.dirty.max-count = %d", j.Dirty, limit))
		return
	}
	_, prepares := j.Pipelines[0]
	prepares = prepares || !j.Summary.NoPrepare
	if prepares && !d.decidePipeline(j, PipelineSummary{ID: 0}, []string{string(rpc.Prepare)}) {
		for _, p := range j.Summary.Pipelines { // their capacity stays reserved
			_, _ = d.place(j, p, tasksOf(p))
		}
		d.failOverdueSavepoint(j)
		return
	}
	finished := 0
	saved := false
	gone := true
	for _, p := range j.Summary.Pipelines {
		if d.decidePipeline(j, p, tasksOf(p)) {
			finished++
			saved = saved || j.Pipelines[p.ID].Row.FinalKind == state.Savepoint
			gone = gone && d.allStopped(j, p.ID, j.Pipelines[p.ID])
		}
	}
	switch {
	case finished < len(j.Summary.Pipelines):
		d.failOverdueSavepoint(j)
	case !gone: // some subtasks are still ending
	case j.Job.Status == state.DoingSavepoint: // also when the data ended before the savepoint
		d.emit(End{JobID: id, Status: state.SavepointDone})
	case saved:
		m := moveTo(j, state.DoingSavepoint)
		m.From = []state.Status{state.Running}
		d.emit(Move{id, m})
	default:
		d.emit(End{JobID: id, Status: state.Finished})
	}
}

// failOverdueSavepoint fails a job whose savepoint takes too long.
func (d *decider) failOverdueSavepoint(j JobSnapshot) {
	if j.Job.Status == state.DoingSavepoint && d.overdue(j) {
		d.failFor(j, fmt.Sprintf("the savepoint took longer than %v; restore the job from its latest checkpoint (-r)", timeLimit(j)))
	}
}

// DesiredTasks returns what each worker should run, derived from the rows alone. It includes workers that have
// not reported yet, since their tasks keep running through a change of master.
func DesiredTasks(f Snapshot) map[NodeInstance][]rpc.TaskSpec {
	d := &decider{Snapshot: f}
	out := map[NodeInstance][]rpc.TaskSpec{}
	stateBlobs, completes := true, true
	for _, n := range f.Nodes { // write no format that the oldest node in the cluster cannot read
		unheard := n.Info.Addr == "" // it died before it reported to this master
		stateBlobs = stateBlobs && (n.Info.StateBlobs || unheard)
		completes = completes && (n.Info.Completes || unheard)
	}
	for _, j := range f.Jobs {
		live := j.Job.Status == state.Running || j.Job.Status == state.DoingSavepoint
		for _, id := range slices.Sorted(maps.Keys(j.Pipelines)) {
			p, shape := j.Pipelines[id], summaryOf(j, id)
			if p.Row.Status.Ended() || !live && !isSettling(p) {
				continue
			}
			_, move := d.drainingNode(p)
			for _, name := range p.tasks() {
				at := p.Placement[name]
				spec := rpc.TaskSpec{TaskKey: taskKey(j, id, p.Row.Attempt, name), RunID: j.Job.RunID, RunNo: j.Job.RunNo, Slots: shape.slots(name),
					Restore: p.Row.Restores > 0 || j.Job.RestoredFrom != "", Completes: completes}
				spec.CoordinatorAddr = p.Placement[string(rpc.Coordinator)].Addr
				if name == string(rpc.Coordinator) {
					spec.Savepoint = j.Job.Status == state.DoingSavepoint
					spec.Move = move
					spec.StateBlobs = stateBlobs
				}
				spec.Canceled = name == string(rpc.Settle) && j.Job.Status == state.Canceling
				instance := NodeInstance{at.Node, at.Incarnation}
				out[instance] = append(out[instance], spec)
			}
		}
	}
	return out
}
