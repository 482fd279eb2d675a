package api

import (
	"context"
	"slices"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/cause"
	"seikan/engine/manage/condition"
	"seikan/engine/manage/connection"
)

// Incident is what an issue of failed jobs says about all of them. Their names are its JobName and SameCause.
type Incident struct {
	// Cause has a side and a table only if all jobs share them.
	Cause   state.Cause `json:"cause"`
	SinceMS int64       `json:"since_ms"` // the first failure that no success has followed
	// Idle counts the saved jobs that can be continued, and Running those that were started again and have yet to succeed.
	Idle    int `json:"idle"`
	Running int `json:"running"`
	// Paused are further jobs that have failed for the cause. They need no attention.
	Paused []string `json:"paused,omitempty"`
	// OfConnection indicates that the jobs could not connect with the connection of the cause.
	OfConnection bool `json:"of_connection,omitempty"`
	// TestedMS is when that connection has passed a test, if no job has failed since.
	TestedMS int64 `json:"tested_ms,omitempty"`
}

// ConnectionView is a connection with what its jobs have found.
type ConnectionView struct {
	connection.View
	// Status is failing if the last test has failed, or a job could not connect since. It is recovering if a test has passed, and
	// such jobs have yet to succeed. Otherwise it is connected.
	Status string `json:"status"`
	// Incidents have those of the jobs that the caller's groups permit, the largest first.
	Incidents []Issue `json:"incidents,omitempty"`
}

// readFailureFacts returns the issueFacts in which incidents are found.
func (a *API) readFailureFacts(ctx context.Context) (f issueFacts, err error) {
	now := a.now()
	f.now = now.UnixMilli()
	if f.jobs, err = a.newestJobs(ctx, 1); err != nil {
		return f, err
	}
	if f.saved, err = a.listSaved(ctx); err != nil {
		return f, err
	}
	if f.removed, err = a.removals.read(db.Stale(ctx), a.b.Jobs()); err != nil {
		return f, err
	}
	if f.connections, err = a.b.Jobs().Connections(db.Stale(ctx)); err != nil {
		return f, err
	}
	failed := map[string]bool{} // by job ID
	for _, s := range f.saved {
		failed[s.Health.FailedJobID] = s.Health.Failing
	}
	seen := map[string]bool{} // names of jobs with a newer run
	return f, a.addOutcomesWhere(ctx, f.jobs, func(j *listed) bool {
		newest := !seen[j.JobName]
		seen[j.JobName] = true
		return j.hasFailed() && (newest || failed[j.JobID])
	})
}

// failures returns the saved jobs that have not succeeded since a failure, and the other jobs whose last run has recently failed.
func (f issueFacts) failures(conditions []condition.Condition) (out []condition.Failure) {
	isSaved := map[string]bool{}
	for _, s := range f.saved {
		isSaved[s.Name] = true
		if h := s.Health; h.FailingSinceMS != 0 {
			running := s.Status != "" && !state.Status(s.Status).Ended()
			out = append(out, condition.Failure{Job: s.Name, JobID: h.FailedJobID, Cause: h.Cause, SinceMS: h.FailingSinceMS, LastMS: h.FailedMS,
				Saved: true, Paused: !h.Failing, Running: running})
		}
	}
	unsaved := map[string]bool{} // by job ID
	for _, c := range conditions {
		if c.Kind == condition.Failed && !isSaved[c.Subject] && c.Size < failedRecent.Milliseconds() {
			unsaved[c.JobID] = true
		}
	}
	for i := range f.jobs {
		if j := &f.jobs[i]; unsaved[j.JobID] && !f.isRemoved(j) {
			out = append(out, condition.Failure{Job: j.JobName, JobID: j.JobID, Cause: j.Cause, SinceMS: *j.FinishedMS, LastMS: *j.FinishedMS})
		}
	}
	return out
}

// incidentIssues returns an issue for each incident of the jobs that are not hidden, the largest first.
func (f issueFacts) incidentIssues(conditions []condition.Condition) (out []Issue) {
	failures := slices.DeleteFunc(f.failures(conditions), func(failure condition.Failure) bool { return f.hides(failure.JobID, failure.Job) })
	byRun := map[string]int{} // index in out
	for _, found := range condition.Incidents(failures) {
		first := found.Jobs[0]
		issue := Issue{Kind: IssueJobFailed, AtMS: found.LastMS, JobID: first.JobID, JobName: first.Job, Incident: f.describe(found)}
		for _, other := range found.Jobs[1:] {
			issue.SameCause = append(issue.SameCause, other.Job)
		}
		if code := cause.Code(found.Cause.Code); code != cause.Other && code != cause.Unknown {
			issue.ErrorSummary = code.Summary()
		}
		byRun[first.JobID] = len(out)
		out = append(out, issue)
	}
	for i := range f.jobs {
		j := &f.jobs[i]
		at, isFirst := byRun[j.JobID]
		if !isFirst || !j.hasFailed() { // a streaming run keeps its ID when it resumes
			continue
		}
		out[at].Detail = j.Error
		if isAlone := len(out[at].SameCause) == 0; isAlone && j.ErrorSummary != "" {
			out[at].ErrorSummary = j.ErrorSummary
		}
	}
	return out
}

func (f issueFacts) describe(found condition.Incident) *Incident {
	out := &Incident{Cause: found.Cause, SinceMS: found.SinceMS, Paused: found.Paused}
	for _, j := range found.Jobs {
		switch {
		case j.Running:
			out.Running++
		case j.Saved:
			out.Idle++
		}
	}
	at := slices.IndexFunc(f.connections, func(c state.Connection) bool { return c.Name == found.Cause.Connection })
	if at < 0 || !condition.IsOfConnection(found.Cause) {
		return out
	}
	out.OfConnection = true
	if c := f.connections[at]; c.Problem == "" && c.TestedMS > found.LastMS {
		out.TestedMS = c.TestedMS
	}
	return out
}

// connections implements ListConnections. Like a listOperation, it needs no master.
func (a *API) connections(c *Call) error {
	views, err := connection.List(db.StaleIfLeaderless(c.ctx(), func() bool { return true }), a.b.Jobs())
	if err != nil {
		return err
	}
	f, err := a.readFailureFacts(c.ctx())
	if err != nil {
		return err
	}
	return c.answer(withIncidents(views, f, c.hiddenJobs(f.saved)))
}

// withIncidents adds what the jobs have found to connections. The status is the same for every reader.
func withIncidents(views []connection.View, f issueFacts, hidden hiddenJobs) []ConnectionView {
	conditions := f.conditions()
	all := f.incidentIssues(conditions)
	f.hidden = hidden
	visible := f.incidentIssues(conditions)
	out := make([]ConnectionView, len(views))
	for i, v := range views {
		out[i] = ConnectionView{View: v, Status: connectionStatus(v, ofConnection(all, v.Name)), Incidents: ofConnection(visible, v.Name)}
	}
	return out
}

func ofConnection(incidents []Issue, name string) (out []Issue) {
	for _, issue := range incidents {
		if issue.Incident.OfConnection && issue.Incident.Cause.Connection == name {
			out = append(out, issue)
		}
	}
	return out
}

// connectionStatus returns ConnectionView.Status.
func connectionStatus(v connection.View, incidents []Issue) string {
	isUntested := func(issue Issue) bool { return issue.Incident.TestedMS == 0 }
	switch {
	case v.Problem != "", slices.ContainsFunc(incidents, isUntested):
		return "failing"
	case len(incidents) > 0:
		return "recovering"
	}
	return "connected"
}
