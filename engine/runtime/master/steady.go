package master

import (
	"context"
	"maps"
	"slices"

	"seikan/db/state"
	"seikan/engine/runtime/rpc"
)

// steadyJobs are the jobs that were running and needed no action at the last full step. The steps until the next full
// one leave them out, so that the cost of a step depends on the jobs that start, stop or wait.
type steadyJobs struct {
	rows     map[string]*state.LiveJob       // by job ID
	others   []string                        // IDs of the jobs that are not steady
	desired  map[NodeInstance][]rpc.TaskSpec // the tasks of the steady jobs
	reserved []nodeCapacity                  // the capacity that these tasks take
}

func (s *steadyJobs) has(jobID string) bool { return s.rows[jobID] != nil }

// isSteady reports whether only a changed row, a changed report or a timeout can lead to an action for a job.
func isSteady(j JobSnapshot) bool {
	if j.Job.Status != state.Running || j.Job.Desired != state.WantRun || len(j.InDoubt) > 0 || j.Summary == nil {
		return false
	}
	for _, p := range j.Summary.Pipelines {
		if j.Pipelines[p.ID].Row.Status != state.PipelineRunning {
			return false
		}
	}
	return true
}

// splitSteady divides the snapshot of a full step into the steady jobs and the others, given the step's actions.
func splitSteady(all Snapshot, actions []Action, known map[string]*knownJob) (s *steadyJobs, others Snapshot) {
	acted := map[string]bool{}
	for _, a := range actions {
		acted[jobOf(a)] = true
	}
	s = &steadyJobs{rows: make(map[string]*state.LiveJob, len(all.Jobs))}
	others = all
	steady := all
	steady.Jobs = make([]JobSnapshot, 0, len(all.Jobs))
	others.Jobs = nil
	for _, j := range all.Jobs {
		if id := j.Job.ID; isSteady(j) && !acted[id] {
			steady.Jobs = append(steady.Jobs, j)
			s.rows[id] = known[id].row
		} else {
			others.Jobs = append(others.Jobs, j)
			s.others = append(s.others, id)
		}
	}
	steady.omitted = func(jobID string) bool { return !s.has(jobID) }
	s.desired = DesiredTasks(steady)
	s.reserved = newDecider(steady).capacities
	return s, others
}

// desiredWith returns the tasks of the steady jobs and of the others.
func (s *steadyJobs) desiredWith(others Snapshot) map[NodeInstance][]rpc.TaskSpec {
	out := maps.Clone(s.desired)
	for node, tasks := range DesiredTasks(others) {
		out[node] = slices.Concat(out[node], tasks)
	}
	return out
}

// read returns the rows for a step. It leaves out the steady jobs if they are the majority and none of their rows has
// changed. Otherwise it returns all rows and sets c.steady to nil, which makes the step a full one.
func (c *stateCache) read(ctx context.Context) ([]*state.LiveJob, error) {
	if s := c.steady; s != nil && len(s.rows) > len(s.others) {
		rows, err := c.rows.ReadSome(ctx, s.others)
		rows = slices.DeleteFunc(rows, func(row *state.LiveJob) bool { return s.rows[row.Job.ID] == row })
		steadyRowChanged := slices.ContainsFunc(rows, func(row *state.LiveJob) bool { return s.has(row.Job.ID) })
		if !steadyRowChanged {
			return rows, err
		}
	}
	c.steady = nil
	return c.rows.Read(ctx)
}
