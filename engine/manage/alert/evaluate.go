package alert

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"seikan/db/state"
	"seikan/engine/plugin"
	"seikan/engine/runtime/master"
)

// Facts are what the rules are applied to. Their texts become part of alerts, so none may quote an error or a row.
type Facts struct {
	Now       time.Time
	Jobs      map[string]*JobFacts     // by name: the saved and running jobs, and those with an alert or a rule
	Ended     []EndedRun               // since the last evaluation, in order
	Offline   map[string]time.Duration // for how long each member has not responded, by address; 0: it does
	Successes map[string]int64         // when jobs last finished, in milliseconds
}

// JobFacts describe a job.
type JobFacts struct {
	Saved             state.SavedJob  // zero if it is not saved
	Run               state.Job       // the one that is running, or else the newest start of a saved job
	Rate              *master.JobRate // nil: unknown
	Counted           bool            // Written and Rejected are known
	Written, Rejected int64           // in this run
	Unsynced          int             // tables that need a resync
	Difference        string          // one that the last comparison has found
	Removed           bool            // the saved job was removed, and has not run since
	Recovered         bool            // the streaming run has completed a checkpoint
	Outage            string          // what keeps failing, once a run that is retried without limit has used up the usual retries
}

func (j *JobFacts) running() bool { return j.Run.ID != "" && !j.Run.Status.Ended() }

// EndedRun is a run that has ended.
type EndedRun struct {
	Name, JobID, Cause string
	Status             state.Status
	Rejected           int64
}

// Change is an alert that has fired or, with ResolvedMS, resolved.
type Change struct {
	state.Alert
	Channels []string // of its rule
	// Moot says why it has resolved although the problem may remain, or is empty.
	Moot string
}

// verdict is what the facts say about a condition. The zero verdict leaves an alert as it is.
type verdict struct {
	cause string // the condition holds
	clear bool   // it does not
	moot  string
}

func holds(format string, args ...any) verdict { return verdict{cause: fmt.Sprintf(format, args...)} }

func moot(why string) verdict { return verdict{clear: true, moot: why} }

const (
	// lateStart is the delay from which a scheduled start counts as missed.
	lateStart = 5 * time.Minute
	// lostAfter is how long a node may be offline, as during a restart.
	lostAfter = 15 * time.Second
	// forgottenAfter is when the alert of a job ends that is not saved and has not run again.
	forgottenAfter = 7 * 24 * time.Hour
)

// Evaluate returns the alerts that fire and resolve, in order. It is pure.
func Evaluate(rules []state.AlertRule, firing []state.Alert, f Facts, newID func() string) (out []Change) {
	for _, r := range rules {
		open := map[string]state.Alert{}
		for _, a := range firing {
			if a.Rule == r.Name {
				open[a.Subject] = a
			}
		}
		decide := func(subject, jobID string, progress int64, v verdict) {
			switch a, fires := open[subject]; {
			case v.cause != "" && !fires:
				open[subject] = state.Alert{ID: newID(), Rule: r.Name, Kind: r.Kind, Subject: subject, JobID: jobID, Cause: v.cause, Progress: progress, FiredMS: f.Now.UnixMilli()}
				out = append(out, Change{Alert: open[subject], Channels: r.Channels})
			case v.clear && fires:
				delete(open, subject)
				a.ResolvedMS = f.Now.UnixMilli()
				out = append(out, Change{a, r.Channels, v.moot})
			}
		}
		applies := func(job string) bool { return r.Job == "" || r.Job == job }
		for _, subject := range slices.Sorted(maps.Keys(open)) {
			if _, member := f.Offline[subject]; open[subject].Kind != r.Kind || !applies(subject) {
				decide(subject, "", 0, moot("the rule was changed"))
			} else if r.Kind == NodeLost && !member {
				decide(subject, "", 0, moot("the node has left the cluster"))
			}
		}
		if r.Kind == NodeLost {
			for node, offline := range f.Offline {
				if offline >= lostAfter {
					decide(node, "", 0, holds("it does not respond"))
				} else {
					decide(node, "", 0, verdict{clear: offline == 0})
				}
			}
			continue
		}
		for _, e := range f.Ended {
			if j := f.Jobs[e.Name]; applies(e.Name) && (j == nil || !j.Saved.Paused && !j.Removed) {
				decide(e.Name, e.JobID, 0, checkEndedRun(r, e))
			}
		}
		for name, j := range f.Jobs {
			if applies(name) {
				decide(name, j.Run.ID, j.Written+j.Rejected, checkJob(r, j, open[name], f.Now, time.UnixMilli(f.Successes[name])))
			}
		}
	}
	return out
}

func checkEndedRun(r state.AlertRule, e EndedRun) verdict {
	switch {
	case r.Kind == Failed && e.Status == state.Failed:
		return verdict{cause: cmp.Or(e.Cause, "unknown")}
	case r.Kind == RejectedRows && e.Rejected > r.Threshold && e.Status == state.Finished:
		return holds("rejected rows: %d", e.Rejected)
	}
	return verdict{clear: (r.Kind == Failed || r.Kind == RejectedRows) && e.Status == state.Finished}
}

// checkJob applies a rule to the present state of a job. open is its alert, or zero.
func checkJob(r state.AlertRule, j *JobFacts, open state.Alert, now, success time.Time) verdict {
	switch {
	case j.Removed:
		return moot("the job was removed")
	case j.Saved.Paused:
		return moot("the job is paused")
	case r.Kind == OutOfSync && j.Difference != "":
		return verdict{cause: j.Difference}
	case r.Kind == OutOfSync && j.Run.Mode == "BATCH":
		return verdict{clear: true}
	case r.Kind == MissedStart:
		return checkMissedStart(j)
	case r.Kind == NoSuccess:
		if r.Job == "" && j.Saved.Times == "" || j.running() && j.Run.Mode == "STREAMING" {
			return moot("the job is not expected to finish")
		}
		since := slices.MaxFunc([]time.Time{success, r.Changed}, time.Time.Compare)
		if success.UnixMilli() == 0 && j.Saved.Changed.After(since) {
			since = j.Saved.Changed
		}
		if limit := time.Duration(r.Threshold) * time.Second; now.Sub(since) > limit {
			return holds("no run has finished for more than %s", limit)
		}
		return verdict{clear: success.UnixMilli() >= open.FiredMS}
	case j.running():
		return checkRunningJob(r, j, open)
	case r.Kind == Stalled || r.Kind == Lag:
		return moot("the job has stopped")
	case j.Saved.Name == "" && now.Sub(time.UnixMilli(open.FiredMS)) > forgottenAfter:
		return moot("the job has not run for a week")
	}
	return verdict{}
}

func checkMissedStart(j *JobFacts) verdict {
	switch late := j.Run.Submitted.Sub(j.Saved.Started); {
	case j.Saved.Name == "":
		return moot("the job was removed")
	case j.Saved.Problem != "":
		return verdict{cause: j.Saved.Problem}
	case j.Saved.Skipped > 0:
		return holds("the previous run had not ended")
	case j.Run.ID == "" || j.Run.ID != j.Saved.JobID:
		return verdict{}
	case j.Saved.Times != "" && !j.Saved.Started.IsZero() && j.Run.RestoredFrom == "" && late > lateStart:
		return holds("it started %s late", late.Round(time.Second))
	}
	return verdict{clear: true}
}

// keepsFailing begins the cause of an alert about JobFacts.Outage.
const keepsFailing = "the job keeps failing, and is retried until it works: "

// checkRunningJob clears a threshold only well below it, so that a value near it does not send message after message.
func checkRunningJob(r state.AlertRule, j *JobFacts, open state.Alert) verdict {
	span := func(ms int64) time.Duration { return (time.Duration(ms) * time.Millisecond).Round(time.Second) }
	switch {
	case r.Kind == Failed:
		return verdict{clear: j.Recovered}
	case r.Kind == Stalled && j.Outage != "":
		return verdict{cause: keepsFailing + j.Outage}
	case r.Kind == Stalled && strings.HasPrefix(open.Cause, keepsFailing): // an attempt may run for a while before it fails, too
		return verdict{clear: j.Recovered}
	case r.Kind == OutOfSync && j.Unsynced > 0:
		return holds("tables that may differ from the source: %d", j.Unsynced)
	case r.Kind == OutOfSync:
		return verdict{clear: true}
	case r.Kind == RejectedRows && j.Rejected > r.Threshold && j.Run.Status == state.Running && j.Rate != nil:
		return holds("rejected rows: %d", j.Rejected)
	case r.Kind == RejectedRows && j.Counted && j.Rejected <= r.Threshold && j.Run.Mode == "STREAMING" && j.Run.Submitted.UnixMilli() > open.FiredMS:
		return moot("the job was restarted")
	case j.Rate == nil || !j.Counted:
	case r.Kind == Stalled && j.Rate.StalledMS > 0:
		return holds("rows are waiting, and none was written for %s", span(j.Rate.StalledMS))
	case r.Kind == Lag && j.Run.Mode == "STREAMING" && j.Rate.LagMS > r.Threshold*1000:
		return holds("lag is %s, above %s", span(j.Rate.LagMS), span(r.Threshold*1000))
	case r.Kind == Stalled || r.Kind == Lag: // a restart resets both measurements, so only progress ends these alerts
		progress := j.Written+j.Rejected > open.Progress || j.Run.Submitted.UnixMilli() > open.FiredMS || j.Recovered
		return verdict{clear: progress && (r.Kind == Stalled || j.Rate.LagMS <= r.Threshold*500)}
	case r.Kind == RetainedLog && j.Rate.Log != (plugin.RetainedLog{}):
		used := 100 * j.Rate.Log.Used(j.Rate.LagMS)
		if used >= float64(r.Threshold) {
			return holds("%.0f%% of the limit is used", used)
		}
		return verdict{clear: used < 0.9*float64(r.Threshold)}
	}
	return verdict{}
}
