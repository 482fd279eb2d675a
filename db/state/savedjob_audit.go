package state

import (
	"context"
	"strings"

	"seikan/db"
)

// TriggerDetail says what started a saved job before and after it was saved. A new job has no old values.
type TriggerDetail struct {
	// OldTrigger and NewTrigger are manual, schedule, continuous, or after with the name of a job.
	OldTrigger string `json:"old_trigger,omitempty"`
	NewTrigger string `json:"new_trigger,omitempty"`
	// OldSchedule and NewSchedule are cron expressions, followed by their time zone if they have one.
	OldSchedule string `json:"old_schedule,omitempty"`
	NewSchedule string `json:"new_schedule,omitempty"`
}

// auditOfSave returns the event of saving a job, if ctx has an actor.
func (j *Jobs) auditOfSave(ctx context.Context, old, s SavedJob) []db.Statement {
	by, known := ActorOf(ctx)
	if !known {
		return nil
	}
	d := AuditDetail{Actor: by, Schedule: s.Name}
	d.NewTrigger, d.NewSchedule = describeTrigger(s)
	if old.Version > 0 {
		d.OldTrigger, d.OldSchedule = describeTrigger(old)
	}
	action := JobSaved
	if s.Times != "" {
		action = ScheduleSaved
	}
	return []db.Statement{j.audit(action, "", d)}
}

func describeTrigger(s SavedJob) (trigger, schedule string) {
	switch {
	case s.Times != "":
		return "schedule", strings.TrimSpace(s.Times + " " + s.Zone)
	case s.Continuous:
		return "continuous", ""
	case s.After != "":
		return "after " + s.After, ""
	}
	return "manual", ""
}
