package master

import (
	"maps"
	"slices"

	"seikan/db/state"
	"seikan/engine/runtime/rpc"
)

// DesiredTasks returns the tasks that each worker should run for the jobs of a snapshot. It includes workers that
// have not reported yet, since their tasks keep running through a change of master.
func DesiredTasks(s Snapshot) map[NodeInstance][]rpc.TaskSpec {
	d := &decider{Snapshot: s}
	desired := map[NodeInstance][]rpc.TaskSpec{}
	for _, j := range s.Jobs {
		running := j.Job.Status == state.Running || j.Job.Status == state.DoingSavepoint
		for _, id := range slices.Sorted(maps.Keys(j.Pipelines)) {
			attempt := j.Pipelines[id]
			if attempt.Row.Status.Ended() {
				continue
			}
			if running || isSettling(attempt) {
				d.addDesiredTasks(desired, j, id)
			}
		}
	}
	return desired
}

// addDesiredTasks adds the tasks of a pipeline's attempt to the nodes on which they are placed.
func (d *decider) addDesiredTasks(desired map[NodeInstance][]rpc.TaskSpec, j JobSnapshot, pipeline int) {
	attempt := j.Pipelines[pipeline]
	summary := summaryOf(j, pipeline)
	_, draining := d.drainingNode(attempt)
	for _, name := range attempt.tasks() {
		spec := rpc.TaskSpec{
			TaskKey:         taskKey(j, pipeline, attempt.Row.Attempt, name),
			RunID:           j.Job.RunID,
			RunNo:           j.Job.RunNo,
			Slots:           summary.slots(name),
			Restore:         attempt.Row.Restores > 0 || j.Job.RestoredFrom != "",
			Requests:        j.Requests,
			Lost:            attempt.Loss != nil,
			Completes:       true,
			CoordinatorAddr: attempt.Placement[string(rpc.Coordinator)].Addr,
		}
		switch rpc.Role(name) {
		case rpc.Coordinator:
			spec.Savepoint = j.Job.Status == state.DoingSavepoint
			spec.Move = draining
			spec.Rebalance = d.Balance.request(attempt.Row)
			spec.StateBlobs = true
		case rpc.Settle:
			spec.Canceled = j.Job.Status == state.Canceling
		}
		at := attempt.Placement[name]
		instance := NodeInstance{at.Node, at.Incarnation}
		desired[instance] = append(desired[instance], spec)
	}
}

// assignments are the desired tasks of all jobs.
type assignments struct {
	byNode map[NodeInstance]rpc.Assignments
	byJob  map[string]map[rpc.TaskKey]NodeInstance
}

func newAssignments() assignments {
	return assignments{byNode: map[NodeInstance]rpc.Assignments{}, byJob: map[string]map[rpc.TaskKey]NodeInstance{}}
}

// replace replaces the tasks of some jobs, and returns the nodes whose tasks have changed.
func (a assignments) replace(jobs map[string]bool, tasks map[NodeInstance][]rpc.TaskSpec) (changed map[NodeInstance]bool) {
	changed = map[NodeInstance]bool{}
	wanted := map[rpc.TaskKey]NodeInstance{}
	for node, specs := range tasks {
		for _, spec := range specs {
			wanted[spec.TaskKey] = node
		}
	}
	for id := range jobs {
		for key, node := range a.byJob[id] {
			if wanted[key] != node {
				deleteIn(a.byNode, node, key)
				deleteIn(a.byJob, id, key)
				changed[node] = true
			}
		}
	}
	for node, specs := range tasks {
		for _, spec := range specs {
			if a.byNode[node][spec.TaskKey] != spec {
				putIn(a.byNode, node, spec.TaskKey, spec)
				putIn(a.byJob, spec.JobID, spec.TaskKey, node)
				changed[node] = true
			}
		}
	}
	return changed
}
