package api

import (
	"cmp"
	"context"
	"slices"
	"time"

	"seikan/db"
)

// The most rows of the lists of an Overview.
const (
	issueRows     = 5
	moreIssueRows = 100
	freshnessRows = 8
	busiestRows   = 6
	eventRows     = 8
	// eventCandidates are read for the console, which leaves out the events of the jobs that it shows elsewhere.
	eventCandidates = 40
)

func (a *API) overview(c *Call) error {
	f, err := a.readIssueFacts(c)
	if err != nil {
		return err
	}
	firing, err := a.b.Jobs().Alerts(db.Stale(c.ctx()), 0)
	if err != nil {
		return err
	}
	runs, byID, err := a.entries(c.ctx())
	if err != nil {
		return err
	}
	out := summaryOf(f.jobs, time.UnixMilli(f.now))
	out.countEnded(runs)
	out.Nodes, out.AlertsFiring = f.nodes, len(firing)
	out.AnyJobs = out.AnyJobs || len(f.saved) > 0
	out.Freshness, f.late = freshnessOf(summarize(summaryFacts{saved: f.saved, runs: f.jobs}), firing)
	isConsole := c.Request().Header.Get(wordingHeader) != ""
	events := eventRows
	if isConsole {
		f.hidden = c.hiddenJobs(f.saved)
		events = eventCandidates
	}
	out.Events, err = a.eventsWhere(c.ctx(), events, "event_type NOT IN ('job_status', 'history_queried') AND "+failuresOnce)
	if err != nil {
		a.log.Debug("the console shows no events", "error", err)
		out.Events = []Event{}
	}
	out.Issues = issuesOf(f)
	nameTargets(out.Issues, byID)
	if isConsole {
		showJobsOnce(&out, f)
	}
	out.shorten()
	for i := range out.Issues {
		if out.Issues[i].Kind == IssueHighLag {
			a.blame(c.ctx(), &out.Issues[i])
		}
	}
	if err := a.addRecent(c.ctx(), out.Busiest); err != nil {
		a.log.Debug("the console shows jobs without their recent throughput", "error", err)
	}
	return c.answer(out)
}

// shorten limits the lists of an overview, in which all issues are in Issues.
func (o *Overview) shorten() {
	issues := o.Issues
	o.IssueCount = len(issues)
	o.Issues = issues[:min(len(issues), issueRows)]
	o.MoreIssues = issues[len(o.Issues):min(len(issues), issueRows+moreIssueRows)]
	o.Freshness = o.Freshness[:min(len(o.Freshness), freshnessRows)]
	o.Busiest = o.Busiest[:min(len(o.Busiest), busiestRows)]
}

// readIssueFacts returns all facts except for the late and the hidden jobs.
func (a *API) readIssueFacts(c *Call) (issueFacts, error) {
	facts, nodes, err := a.nodeList(c)
	if err != nil {
		return issueFacts{}, err
	}
	f, err := a.readFailureFacts(c.ctx())
	if err != nil {
		return f, err
	}
	f.nodes = nodes
	f.key = facts.Key
	f.spare = spare(facts)
	f.state = stateUse(nodes)
	f.storage = storageIssues(facts, f.now)
	if f.failing, err = a.failing.get(c.ctx()); err != nil {
		return f, err
	}
	if f.schemas, err = a.schemaIssues(c.ctx()); err != nil {
		return f, err
	}
	ctx := db.Stale(c.ctx())
	if f.cleanups, err = a.b.Jobs().Cleanups(ctx); err != nil {
		return f, err
	}
	if f.rejected, err = a.b.Jobs().KeptRejected(ctx); err != nil {
		return f, err
	}
	if f.unsynced, err = a.b.Jobs().UnsyncedBatches(ctx); err != nil {
		return f, err
	}
	f.audit, err = a.b.Jobs().AuditFailures(ctx)
	return f, err
}

// nameTargets adds the targets of their jobs to the issues of rejected rows.
func nameTargets(issues []Issue, byID map[string]*entry) {
	for i := range issues {
		if run := byID[issues[i].JobID]; run != nil && issues[i].Kind == IssueRowsRejected {
			issues[i].Targets = run.job.Targets
		}
	}
}

// blame adds the bottleneck to an issue of a job.
func (a *API) blame(ctx context.Context, issue *Issue) {
	_, byID, err := a.entries(ctx)
	if err != nil || byID[issue.JobID] == nil {
		return
	}
	g, err := a.graphNow(ctx, byID[issue.JobID])
	if err != nil || g.Bottleneck == nil {
		return
	}
	issue.Busy = g.Bottleneck.BusyRatio
	for _, p := range g.Pipelines {
		for _, v := range p.Vertices {
			if v.VertexID == g.Bottleneck.VertexID {
				issue.Vertex = v.PluginName
			}
		}
	}
}

func (a *API) readFailing(ctx context.Context) (map[string]int, error) {
	all, err := a.b.Jobs().CheckpointProgress(db.Stale(ctx))
	out := map[string]int{}
	for _, p := range all {
		out[p.JobID] = max(out[p.JobID], int(p.Failed))
	}
	return out, err
}

// countedHours is the period for which an Overview counts the runs that have ended.
const countedHours = 24

// summaryOf counts the runs that have not ended.
func summaryOf(jobs []listed, now time.Time) Overview {
	first := now.Truncate(time.Hour).Add(-(countedHours - 1) * time.Hour).UnixMilli()
	out := Overview{AtMS: now.UnixMilli(), Counts: map[JobState]int{}, Busiest: []Job{}, Events: []Event{}, AnyJobs: len(jobs) > 0}
	out.Hours = make([]Hour, countedHours)
	for i := range out.Hours {
		out.Hours[i].FromMS = first + int64(i)*time.Hour.Milliseconds()
	}
	for _, s := range JobStates {
		out.Counts[s] = 0
	}
	for i := range jobs {
		j := &jobs[i]
		if j.FinishedMS == nil {
			out.Counts[j.State]++
		}
		if j.SinkRowsPerS != nil {
			out.SourceRowsPerS += *j.SourceRowsPerS
			out.SinkRowsPerS += *j.SinkRowsPerS
			out.Busiest = append(out.Busiest, j.Job)
		}
	}
	out.SourceRowsPerS = round(out.SourceRowsPerS, 1)
	out.SinkRowsPerS = round(out.SinkRowsPerS, 1)
	slices.SortStableFunc(out.Busiest, func(a, b Job) int { return cmp.Compare(*b.SinkRowsPerS, *a.SinkRowsPerS) })
	return out
}

// countEnded adds the runs that have ended to Counts and Hours.
func (o *Overview) countEnded(runs []*entry) {
	first := o.Hours[0].FromMS
	for _, e := range runs {
		j := &e.job
		if j.FinishedMS != nil && *j.FinishedMS > o.AtMS-(countedHours*time.Hour).Milliseconds() {
			o.Counts[j.State]++
		}
		if j.FinishedMS == nil || *j.FinishedMS < first {
			continue
		}
		h := &o.Hours[min(int((*j.FinishedMS-first)/time.Hour.Milliseconds()), countedHours-1)]
		switch j.State {
		case JobFinished:
			h.Finished++
		case JobFailed:
			h.Failed++
			if j.Paused {
				h.Paused++
			}
		case JobCanceled:
			h.Canceled++
		}
	}
}
