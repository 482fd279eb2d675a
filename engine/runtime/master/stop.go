package master

import (
	"maps"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/cause"
	"seikan/engine/runtime/rpc"
)

// decideEnding waits until no task of the job runs and then settles its pipelines: it commits the uncommitted work
// that recorded checkpoints hold. The job always ends; what cannot be committed in time is left for a restore.
func (d *decider) decideEnding(j JobSnapshot, end state.Status) {
	if !d.stopAttempts(j) {
		return
	}
	forced := d.overdue(j) || (end == state.Failed && d.isStranded(j)) // no node can settle the job
	if forced || d.settleAll(j, end) {
		d.emit(End{JobID: j.Job.ID, Status: end, Error: j.Job.Error, Forced: forced})
	}
}

// stopAttempts cancels the job's attempts, except those that settle, and reports whether their tasks have stopped.
// It cancels all at once, so that tasks that hang are waited for together.
func (d *decider) stopAttempts(j JobSnapshot) (stopped bool) {
	stopped = true
	for _, id := range slices.Sorted(maps.Keys(j.Pipelines)) {
		attempt := j.Pipelines[id]
		switch {
		case isSettling(attempt):
		case !attempt.Row.Status.Ended():
			attempt.Row.Status = state.PipelineCanceled
			d.emit(Save{Pipeline: attempt.Row})
			stopped = false
		case !d.allStopped(j, id, attempt):
			stopped = false
		}
	}
	return stopped
}

// settleAll settles each pipeline that had started, and reports whether all are settled.
func (d *decider) settleAll(j JobSnapshot, end state.Status) (settled bool) {
	if j.Summary == nil {
		return true
	}
	settled = true
	for _, p := range j.Summary.Pipelines {
		if attempt, started := j.Pipelines[p.ID]; started && !d.settle(j, p, attempt, end) {
			settled = false
		}
	}
	return settled
}

// isSettling reports whether an attempt consists of a settle task, which commits and cleans up but reads nothing.
func isSettling(attempt PipelineSnapshot) bool {
	_, ok := attempt.Placement[string(rpc.Settle)]
	return ok
}

// settle runs a settle task for a pipeline that had started, and reports whether nothing is left to do. A canceled job
// retries until the cancel is forced, or fails if it lacks the cluster key. A failed job tries once: its own error matters
// more, and a restore settles the pipeline again.
func (d *decider) settle(j JobSnapshot, p PipelineSummary, attempt PipelineSnapshot, end state.Status) (done bool) {
	if attempt.Row.Status == state.PipelineFinished {
		return true
	}
	tasks := []string{string(rpc.Settle)}
	if !isSettling(attempt) {
		d.beginAttempt(j, p, tasks)
		return false
	}
	if !endedEarly(attempt.Row.Status) {
		d.observe(j, p, attempt, tasks)
		return false
	}
	failedByItself := attempt.Row.Permanent || attempt.Failures.Last == state.ReasonFailure
	switch {
	case attempt.refusalPause() == 0 && d.mayBeAdmitted(j, p, attempt):
		if d.allStopped(j, p.ID, attempt) {
			d.beginAttempt(j, p, tasks)
		}
	case end == state.Failed && failedByItself:
		return true
	case attempt.Row.Permanent:
		d.fail(j, attempt.Row.Error, nil)
	case failedByItself && !j.Missing.IsZero(): // the workers lack the key, too
		d.failFor(j, cause.Other, "stopped without cleaning up; its checkpoints are kept: "+j.Missing.String())
	case d.Now-attempt.Since > time.Second && d.allStopped(j, p.ID, attempt):
		d.beginAttempt(j, p, tasks)
	}
	return false
}
