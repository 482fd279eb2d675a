package worker

import (
	"cmp"
	"slices"

	"seikan/engine/runtime/rpc"
)

// Reconcile compares running tasks with the desired ones. A task that is known here is never started a second
// time, however it ended. It is forgotten once it has ended and is no longer desired.
func Reconcile[T interface{ Ended() bool }](
	here map[rpc.TaskKey]T, desired rpc.Assignments,
) (start []rpc.TaskSpec, stop, forget []rpc.TaskKey) {
	for key, spec := range desired {
		if _, known := here[key]; !known && !spec.Lost {
			start = append(start, spec)
		}
	}
	for key, t := range here {
		switch spec, named := desired[key]; {
		case named && !spec.Lost:
		case !t.Ended():
			stop = append(stop, key)
		case !named:
			forget = append(forget, key)
		}
	}
	slices.SortFunc(start, func(a, b rpc.TaskSpec) int { return compareKeys(a.TaskKey, b.TaskKey) })
	slices.SortFunc(stop, compareKeys)
	return start, stop, forget
}

func compareKeys(a, b rpc.TaskKey) int {
	return cmp.Or(
		cmp.Compare(a.JobID, b.JobID),
		cmp.Compare(a.Pipeline, b.Pipeline),
		cmp.Compare(a.Attempt, b.Attempt),
		cmp.Compare(a.Role, b.Role),
		cmp.Compare(a.Subtask, b.Subtask),
	)
}
