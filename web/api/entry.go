package api

import (
	"encoding/json"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/manage/savedjob"
	"seikan/engine/plan"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/task"
)

// entry is a job with what lists need of it. It is immutable.
type entry struct {
	row    state.Job // without its file; of an older job only what the history knows
	job    Job       // without live values
	dag    master.Dag
	tables []string
	flows  []plan.Flow
	text   string          // see searchText
	parts  []pipelineShape // its pipelines
	slots  int
	older  bool // only the history knows it, and dag and parts are read when they are needed
	// delivery is the weakest guarantee of the job's sinks; "": unknown.
	delivery       string
	hosted         []report.HostedPlugin
	deliveryReason string
	replaces       bool // see master.PlanSummary
	outline        bool // row is one of state.Jobs.EndedOutlines, see withOutcome
}

// pipelineShape is a pipeline of a plan.
type pipelineShape struct{ id, slots int }

func (e *entry) numbered(run int, user string) *entry {
	out := *e
	out.job.RunNo, out.job.SubmittedBy = run, user
	return &out
}

func newEntry(row state.Job) *entry { return entryOfShape(row.Shape).forRow(row) }

// forRow returns the entry of a job that has the same plan as e. Both share what was decoded of the plan.
func (e *entry) forRow(row state.Job) *entry {
	out := *e
	out.outline = false
	out.row = row
	out.row.Shape = e.row.Shape
	out.job = Job{JobID: row.ID, JobName: row.Name, JobMode: row.Mode, Status: string(row.Status), State: stateOf(row.Status),
		SourcePlugins: e.job.SourcePlugins, SinkPlugins: e.job.SinkPlugins, JobSystems: e.job.JobSystems,
		SubmittedMS: row.Submitted.UnixMilli(), StartedMS: ms(row.Started), FinishedMS: ms(row.Finished), Error: firstLine(row.Error)}
	var counters map[string]int64
	if row.Metrics != "" && json.Unmarshal([]byte(row.Metrics), &counters) == nil {
		out.job.count(counters)
	}
	out.text = searchText(row.Name, row.ID, e.tables)
	return &out
}

// entryOfShape returns an entry with only what follows from a state.Job.Shape.
func entryOfShape(text string) *entry {
	e := &entry{row: state.Job{Shape: text}, job: Job{SourcePlugins: []string{}, SinkPlugins: []string{}}}
	if shape, err := master.ReadPlanSummary(text); err == nil && json.Unmarshal(shape.Dag, &e.dag) == nil {
		e.delivery = shape.Delivery
		e.deliveryReason = shape.DeliveryReason
		e.hosted = shape.Hosted
		e.replaces = shape.Replaces
		e.flows = shape.Flows
		e.job.JobSystems = savedjob.SystemsOfFlows(shape.Flows)
		for _, p := range shape.Pipelines {
			e.parts = append(e.parts, pipelineShape{p.ID, 1 + p.Committers + p.Parallelism})
			e.slots += 1 + p.Committers + p.Parallelism
		}
	}
	for _, v := range e.dag.Vertices {
		switch plugin := v.Plugin(); {
		case v.Type == "source" && !slices.Contains(e.job.SourcePlugins, plugin):
			e.job.SourcePlugins = append(e.job.SourcePlugins, plugin)
		case v.Type == "sink" && !slices.Contains(e.job.SinkPlugins, plugin):
			e.job.SinkPlugins = append(e.job.SinkPlugins, plugin)
		}
		e.tables = append(e.tables, v.TablePaths...)
	}
	for _, f := range e.flows {
		for _, r := range f.Routes {
			if !strings.HasSuffix(r.Wrote, r.Target) {
				e.tables = append(e.tables, r.Target)
			}
		}
	}
	return e
}

// count sets the totals.
func (j *Job) count(counters map[string]int64) {
	j.SourceRows = task.Sum(counters, "SourceReceivedCount")
	j.SinkRows = task.Sum(counters, "SinkWriteCount")
	j.RejectedRows = task.Sum(counters, "DirtyCount")
	j.NotKeptRows = task.Sum(counters, "DirtyNotKept")
}

// stateOf groups the statuses. A running job may still turn out to be waiting.
func stateOf(s state.Status) JobState {
	switch s {
	case state.Running, state.Failing, state.DoingSavepoint, state.Canceling:
		return JobRunning
	case state.Failed:
		return JobFailed
	case state.Finished:
		return JobFinished
	case state.Canceled:
		return JobCanceled
	case state.SavepointDone:
		return JobSavepoint
	}
	return JobWaiting
}
