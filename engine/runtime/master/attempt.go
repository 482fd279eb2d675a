package master

import (
	"fmt"
	"strings"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/record"
	"seikan/engine/runtime/rpc"
)

// otherTables is why a pipeline starts again with a new plan.
const otherTables = "started again: the source has other tables now"

// nextStatus returns the pipeline's row as its tasks' reports change it, with the reason if the attempt has failed.
// The order of the checks matters: an end that a task reports takes precedence over the failures that follow from it.
func (d *decider) nextStatus(j JobSnapshot, p PipelineSummary, attempt PipelineSnapshot, tasks []string) Save {
	if attempt.Loss != nil {
		return *attempt.Loss
	}
	row := attempt.Row
	reports := d.reports(j, p.ID, attempt)
	if end, ended := d.reportedEnd(attempt, reports); ended {
		return end
	}
	if report, failed := d.failedTask(reports, attempt); failed {
		row.Failure = failureOf(report, attempt)
		if d.isOnProbation(attempt) {
			row.Failure.Rebalanced = true
			d.emit(AbandonMove{attempt.Row, "it failed on node " + row.Failure.Node + " and returns to where it ran"})
			return endAttempt(row, state.PipelineFailed, state.ReasonMoved, report.Error)
		}
		reason := d.failureReason(attempt)
		row.Permanent = report.Permanent
		if row.Failure.RefusedBy != "" && reason != state.ReasonFailure { // not counted, see mayBeAdmitted
			row.Permanent = false
		}
		return endAttempt(row, state.PipelineFailed, reason, report.Error)
	}
	if end, ended := d.endByNode(p, attempt, reports); ended {
		return end
	}
	if countStarted(reports) == len(tasks) && row.Status != state.PipelineRunning {
		row.Status = state.PipelineRunning
		row.Allowed = 0
		if p.ID == saveModePipeline || isSettling(attempt) {
			row.Allowed = prepareWithin
		}
		return Save{Pipeline: row}
	}
	if limit := attemptTimeLimit(attempt); limit > 0 && d.Now-attempt.Since > limit {
		message := advice.New("no progress for %v: %s", limit, activities(attempt, reports))
		row.Failure = &state.Failure{Parts: advice.Pack(message), Cause: state.CauseOf(cause.TimeLimit)}
		return endAttempt(row, state.PipelineFailed, state.ReasonFailure, message.Error())
	}
	return Save{Pipeline: row}
}

// endAttempt returns the action that ends an attempt before its pipeline has finished.
func endAttempt(row state.Pipeline, status state.PipelineStatus, reason state.FailureReason, message string) Save {
	row.Status = status
	row.Error = message
	return Save{Pipeline: row, Failure: reason}
}

// reportedEnd returns the end of an attempt that has finished, or that a task has ended in order to start again.
func (d *decider) reportedEnd(attempt PipelineSnapshot, reports []rpc.TaskReport) (end Save, ended bool) {
	row := attempt.Row
	for _, report := range reports {
		if report.TableStopped {
			row.Failure = report.Failure
			return endAttempt(row, state.PipelineCanceled, state.ReasonMoved, report.Error), true
		}
		if report.Replan {
			return endAttempt(row, state.PipelineCanceled, state.ReasonMoved, otherTables), true
		}
		// Only the coordinator, or a pipeline's only task, speaks for the whole pipeline.
		if report.State != rpc.Finished || report.Role == rpc.Subtask {
			continue
		}
		if report.Kind == record.Checkpoint {
			return d.endByMove(attempt, report), true
		}
		row.Status = state.PipelineFinished
		row.FinalKind = state.Kind(report.Kind)
		return Save{Pipeline: row}, true
	}
	return Save{}, false
}

// endByNode returns the end of an attempt one of whose nodes is lost, has stopped a task, or must be left.
func (d *decider) endByNode(p PipelineSummary, attempt PipelineSnapshot, reports []rpc.TaskReport) (end Save, ended bool) {
	row := attempt.Row
	var stoppedTask, stopReason string
	for i, name := range attempt.tasks() {
		at := attempt.Placement[name]
		if d.isLost(at.Node, at.Incarnation) {
			message := advice.New("node %s was lost while it ran %s", at.Addr, taskTitle(name))
			row.Failure = &state.Failure{Node: at.Addr, Parts: advice.Pack(message), Cause: state.CauseOf(cause.NodeLost)}
			return endAttempt(row, state.PipelineFailed, state.ReasonOffline, message.Error()), true
		}
		if reports[i].State == rpc.Stopped {
			stoppedTask = name
			stopReason = reports[i].StopReason
		}
	}
	if stoppedTask != "" {
		addr := attempt.Placement[stoppedTask].Addr
		row.Failure = &state.Failure{Node: addr}
		message := fmt.Sprintf("%s on node %s was stopped", taskTitle(stoppedTask), addr)
		if stopReason != "" {
			message += ": " + stopReason
		}
		return endAttempt(row, state.PipelineFailed, state.ReasonMoved, message), true
	}
	if addr, reason := d.mustLeave(p, attempt, reports); reason != "" {
		message := advice.New("node %s is draining: %s", advice.Plain(addr), advice.Text(reason))
		row.Failure = &state.Failure{Node: addr, Parts: advice.Pack(message)}
		return endAttempt(row, state.PipelineCanceled, state.ReasonMoved, message.Error()), true
	}
	return Save{}, false
}

// countStarted returns the number of tasks that run or have finished.
func countStarted(reports []rpc.TaskReport) int {
	started := 0
	for _, report := range reports {
		if report.State == rpc.Running || report.State == rpc.Finished {
			started++
		}
	}
	return started
}

// reports are the latest reports of an attempt's tasks, sorted by task name. A report without State means that
// the task's state is unknown.
func (d *decider) reports(j JobSnapshot, pipeline int, attempt PipelineSnapshot) []rpc.TaskReport {
	out := make([]rpc.TaskReport, len(attempt.Placement))
	for i, name := range attempt.tasks() {
		at := attempt.Placement[name]
		if n := d.Nodes[at.Node]; n.Info.Incarnation == at.Incarnation {
			out[i] = n.Tasks[taskKey(j, pipeline, attempt.Row.Attempt, name)]
		}
	}
	return out
}

// failedTask returns the first task that failed by itself. A subtask that lost its link to the coordinator may
// only be the consequence of an ended coordinator or a lost node. It counts as a failure once the coordinator's
// node has applied a generation made after the report and the coordinator still runs. An earlier report may be
// outdated.
func (d *decider) failedTask(reports []rpc.TaskReport, attempt PipelineSnapshot) (rpc.TaskReport, bool) {
	var unlinked, coordinator rpc.TaskReport
	for _, report := range reports {
		if report.Role == rpc.Coordinator {
			coordinator = report
		}
		if report.State != rpc.Failed {
			continue
		}
		if !report.Link {
			return report, true
		}
		unlinked = report
	}
	if !unlinked.Link || coordinator.State.Ended() {
		return unlinked, false
	}
	at := attempt.Placement[string(rpc.Coordinator)]
	n := d.Nodes[at.Node]
	coordinatorOutlivedLink := n.Info.Incarnation == at.Incarnation && n.ObservedGeneration >= unlinked.SinceGeneration
	return unlinked, coordinatorOutlivedLink
}

// failureOf returns the details of a task's error. Nodes of older versions report none, but the task is known.
func failureOf(report rpc.TaskReport, attempt PipelineSnapshot) *state.Failure {
	var out state.Failure
	if report.Failure != nil {
		out = *report.Failure
	}
	out.Permanent = report.Permanent
	out.Node = attempt.Placement[TaskName(report.Role, report.Subtask)].Addr
	if report.Role == rpc.Subtask {
		out.Subtask = &report.Subtask
	}
	return &out
}

// failureReason reports whether the job itself is to blame: not while one of its nodes is draining, waits for its
// checkpoint folder, or is silent and so perhaps lost.
func (d *decider) failureReason(attempt PipelineSnapshot) state.FailureReason {
	if _, draining := d.drainingNode(attempt); draining {
		return state.ReasonMoved
	}
	for _, at := range attempt.Placement {
		n, known := d.Nodes[at.Node]
		gone := !known || n.Info.Incarnation != at.Incarnation || n.Dead
		if gone || n.Info.Waits != "" || d.isSilent(n) {
			return state.ReasonOffline
		}
	}
	return state.ReasonFailure
}

// drainingNode returns a node of the pipeline that is being drained, if there is one. (Invariant 9)
func (d *decider) drainingNode(attempt PipelineSnapshot) (TaskLocation, bool) {
	for _, name := range attempt.tasks() {
		at := attempt.Placement[name]
		if n := d.Nodes[at.Node]; n.Info.Draining && n.Info.Incarnation == at.Incarnation {
			return at, true
		}
	}
	return TaskLocation{}, false
}

// mustLeave says why a pipeline leaves a draining node without a checkpoint: its coordinator took none in time,
// or the node never started the task. Pipelines without a coordinator are short and may end there.
func (d *decider) mustLeave(p PipelineSummary, attempt PipelineSnapshot, reports []rpc.TaskReport) (addr, reason string) {
	at, draining := d.drainingNode(attempt)
	if !draining {
		return "", ""
	}
	n := d.Nodes[at.Node]
	_, hasCoordinator := attempt.Placement[string(rpc.Coordinator)]
	completesSplits := p.MoveWaits && attempt.Row.Status == state.PipelineRunning // only checkpoint.timeout limits a task that hangs
	if hasCoordinator && !completesSplits && d.Now-max(n.Draining, attempt.Since) > moveWithin {
		return at.Addr, fmt.Sprintf("no checkpoint within %v", moveWithin)
	}
	for i, name := range attempt.tasks() {
		unreported := reports[i].State == ""
		if attempt.Placement[name].Node == at.Node && unreported && n.hasApplied(attempt) {
			return at.Addr, taskTitle(name) + " was not started there"
		}
	}
	return "", ""
}

// attemptTimeLimit is how long an attempt may stay in its present status, 0 for no limit.
func attemptTimeLimit(attempt PipelineSnapshot) time.Duration {
	if attempt.Row.Allowed == 0 && attempt.Row.Status != state.PipelineRunning {
		return startWithin
	}
	return attempt.Row.Allowed
}

// activities describes what the tasks of a stuck attempt are doing.
func activities(attempt PipelineSnapshot, reports []rpc.TaskReport) *advice.Message {
	var out []any
	for i, name := range attempt.tasks() {
		report := reports[i]
		task := advice.New("%s on node %s", taskTitle(name), attempt.Placement[name].Addr)
		switch {
		case report.State == "":
			out = append(out, advice.New("%s was not started", task))
		case report.Activity != "":
			var each []any
			for activity := range strings.SplitSeq(report.Activity, "; ") {
				each = append(each, ofVertex(activity, " "))
			}
			out = append(out, advice.New("%s is %s, %s", task, report.State, joinClauses(each)))
		default:
			out = append(out, advice.New("%s is %s", task, report.State))
		}
	}
	return joinClauses(out)
}

func joinClauses(clauses []any) *advice.Message {
	return advice.New(strings.TrimPrefix(strings.Repeat("; %s", len(clauses)), "; "), clauses...)
}
