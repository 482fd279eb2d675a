package master

import (
	"cmp"

	"seikan/db/state"
	"seikan/engine/foundation/cause"
	"seikan/engine/runtime/rpc"
)

// decidePipeline decides for one pipeline of a running job, and reports whether the pipeline has finished.
func (d *decider) decidePipeline(j JobSnapshot, p PipelineSummary, tasks []string) (finished bool) {
	attempt, started := j.Pipelines[p.ID]
	if !started {
		d.beginAttempt(j, p, tasks)
		return false
	}
	if !attempt.Outage.IsZero() && j.Job.Desired == state.WantRun {
		d.emit(Hold{j.Job.ID, attempt.Outage})
	}
	switch attempt.Row.Status {
	case state.PipelineFinished:
		return true
	case state.PipelineFailed, state.PipelineCanceled:
		d.restart(j, p, attempt, tasks)
	default:
		d.observe(j, p, attempt, tasks)
	}
	return false
}

// beginAttempt places the next attempt of a pipeline, or holds the job with the reason why it cannot.
func (d *decider) beginAttempt(j JobSnapshot, p PipelineSummary, tasks []string) {
	if !j.Missing.IsZero() && j.Job.Status == state.DoingSavepoint {
		d.failFor(j, cause.Other, "stopped without a savepoint; its checkpoints are kept: "+j.Missing.String())
		return
	}
	// A placement in doubt is written again if possible, since its slots are reserved already.
	placement, inDoubt := j.InDoubt[p.ID]
	reusable := inDoubt && len(placement) == len(tasks) && d.canStartAll(placement)
	if !reusable {
		var reason Wait
		placement, reason = d.place(j, p, tasks, d.preferredPlacement(j, p.ID))
		if !reason.IsZero() {
			if !d.failIfStranded(j) {
				d.emit(Hold{j.Job.ID, reason})
			}
			return
		}
	}
	if !j.Missing.IsZero() && !isEnding(j) {
		d.emit(Hold{j.Job.ID, j.Missing})
		return
	}
	if !reusable && d.awaitsSharers(j, p, tasks) {
		return
	}
	if p.NodeBound != "" || p.ID == saveModePipeline {
		if reason := d.volumesPending(j, placement); reason != "" {
			d.emit(Hold{j.Job.ID, Wait{Detail: reason}})
			return
		}
	}
	mayQueue := j.Job.Status == state.Running && !reusable // a job that stops has a deadline
	if mayQueue && !d.takeTurn(placement) {
		d.emit(Hold{j.Job.ID, cmp.Or(j.Pipelines[p.ID].Outage, awaitsTurn)})
		return
	}
	d.emit(Begin{
		JobID:     j.Job.ID,
		Pipeline:  p.ID,
		Placement: withOrigins(placement, j.Pipelines[p.ID]),
		After:     j.Pipelines[p.ID].Row.Attempt,
		Within:    startWithin,
	})
}

// preferredPlacement returns where the next attempt of a pipeline should run, or nil if the shares of the nodes decide.
func (d *decider) preferredPlacement(j JobSnapshot, pipeline int) Placement {
	attempt := j.Pipelines[pipeline]
	if attempt.Failures.Last != state.ReasonMoved {
		return nil
	}
	if attempt.Failures.Rebalanced && attempt.Row.Status == state.PipelineFailed {
		return attempt.Placement.origins()
	}
	if d.nodeHasReturned(j, attempt) {
		return attempt.Placement
	}
	return d.Balance.destination(attempt.Row)
}

// observe saves the status of an attempt that has not ended, if its tasks' reports change that status.
func (d *decider) observe(j JobSnapshot, p PipelineSummary, attempt PipelineSnapshot, tasks []string) {
	next := d.nextStatus(j, p, attempt, tasks)
	if next.Pipeline.Status != attempt.Row.Status {
		d.emit(next)
	}
}

// restart starts a failed pipeline again once its retry is due and no task of its last attempt can still be
// running.
func (d *decider) restart(j JobSnapshot, p PipelineSummary, attempt PipelineSnapshot, tasks []string) {
	wait, giveUp := retryOf(j, attempt).after(attempt.Failures)
	if attempt.FullWaits > 0 && attempt.Failures.Last == state.ReasonFailure {
		wait = fullServerPause(j, attempt)
	}
	isPermanent := attempt.Row.Permanent && !d.mayBeAdmitted(j, p, attempt)
	if attempt.Refused != "" {
		wait = attempt.refusalPause()
	}
	if isPermanent || giveUp {
		where := ""
		if j.Summary.Binding != nil {
			where = "on node " + j.home().name() + ": "
		}
		d.fail(j, state.InPipeline(p.ID).Error()+where+attempt.Row.Error, nil)
		return
	}
	if !d.allStopped(j, p.ID, attempt) {
		return
	}
	if d.Now-attempt.Since < wait {
		d.keepCapacity(j, p, tasks, nil)
		return
	}
	if d.awaitsRestart(j, p, attempt) { // without a Hold, which would ask for attention; the attempt's event names the node
		d.reserve(j, p.ID, attempt.Placement)
		return
	}
	d.beginAttempt(j, p, tasks)
}

// isLost reports whether tasks on a node instance have certainly stopped. Silence proves that only after a full
// lease, counted from the start of this leadership at the earliest. (Invariant 7)
func (d *decider) isLost(node, incarnation string) bool {
	n, known := d.Nodes[node]
	switch {
	case !known:
		return d.Now-heard(d.Renewed[NodeInstance{node, incarnation}], 0, d.Lease) > d.Lease
	case n.Info.Incarnation != incarnation, n.Dead:
		return true
	}
	return d.Now-n.Heard > d.Lease
}

// allStopped reports whether no task of the pipeline's attempt can still be running, or all that can are abandoned.
func (d *decider) allStopped(j JobSnapshot, pipeline int, attempt PipelineSnapshot) bool {
	if d.Now-attempt.Since > max(abandonAfter, 2*d.Lease) { // a node that has not heard of the end has paused by then, see rpc.AnswerWithin
		return true
	}
	for name, at := range attempt.Placement {
		if !d.hasStopped(taskKey(j, pipeline, attempt.Row.Attempt, name), at, attempt) {
			return false
		}
	}
	return true
}

// hasStopped reports whether one task of an ended attempt is certainly not running, and will not start.
func (d *decider) hasStopped(key rpc.TaskKey, at TaskLocation, attempt PipelineSnapshot) bool {
	if d.isLost(at.Node, at.Incarnation) {
		return true
	}
	n, known := d.Nodes[at.Node]
	if !known {
		return false
	}
	if report, reported := n.Tasks[key]; reported {
		return report.State.Ended() // a worker never starts a task a second time
	}
	// A request to start the task may still be on its way, unless the node has applied a later generation.
	return n.hasApplied(attempt)
}

// hasApplied reports whether the node's newest report reflects the present status of an attempt.
func (n *NodeSnapshot) hasApplied(attempt PipelineSnapshot) bool {
	return n.ObservedGeneration >= attempt.SinceGeneration
}
