package worker

import (
	"errors"

	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/secret"
	"seikan/engine/record"
	"seikan/engine/runtime/rpc"
)

func (r *runningTask) report() rpc.TaskReport {
	r.mu.Lock()
	defer r.mu.Unlock()
	out := rpc.TaskReport{
		TaskKey:  r.spec.TaskKey,
		Slots:    r.spec.Slots,
		Assigned: r.assigned,
		RunNo:    r.spec.RunNo,
		State:    r.state,
		Kind:     r.kind,
		Activity: r.waitingFor,
		Counters: r.restoredCounters,
	}
	if r.err != nil {
		out.Error = secret.Conceal(r.err.Error()) // the master may not have read the same secrets
		out.Permanent = retry.IsPermanent(r.err)
		out.Link = errors.Is(r.err, errLink)
		out.TableStopped = startsAgain(r.err)
		out.Failure = r.failure
		out.Replan = out.TableStopped || errors.Is(r.err, errOtherTables)
	}
	if reason := r.stopReason.Load(); reason != nil && r.state == rpc.Stopped {
		out.StopReason = *reason
	}
	if r.kind == record.Checkpoint && r.coordinator != nil {
		out.Replan = r.coordinator.Splits().Outdated()
	}
	if r.coordinator != nil {
		out.Movable = r.state == rpc.Running && r.coordinator.Movable()
		out.Rebalance, out.Abandoned = r.coordinator.LastRebalance()
		out.CurrentCheckpoint = r.coordinator.CurrentCheckpoint()
	}
	if r.subtask != nil {
		out.Activity = r.subtask.Activity()
		r.count()
		out.Counters = r.counted
	}
	return out
}

// load is what the vertices of a subtask have done, nil for other tasks.
func (r *runningTask) load() []rpc.Load {
	r.mu.Lock()
	subtask := r.subtask
	r.mu.Unlock()
	if subtask == nil {
		return nil
	}
	return subtask.Load()
}

func (r *runningTask) progress() *rpc.Progress {
	r.mu.Lock()
	subtask := r.subtask
	coordinator := r.coordinator
	r.mu.Unlock()
	switch {
	case subtask != nil:
		return subtask.TableProgress()
	case coordinator != nil:
		return coordinator.TableProgress()
	}
	return nil
}
