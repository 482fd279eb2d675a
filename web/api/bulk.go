package api

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"seikan/engine/manage/savedjob"
)

// ListSummaries lists the jobs that match a filter.
var ListSummaries = Operation{Summary: "Lists jobs by name with their last runs, problems first.", Answer: JobSummaries{}, Do: (*API).jobSummaries,
	Query: append([]Parameter{
		{"q", "Part of the name or of a table."},
		{"show", "`attention`, `running`, `paused` or `unsaved`."},
		{"trigger", "`manual`, `schedule`, `continuous` or `after`."},
		labelParameter,
		{"connection", "Only the jobs that read or write with this connection."},
		{"reads", "Only the jobs that read with this connection."},
		{"writes", "Only the jobs that write with this connection."},
		{"cause", "Only the saved jobs that are failing for a cause with this code."},
		{"pause", "Only the saved jobs that the bulk pause with this ID keeps paused."},
		{"matches", "`true` also names the matching jobs of all pages."},
	}, paging...)}

// ActOnSavedJobs applies an action to several saved jobs.
var ActOnSavedJobs = func() Operation {
	o := serviceOperation("Pauses, resumes, runs, labels or removes several saved jobs, or undoes a pause, and names the jobs that it skips.",
		actOnSavedJobs)
	o.Long = true // see bulkWithin
	return o
}()

// bulkWithin limits a bulk action. It suffices for one removal whose servers do not answer, with its checks.
const bulkWithin = 3 * time.Minute

func actOnSavedJobs(c *Call, s Services, a savedjob.BulkAction) (savedjob.BulkResult, error) {
	ctx, cancel := context.WithTimeout(c.ctx(), bulkWithin)
	defer cancel()
	out, err := s.Saved.ActOnMany(ctx, a)
	for _, r := range out.Removals {
		c.translateRemoval(r.Removal)
	}
	return out, err
}

// JobMatch is a job that matches a filter.
type JobMatch struct {
	Name    string `json:"name"`
	Trigger string `json:"trigger,omitempty"`      // absent if the job is not saved
	JobID   string `json:"first_job_id,omitempty"` // of the oldest of its runs in a JobSummary, if it is not saved
}

func matchesOf(jobs []*JobSummary) []JobMatch {
	out := make([]JobMatch, len(jobs))
	for i, s := range jobs {
		out[i].Name = s.Name
		if s.Saved != nil {
			out[i].Trigger = s.Saved.Trigger
		} else {
			out[i].JobID = s.Runs[len(s.Runs)-1].JobID
		}
	}
	return out
}

// matches reports whether a job matches a filter, apart from its Show.
func (s *JobSummary) matches(f savedjob.Filter) bool {
	return f.Matches(s.Saved, s.JobSystems) && strings.Contains(s.text, strings.ToLower(f.Text))
}

func jobFilterOf(c *Call) (savedjob.Filter, error) {
	show, showErr := oneOf(c, "show", savedjob.Shows...)
	trigger, triggerErr := oneOf(c, "trigger", savedjob.Triggers...)
	return savedjob.Filter{
		Text:       c.QueryParam("q"),
		Show:       show,
		Trigger:    trigger,
		Label:      c.QueryParam("label"),
		Connection: c.QueryParam("connection"),
		Reads:      c.QueryParam("reads"),
		Writes:     c.QueryParam("writes"),
		Cause:      c.QueryParam("cause"),
		Pause:      c.QueryParam("pause"),
	}, cmp.Or(showErr, triggerErr)
}

// SelectSaved returns the sorted names of the saved jobs that ListSummaries has for a filter.
func (a *API) SelectSaved(ctx context.Context, f savedjob.Filter) ([]string, error) {
	all, err := a.summaries(ctx)
	names := []string{}
	for _, s := range all {
		if s.Saved != nil && s.matches(f) && s.in(f.Show) {
			names = append(names, s.Name)
		}
	}
	slices.Sort(names)
	return names, err
}
