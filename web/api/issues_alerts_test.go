package api

import (
	"cmp"
	"regexp"
	"testing"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/manage/alert"
	"seikan/engine/runtime/master"
)

// trouble is the state of a cluster with the job orders and the node n1.
type trouble struct {
	failed   bool
	rate     master.JobRate
	kept     []state.KeptRejected
	cleanups []state.Cleanup
	offline  time.Duration
}

func (c trouble) issues(now time.Time) []Issue {
	e := entry{job: Job{JobID: "1", JobName: "orders", State: JobRunning}}
	if c.failed {
		e.job.State = JobFailed
		e.job.FinishedMS = new(now.UnixMilli())
	}
	job := e.now(Running{Rates: map[string]master.JobRate{"1": c.rate}})
	node := nodeOf(&NodeFact{Addr: "n1", Reachable: c.offline == 0}, nil)
	return issuesOf(issueFacts{now: now.UnixMilli(), spare: 1, jobs: []listed{{Job: job}}, nodes: []Node{node},
		rejected: c.kept, cleanups: c.cleanups})
}

// alerts applies a rule of each kind, with its default threshold.
func (c trouble) alerts(now time.Time) []alert.Change {
	job := &alert.JobFacts{Run: state.Job{ID: "1", Status: state.Running, Mode: "STREAMING"}, Rate: &c.rate, Counted: true}
	f := alert.Facts{Now: now, Jobs: map[string]*alert.JobFacts{"orders": job}, Offline: map[string]time.Duration{"n1": c.offline},
		Kept: c.kept, Cleanups: c.cleanups}
	if c.failed {
		job.Run.Status = state.Failed
		f.Ended = []alert.EndedRun{{Name: "orders", JobID: "1", Status: state.Failed, Cause: advice.Text("a disk is full")}}
	}
	var rules []state.AlertRule
	for name, kind := range alert.Kinds {
		rules = append(rules, state.AlertRule{Name: name, Kind: name, Threshold: kind.Default})
	}
	return alert.Evaluate(rules, nil, f, state.RandomID)
}

func TestIssuesAndAlertsAgree(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 5, 12, 0, 0, 0, time.UTC)
	cleanups := []state.Cleanup{
		{Job: "orders", Name: "s1", Status: state.CleanupWaiting},
		{Job: "orders", Name: "s2", Status: state.CleanupRetrying, Problem: "PRIVATE"},
		{Job: "orders", Name: "s3", Status: state.CleanupRetrying},
	}
	kept := []state.KeptRejected{{Name: "orders", JobID: "0", Rows: 3}, {Name: "orders", JobID: "1", Rows: 4}}
	englishWord := regexp.MustCompile(`[a-z]{3}`)
	for name, c := range map[string]struct {
		trouble trouble
		issue   IssueKind
		size    int64 // of the issue
		alert   string
	}{
		"healthy": {trouble: trouble{rate: master.JobRate{LagMS: 29_000}, cleanups: cleanups[:1]}},
		"failed":  {trouble{failed: true}, IssueJobFailed, 0, "failed: a disk is full"},
		"stalled": {trouble{rate: master.JobRate{StalledMS: 61_000}}, IssueJobStalled, 61_000,
			"stalled: rows are waiting, and none was written for 1m1s"},
		"lagging":   {trouble{rate: master.JobRate{LagMS: 301_000}}, IssueHighLag, 301_000, "lag: lag is 5m1s, above 5m0s"},
		"rejected":  {trouble{kept: kept}, IssueRowsRejected, 7, "rejected_rows: 7 not written to the target"},
		"cleanup":   {trouble{cleanups: cleanups}, IssueCleanupPending, 2, "cleanup: not deleted: s2"},
		"node lost": {trouble{offline: time.Minute}, IssueNodeOffline, 0, "node_lost: it does not respond"},

		"lag below the rule's threshold": {trouble{rate: master.JobRate{LagMS: 300_000}}, IssueHighLag, 300_000, ""},
		"offline for a moment":           {trouble{offline: time.Second}, IssueNodeOffline, 0, ""},
	} {
		issues := c.trouble.issues(now)
		var issue Issue
		if len(issues) > 0 {
			issue = issues[0]
		}
		if len(issues) > 1 || issue.Kind != c.issue || max(issue.LagMS, issue.StalledMS, int64(issue.Count)) != c.size {
			t.Errorf("%s: the issues are %+v", name, issues)
		}
		fired := ""
		for _, a := range c.trouble.alerts(now) {
			fired += a.Kind + ": " + a.Cause
			if a.Subject != cmp.Or(issue.JobName, issue.Node) {
				t.Errorf("%s: the alert is about %s, unlike the issue %+v", name, a.Subject, issue)
			}
			if shown := consoleWording("zh").answer(a.Alert, "").(state.Alert); englishWord.MatchString(shown.Cause) {
				t.Errorf("%s: in Chinese, the cause is %q", name, shown.Cause)
			}
		}
		if fired != c.alert {
			t.Errorf("%s: the alerts are %q, want %q", name, fired, c.alert)
		}
	}
}
