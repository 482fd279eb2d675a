package master

import (
	"maps"
	"reflect"
	"slices"

	"seikan/db/state"
	"seikan/engine/runtime/rpc"
)

// decideDue takes the master's real step, over the jobs that are due. It must come to the same actions and capacities as one over
// all jobs, except that it may move a pipeline later.
func (r *simLeadership) decideDue(all Snapshot) (due Snapshot, actions []Action) {
	w := r.n.w
	rows := map[string]state.Job{}
	for _, j := range all.Jobs {
		rows[j.Job.ID] = j.Job
		if before, known := r.rowsSeen[j.Job.ID]; !known || before.Version != j.Job.Version || before.Desired != j.Job.Desired {
			r.agenda.touch(j.Job.ID)
		}
	}
	for id := range r.rowsSeen {
		if _, live := rows[id]; !live {
			r.agenda.touch(id)
		}
	}
	r.rowsSeen = rows

	due = all
	r.agenda.open(&due)
	due.Jobs = filter(all.Jobs, func(j JobSnapshot) bool { return r.agenda.due[j.Job.ID] })
	due.Nodes = map[string]NodeSnapshot{}
	for id, n := range all.Nodes {
		n.Tasks = maps.Clone(n.Tasks)
		maps.DeleteFunc(n.Tasks, func(key rpc.TaskKey, _ rpc.TaskReport) bool { return !r.agenda.due[key.JobID] })
		due.Nodes[id] = n
	}
	actions = Decide(due)
	isChecked := w.mutant == mutantNone || w.mutant == mutantReportUnnoticed
	if len(due.Jobs) == len(all.Jobs) || !isChecked {
		return due, actions
	}
	if want := withoutMoves(Decide(all)); !reflect.DeepEqual(withoutMoves(actions), want) {
		w.fail("the due jobs get the actions %+v, and all jobs %+v", actions, want)
	}
	if got, want := newDecider(due).usageByNode(), newDecider(all).usageByNode(); !maps.Equal(got, want) {
		w.fail("with resting jobs the nodes have the usage %v instead of %v", got, want)
	}
	return due, actions
}

func withoutMoves(actions []Action) []Action {
	return slices.DeleteFunc(append([]Action{}, actions...), func(a Action) bool {
		_, isMove := a.(Rebalance)
		return isMove
	})
}
