package master

import (
	"time"

	"seikan/db/state"
	"seikan/engine/runtime/rpc"
)

// agenda knows which jobs need a decision. A job that simply runs has no deadline, so it rests until one of its rows, tasks or nodes
// changes, and counts only with the capacity that it takes. The agenda is pure, and only the control loop uses it.
type agenda struct {
	due     map[string]bool                   // by job ID, including ended jobs whose tasks have not stopped
	resting map[string][]NodeInstance         // the nodes of each resting job
	onNode  map[NodeInstance]map[string]usage // what each resting job takes of a node
	total   map[NodeInstance]usage            // the sums of onNode
	leftOn  map[string]map[string]bool        // the jobs that had tasks on each lost node, which matter again if it returns

	unbalanced []NodeInstance // at the last decision
	nextReview time.Duration  // of their jobs, for rebalancing
}

func newAgenda() *agenda {
	return &agenda{
		due:     map[string]bool{},
		resting: map[string][]NodeInstance{},
		onNode:  map[NodeInstance]map[string]usage{},
		leftOn:  map[string]map[string]bool{},
		total:   map[NodeInstance]usage{},
	}
}

// touch makes a job due.
func (a *agenda) touch(jobID string) {
	a.due[jobID] = true
	for _, node := range a.resting[jobID] {
		a.addToTotal(node, a.onNode[node][jobID], -1)
		deleteIn(a.onNode, node, jobID)
	}
	delete(a.resting, jobID)
}

func (a *agenda) addToTotal(node NodeInstance, u usage, sign int) {
	total := a.total[node]
	total.add(u, sign)
	a.total[node] = total
	if total == (usage{}) {
		delete(a.total, node)
	}
}

func (a *agenda) touchJobsOf(node NodeInstance) {
	for jobID := range a.onNode[node] {
		a.touch(jobID)
	}
}

// open makes the jobs due that the nodes of a snapshot call for, and adds the capacity of the others to it. The caller then adds
// the due jobs and their reports.
func (a *agenda) open(s *Snapshot) {
	d := &decider{Snapshot: *s}
	for node := range a.onNode {
		if !d.canStartOn(TaskLocation{Node: node.Node, Incarnation: node.Incarnation}) {
			a.touchJobsOf(node)
		}
	}
	for id, jobs := range a.leftOn {
		if d.isLost(id, s.Nodes[id].Info.Incarnation) {
			continue
		}
		for jobID := range jobs {
			a.touch(jobID)
		}
		delete(a.leftOn, id)
	}
	if s.Balance != nil {
		a.reviewBalance(s.Balance, s.Now)
	}
	s.resting = make(map[string]usage, len(a.total))
	for node, total := range a.total {
		s.resting[node.Node] = total
	}
}

// reviewBalance makes the jobs due that are being moved, or could be.
func (a *agenda) reviewBalance(b *Balance, now time.Duration) {
	if _, moved := b.moves[b.latest]; moved {
		a.touch(b.latest.job)
	}
	if len(a.unbalanced) == 0 || now < max(b.notBefore, a.nextReview) {
		return
	}
	for _, node := range a.unbalanced {
		a.touchJobsOf(node)
	}
	// Tags can keep a cluster uneven for ever, so reviews get a constant share of the time.
	a.nextReview = now + time.Duration(len(a.due))*time.Millisecond
}

// close keeps those jobs due that the next step must look at again, given the snapshot and the actions of this one.
func (a *agenda) close(s Snapshot, actions []Action) {
	a.due = map[string]bool{}
	for _, action := range actions {
		a.due[jobOf(action)] = true
	}
	d := newDecider(s)
	a.keepUnsettledTasks(d)
	for _, j := range s.Jobs {
		if a.due[j.Job.ID] || !d.simplyRuns(j) {
			a.due[j.Job.ID] = true
			continue
		}
		a.rest(j)
	}
	a.unbalanced = nil
	for _, c := range d.unbalanced() {
		a.unbalanced = append(a.unbalanced, NodeInstance{c.id, c.node.Info.Incarnation})
	}
}

// keepUnsettledTasks keeps the jobs due that have a task which should not run, or whose failure has yet to be judged.
func (a *agenda) keepUnsettledTasks(d *decider) {
	running := map[pipelineKey]int64{}
	for _, j := range d.Jobs {
		for _, attempt := range j.Pipelines {
			if attempt.Row.Status == state.PipelineRunning {
				running[keyOf(attempt.Row)] = attempt.Row.Attempt
			}
		}
	}
	for _, c := range d.capacities {
		for key, report := range c.node.Tasks {
			isCurrent := running[pipelineKey{key.JobID, key.Pipeline}] == key.Attempt
			awaitsVerdict := isCurrent && report.State == rpc.Failed // see failedTask
			straggles := !isCurrent && !report.State.Ended()
			switch {
			case c.lost:
				putIn(a.leftOn, c.id, key.JobID, true)
			case awaitsVerdict, straggles:
				a.due[key.JobID] = true
			}
		}
	}
}

// simplyRuns reports whether time alone cannot lead to an action for a job.
func (d *decider) simplyRuns(j JobSnapshot) bool {
	if j.Job.Status != state.Running || j.Job.Desired != state.WantRun || len(j.InDoubt) > 0 || j.Summary == nil {
		return false
	}
	if len(j.Summary.Connections) > 0 { // see countRuns
		return false
	}
	for _, p := range j.Summary.Pipelines {
		if _, started := j.Pipelines[p.ID]; !started {
			return false
		}
	}
	for id, attempt := range j.Pipelines {
		done := attempt.Row.Status == state.PipelineFinished && d.allStopped(j, id, attempt)
		runs := attempt.Row.Status == state.PipelineRunning && attemptTimeLimit(attempt) == 0
		stays := runs && d.canStartAll(attempt.Placement) && d.Balance.request(attempt.Row) == 0
		if !done && !stays {
			return false
		}
	}
	return true
}

// rest notes what a job that simply runs takes of its nodes.
func (a *agenda) rest(j JobSnapshot) {
	taken := map[NodeInstance]usage{}
	for id, attempt := range j.Pipelines {
		if attempt.Row.Status.Ended() {
			continue
		}
		for name, at := range attempt.Placement {
			node := NodeInstance{at.Node, at.Incarnation}
			u := taken[node]
			u.add(usageOf(j, summaryOf(j, id), name), 1)
			u.bytes = j.Summary.MemoryBytes
			taken[node] = u
		}
	}
	for node, u := range taken {
		a.resting[j.Job.ID] = append(a.resting[j.Job.ID], node)
		putIn(a.onNode, node, j.Job.ID, u)
		a.addToTotal(node, u, 1)
	}
}
