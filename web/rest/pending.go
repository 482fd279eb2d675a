package rest

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/runtime/master"
)

// pendingList is the answer of pending-jobs. Its times are milliseconds or, with pretty in the query, texts.
type pendingList struct {
	Queue   queueSummary    `json:"queueSummary"`
	Cluster clusterSnapshot `json:"clusterSnapshot"`
	Jobs    []pendingJob    `json:"pendingJobs"`
}

type queueSummary struct {
	Size     int    `json:"size"`
	Strategy string `json:"scheduleStrategy"`
	Oldest   any    `json:"oldestEnqueueTimestamp,omitempty"`
	Newest   any    `json:"newestEnqueueTimestamp,omitempty"`
	Lacking  int    `json:"lackingTaskGroups"` // of the jobs in the answer
}

type clusterSnapshot struct {
	Total    int      `json:"totalSlots"`
	Free     int      `json:"freeSlots"`
	Assigned int      `json:"assignedSlots"`
	Count    int      `json:"workerCount"`
	Workers  []worker `json:"workers"`
}

type pendingJob struct {
	JobID     json.Number  `json:"jobId"`
	JobName   string       `json:"jobName"`
	Source    string       `json:"pendingSourceState"`
	JobStatus state.Status `json:"jobStatus"`
	Enqueued  any          `json:"enqueueTimestamp"`
	Checked   any          `json:"checkTime"`
	WaitedMS  int64        `json:"waitDurationMs"`
	taskGroupCounts
	waitCause
	Tags      map[string]string `json:"tagFilter"`
	Blocking  []json.Number     `json:"blockingJobIds"`
	Pipelines []pendingPipeline `json:"pipelines"`
	Groups    []taskGroup       `json:"lackingTaskGroupDiagnostics"`
}

type taskGroupCounts struct {
	Total     int `json:"totalTaskGroups"`
	Allocated int `json:"allocatedTaskGroups"`
	Lacking   int `json:"lackingTaskGroups"`
}

type waitCause struct {
	Reason  string `json:"failureReason,omitempty"`
	Message string `json:"failureMessage,omitempty"`
}

type pendingPipeline struct {
	ID   int    `json:"pipelineId"`
	Name string `json:"pipelineName"`
	taskGroupCounts
	Groups []taskGroup `json:"taskGroupDiagnostics"`
}

// taskGroup is a slot that a pipeline needs.
type taskGroup struct {
	Location  taskGroupLocation `json:"taskGroupLocation"`
	Name      string            `json:"taskFullName"`
	Allocated bool              `json:"allocated"`
	waitCause
}

type taskGroupLocation struct {
	JobID    json.Number `json:"jobId"`
	Pipeline int         `json:"pipelineId"`
	Group    int         `json:"taskGroupId"`
}

// PendingJobs lists the jobs that Overview counts as pending, the oldest first, with the reasons.
func (a *API) PendingJobs(c *Call) error {
	query, err := c.query()
	if err != nil {
		return err
	}
	live, err := a.list(c.ctx(), state.Live())
	if err != nil {
		return err
	}
	queue := slices.DeleteFunc(a.b.AsSeen(c.ctx(), live), func(j state.Job) bool {
		return j.Status != state.Created && j.Status != state.Pending && j.Status != state.Scheduled
	})
	shown, err := chosenJobs(queue, query)
	if err != nil {
		return err
	}
	pretty := isTrue(query.Get("pretty"))
	out, err := a.describeQueue(c, queue, shown, func(t time.Time) any {
		if pretty {
			return a.at(t)
		}
		return t.UnixMilli()
	})
	if err != nil {
		return err
	}
	if pretty {
		return c.JSONPretty(http.StatusOK, out, "  ")
	}
	return c.json(out)
}

// chosenJobs applies jobId or limit of a query.
func chosenJobs(jobs []state.Job, query url.Values) ([]state.Job, error) {
	switch {
	case query.Get("jobId") != "":
		id, err := jobID(query.Get("jobId"))
		return slices.DeleteFunc(slices.Clone(jobs), func(j state.Job) bool { return j.ID != id }), err
	case query.Get("limit") != "":
		limit, err := positive(query, "limit")
		return jobs[:min(limit, len(jobs))], err
	}
	return jobs, nil
}

func (a *API) describeQueue(c *Call, queue, shown []state.Job, stamp func(time.Time) any) (*pendingList, error) {
	members, err := a.b.Members(c.ctx())
	if err != nil {
		return nil, err
	}
	out := &pendingList{Queue: queueSummary{Size: len(queue), Strategy: a.cfg.ScheduleStrategy}, Cluster: snapshotOf(members), Jobs: []pendingJob{}}
	if len(queue) == 0 {
		return out, nil
	}
	out.Queue.Oldest = stamp(queue[0].Submitted)
	out.Queue.Newest = stamp(queue[len(queue)-1].Submitted)
	waits, err := a.b.Waits(c.ctx())
	if err != nil {
		a.log.Warn("couldn't get the reasons why jobs wait; showing jobs without them", "error", err)
	}
	now := a.cfg.Clock()
	hidden := a.b.Jobs().HiddenRuns(c.ctx())
	for _, j := range shown {
		wait := waits[j.ID]
		j.Error = wait.String() // it may quote the error of an attempt
		v, err := pendingOf(a.withheld(c, j, hidden), wait.Kind)
		if err != nil {
			return nil, err
		}
		v.Enqueued, v.Checked = stamp(j.Submitted), stamp(now)
		v.WaitedMS = max(0, now.Sub(j.Submitted).Milliseconds())
		if wait.Kind == master.ForCapacity {
			v.addBlockingJobs(out.Cluster.Workers)
		}
		out.Queue.Lacking += v.Lacking
		out.Jobs = append(out.Jobs, v)
	}
	return out, nil
}

func snapshotOf(members []Member) clusterSnapshot {
	out := clusterSnapshot{Workers: []worker{}}
	for _, m := range members {
		if !m.Worker {
			continue
		}
		w := workerOf(m)
		out.Total += w.Total
		out.Free += w.Free
		out.Assigned += w.Used
		out.Count++
		out.Workers = append(out.Workers, w)
	}
	return out
}

// pendingOf describes a job whose Error is the reason why it waits. A job that is not planned yet has no pipelines.
func pendingOf(j state.Job, kind master.WaitKind) (pendingJob, error) {
	out := pendingJob{JobID: json.Number(j.ID), JobName: j.Name, JobStatus: j.Status, Source: "SUBMIT",
		Tags: map[string]string{}, Blocking: []json.Number{}, Pipelines: []pendingPipeline{}, Groups: []taskGroup{}}
	if !j.Started.IsZero() {
		out.Source = "RESTORE"
	}
	switch {
	case kind == master.ForCapacity:
		out.waitCause = waitCause{"RESOURCE_NOT_ENOUGH", j.Error}
	case j.Error != "":
		out.waitCause = waitCause{"REQUEST_FAILED", j.Error}
	}
	if j.Shape == "" {
		return out, nil
	}
	summary, err := master.ReadPlanSummary(j.Shape)
	if err != nil {
		return out, fmt.Errorf("read the plan of job %s: %w", j.ID, err)
	}
	maps.Copy(out.Tags, summary.Tags)
	for _, p := range summary.Pipelines {
		out.addPipeline(p, len(summary.Pipelines))
	}
	return out, nil
}

func (j *pendingJob) addPipeline(p master.PipelineSummary, pipelines int) {
	slots := slices.Concat([]string{"enumerator"}, slices.Repeat([]string{"committer"}, p.Committers), slices.Repeat([]string{"subtask"}, p.Parallelism))
	out := pendingPipeline{ID: p.ID, Name: fmt.Sprintf("Job %s, Pipeline: [(%d/%d)]", j.JobName, p.ID, pipelines),
		taskGroupCounts: taskGroupCounts{Total: len(slots), Lacking: len(slots)}}
	for i, name := range slots {
		out.Groups = append(out.Groups, taskGroup{Location: taskGroupLocation{j.JobID, p.ID, i + 1}, Name: name, waitCause: j.waitCause})
	}
	j.Total += out.Total
	j.Lacking += out.Lacking
	j.Pipelines = append(j.Pipelines, out)
	j.Groups = append(j.Groups, out.Groups...)
}

// addBlockingJobs adds the jobs on the workers that have the job's tags.
func (j *pendingJob) addBlockingJobs(workers []worker) {
	wanted := url.Values{}
	for key, value := range j.Tags {
		wanted.Set(key, value)
	}
	for _, w := range workers {
		if hasTags(w.Tags, wanted) {
			j.Blocking = append(j.Blocking, w.Jobs...)
		}
	}
	slices.Sort(j.Blocking)
	j.Blocking = slices.Compact(j.Blocking)
}
