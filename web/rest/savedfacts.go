package rest

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"seikan/db/state"
	jobcondition "seikan/engine/manage/condition"
)

// SavedFacts describe the saved jobs of a cluster.
type SavedFacts struct {
	Jobs    []SavedJobFacts
	Omitted int // jobs beyond the limit
}

// SavedJobFacts describe a saved job, whether or not it is running. A nil figure is unknown or does not apply.
type SavedJobFacts struct {
	Name          string
	Status        state.Status // of the newest run; empty: there is none
	Paused        bool
	LastSuccess   time.Time // zero: none is known
	LastWritten   int64     // rows of the newest run
	Read, Written int64     // rows of all runs, since this master began to count
	Overdue, Lag  *time.Duration
	LogBytes      *int64
	LogRatio      *float64
	Conditions    []string // that hold
	Health        *jobcondition.Health
}

func oneIf(holds bool) float64 {
	if holds {
		return 1
	}
	return 0
}

func (e emitter) savedJobs(f SavedFacts) {
	e.gauge("seikan_saved_jobs_omitted", "Saved jobs that have no metrics, because there are too many", float64(f.Omitted))
	for _, j := range f.Jobs {
		e.savedJob(j)
	}
}

// savedJob sends the series of a job. Their label is name, because Prometheus uses job for its targets.
func (e emitter) savedJob(j SavedJobFacts) {
	name := []string{"name", j.Name}
	status := string(j.Status)
	if status == "" {
		status = "NONE"
	}
	e.gauge("seikan_saved_job_status", "1, with the status of the newest run", 1, "name", j.Name, "status", status)
	e.gauge("seikan_saved_job_paused", "1 if the job is paused", oneIf(j.Paused), name...)
	e.gauge("seikan_saved_job_last_written_rows", "Rows that the newest run has written", float64(j.LastWritten), name...)
	e.send(prometheus.CounterValue, "seikan_saved_job_read_rows_total", "Rows that the job's runs have read", float64(j.Read), name...)
	e.send(prometheus.CounterValue, "seikan_saved_job_written_rows_total", "Rows that the job's runs have written", float64(j.Written), name...)
	if !j.LastSuccess.IsZero() {
		e.gauge("seikan_saved_job_last_success_timestamp_seconds", "When a run last finished", float64(j.LastSuccess.Unix()), name...)
	}
	if j.Overdue != nil {
		e.gauge("seikan_saved_job_overdue_seconds", "Time since the first planned start that no success has followed", j.Overdue.Seconds(), name...)
	}
	if j.Lag != nil {
		e.gauge("seikan_saved_job_lag_seconds", "Age of the oldest unwritten change, or time since a streaming job stopped", j.Lag.Seconds(), name...)
	}
	if j.LogBytes != nil {
		e.gauge("seikan_saved_job_retained_log_bytes", "Log that the source keeps for the job", float64(*j.LogBytes), name...)
	}
	if j.LogRatio != nil {
		e.gauge("seikan_saved_job_retained_log_ratio", "Share of the source's limit for its log that the job has used up", *j.LogRatio, name...)
	}
	for _, c := range j.Conditions {
		e.gauge("seikan_saved_job_condition", "1 for each thing that is wrong with the job", 1, "name", j.Name, "condition", c)
	}
	if j.Health != nil {
		e.savedJobHealth(j.Name, *j.Health)
	}
}

func (e emitter) savedJobHealth(name string, h jobcondition.Health) {
	e.gauge("seikan_saved_job_failing", "1 from a failed run until the next success, unless the job is paused", oneIf(h.Failing), "name", name)
	e.gauge("seikan_saved_job_late", "1 if a start was refused, is overdue, or was skipped for the active run", oneIf(h.Late), "name", name)
	if h.FailingSinceMS != 0 {
		e.gauge("seikan_saved_job_failing_since_timestamp_seconds", "When the first run since the last success failed, with the newest cause",
			float64(h.FailingSinceMS/1000), "name", name, "cause", h.Cause.Code, "connection", h.Cause.Connection)
	}
}
