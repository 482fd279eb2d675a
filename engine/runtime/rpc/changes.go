package rpc

import (
	"maps"
	"reflect"
)

// Assignments are the tasks that one worker should run. Both ends of a session keep a copy.
type Assignments map[TaskKey]TaskSpec

// ChangeTo makes a equal to wanted, and adds the difference to a message.
func (a Assignments) ChangeTo(wanted Assignments, message *DesiredTasks) {
	for key, spec := range wanted {
		if old, known := a[key]; !known || old != spec {
			message.Tasks = append(message.Tasks, spec)
		}
	}
	for key := range a {
		if _, kept := wanted[key]; !kept {
			message.Gone = append(message.Gone, key)
		}
	}
	a.Apply(message)
}

// Apply takes in the next message of a session.
func (a Assignments) Apply(message *DesiredTasks) {
	if !message.Partial {
		clear(a)
	}
	for _, key := range message.Gone {
		delete(a, key)
	}
	for _, spec := range message.Tasks {
		a[spec.TaskKey] = spec
	}
}

// Since returns t for a partial Report, with only the counters that have moved, and whether it differs from the previous report of
// the task. Load and Progress do not count as differences.
func (t TaskReport) Since(previous TaskReport) (change TaskReport, differs bool) {
	moved := map[string]int64{}
	for name, n := range t.Counters {
		if old, known := previous.Counters[name]; !known || old != n {
			moved[name] = n
		}
	}
	for name := range previous.Counters {
		if _, kept := t.Counters[name]; !kept {
			moved[name] = 0
		}
	}
	t.Counters = moved
	return t, len(moved) > 0 || !reflect.DeepEqual(t.status(), previous.status())
}

func (t TaskReport) status() TaskReport {
	t.Counters = nil
	t.Load = nil
	t.Progress = nil
	return t
}

// MergeCounters returns the counters of a task after some have moved. It modifies neither map, and may return previous.
func MergeCounters(previous, moved map[string]int64) map[string]int64 {
	if len(moved) == 0 {
		return previous
	}
	merged := make(map[string]int64, max(len(moved), len(previous)))
	maps.Copy(merged, previous)
	maps.Copy(merged, moved)
	return merged
}
