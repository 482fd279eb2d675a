package master

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"seikan/db/state"
	"seikan/engine/record"
	"seikan/engine/runtime/rpc"
)

// decidePipeline takes the next step for one pipeline; true when it is finished.
func (d *decider) decidePipeline(j JobSnapshot, p PipelineSummary, tasks []string) bool {
	f, started := j.Pipelines[p.ID]
	if !started {
		d.beginAttempt(j, p, tasks)
		return false
	}
	if f.Outage != "" && j.Job.Desired == state.WantRun {
		d.emit(Hold{j.Job.ID, f.Outage})
	}
	switch f.Row.Status {
	case state.PipelineFinished:
		return true
	case state.PipelineFailed, state.PipelineCanceled:
		d.restart(j, p, f, tasks)
		return false
	}
	d.saveIfChanged(f, d.nextStatus(j, p, f, tasks))
	return false
}

func (d *decider) beginAttempt(j JobSnapshot, p PipelineSummary, tasks []string) {
	placement, sent := j.InDoubt[p.ID]
	if !sent || len(placement) != len(tasks) || !d.canStartAll(placement) {
		var reason string
		if placement, reason = d.place(j, p, tasks); reason != "" {
			d.emit(Hold{j.Job.ID, reason})
			return
		}
	}
	if j.Missing != "" && !isEnding(j) {
		d.emit(Hold{j.Job.ID, j.Missing})
		return
	}
	if p.NodeBound != "" || p.ID == 0 {
		if why := d.volumesPending(j, placement); why != "" {
			d.emit(Hold{j.Job.ID, why})
			return
		}
	}
	d.emit(Begin{j.Job.ID, p.ID, placement, j.Pipelines[p.ID].Row.Attempt, startWithin})
}

func (d *decider) saveIfChanged(f PipelineSnapshot, s Save) {
	if s.Pipeline.Status != f.Row.Status {
		d.emit(s)
	}
}

// restart starts a failed pipeline again once its retry is due and no task of its last attempt can still be
// running.
func (d *decider) restart(j JobSnapshot, p PipelineSummary, f PipelineSnapshot, tasks []string) {
	wait, giveUp := retryOf(j, f).after(f.Failures)
	if f.Row.Permanent || giveUp {
		d.fail(j, fmt.Sprintf("pipeline %d: %s", p.ID, f.Row.Error), nil)
		return
	}
	switch {
	case !d.allStopped(j, p.ID, f):
	case d.Now-f.Since < wait:
		_, _ = d.place(j, p, tasks) // its capacity stays reserved
	default:
		d.beginAttempt(j, p, tasks)
	}
}

// isLost says whether tasks on a node instance have certainly stopped. Silence proves that only after a full
// lease, counted from the start of this leadership at the earliest. (Invariant 7)
func (d *decider) isLost(node, incarnation string) bool {
	n, known := d.Nodes[node]
	switch {
	case !known:
		return d.Now > d.Lease
	case n.Info.Incarnation != incarnation, n.Dead:
		return true
	}
	return d.Now-n.Heard > d.Lease
}

// allStopped says whether no task of the pipeline's attempt can still be running.
func (d *decider) allStopped(j JobSnapshot, pipeline int, f PipelineSnapshot) bool {
	if d.Now-f.Since > max(abandonAfter, 2*d.Lease) { // a silent node has lost its lease by then
		return true
	}
	for name, at := range f.Placement {
		n, known := d.Nodes[at.Node]
		if d.isLost(at.Node, at.Incarnation) {
			continue
		}
		if !known {
			return false
		}
		if t, here := n.Tasks[taskKey(j, pipeline, f.Row.Attempt, name)]; here {
			if !t.State.Ended() {
				return false
			}
			continue // it is never started there again
		}
		// A request to start it may still be on its way, unless the node has applied a later generation.
		if n.Heard < f.Since || n.ObservedGeneration < f.SinceGeneration {
			return false
		}
	}
	return true
}

// otherTables is why a pipeline starts again with a new plan.
const otherTables = "started again: the source has other tables now"

// nextStatus updates the pipeline's row from its tasks' reports, with the reason if the attempt has failed.
func (d *decider) nextStatus(j JobSnapshot, p PipelineSummary, f PipelineSnapshot, tasks []string) Save {
	row := f.Row
	failed := func(s state.PipelineStatus, why state.FailureReason, format string, args ...any) Save {
		row.Status, row.Error = s, fmt.Sprintf(format, args...)
		return Save{row, why}
	}
	failedAt := func(node string, save Save) Save {
		save.Pipeline.Failure = &state.Failure{Node: node}
		return save
	}
	reports := d.reports(j, p.ID, f)
	for _, t := range reports {
		switch {
		case t.TableStopped:
			return failed(state.PipelineCanceled, state.ReasonMoved, "%s", t.Error)
		case t.Replan:
			return failed(state.PipelineCanceled, state.ReasonMoved, otherTables)
		case t.State != rpc.Finished || t.Role == rpc.Subtask:
		case t.Kind == record.Checkpoint:
			return failed(state.PipelineCanceled, state.ReasonMoved, "moved to other nodes: a node is draining")
		default: // its coordinator, or a pipeline's only task
			row.Status = state.PipelineFinished
			row.FinalKind = state.Kind(t.Kind)
			return Save{Pipeline: row}
		}
	}
	if t, failed := d.failedTask(reports, f); failed {
		row.Status = state.PipelineFailed
		row.Error = t.Error
		row.Permanent = t.Permanent
		row.Failure = failureOf(t, f)
		return Save{row, d.failureReason(f)}
	}
	running, stopped := 0, ""
	for i, name := range f.tasks() {
		at := f.Placement[name]
		if d.isLost(at.Node, at.Incarnation) {
			return failedAt(at.Addr, failed(state.PipelineFailed, state.ReasonOffline, "node %s was lost while it ran %s", at.Addr, taskTitle(name)))
		}
		switch reports[i].State {
		case rpc.Stopped:
			stopped = name
		case rpc.Finished, rpc.Running:
			running++
		}
	}
	if stopped != "" {
		return failedAt(f.Placement[stopped].Addr, failed(state.PipelineFailed, state.ReasonMoved, "%s on node %s was stopped", taskTitle(stopped), f.Placement[stopped].Addr))
	}
	if addr, reason := d.mustLeave(f, reports); reason != "" {
		return failedAt(addr, failed(state.PipelineCanceled, state.ReasonMoved, "node %s is draining: %s", addr, reason))
	}
	if running == len(tasks) && row.Status != state.PipelineRunning {
		row.Status, row.Allowed = state.PipelineRunning, 0
		if p.ID == 0 || isSettling(f) {
			row.Allowed = prepareWithin
		}
		return Save{Pipeline: row}
	}
	if limit := attemptTimeLimit(f); limit > 0 && d.Now-f.Since > limit {
		return failed(state.PipelineFailed, state.ReasonFailure, "no progress for %v: %s", limit, activities(f, reports))
	}
	return Save{Pipeline: row}
}

// failureOf returns the details of a task's error. Nodes of older versions report none, but the task is known.
func failureOf(t rpc.TaskReport, f PipelineSnapshot) *state.Failure {
	var out state.Failure
	if t.Failure != nil {
		out = *t.Failure
	}
	out.Permanent = t.Permanent
	out.Node = f.Placement[TaskName(t.Role, t.Subtask)].Addr
	if t.Role == rpc.Subtask {
		out.Subtask = &t.Subtask
	}
	return &out
}

// attemptTimeLimit is how long an attempt may stay in its present status, 0 for no limit.
func attemptTimeLimit(f PipelineSnapshot) time.Duration {
	if f.Row.Allowed == 0 && f.Row.Status != state.PipelineRunning {
		return startWithin
	}
	return f.Row.Allowed
}

// reports are the latest reports of an attempt's tasks, sorted by task name. A report without State means that
// nothing is known of the task.
func (d *decider) reports(j JobSnapshot, pipeline int, f PipelineSnapshot) []rpc.TaskReport {
	out := make([]rpc.TaskReport, len(f.Placement))
	for i, name := range f.tasks() {
		at := f.Placement[name]
		if n := d.Nodes[at.Node]; n.Info.Incarnation == at.Incarnation {
			out[i] = n.Tasks[taskKey(j, pipeline, f.Row.Attempt, name)]
		}
	}
	return out
}

// failedTask returns the first task that failed by itself. A subtask that lost its link to the coordinator may
// only be the consequence of an ended coordinator or a lost node. It counts as a failure once the coordinator's
// node has applied a generation made after the report and the coordinator still runs. An earlier report may be
// outdated.
func (d *decider) failedTask(reports []rpc.TaskReport, f PipelineSnapshot) (rpc.TaskReport, bool) {
	var link, coordinator rpc.TaskReport
	for _, t := range reports {
		if t.Role == rpc.Coordinator {
			coordinator = t
		}
		switch {
		case t.State != rpc.Failed:
		case t.Link:
			link = t
		default:
			return t, true
		}
	}
	at := f.Placement[string(rpc.Coordinator)]
	n := d.Nodes[at.Node]
	return link, link.Link && !coordinator.State.Ended() && n.Info.Incarnation == at.Incarnation && n.ObservedGeneration >= link.SinceGeneration
}

// failureReason says whether the job itself is to blame: not while one of its nodes is draining, waits for its
// checkpoint folder, or is silent and so perhaps lost.
func (d *decider) failureReason(f PipelineSnapshot) state.FailureReason {
	if _, yes := d.drainingNode(f); yes {
		return state.ReasonMoved
	}
	for _, at := range f.Placement {
		if n, known := d.Nodes[at.Node]; !known || n.Info.Incarnation != at.Incarnation || n.Dead || n.Info.Waits != "" || d.Now-n.Heard > d.Lease/2 {
			return state.ReasonOffline
		}
	}
	return state.ReasonFailure
}

// drainingNode returns a node of the pipeline that is being drained, if there is one. (Invariant 9)
func (d *decider) drainingNode(f PipelineSnapshot) (TaskLocation, bool) {
	for _, name := range f.tasks() {
		at := f.Placement[name]
		if n := d.Nodes[at.Node]; n.Info.Draining && n.Info.Incarnation == at.Incarnation {
			return at, true
		}
	}
	return TaskLocation{}, false
}

// mustLeave says why a pipeline leaves a draining node without a checkpoint: its coordinator took none in time,
// or the node never started the task. Pipelines without a coordinator are short and may end there.
func (d *decider) mustLeave(f PipelineSnapshot, reports []rpc.TaskReport) (addr, reason string) {
	at, yes := d.drainingNode(f)
	if !yes {
		return "", ""
	}
	n := d.Nodes[at.Node]
	if _, has := f.Placement[string(rpc.Coordinator)]; has && d.Now-max(n.Draining, f.Since) > moveWithin {
		return at.Addr, fmt.Sprintf("no checkpoint within %v", moveWithin)
	}
	for i, name := range f.tasks() {
		if f.Placement[name] == at && reports[i].State == "" && n.Heard >= f.Since && n.ObservedGeneration >= f.SinceGeneration {
			return at.Addr, taskTitle(name) + " was not started there"
		}
	}
	return "", ""
}

// activities describes what the tasks of a stuck attempt are doing.
func activities(f PipelineSnapshot, reports []rpc.TaskReport) string {
	var out []string
	for i, name := range f.tasks() {
		t := reports[i]
		s := taskTitle(name) + " on node " + f.Placement[name].Addr
		switch {
		case t.State == "":
			s += " was not started"
		case t.Activity != "":
			s += " is " + string(t.State) + ", " + t.Activity
		default:
			s += " is " + string(t.State)
		}
		out = append(out, s)
	}
	return strings.Join(out, "; ")
}

// taskTitle names a task of a Placement in messages.
func taskTitle(name string) string { return taskKey(JobSnapshot{}, 0, 0, name).Title() }

func taskKey(j JobSnapshot, pipeline int, attempt int64, name string) rpc.TaskKey {
	key := rpc.TaskKey{JobID: j.Job.ID, Pipeline: pipeline, Attempt: attempt, Role: rpc.Role(name)}
	if n, isChain := strings.CutPrefix(name, "chain-"); isChain {
		key.Role = rpc.Subtask
		key.Subtask, _ = strconv.Atoi(n) // made by TaskName
	}
	return key
}
