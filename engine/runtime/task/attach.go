package task

import (
	"slices"

	"seikan/engine/record"
)

// SubtaskHandle is a subtask as its coordinator sees it, in this process or on another node.
type SubtaskHandle interface {
	Barrier(b record.Barrier)
	Complete(checkpoint int64)
	Activity() string
}

// Subtasks returns the number of subtasks.
func (pc *PipelineCoordinator) Subtasks() int { return len(pc.subtasks) }

// Attach connects a subtask and sends it the newest barrier, since a checkpoint may already be in progress.
func (pc *PipelineCoordinator) Attach(i int, s SubtaskHandle) {
	pc.mu.Lock()
	pc.subtasks[i] = s
	pc.mu.Unlock()
	var sent record.Barrier
	for { // repeated if a newer one was sent in the meantime, so that the newest comes last
		pc.mu.Lock()
		b := pc.barrier
		pc.mu.Unlock()
		if b == sent {
			return
		}
		s.Barrier(b)
		sent = b
	}
}

// eachSubtask calls f for every subtask that is connected.
func (pc *PipelineCoordinator) eachSubtask(f func(s SubtaskHandle)) {
	pc.mu.Lock()
	subtasks := slices.Clone(pc.subtasks)
	pc.mu.Unlock()
	for _, s := range subtasks {
		if s != nil {
			f(s)
		}
	}
}

// Barrier sends a barrier to every subtask. (checkpoint.Tasks)
func (pc *PipelineCoordinator) Barrier(b record.Barrier) {
	pc.mu.Lock()
	pc.barrier = b
	pc.mu.Unlock()
	pc.eachSubtask(func(s SubtaskHandle) { s.Barrier(b) })
}

// Activity describes what a subtask is doing. (checkpoint.Tasks)
func (pc *PipelineCoordinator) Activity(subtask int) string {
	pc.mu.Lock()
	s := pc.subtasks[subtask]
	pc.mu.Unlock()
	if s == nil {
		return "not connected"
	}
	return s.Activity()
}
