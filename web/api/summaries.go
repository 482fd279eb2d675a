package api

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"seikan/db"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
)

// JobSummary is a job with all runs of its name.
type JobSummary struct {
	Name          string        `json:"name"`
	Saved         *savedjob.Job `json:"saved,omitempty"`
	Last          *Job          `json:"last,omitempty"` // the run that has not ended, or else the newest
	Runs          []RunMark     `json:"runs"`           // at most 12, the newest first
	LastSuccessMS *int64        `json:"last_success_ms,omitempty"`

	text string // see searchText
}

// RunMark is the result of a run.
type RunMark struct {
	JobID string   `json:"job_id"`
	State JobState `json:"state"`
}

// JobSummaries are a page of jobs.
type JobSummaries struct {
	Jobs   []JobSummary   `json:"jobs"`
	Counts map[string]int `json:"counts"` // of all, attention, running, paused and unsaved
	Total  int            `json:"total"`
	Next   string         `json:"next"`
}

func (a *API) summaries(ctx context.Context) ([]*JobSummary, error) {
	runs, err := a.allJobs(ctx)
	if err != nil {
		return nil, err
	}
	all, err := savedjob.List(db.Stale(ctx), a.b.Jobs(), a.now())
	return summarize(all, runs), err
}

// summarize groups runs, the newest first, by name. A run without a name is a job of its own.
func summarize(all []savedjob.Job, runs []listed) (out []*JobSummary) {
	byName := map[string]*JobSummary{}
	byID := map[string]*JobSummary{}
	for i, j := range all {
		s := &JobSummary{Name: j.Name, Saved: &all[i], Runs: []RunMark{}, text: strings.ToLower(j.Name)}
		out = append(out, s)
		byName[j.Name] = s
		byID[j.JobID] = s
	}
	for i := range runs {
		r := &runs[i]
		s := cmp.Or(byID[r.JobID], byName[r.JobName])
		if s == nil {
			s = &JobSummary{Name: r.JobName}
			out = append(out, s)
			if !submit.Unnamed(r.JobName) {
				byName[r.JobName] = s
			}
		}
		if s.Last == nil || s.Last.FinishedMS != nil && r.FinishedMS == nil {
			s.Last, s.text = &r.Job, s.text+"\n"+r.text
		}
		if len(s.Runs) < 12 {
			s.Runs = append(s.Runs, RunMark{r.JobID, r.State})
		}
		if s.LastSuccessMS == nil && r.State == JobFinished {
			s.LastSuccessMS = r.FinishedMS
		}
	}
	return out
}

var summaryGroups = []string{"attention", "running", "paused", "unsaved"}

func (s *JobSummary) in(group string) bool {
	j := s.Last
	switch group {
	case "attention":
		return !s.in("paused") && (s.Saved != nil && s.Saved.Problem != "" ||
			j != nil && (j.State == JobFailed || j.Waiting != "" || j.StalledMS > 0 || j.TablesOutOfSync+j.TablesFailed > 0 || j.LagMS != nil && *j.LagMS >= highLag.Milliseconds()))
	case "running":
		return j != nil && j.FinishedMS == nil
	case "paused":
		return s.Saved != nil && s.Saved.Paused
	case "unsaved":
		return s.Saved == nil
	}
	return true
}

func (s *JobSummary) place() rowCursor {
	p := rowCursor{Sort: "status", Text: s.Name, N: 2}
	if s.Saved == nil {
		p.ID = s.Last.JobID
	}
	for i, rank := range []float64{0, 1, 3, 4} {
		if s.in(summaryGroups[i]) {
			p.N = rank
			break
		}
	}
	return p
}

func (a *API) jobSummaries(c *Call) error {
	show, showErr := oneOf(c, "show", summaryGroups...)
	trigger, triggerErr := oneOf(c, "trigger", savedjob.Manual, savedjob.Scheduled, savedjob.Continuous, savedjob.After)
	p, pageErr := pageOf(c, "status")
	all, err := a.summaries(c.ctx())
	if err = cmp.Or(showErr, triggerErr, pageErr, err); err != nil {
		return err
	}
	out := JobSummaries{Jobs: []JobSummary{}, Counts: map[string]int{}}
	q := strings.ToLower(c.QueryParam("q"))
	var found []*JobSummary
	for _, s := range all {
		if !strings.Contains(s.text, q) || trigger != "" && (s.Saved == nil || s.Saved.Trigger != trigger) {
			continue
		}
		if label := c.QueryParam("label"); label != "" && (s.Saved == nil || !s.Saved.HasLabel(label)) {
			continue
		}
		out.Counts["all"]++
		for _, group := range summaryGroups {
			if s.in(group) {
				out.Counts[group]++
			}
		}
		if s.in(show) {
			found = append(found, s)
		}
	}
	slices.SortFunc(found, func(a, b *JobSummary) int { return a.place().compare(b.place()) })
	out.Total = len(found)
	found, out.Next = cut(found, p, (*JobSummary).place)
	for _, s := range found {
		out.Jobs = append(out.Jobs, *s)
	}
	return c.answer(out)
}
