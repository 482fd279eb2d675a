package alert

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/manage/condition"
	"seikan/engine/plugin"
)

// Change is an alert that has fired or, with ResolvedMS, resolved.
type Change struct {
	state.Alert
	Channels []string // of its rule
	// Moot says why it has resolved although the problem may remain, or is empty.
	Moot string

	nextStep string // see verdict
}

// verdict is what the facts say about a condition. The zero verdict leaves an alert as it is.
type verdict struct {
	cause string        // the condition holds
	parts advice.Packed // of cause
	clear bool          // it does not
	moot  string

	nextStep string // in place of that of the rule's kind; may be empty
	awaits   state.Awaited
}

// holds returns the verdict that a condition holds, with its cause.
func holds(format string, args ...any) verdict { return because(advice.New(format, args...)) }

// because is holds for a message. Everybody may read alerts, so the cause loses any values of rows.
func because(cause *advice.Message) verdict {
	cause = cause.WithoutRows()
	return verdict{cause: clip(cause.Error(), maxCause), parts: advice.Pack(cause)}
}

// moot returns the verdict that an alert ends although its problem may remain.
func moot(why string) verdict { return verdict{clear: true, moot: why} }

const (
	// lostAfter is how long a node may be offline, as during a restart.
	lostAfter = 15 * time.Second
	// forgottenAfter is when the alert of a job ends that is not saved and has not run again.
	forgottenAfter = 7 * 24 * time.Hour
)

// Evaluate returns the alerts that fire and resolve, in order. It is pure.
func Evaluate(rules []state.AlertRule, firing []state.Alert, f Facts, newID func() string) (out []Change) {
	found := condition.BySubject(f.conditions())
	for _, r := range rules {
		e := evaluation{rule: r, facts: f, found: found, newID: newID, open: map[string]state.Alert{}}
		for _, a := range firing {
			if a.Rule == r.Name {
				e.open[a.Subject] = a
			}
		}
		e.closeObsolete()
		if r.Kind == NodeLost {
			e.checkNodes()
		} else {
			e.checkJobs()
		}
		out = append(out, e.changes...)
	}
	return out
}

// evaluation applies one rule.
type evaluation struct {
	rule    state.AlertRule
	facts   Facts
	found   map[string]condition.Set // by job or node
	newID   func() string
	open    map[string]state.Alert // the rule's firing alerts, by job or node
	changes []Change
}

func (e *evaluation) appliesTo(job string) bool { return e.rule.Job == "" || e.rule.Job == job }

// closeObsolete resolves the alerts whose subject the rule does not watch any more.
func (e *evaluation) closeObsolete() {
	for _, subject := range slices.Sorted(maps.Keys(e.open)) {
		_, isMember := e.facts.Offline[subject]
		switch {
		case e.open[subject].Kind != e.rule.Kind || !e.appliesTo(subject):
			e.apply(moot("the rule was changed"), subject, "", 0)
		case e.rule.Kind == NodeLost && !isMember:
			e.apply(moot("the node has left the cluster"), subject, "", 0)
		}
	}
}

func (e *evaluation) checkNodes() {
	for node := range e.facts.Offline {
		v := verdict{clear: !e.found[node].Has(condition.NodeLost)}
		if e.found[node][condition.NodeLost].Size >= lostAfter.Milliseconds() {
			v = holds("it does not respond")
		}
		e.apply(v, node, "", 0)
	}
}

// checkJobs checks the runs that have ended, in order, and then the present state of each job.
func (e *evaluation) checkJobs() {
	for _, run := range e.facts.Ended {
		j := e.facts.Jobs[run.Name]
		muted := j != nil && (j.Saved.Paused || j.Removed)
		// The state remembers the report of a saved job, and schema changes keep an alert of their own open.
		hasOtherSource := e.rule.Kind == OutOfSync && j != nil && (j.Saved.Name != "" || j.SchemaChanges > 0)
		if e.appliesTo(run.Name) && !muted && !hasOtherSource {
			e.apply(checkEndedRun(e.rule, run), run.Name, run.JobID, 0)
		}
	}
	for name, j := range e.facts.Jobs {
		if !e.appliesTo(name) {
			continue
		}
		lastSuccess := time.UnixMilli(e.facts.Successes[name])
		v := checkJob(e.rule, j, e.found[name], e.open[name], e.facts.Now, lastSuccess)
		if e.rule.Kind == RejectedRows && !j.Removed {
			v = checkRejectedRows(e.rule, j, e.found[name], e.open[name], e.facts)
		}
		jobID := j.Run.ID
		if e.rule.Kind == Failed {
			jobID = cmp.Or(j.Health.FailedJobID, jobID)
		}
		e.apply(v, name, jobID, j.Written+j.Rejected)
	}
}

// apply fires or resolves the alert of a subject as a verdict demands. A new alert records jobID and progress.
func (e *evaluation) apply(v verdict, subject, jobID string, progress int64) {
	a, firing := e.open[subject]
	switch {
	case v.cause != "" && !firing:
		a = state.Alert{
			ID:         e.newID(),
			Rule:       e.rule.Name,
			Kind:       e.rule.Kind,
			Subject:    subject,
			JobID:      jobID,
			Cause:      v.cause,
			CauseParts: v.parts,
			Awaits:     v.awaits,
			Progress:   progress,
			FiredMS:    e.facts.Now.UnixMilli(),
		}
		e.open[subject] = a
		e.changes = append(e.changes, Change{Alert: a, Channels: e.rule.Channels, nextStep: v.nextStep})
	case v.clear && firing:
		delete(e.open, subject)
		a.ResolvedMS = e.facts.Now.UnixMilli()
		e.changes = append(e.changes, Change{Alert: a, Channels: e.rule.Channels, Moot: v.moot})
	}
}

// checkEndedRun applies a rule to a run that has just ended.
func checkEndedRun(r state.AlertRule, e EndedRun) verdict {
	switch {
	case r.Kind == Failed && e.Status == state.Failed:
		return because(cmp.Or(e.Cause, advice.New("unknown")))
	case r.Kind == RejectedRows && e.Rejected > r.Threshold && e.Status == state.Finished:
		return holds("%d not written to the target", advice.Plain(e.Rejected))
	case r.Kind == Differences:
		return checkReport(e.Report, e.Status == state.Finished)
	case r.Kind == OutOfSync && e.Status == state.Finished && slices.Contains(e.Report.Codes, string(report.OutOfSync)):
		return reportedOutOfSync(e.JobID)
	case r.Kind == OutOfSync:
		return verdict{clear: e.Status == state.Finished && e.Report.Complete}
	}
	return verdict{clear: r.Kind == Failed && e.Status == state.Finished}
}

// checkJob applies a rule to the present state of a job. open is its alert, or zero.
func checkJob(r state.AlertRule, j *JobFacts, found condition.Set, open state.Alert, now, success time.Time) verdict {
	switch {
	case r.Kind == Cleanup && found.Has(condition.CleanupPending):
		return holds("not deleted: %s", advice.Plain(found[condition.CleanupPending].Cleanup.Name))
	case r.Kind == Cleanup:
		return verdict{clear: true}
	case j.Removed:
		return moot("the job was removed")
	case j.Saved.Paused:
		return moot("the job is paused")
	case r.Kind == Failed && j.Saved.Name != "":
		return checkFailed(j)
	case r.Kind == OutOfSync && j.SchemaChanges > 0:
		v := holds("tables with schema changes that wait for approval: %d", j.SchemaChanges)
		v.awaits = state.AwaitsDecision
		v.nextStep = "Review the changes on the job's page, and approve or ignore them."
		return v
	case r.Kind == OutOfSync && j.Difference != "":
		return because(advice.Text(j.Difference))
	case r.Kind == OutOfSync && found.Has(condition.OutOfSync):
		return reportedOutOfSync(found[condition.OutOfSync].JobID)
	case r.Kind == OutOfSync && j.Run.Mode == "BATCH":
		return verdict{clear: j.Saved.Name != "" || open.Awaits == state.AwaitsDecision}
	case r.Kind == OutOfSync && !j.running() && open.Awaits == state.AwaitsDecision:
		return verdict{clear: true}
	case r.Kind == MissedStart && found.Has(condition.PeriodMissing):
		since := time.UnixMilli(found[condition.PeriodMissing].SinceMS).UTC().Format("2006-01-02 15:04 MST")
		v := holds("no run has finished the period from %s", advice.Plain(since))
		v.nextStep = "The job's page lists the missed periods, and says which of them wait for you."
		return v
	case r.Kind == MissedStart:
		return checkMissedStart(j)
	case r.Kind == NoSuccess:
		return checkNoSuccess(r, j, open, now, success)
	case j.running():
		return checkRunningJob(r, j, found, open)
	case r.Kind == Stalled || r.Kind == Lag:
		return moot("the job has stopped")
	case j.Saved.Name == "" && now.Sub(time.UnixMilli(open.FiredMS)) > forgottenAfter:
		return moot("the job has not run for a week")
	}
	return verdict{}
}

// checkFailed applies a rule of kind Failed to a saved job. Its ended runs count as well, so that a quick success hides no failure.
func checkFailed(j *JobFacts) verdict {
	if j.Health.Failing {
		return because(cmp.Or(j.Failure, advice.New("unknown")))
	}
	return verdict{clear: j.Health.LastSuccessMS != 0}
}

func reportedOutOfSync(jobID string) verdict {
	v := holds("run %s has reported a table as out of sync", advice.Plain(jobID))
	v.nextStep = "Follow the remedies in the job's report."
	return v
}

// checkNoSuccess applies a rule of kind NoSuccess. success is when the job last finished, or the Unix epoch.
func checkNoSuccess(r state.AlertRule, j *JobFacts, open state.Alert, now, success time.Time) verdict {
	expected := r.Job != "" || j.Saved.Times != "" // a rule for all jobs watches only the scheduled ones
	streaming := j.running() && j.Run.Mode == "STREAMING"
	if !expected || streaming {
		return moot("the job is not expected to finish")
	}
	since := success
	if r.Changed.After(since) {
		since = r.Changed
	}
	if neverFinished := success.UnixMilli() == 0; neverFinished && j.Saved.Changed.After(since) {
		since = j.Saved.Changed
	}
	if limit := time.Duration(r.Threshold) * time.Second; now.Sub(since) > limit {
		return holds("no run has finished for more than %s", advice.Plain(limit))
	}
	return verdict{clear: success.UnixMilli() >= open.FiredMS}
}

func checkMissedStart(j *JobFacts) verdict {
	switch late := j.Run.Submitted.Sub(j.Saved.Started); {
	case j.Saved.Name == "":
		return moot("the job was removed")
	case j.Saved.Problem != "":
		return because(j.Saved.Origin.ProblemParts.In(j.Saved.Problem))
	case j.Saved.Skipped > 0:
		return holds("the previous run had not ended")
	case j.Run.ID == "" || j.Run.ID != j.Saved.JobID:
		return verdict{}
	case j.Saved.Missed == state.CatchUp: // a late start is the repair
	case j.Saved.Times != "" && !j.Saved.Started.IsZero() && j.Run.RestoredFrom == "" && late > condition.LateStart:
		return holds("it started %s late", advice.Plain(late.Round(time.Second)))
	}
	return verdict{clear: true}
}

// checkRunningJob applies a rule to a job that runs. It clears a threshold only well below it, so that a value near the
// threshold does not send message after message.
func checkRunningJob(r state.AlertRule, j *JobFacts, found condition.Set, open state.Alert) verdict {
	switch r.Kind {
	case Failed:
		return verdict{clear: j.Recovered}
	case OutOfSync:
		if j.Unsynced > 0 {
			return holds("tables that may differ from the source: %d", j.Unsynced)
		}
		return verdict{clear: true}
	case Differences:
		return checkReport(j.Report, j.Recovered) // a restarted job may need some rows to find a difference again
	case Stalled:
		return checkStalled(j, found, open)
	case Lag:
		return checkLag(r, j, found, open)
	case RetainedLog:
		return checkRetainedLog(r, j)
	}
	return verdict{}
}

// checkRejectedRows fires for a run with too many rejected rows, and resolves only when the job keeps none. Neither a pause nor
// a later run writes them.
func checkRejectedRows(r state.AlertRule, j *JobFacts, found condition.Set, open state.Alert, f Facts) verdict {
	kept := found[condition.RejectedRows]
	tooMany := kept.MostInRun > r.Threshold || j.Rejected > r.Threshold
	switch {
	case kept.Size == 0:
		return verdict{clear: f.CountedAt.UnixMilli() > open.FiredMS}
	case tooMany && !j.Saved.Paused:
		return holds("%d not written to the target", advice.Plain(max(kept.Size, j.Rejected)))
	}
	return verdict{}
}

func checkStalled(j *JobFacts, found condition.Set, open state.Alert) verdict {
	switch {
	case j.Outage != nil:
		v := holds("the job keeps failing, and is retried until it works: %s", j.Outage)
		v.awaits = state.AwaitsCheckpoint
		return v
	case open.Awaits == state.AwaitsCheckpoint: // an attempt may run for a while before it fails, too
		return verdict{clear: j.Recovered}
	case !j.measured():
		return verdict{}
	case found.Has(condition.Stalled):
		return holds("rows are waiting, and none was written for %s", roundedDuration(found[condition.Stalled].Size))
	}
	return verdict{clear: j.progressedSince(open)}
}

func checkLag(r state.AlertRule, j *JobFacts, found condition.Set, open state.Alert) verdict {
	if !j.measured() {
		return verdict{}
	}
	lagMS := found[condition.Lagging].Size
	limitMS := r.Threshold * 1000
	if j.Run.Mode == "STREAMING" && lagMS > limitMS {
		return holds("lag is %s, above %s", roundedDuration(lagMS), roundedDuration(limitMS))
	}
	return verdict{clear: j.progressedSince(open) && lagMS <= limitMS/2}
}

func checkRetainedLog(r state.AlertRule, j *JobFacts) verdict {
	if !j.measured() || j.Rate.Log == (plugin.RetainedLog{}) {
		return verdict{}
	}
	used := 100 * j.Rate.Log.Used(j.Rate.LagMS)
	if used >= float64(r.Threshold) {
		return holds("%s of the limit is used", advice.Plain(fmt.Sprintf("%.0f%%", used)))
	}
	return verdict{clear: used < 0.9*float64(r.Threshold)}
}

// roundedDuration converts milliseconds to a duration of whole seconds, for messages.
func roundedDuration(ms int64) advice.Arg {
	return advice.Plain((time.Duration(ms) * time.Millisecond).Round(time.Second))
}
