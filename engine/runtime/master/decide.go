package master

import (
	"fmt"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/runtime/rpc"
)

// Decide returns the next actions for each job. It is a pure function of the snapshot. First start, failover,
// restart of the whole cluster and upgrade all go through it.
func Decide(s Snapshot) []Action {
	d := newDecider(s)
	d.countStarts()
	d.countRuns()
	for _, j := range inStartOrder(s.Jobs) {
		d.decideJob(*j)
	}
	// Waiting jobs come last, when the running ones have reserved their capacity.
	for _, j := range s.Jobs {
		if isWaiting(j) {
			d.decideJob(j)
		}
	}
	d.rebalance()
	return d.actions
}

// isWaiting reports whether a planned job waits for capacity.
func isWaiting(j JobSnapshot) bool {
	switch j.Job.Status {
	case state.Initializing:
		return j.Summary != nil
	case state.Created, state.Pending, state.Scheduled:
		return true
	}
	return false
}

// isEnding reports whether a job is on its way to FAILED or CANCELED.
func isEnding(j JobSnapshot) bool {
	return j.Job.Status == state.Failing || j.Job.Status == state.Canceling
}

// decider is the working state of one call of Decide.
type decider struct {
	Snapshot
	capacities   []nodeCapacity          // sorted by node ID
	nodeIndex    map[string]int          // into capacities, by node ID
	totalWeight  int                     // of the nodes that accept tasks
	steps        []placementStep         // what was placed so far
	layouts      map[string]layout       // by job ID, see layoutOf
	homes        map[string]TaskLocation // node of each job's node-bound pipelines, see home
	runs         map[string]int          // batch runs that use or await each named connection
	queueBlocked bool                    // an earlier job waits for capacity, and later ones must not overtake it
	actions      []Action
}

func newDecider(s Snapshot) *decider {
	d := &decider{Snapshot: s, homes: map[string]TaskLocation{}, layouts: map[string]layout{}, runs: map[string]int{}}
	d.countUsedCapacity()
	return d
}

func (d *decider) emit(a Action) { d.actions = append(d.actions, a) }

// decideJob decides for one job, by its status.
func (d *decider) decideJob(j JobSnapshot) {
	if j.NewerVersion != "" {
		d.emit(Hold{j.Job.ID, Wait{Detail: j.NewerVersion}})
		return
	}
	// A job that has started and has no plan summary fails even if it is being canceled, because its uncommitted work
	// cannot be committed without the summary.
	canceledBeforePlan := j.Job.Desired == state.WantCancel && j.Job.Status == state.Initializing
	if j.PlanErr != nil && !isEnding(j) && !canceledBeforePlan {
		d.fail(j, j.PlanErr.Error(), detailsOf(j.PlanErr))
		return
	}
	switch j.Job.Status {
	case state.Initializing:
		d.decideInitializing(j)
	case state.Created, state.Pending, state.Scheduled:
		d.decideWaiting(j)
	case state.Running, state.DoingSavepoint:
		d.decideRunning(j)
	case state.Failing:
		d.decideEnding(j, state.Failed)
	case state.Canceling:
		d.decideEnding(j, state.Canceled)
	}
}

// decideInitializing has a new job planned, and queues the job once it has a plan.
func (d *decider) decideInitializing(j JobSnapshot) {
	id := j.Job.ID
	switch {
	case j.Job.Desired == state.WantCancel:
		d.emit(Move{id, moveTo(j, state.Canceling)})
	case j.Summary != nil:
		d.decideWaiting(j)
	case !j.Missing.IsZero() && j.Job.Desired != state.WantRun:
		d.stopBeforeStart(j)
	case !j.Missing.IsZero():
		d.emit(Hold{id, j.Missing})
	case d.overdue(j):
		d.failFor(j, cause.Timeout, fmt.Sprintf("planning took longer than %v: a source or sink does not respond", timeLimit(j)))
	case !j.Planning:
		d.emit(Plan{id})
	}
}

// fail starts to end a job as FAILED. details is nil if a pipeline has recorded the error.
func (d *decider) fail(j JobSnapshot, reason string, details *state.Failure) {
	m := moveTo(j, state.Failing)
	m.Error, m.Failure = reason, details
	d.emit(Move{j.Job.ID, m})
}

// failFor is fail for a reason of the master's own, which quotes no error.
func (d *decider) failFor(j JobSnapshot, code cause.Code, reason string) {
	d.fail(j, reason, &state.Failure{Summary: reason, Cause: state.CauseOf(code)})
}

// behindAnother is why most jobs of a queue wait.
var behindAnother = Wait{Detail: "waiting behind an earlier job"}

// decideWaiting starts a job once there is capacity for all of it. The queue is first in, first out.
func (d *decider) decideWaiting(j JobSnapshot) {
	switch {
	case j.Job.Desired != state.WantRun:
		d.stopBeforeStart(j)
		return
	case j.Job.Status != state.Initializing && d.failIfStranded(j):
		return
	case !j.Missing.IsZero():
		d.queue(j, j.Missing)
		return
	case d.queueBlocked:
		d.queue(j, behindAnother)
		return
	}
	if d.awaitsConnection(j) {
		return
	}
	reason, onlyLacksCapacity := d.fits(j)
	mayWait := d.Wait || d.tooEarlyToReject()
	switch {
	case reason.IsZero():
		d.takePlaces(j)
		d.emit(Move{j.Job.ID, advanceTo(j, state.Running)})
	case j.Summary.Binding != nil && !onlyLacksCapacity: // its node is offline or draining, as in a reboot
		d.queue(j, reason)
	case len(j.Summary.Hosted) > 0 && !onlyLacksCapacity: // the nodes with its jars are away
		d.queue(j, reason)
	case mayWait && onlyLacksCapacity:
		d.awaitCapacity(j, reason)
	case mayWait: // a job that lacks more than capacity must not block the queue
		d.queue(j, reason)
	case j.Job.Status != state.Pending && j.Job.Status != state.Scheduled:
		d.queue(j, Wait{}) // stores the plan summary before the job fails, so that the plan can be inspected
	default:
		d.failFor(j, cause.NoNode, "NoEnoughResourceException: "+reason.String())
	}
}

// awaitCapacity queues a job that lacks capacity. Later jobs wait behind it, unless no job that ends would make room for it.
func (d *decider) awaitCapacity(j JobSnapshot, reason Wait) {
	excess := d.exceedsCluster(j)
	if excess == "" || d.tooEarlyToReject() {
		d.queueBlocked = true
		d.queue(j, reason)
		return
	}
	d.queue(j, Wait{Detail: "the job exceeds the empty cluster: " + excess + "; add capacity, or lower the job's parallelism or memory.bytes"})
}

// tooEarlyToReject reports whether more capacity is about to appear: workers have yet to report after a change of
// master or a restart of all nodes, or a worker waits for its checkpoint directory.
func (d *decider) tooEarlyToReject() bool {
	return d.Now < d.Lease || !d.hasWorkers() || d.nodeAwaitingMount() != nil
}

// queue keeps a job PENDING.
func (d *decider) queue(j JobSnapshot, reason Wait) {
	switch j.Job.Status {
	case state.Pending, state.Scheduled:
		d.emit(Hold{j.Job.ID, reason})
	default:
		d.emit(Move{j.Job.ID, advanceTo(j, state.Pending)})
	}
}

// advanceTo moves a waiting job to PENDING or RUNNING, passing the statuses in between in the same write.
func advanceTo(j JobSnapshot, to state.Status) state.Move {
	m := state.Move{From: []state.Status{j.Job.Status}, To: to}
	var between []state.Status
	switch j.Job.Status {
	case state.Initializing:
		m.Shape = j.Summary.encode()
		between = []state.Status{state.Created, state.Pending}
	case state.Created:
		between = []state.Status{state.Pending}
	}
	for _, via := range between {
		if via != to {
			m.Via = append(m.Via, via)
		}
	}
	return m
}

// stopBeforeStart ends a job that was told to stop before it started.
func (d *decider) stopBeforeStart(j JobSnapshot) {
	// Canceling a restored job would delete the checkpoints that it was restored from.
	if j.Job.Desired != state.WantCancel && j.Job.RestoredFrom != "" {
		d.failFor(j, cause.Other, "stopped before it ran; its checkpoints are kept")
		return
	}
	d.emit(Move{j.Job.ID, moveTo(j, state.Canceling)})
}

// decideRunning starts pipelines, applies what their tasks report, and ends the job when all pipelines have ended.
func (d *decider) decideRunning(j JobSnapshot) {
	if j.Job.Desired == state.WantCancel {
		d.emit(Move{j.Job.ID, moveTo(j, state.Canceling)})
		return
	}
	wantsSavepoint := j.Job.Desired == state.WantSavepoint || j.Job.Desired == state.WantStop
	if wantsSavepoint && j.Job.Status == state.Running {
		d.beginSavepoint(j)
		return
	}
	// The master checks the job's limit, because each coordinator sees only its own pipeline.
	if limit := j.Summary.DirtyMaxCount; limit > 0 && j.Dirty > limit {
		reason := advice.New("%d rejected rows in all pipelines exceed env.dirty.max-count = %d", j.Dirty, limit).
			For(advice.Console, "%d rows rejected, more than the job's limit of %d", j.Dirty, limit)
		d.fail(j, reason.Error(), &state.Failure{Summary: reason.Error(), Parts: advice.Pack(reason), Cause: state.CauseOf(cause.RowRejected)})
		return
	}
	if !d.decideSaveModes(j) {
		d.failOverdueSavepoint(j)
		return
	}

	allFinished := true
	allStopped := true
	tookSavepoint := false
	for _, p := range j.Summary.Pipelines {
		if !d.decidePipeline(j, p, tasksOf(p)) {
			allFinished = false
			continue
		}
		attempt := j.Pipelines[p.ID]
		tookSavepoint = tookSavepoint || attempt.Row.FinalKind == state.Savepoint
		allStopped = allStopped && d.allStopped(j, p.ID, attempt)
	}
	switch {
	case !allFinished:
		d.failOverdueSavepoint(j)
	case !allStopped: // wait for the subtasks that are still ending
	case j.Job.Status == state.DoingSavepoint: // also when the data ended before the savepoint
		d.emit(End{JobID: j.Job.ID, Status: state.SavepointDone})
	case tookSavepoint:
		d.beginSavepoint(j)
	default:
		d.emit(End{JobID: j.Job.ID, Status: state.Finished})
	}
}

// decideSaveModes runs a job's save modes as a pipeline with a single task, and reports whether they are done. No other
// pipeline starts before that. (Invariant 8)
func (d *decider) decideSaveModes(j JobSnapshot) (done bool) {
	if _, started := j.Pipelines[saveModePipeline]; !started && j.Summary.NoPrepare {
		return true
	}
	if d.decidePipeline(j, PipelineSummary{ID: saveModePipeline}, []string{string(rpc.Prepare)}) {
		return true
	}
	// The save modes hold the job's memory on their node, and a small job must not hold it on a second one.
	preferred := Placement{TaskName(rpc.Subtask, 0): j.Pipelines[saveModePipeline].Placement[string(rpc.Prepare)]}
	for _, p := range j.Summary.Pipelines {
		d.keepCapacity(j, p, tasksOf(p), preferred)
		preferred = nil
	}
	return false
}

// beginSavepoint moves a RUNNING job to DOING_SAVEPOINT.
func (d *decider) beginSavepoint(j JobSnapshot) {
	m := moveTo(j, state.DoingSavepoint)
	m.From = []state.Status{state.Running}
	d.emit(Move{j.Job.ID, m})
}

// failOverdueSavepoint fails a job whose savepoint takes too long, unless it waits for the end of a split. Only checkpoint.timeout
// then limits a task that hangs.
func (d *decider) failOverdueSavepoint(j JobSnapshot) {
	completesSplits := func(p PipelineSummary) bool {
		return (p.SavepointWaits || p.MoveWaits) && j.Pipelines[p.ID].Row.Status == state.PipelineRunning
	}
	if j.Job.Status == state.DoingSavepoint && d.overdue(j) && !slices.ContainsFunc(j.Summary.Pipelines, completesSplits) {
		d.failFor(j, cause.TimeLimit, fmt.Sprintf("the savepoint took longer than %v; restore the job from its latest checkpoint (-r)",
			timeLimit(j)))
	}
}
