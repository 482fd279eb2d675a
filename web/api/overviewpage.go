package api

import (
	"cmp"
	"slices"

	"seikan/db/state"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
)

// FurtherIssue stands for the issues of one kind that the jobs of another issue have as well.
type FurtherIssue struct {
	Kind    IssueKind `json:"kind"`
	Jobs    int       `json:"jobs"`
	JobID   string    `json:"job_id,omitempty"` // of the first such issue
	JobName string    `json:"job_name,omitempty"`
}

// hiddenJobs reports whether a job belongs to a group that the reader is not in. The run or the name may be empty.
type hiddenJobs func(jobID, name string) bool

// hiddenJobs returns nil if the caller sees all jobs.
func (c *Call) hiddenJobs(saved []savedjob.Job) hiddenJobs {
	hiddenRun := c.hiddenRuns()
	if hiddenRun == nil {
		return nil
	}
	caller := state.CallerOf(c.ctx())
	groups := make(map[string]string, len(saved))
	for _, s := range saved {
		groups[s.Name] = s.GroupName()
	}
	return func(jobID, name string) bool {
		if group, isSaved := groups[name]; isSaved {
			return !caller.May(group)
		}
		return hiddenRun(jobID)
	}
}

func (f issueFacts) hides(jobID, name string) bool { return f.hidden != nil && f.hidden(jobID, name) }

// overviewPage knows which jobs the console's overview has shown.
type overviewPage struct {
	facts     issueFacts
	savedName map[string]string // by the ID of the last run, whose own name may have variables filled in
	shown     map[string]int    // the index of the job's issue, or -1 for another list
}

// showJobsOnce cuts the lists of an overview, in which all issues are in Issues. It leaves each job in the first place that has it,
// and removes the hidden ones.
func showJobsOnce(o *Overview, f issueFacts) {
	p := overviewPage{facts: f, savedName: map[string]string{}, shown: map[string]int{}}
	for _, s := range f.saved {
		if s.JobID != "" {
			p.savedName[s.JobID] = s.Name
		}
	}
	o.Issues = p.fold(o.Issues)
	o.Busiest = firstOf(o.Busiest, busiestRows, func(j Job) bool { return p.claim(j.JobID, j.JobName) })
	o.Freshness = firstOf(o.Freshness, freshnessRows, func(row Freshness) bool { return p.claim("", row.Name) })
	o.Events = firstOf(o.Events, eventRows, func(e Event) bool {
		repeatsIssue := e.Type == "alert_fired" || e.Type == "alert_resolved"
		return !repeatsIssue && p.claim(e.JobID, jobOfEvent(e))
	})
}

func jobOfEvent(e Event) string {
	if e.Type == "job_moved" {
		return e.Attrs["data"]
	}
	return cmp.Or(e.Attrs["schedule"], e.JobName)
}

// firstOf returns up to limit items that keep accepts. It asks about no further ones.
func firstOf[T any](all []T, limit int, keep func(T) bool) []T {
	out := []T{}
	for _, item := range all {
		if len(out) < limit && keep(item) {
			out = append(out, item)
		}
	}
	return out
}

// keyOf identifies a job, and is empty for none. A run without a name is a job of its own.
func (p overviewPage) keyOf(jobID, name string) string {
	name = cmp.Or(p.savedName[jobID], name)
	if submit.Unnamed(name) {
		return jobID
	}
	return name
}

// claim reports whether a row about a job may be shown, after which no other one may. A row about no job always may.
func (p overviewPage) claim(jobID, name string) bool {
	key := p.keyOf(jobID, name)
	if key == "" {
		return true
	}
	if _, shown := p.shown[key]; shown || p.facts.hides(jobID, name) {
		return false
	}
	p.shown[key] = -1
	return true
}

// fold moves the further issues of each job into its worst one.
func (p overviewPage) fold(issues []Issue) []Issue {
	out := []Issue{}
	for _, issue := range issues {
		key := p.keyOf(issue.JobID, issue.JobName)
		if at, shown := p.shown[key]; shown {
			out[at].add(issue)
			continue
		}
		if key != "" && p.facts.hides(issue.JobID, issue.JobName) {
			continue
		}
		for _, job := range append([]string{key}, issue.SameCause...) {
			p.shown[job] = len(out)
		}
		delete(p.shown, "")
		out = append(out, issue)
	}
	return out
}

// add adds an issue to Further.
func (i *Issue) add(further Issue) {
	at := slices.IndexFunc(i.Further, func(f FurtherIssue) bool { return f.Kind == further.Kind })
	if at < 0 {
		i.Further = append(i.Further, FurtherIssue{Kind: further.Kind, Jobs: 1, JobID: further.JobID, JobName: further.JobName})
		return
	}
	i.Further[at].Jobs++
}
