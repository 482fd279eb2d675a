package savedjob

import (
	"cmp"
	"slices"

	"seikan/engine/manage/submit"
)

// WithLabel returns the jobs that have a label, or all if label is empty.
func WithLabel(all []Job, label string) []Job {
	return slices.DeleteFunc(slices.Clone(all), func(j Job) bool { return !j.HasLabel(label) })
}

// HasLabel reports whether the job has a label, or label is empty.
func (j Job) HasLabel(label string) bool { return label == "" || slices.Contains(j.LabelList(), label) }

// Filter selects jobs, for a list or for a BulkAction. A job must match all fields that are not empty.
type Filter struct {
	Text       string `json:"q,omitempty"`          // a part of its name, or of a table of its last run
	Show       string `json:"show,omitempty"`       // attention, running, paused or unsaved
	Trigger    string `json:"trigger,omitempty"`    // manual, schedule, continuous or after
	Label      string `json:"label,omitempty"`      // one of its labels
	Connection string `json:"connection,omitempty"` // with which it reads or writes
	Reads      string `json:"reads,omitempty"`      // a connection with which it reads
	Writes     string `json:"writes,omitempty"`     // a connection with which it writes
	Cause      string `json:"cause,omitempty"`      // the code of the cause for which it is failing
	Pause      string `json:"pause,omitempty"`      // the ID of the bulk pause that has paused it
}

// Shows are the values of Filter.Show.
var Shows = []string{"attention", "running", "paused", "unsaved"}

// Triggers are the values of Settings.Trigger.
var Triggers = []string{Manual, Scheduled, Continuous, After}

// Check returns a submit.ErrInvalid if a field has a value that no job can match.
func (f Filter) Check() error {
	switch {
	case f.Show != "" && !slices.Contains(Shows, f.Show):
		return submit.Invalid("show: expected attention, running, paused or unsaved, not %.70q", f.Show)
	case f.Trigger != "" && !slices.Contains(Triggers, f.Trigger):
		return submit.Invalid("trigger: expected manual, schedule, continuous or after, not %.70q", f.Trigger)
	}
	return nil
}

// Matches reports whether a job matches the filter, apart from Text and Show, which depend on its runs. j is nil for a job that
// is not saved.
func (f Filter) Matches(j *Job, systems JobSystems) bool {
	usesConnections := uses(systems.Sources, f.Reads) && uses(systems.Targets, f.Writes) &&
		(uses(systems.Sources, f.Connection) || uses(systems.Targets, f.Connection))
	if j == nil {
		return usesConnections && f.Trigger+f.Label+f.Cause+f.Pause == ""
	}
	is := func(value, wanted string) bool { return wanted == "" || value == wanted }
	return usesConnections && j.HasLabel(f.Label) && is(j.Trigger, f.Trigger) && is(j.Health.Cause.Code, f.Cause) &&
		is(j.Health.PauseID, f.Pause)
}

// uses reports whether one side of a job has a connection, or connection is empty.
func uses(side []JobSystem, connection string) bool {
	return connection == "" || slices.ContainsFunc(side, func(s JobSystem) bool { return s.Connection == connection })
}

// BulkPause is a pause of several jobs that BulkAction.Undo can end.
type BulkPause struct {
	ID       string `json:"id"`
	PausedBy string `json:"paused_by,omitempty"`
	PausedMS int64  `json:"paused_ms"`
	Jobs     int    `json:"jobs"` // that it still keeps paused
}

// BulkPauses returns the bulk pauses that keep some of the jobs paused, the newest first.
func BulkPauses(all []Job) []BulkPause {
	out := []BulkPause{}
	for _, j := range all {
		h := j.Health
		if h.PauseID == "" {
			continue
		}
		i := slices.IndexFunc(out, func(p BulkPause) bool { return p.ID == h.PauseID })
		if i < 0 {
			i = len(out)
			out = append(out, BulkPause{ID: h.PauseID, PausedBy: h.PausedBy, PausedMS: h.PausedMS})
		}
		out[i].Jobs++
	}
	slices.SortStableFunc(out, func(a, b BulkPause) int { return cmp.Compare(b.PausedMS, a.PausedMS) })
	return out
}
