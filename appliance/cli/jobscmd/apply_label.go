package jobscmd

import (
	"slices"
	"strings"

	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
)

// applyScope says which saved jobs a folder stands for.
type applyScope struct {
	label string // "": all
	prune bool
}

// removes reports whether a saved job goes if the folder has no file for it.
func (s applyScope) removes(j savedjob.Job) bool { return s.prune && j.HasLabel(s.label) }

// adopt adds the label to the settings of a file. saved is the job of that name, or zero. Pruning also removes a schedule that the
// folder omits. A job without the label may be someone else's, so the folder must state the labels and the schedule that it is to have.
func (s applyScope) adopt(settings savedjob.Settings, saved savedjob.Job) (savedjob.Settings, error) {
	if s.label == "" {
		return settings, nil
	}
	labels := settings.LabelList()
	if settings.Labels == nil {
		labels = saved.LabelList()
	}
	isOwn := saved.HasLabel(s.label)
	if !isOwn && settings.Labels == nil && len(labels) > 0 {
		return settings, submit.Invalid("job %s exists with the labels %s; rename your job, or take it over by setting its labels in %s",
			saved.Name, strings.Join(labels, ", "), manifestFile)
	}
	settings.Labels = new(append(slices.Clone(labels), s.label))
	namesTrigger := settings.Trigger != "" && settings.Trigger != savedjob.Scheduled
	omitsSchedule := !namesTrigger && settings.Schedule == "" && settings.After == ""
	if !s.prune || saved.Trigger != savedjob.Scheduled || !omitsSchedule {
		return settings, nil
	}
	if !isOwn {
		return settings, submit.Invalid("job %s exists with a schedule; rename your job, or take it over by setting its schedule, "+
			"or trigger: manual, in %s", saved.Name, manifestFile)
	}
	settings.Trigger = savedjob.Manual
	settings.Timezone = ""
	return settings, nil
}
