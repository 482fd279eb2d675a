package cli

import (
	"slices"

	"seikan/engine/manage/savedjob"
)

// applyScope says which saved jobs a folder stands for.
type applyScope struct {
	label string // "": all
	prune bool
}

// removes reports whether a saved job goes if the folder has no file for it.
func (s applyScope) removes(j savedjob.Job) bool { return s.prune && j.HasLabel(s.label) }

// adopt adds the label to the settings of a file. saved is the job of that name, or zero. Pruning also removes a schedule that the
// folder omits, but only from a job that has had the label.
func (s applyScope) adopt(settings savedjob.Settings, saved savedjob.Job) savedjob.Settings {
	if s.label == "" {
		return settings
	}
	labels := settings.LabelList()
	if settings.Labels == nil {
		labels = saved.LabelList()
	}
	settings.Labels = new(append(slices.Clone(labels), s.label))
	namesTrigger := settings.Trigger != "" && settings.Trigger != savedjob.Scheduled
	omitsSchedule := !namesTrigger && settings.Schedule == "" && settings.After == ""
	if s.removes(saved) && saved.Trigger == savedjob.Scheduled && omitsSchedule {
		settings.Trigger = savedjob.Manual
		settings.Timezone = ""
	}
	return settings
}
