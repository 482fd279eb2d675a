package master

import (
	"maps"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/runtime/rpc"
)

// decideEnding waits until no task of the job runs and then settles its pipelines: it commits the uncommitted work
// that recorded checkpoints hold. It always ends, and what cannot be committed in time is left for a restore.
func (d *decider) decideEnding(j JobSnapshot, end state.Status) {
	stopped := true // all at once: hung tasks are waited for together
	for _, p := range slices.Sorted(maps.Keys(j.Pipelines)) {
		if f := j.Pipelines[p]; !f.Row.Status.Ended() && !isSettling(f) {
			f.Row.Status = state.PipelineCanceled
			d.emit(Save{Pipeline: f.Row})
			stopped = false
		}
	}
	for p, f := range j.Pipelines {
		stopped = stopped && (isSettling(f) || d.allStopped(j, p, f))
	}
	if !stopped {
		return
	}
	settled, forced := true, d.overdue(j)
	if j.Summary != nil && !forced {
		for _, p := range j.Summary.Pipelines {
			if f, started := j.Pipelines[p.ID]; started {
				settled = d.settle(j, p, f, end) && settled
			}
		}
	}
	if settled {
		d.emit(End{JobID: j.Job.ID, Status: end, Error: j.Job.Error, Forced: forced})
	}
}

func isSettling(f PipelineSnapshot) bool {
	_, ok := f.Placement[string(rpc.Settle)]
	return ok
}

// settle runs a settle task for a pipeline that had started; true when the task has ended. A canceled job
// retries until the cancel is forced. A failed job tries once: its own error matters more, and a restore
// settles it again.
func (d *decider) settle(j JobSnapshot, p PipelineSummary, f PipelineSnapshot, end state.Status) bool {
	tasks := []string{string(rpc.Settle)}
	if !isSettling(f) {
		if f.Row.Status != state.PipelineFinished {
			d.beginAttempt(j, p, tasks)
			return false
		}
		return true
	}
	switch f.Row.Status {
	case state.PipelineFinished:
		return true
	case state.PipelineFailed, state.PipelineCanceled:
		switch {
		case end == state.Failed && (f.Row.Permanent || f.Failures.Last == state.ReasonFailure):
			return true
		case f.Row.Permanent:
			d.fail(j, f.Row.Error, nil)
		case d.Now-f.Since > time.Second && d.allStopped(j, p.ID, f):
			d.beginAttempt(j, p, tasks)
		}
		return false
	}
	d.saveIfChanged(f, d.nextStatus(j, p, f, tasks))
	return false
}
