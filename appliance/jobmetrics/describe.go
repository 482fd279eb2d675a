package jobmetrics

import (
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/secret"
	"seikan/engine/manage/alert"
	"seikan/engine/manage/condition"
	"seikan/engine/manage/schedule"
	"seikan/engine/plugin"
	"seikan/engine/runtime/master"
	"seikan/web/rest"
)

// job is what is known of a saved job. Its runs have only an ID, a mode, a status and times.
type job struct {
	saved       state.SavedJob
	newest      state.Job
	success     state.Job    // the newest run that has finished
	outcome     state.Status // of the newest run that has ended
	triedSince  time.Time    // when the first run after success was submitted; zero: there is none
	lastWritten int64
	total       rowCounts
	rate        *master.JobRate
	slotBytes   *int64
	found       condition.Set
	health      *condition.Health // nil: it cannot be read
	retrying    bool
}

func (j *job) running() bool { return j.newest.ID != "" && !j.newest.Status.Ended() }

func (j *job) streaming() bool { return j.newest.Mode == "STREAMING" }

// interrupted reports whether the changes of a streaming job are piling up at its source.
func (j *job) interrupted() bool {
	return j.streaming() && !j.running() && j.newest.Status != state.Finished
}

// failed is the condition of that name, which a cancel or a resumed stream ends. The shipped rules use the health instead.
func (j *job) failed() bool {
	if j.running() && j.streaming() {
		return false
	}
	return j.outcome == state.Failed
}

// see takes a run from the state, unless a newer one is known.
func (j *job) see(run state.Job) {
	if run.Submitted.Before(j.newest.Submitted) {
		return
	}
	j.newest = run
	if run.Status.Ended() {
		j.outcome = run.Status
	}
	switch {
	case run.Status == state.Finished:
		j.success = run
		j.triedSince = time.Time{}
	case j.triedSince.IsZero():
		j.triedSince = run.Submitted
	}
}

func (j *job) describe(now time.Time) rest.SavedJobFacts {
	out := rest.SavedJobFacts{
		Name:        secret.Mask(j.saved.Name),
		Status:      j.newest.Status,
		Paused:      j.saved.Paused,
		LastSuccess: j.success.Finished,
		LastWritten: j.lastWritten,
		Read:        j.total.read,
		Written:     j.total.written,
		Overdue:     j.overdue(now),
		LogBytes:    j.slotBytes,
		Conditions:  j.conditions(),
		Health:      j.health,
	}
	if j.interrupted() {
		out.Lag = new(max(0, now.Sub(j.newest.Finished)))
	}
	if j.rate == nil {
		return out
	}
	if j.rate.LagMS >= 0 {
		out.Lag = new(time.Duration(j.rate.LagMS) * time.Millisecond)
	}
	if j.rate.Log != (plugin.RetainedLog{}) {
		out.LogBytes = &j.rate.Log.Bytes
		out.LogRatio = new(j.rate.Log.Used(j.rate.LagMS))
	}
	return out
}

// overdue returns the time since the first planned start that no success has followed, or nil if the job has no schedule.
func (j *job) overdue(now time.Time) *time.Duration {
	if j.saved.Times == "" {
		return nil
	}
	times, err := schedule.Parse(j.saved.Times, j.saved.Zone)
	if err != nil {
		return nil
	}
	if j.saved.Paused || (j.running() && j.streaming()) {
		return new(time.Duration)
	}
	since := j.success.Submitted
	switch {
	case j.triedSince.IsZero() && j.saved.Problem == "": // no start is owed, except one that the master has yet to make
		since = j.saved.Done
	case since.IsZero():
		since = j.saved.Changed
	}
	due := times.Next(since)
	if j.triedSince.After(due) { // the job was paused in between, or had another schedule
		due = j.triedSince
	}
	return new(max(0, now.Sub(due)))
}

// missingPeriod tells the missed starts that last until they are repaired from the others.
const missingPeriod = "missing_period"

// conditions returns what is wrong, in the words of alert rules.
func (j *job) conditions() (out []string) {
	add := func(name string, holds bool) {
		if holds {
			out = append(out, name)
		}
	}
	add(alert.Failed, j.failed())
	add(alert.Stalled, j.found.Has(condition.Stalled) || j.retrying)
	add(alert.RejectedRows, j.found.Has(condition.RejectedRows))
	add(alert.Cleanup, j.found.Has(condition.CleanupPending))
	add(alert.OutOfSync, j.health != nil && j.health.OutOfSync)
	add(alert.MissedStart, j.saved.Problem != "" || j.saved.Skipped > 0 || j.found.Has(condition.PeriodMissing))
	add(missingPeriod, j.found.Has(condition.PeriodMissing))
	return out
}
