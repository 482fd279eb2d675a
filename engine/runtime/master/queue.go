package master

import (
	"cmp"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/runtime/rpc"
)

// A start costs far more than a running pipeline, and a node that loses its lease discards all that it is starting. So each node starts
// only a few pipelines at a time. The queue is not stored: each step places the pipelines that are due, in their order, and begins those
// whose nodes have a turn free. The others have no attempt yet, so they use no retry and have no deadline. (Invariant 17)

const (
	// fewestTurns is how many pipelines the smallest node starts at a time.
	fewestTurns = 4
	// quickStart is the time after which a start only waits for its server, if its node has processor time to spare.
	quickStart = 500 * time.Millisecond
	// longStart is the same for a busy node.
	longStart = 15 * time.Second
)

var awaitsTurn = Wait{Kind: ForTurn, Detail: "waiting for its turn to start"}

// turns returns how many pipelines a node starts at a time.
func (n *NodeSnapshot) turns() int { return max(fewestTurns, 2*n.Info.Processors) }

// inStartOrder returns the jobs that do not wait for capacity. Streaming jobs that resume come first, because their sources keep
// changing. Jobs that keep failing come last, so that an outage of one server does not hold up the others.
func inStartOrder(jobs []JobSnapshot) []*JobSnapshot {
	var resuming, usual, failing []*JobSnapshot
	for i := range jobs {
		switch j := &jobs[i]; {
		case isWaiting(*j):
		case keepsFailing(j):
			failing = append(failing, j)
		case j.isStreaming() && hasRun(j):
			resuming = append(resuming, j)
		default:
			usual = append(usual, j)
		}
	}
	return slices.Concat(resuming, usual, failing)
}

func keepsFailing(j *JobSnapshot) bool {
	for _, attempt := range j.Pipelines {
		if attempt.Failures.Last == state.ReasonFailure && attempt.Failures.Failures > 1 {
			return true
		}
	}
	return false
}

func hasRun(j *JobSnapshot) bool {
	for id := range j.Pipelines {
		if id != saveModePipeline {
			return true
		}
	}
	return j.Job.RestoredFrom != ""
}

// countStarts counts the turns that are taken on each node.
func (d *decider) countStarts() {
	for _, j := range d.Jobs {
		for id, attempt := range j.Pipelines {
			if attempt.Row.Status.Ended() || attempt.Row.Status == state.PipelineRunning {
				continue
			}
			for _, c := range d.nodesOf(d.unstarted(j, id, attempt)) {
				if !c.node.onlyWaitsAfter(d.Now - attempt.Since) {
					c.starts++
				}
			}
		}
		for _, placement := range j.InDoubt {
			d.takeTurn(placement)
		}
	}
}

// onlyWaitsAfter reports whether a start that has lasted so long waits for something else than the node's processors.
func (n *NodeSnapshot) onlyWaitsAfter(age time.Duration) bool {
	if n.Info.Busy {
		return age > longStart
	}
	return age > quickStart
}

// unstarted returns the tasks of an attempt that neither run nor have ended.
func (d *decider) unstarted(j JobSnapshot, pipeline int, attempt PipelineSnapshot) Placement {
	out := Placement{}
	for name, at := range attempt.Placement {
		report := d.Nodes[at.Node].Tasks[taskKey(j, pipeline, attempt.Row.Attempt, name)]
		if cmp.Or(report.State, rpc.Starting) == rpc.Starting {
			out[name] = at
		}
	}
	return out
}

// nodesOf returns the nodes of a placement that still have the same process, each once.
func (d *decider) nodesOf(p Placement) (nodes []*nodeCapacity) {
	for _, at := range p {
		i, known := d.nodeIndex[at.Node]
		if !known {
			continue
		}
		if c := &d.capacities[i]; c.node.Info.Incarnation == at.Incarnation && !slices.Contains(nodes, c) {
			nodes = append(nodes, c)
		}
	}
	return nodes
}

// takeTurn queues a pipeline on all of its nodes, and reports whether each has a turn free. A pipeline that waits keeps its
// place, so later ones with fewer nodes do not overtake it.
func (d *decider) takeTurn(p Placement) (isDue bool) {
	isDue = true
	for _, c := range d.nodesOf(p) {
		c.starts++
		isDue = isDue && c.starts <= c.node.turns()
	}
	return isDue
}
