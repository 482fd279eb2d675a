package api

import (
	"cmp"
	"slices"

	"seikan/db/state"
	"seikan/engine/manage/alert"
	"seikan/engine/manage/savedjob"
)

// Freshness says how recent the data of a saved job is.
type Freshness struct {
	Name          string   `json:"name"`
	State         JobState `json:"state,omitempty"`   // of its last run
	Failing       bool     `json:"failing,omitempty"` // as in its health
	Late          bool     `json:"late,omitempty"`
	LagMS         *int64   `json:"lag_ms,omitempty"` // of a streaming job
	LastSuccessMS int64    `json:"last_success_ms,omitempty"`
	NextStartMS   int64    `json:"next_start_ms,omitempty"`
}

// freshnessOf returns all candidates for Overview.Freshness, and the issues of all jobs that are late. A failing job does not also count as late.
func freshnessOf(jobs []*JobSummary, firing []state.Alert) (rows []Freshness, late []Issue) {
	overdue := map[string]*state.Alert{}
	for _, a := range firing {
		if a.Kind == alert.NoSuccess {
			overdue[a.Subject] = &a
		}
	}
	for _, s := range jobs {
		if s.Saved == nil || s.Saved.Paused {
			continue
		}
		health := s.Saved.Health
		row := Freshness{Name: s.Name, Failing: health.Failing, NextStartMS: s.Saved.NextMS}
		if s.Last != nil {
			row.State = s.Last.State
		}
		switch {
		case s.Last != nil && s.Last.JobMode == "STREAMING":
			row.LagMS = s.Last.LagMS
		case s.Saved.Trigger != savedjob.Continuous: // its successes are checkpoints
			row.LastSuccessMS = health.LastSuccessMS
		}
		if issue, isLate := s.lateIssue(overdue[s.Name]); isLate && !row.Failing {
			row.Late = true
			late = append(late, issue)
		}
		rows = append(rows, row)
	}
	slices.SortStableFunc(rows, func(a, b Freshness) int {
		return cmp.Or(cmp.Compare(a.rank(), b.rank()), cmp.Compare(a.LastSuccessMS, b.LastSuccessMS))
	})
	return rows, late
}

// rank puts scheduled jobs before the others, whose age is often intended.
func (f Freshness) rank() int {
	return slices.Index([]bool{f.Failing, f.Late, f.NextStartMS > 0, f.State == JobRunning, true}, true)
}

// lateIssue reports whether a saved job has missed a start, or has a firing no_success alert. overdue is that alert, or nil.
func (s *JobSummary) lateIssue(overdue *state.Alert) (Issue, bool) {
	issue := Issue{Kind: IssueJobLate, AtMS: s.Saved.SavedMS, JobID: s.Saved.JobID, JobName: s.Name}
	if s.Last != nil {
		issue.AtMS = s.Last.SubmittedMS
	}
	switch late, running := s.Saved.Health.Late, s.in("running"); {
	case late && running && s.Saved.Skipped > 0:
		issue.Count = int(s.Saved.Skipped)
	case late && s.Saved.Problem != "":
		issue.Detail = s.Saved.Problem
		issue.DetailParts = s.Saved.ProblemParts
	case late:
		issue.AtMS = s.Saved.Health.NextDueMS
		issue.Detail = "its next start is overdue"
	case overdue != nil:
		issue.AtMS = overdue.FiredMS
		issue.Detail = overdue.Cause
		issue.DetailParts = overdue.CauseParts
	default:
		return Issue{}, false
	}
	return issue, true
}
