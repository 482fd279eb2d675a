package api

import "seikan/engine/manage/submit"

// ScheduleRequest schedules a job, or names one.
type ScheduleRequest struct {
	Name         string          `json:"name,omitempty"`
	Pause        bool            `json:"pause,omitempty"`
	Job          *submit.Request `json:"job,omitempty"` // ${run_date} and ${run_time} in its text are filled in at each start
	Times        string          `json:"times,omitempty"`
	Zone         string          `json:"zone,omitempty"`
	Alert        string          `json:"alert,omitempty"`         // a URL
	AfterFailure string          `json:"after_failure,omitempty"` // see savedjob.Settings
}
