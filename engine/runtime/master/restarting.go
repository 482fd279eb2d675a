package master

import (
	"time"

	"seikan/db/state"
)

// A node that announces its return drains like any other, but its streaming pipelines wait for its next process. Only the node's
// reports have the announcement, so a master that takes over during the wait places the pipelines elsewhere.

// restartWithin is how long a pipeline waits for a node that has announced its return.
const restartWithin = 10 * time.Second

// awaitsRestart reports whether a node of an ended attempt is expected to accept tasks again soon.
func (d *decider) awaitsRestart(j JobSnapshot, p PipelineSummary, attempt PipelineSnapshot) bool {
	mayWait := j.isStreaming() && j.Job.Desired == state.WantRun && attempt.Failures.Last == state.ReasonMoved
	if !mayWait || d.Now-attempt.Since > restartWithin {
		return false
	}
	for _, at := range attempt.Placement {
		n := d.Nodes[at.Node]
		_, volumesPending := n.unreportedVolume(j.Summary.paths())
		unready := n.Info.Waits != "" || (p.NodeBound != "" && volumesPending)
		isStarting := n.Info.Incarnation != at.Incarnation && unready
		if n.Info.Restarting || isStarting {
			return true
		}
	}
	return false
}

// nodeHasReturned reports whether an attempt of a streaming job had a node that has a new process now.
func (d *decider) nodeHasReturned(j JobSnapshot, attempt PipelineSnapshot) bool {
	for _, at := range attempt.Placement {
		if n, known := d.Nodes[at.Node]; known && n.Info.Incarnation != at.Incarnation {
			return j.isStreaming()
		}
	}
	return false
}

// Restarting reports whether the node has announced its return, and is not overdue.
func (v NodeView) Restarting() bool { return v.Info.Restarting && v.Heard <= restartWithin }
