package api

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/engine/manage/condition"
	"seikan/engine/manage/connection"
	"seikan/engine/manage/savedjob"
)

var finLogin = state.Cause{Code: "login_rejected", Side: "source", Connection: "fin"}

// failingJob returns a saved job that has failed at the times 100 and 200.
func failingJob(name string, why state.Cause) savedjob.Job {
	health := condition.Health{Failing: true, FailingSinceMS: 100, FailedMS: 200, FailedJobID: "run of " + name, Cause: why}
	return savedjob.Job{Name: name, JobID: health.FailedJobID, Status: string(state.Failed), Health: health}
}

func failedRun(id, name, text string, why state.Cause) listed {
	return listed{Job: Job{JobID: id, JobName: name, State: JobFailed, FinishedMS: new(int64(200)), Error: text, Cause: why}}
}

func TestFailuresShareAnIssueByCauseAndNotByText(t *testing.T) {
	t.Parallel()
	running, paused := failingJob("running", finLogin), failingJob("paused", finLogin)
	running.Status = string(state.Running)
	paused.Paused, paused.Health.Failing = true, false
	got := issuesOf(issueFacts{
		now: 300, spare: 1, connections: []state.Connection{{Name: "fin"}},
		saved: []savedjob.Job{failingJob("idle", finLogin), running, paused},
		jobs: []listed{
			failedRun("1", "old 1", "the same text", state.Cause{}), failedRun("2", "old 2", "the same text", state.Cause{}),
			failedRun("3", "unsaved", "another text", finLogin), failedRun("run of idle", "idle", "no login", finLogin),
		},
	})
	if len(got) != 3 || got[1].SameCause != nil || got[1].Detail != "the same text" {
		t.Fatalf("the issues are %+v", got)
	}
	if first := got[0]; first.JobName != "idle" || first.Detail != "no login" || first.AtMS != 200 || !slices.Equal(first.SameCause, []string{"running", "unsaved"}) {
		t.Errorf("the first issue is %+v", first)
	}
	if i := got[0].Incident; i.Cause != finLogin || i.SinceMS != 100 || i.Idle != 1 || i.Running != 1 || !i.OfConnection || len(i.Paused) != 1 {
		t.Errorf("its incident is %+v", i)
	}
}

func TestAConnectionHasTheStatusOfItsLastTestOrFailure(t *testing.T) {
	t.Parallel()
	otherGroup := func(_, _ string) bool { return true }
	for name, c := range map[string]struct {
		cause     state.Cause
		testedMS  int64
		problem   string
		hidden    hiddenJobs
		status    string
		incidents int
	}{
		"a job fails after the test":          {cause: finLogin, testedMS: 50, status: "failing", incidents: 1},
		"it fails again after a test":         {cause: finLogin, testedMS: 150, status: "failing", incidents: 1},
		"a later test passes":                 {cause: finLogin, testedMS: 250, status: "recovering", incidents: 1},
		"a later test fails":                  {cause: finLogin, testedMS: 250, problem: "no login", status: "failing", incidents: 1},
		"the job is of another group":         {cause: finLogin, hidden: otherGroup, status: "failing"},
		"the job fails at another connection": {cause: state.Cause{Code: "login_rejected", Connection: "wh"}, status: "connected"},
		"the job lacks a table":               {cause: state.Cause{Code: "table_missing", Connection: "fin"}, status: "connected"},
	} {
		f := issueFacts{now: 300, saved: []savedjob.Job{failingJob("j", c.cause)}}
		f.connections = []state.Connection{{Name: "fin", TestedMS: c.testedMS, Problem: c.problem}, {Name: "wh"}}
		got := withIncidents([]connection.View{{Name: "fin", Problem: c.problem}}, f, c.hidden)[0]
		if got.Status != c.status || len(got.Incidents) != c.incidents {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

// fleetOverview returns the console's overview of 1,000 jobs. The first 50 fail for three reasons and have rejected rows.
func fleetOverview(hidden hiddenJobs) Overview {
	f := issueFacts{now: 300, spare: 1, hidden: hidden, connections: []state.Connection{{Name: "fin"}}}
	causes := slices.Concat(slices.Repeat([]state.Cause{{Code: "row_rejected", Side: "sink", Connection: "wh"}}, 7),
		slices.Repeat([]state.Cause{finLogin}, 25), slices.Repeat([]state.Cause{{Code: "table_missing", Side: "source", Connection: "fin"}}, 18))
	var o Overview
	for n := range 1000 {
		job := savedjob.Job{Name: fmt.Sprintf("job-%03d", n), JobID: fmt.Sprint(n)}
		if n < len(causes) {
			job = failingJob(job.Name, causes[n])
			f.rejected = append(f.rejected, state.KeptRejected{Name: job.Name, JobID: job.JobID, Rows: 1})
		}
		f.saved = append(f.saved, job)
		o.Freshness = append(o.Freshness, Freshness{Name: job.Name})
		o.Busiest = append(o.Busiest, Job{JobID: job.JobID, JobName: job.Name})
		o.Events = append(o.Events, Event{JobID: job.JobID, JobName: job.Name}, Event{Attrs: map[string]string{"schedule": job.Name}})
	}
	o.Issues = issuesOf(f)
	showJobsOnce(&o, f)
	return o
}

// jobsOn returns the name of each job as often as a page shows it.
func jobsOn(o Overview) (names []string) {
	for _, issue := range o.Issues {
		names = append(append(names, issue.JobName), issue.SameCause...)
	}
	for _, j := range o.Busiest {
		names = append(names, j.JobName)
	}
	for _, row := range o.Freshness {
		names = append(names, row.Name)
	}
	for _, e := range o.Events {
		names = append(names, jobOfEvent(e))
	}
	slices.Sort(names)
	return names
}

func TestTheOverviewOfAFleetShowsEachJobOnce(t *testing.T) {
	t.Parallel()
	o := fleetOverview(nil)
	var sizes []int
	for _, issue := range o.Issues {
		size := 1 + len(issue.SameCause)
		sizes = append(sizes, size)
		if len(issue.Further) != 1 || issue.Further[0].Kind != IssueRowsRejected || issue.Further[0].Jobs != size {
			t.Errorf("%d jobs have the further issues %+v", size, issue.Further)
		}
	}
	if !slices.Equal(sizes, []int{25, 18, 7}) {
		t.Errorf("the issues have %v jobs", sizes)
	}
	names := jobsOn(o)
	if want := 50 + busiestRows + freshnessRows + eventRows; len(names) != want || len(slices.Compact(slices.Clone(names))) != want {
		t.Errorf("the page has the jobs %q", names)
	}
	if text, _ := json.Marshal(o); len(text) > 8000 {
		t.Errorf("the answer has %d bytes", len(text))
	}
}

func TestTheOverviewLeavesOutTheJobsOfOtherGroups(t *testing.T) {
	t.Parallel()
	isHidden := func(name string) bool { return strings.HasSuffix(name, "0") }
	o := fleetOverview(func(_, name string) bool { return isHidden(name) })
	if names := jobsOn(o); slices.ContainsFunc(names, isHidden) {
		t.Errorf("the page has the jobs %q", names)
	}
	if first := o.Issues[0]; first.Incident.Idle != 22 || first.Further[0].Jobs != 22 {
		t.Errorf("of 25 jobs, 3 are hidden, and the first issue is %+v", first)
	}
}
