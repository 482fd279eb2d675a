package master

import (
	"context"
	"maps"
	"slices"

	"seikan/db/state"
	"seikan/engine/runtime/rpc"
)

// steadyJobs are the jobs that just ran at the last full step. The steps until the next one leave them out, so that their cost
// depends on the jobs that start, stop or wait.
type steadyJobs struct {
	rows     map[string]*state.LiveJob
	others   []string // IDs of the other jobs
	desired  map[NodeInstance][]rpc.TaskSpec
	reserved []nodeCapacity
}

func (s *steadyJobs) has(jobID string) bool { return s.rows[jobID] != nil }

// isSteady reports whether only a changed row, a changed report or a timeout can lead to an action for a job.
func isSteady(j JobSnapshot) bool {
	return j.Job.Status == state.Running && j.Job.Desired == state.WantRun && len(j.InDoubt) == 0 && j.Summary != nil &&
		!slices.ContainsFunc(j.Summary.Pipelines, func(p PipelineSummary) bool { return j.Pipelines[p.ID].Row.Status != state.PipelineRunning })
}

// splitSteady divides the snapshot of a full step, given its actions.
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
			steady.Jobs, s.rows[id] = append(steady.Jobs, j), known[id].row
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

// read returns the rows for a step: of all jobs if c.steady is nil afterwards, and otherwise without the steady ones.
func (c *stateCache) read(ctx context.Context) ([]*state.LiveJob, error) {
	if s := c.steady; s != nil && len(s.rows) > len(s.others) {
		rows, err := c.rows.ReadSome(ctx, s.others)
		rows = slices.DeleteFunc(rows, func(row *state.LiveJob) bool { return s.rows[row.Job.ID] == row })
		if !slices.ContainsFunc(rows, func(row *state.LiveJob) bool { return s.has(row.Job.ID) }) {
			return rows, err
		}
	}
	c.steady = nil
	return c.rows.Read(ctx)
}
