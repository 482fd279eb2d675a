package api

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/manage/condition"
	"seikan/engine/manage/savedjob"
)

// Limits from which something is an issue.
const (
	highLag      = 30 * time.Second
	longWait     = time.Minute
	failedRecent = 24 * time.Hour
	manyFailures = 3 // checkpoints in a row
)

// issueFacts is what issues are found in.
type issueFacts struct {
	now   int64
	jobs  []listed // the newest first
	nodes []Node
	spare int // voters that may fail; -1: this cluster has no standby by design
	// failing is how many checkpoints have failed in a row, by job.
	failing map[string]int
	// removed is when saved jobs were last removed, by name.
	removed map[string]time.Time
	// schemas are the issues of schema changes that wait for approval.
	schemas []Issue
	// late are the issues of saved jobs that are late.
	late []Issue
	// audit are the targets of audit events that fail.
	audit []state.AuditFailure
	// state is the share of the state's limit that is in use.
	state    float64
	cleanups []state.Cleanup      // the oldest first
	rejected []state.KeptRejected // the oldest first
	key      KeyFact
	saved    []savedjob.Job
	unsynced []state.UnsyncedBatch
	storage  []Issue // of the checkpoint storage

	connections []state.Connection
	hidden      hiddenJobs // nil: none
}

// conditions returns what the issues have in common with alerts.
func (f issueFacts) conditions() []condition.Condition {
	facts := condition.Facts{NowMS: f.now, Runs: make([]condition.Run, len(f.jobs)), Rejected: f.rejected, Cleanups: f.cleanups}
	facts.Unsynced = f.unsynced
	for _, s := range f.saved {
		facts.Saved = append(facts.Saved, condition.Saved{Name: s.Name, JobID: s.JobID, Health: s.Health})
		if s.MissingSinceMS != 0 {
			facts.Missing = append(facts.Missing, condition.MissingPeriod{Job: s.Name, SinceMS: s.MissingSinceMS})
		}
	}
	for i := range f.jobs {
		j := &f.jobs[i]
		run := condition.Run{Job: j.JobName, ID: j.JobID, StalledMS: j.StalledMS}
		if j.FinishedMS != nil {
			run.Failed = j.hasFailed()
			run.EndedMS = *j.FinishedMS
		}
		if j.LagMS != nil {
			run.LagMS = *j.LagMS
		}
		facts.Runs[i] = run
	}
	for _, n := range f.nodes {
		if n.State == "offline" && !n.restarting {
			facts.Offline = append(facts.Offline, condition.OfflineNode{Addr: n.Addr, SinceMS: *cmp.Or(n.OfflineSinceMS, &f.now)})
		}
	}
	return condition.Find(facts)
}

// issuesOf returns what needs attention, the worst first.
func issuesOf(f issueFacts) []Issue {
	out := []Issue{}
	if f.state >= 1 {
		out = append(out, Issue{Kind: IssueStateFull, AtMS: f.now})
	}
	conditions := f.conditions()
	out = append(out, f.incidentIssues(conditions)...)
	out = append(out, runIssues(f, condition.ByRun(conditions))...)
	out = append(out, standingIssues(conditions)...)
	out = append(out, keyIssues(f.key, f.now)...)
	out = append(out, f.storage...)
	out = append(out, f.schemas...)
	out = append(out, f.late...)
	for _, a := range f.audit {
		out = append(out, Issue{Kind: IssueAuditFailing, AtMS: a.Since.UnixMilli(), Detail: a.Problem})
	}
	restarting := slices.ContainsFunc(f.nodes, func(n Node) bool { return n.restarting })
	lost := slices.ContainsFunc(conditions, func(c condition.Condition) bool { return c.Kind == condition.NodeLost })
	if onlyRestarts := restarting && !lost; f.spare == 0 && !onlyRestarts {
		out = append(out, Issue{Kind: IssueNoStandby, AtMS: f.now})
	}
	slices.SortStableFunc(out, func(a, b Issue) int {
		if a.Incident != nil && b.Incident != nil { // they are in order
			return 0
		}
		return cmp.Or(cmp.Compare(slices.Index(IssueKinds, a.Kind), slices.Index(IssueKinds, b.Kind)), cmp.Compare(b.AtMS, a.AtMS))
	})
	return out
}

// isRemoved reports whether a run has ended, and its saved job was removed after it began.
func (f issueFacts) isRemoved(j *listed) bool {
	at, removed := f.removed[j.JobName]
	return removed && j.FinishedMS != nil && j.SubmittedMS <= at.UnixMilli()
}

// runIssues returns the worst issue of each run that has one, apart from failures.
func runIssues(f issueFacts, byRun map[string]condition.Set) (out []Issue) {
	seen := map[string]bool{} // names of jobs with a newer run
	for i := range f.jobs {
		j := &f.jobs[i]
		issue := Issue{AtMS: j.SubmittedMS, JobID: j.JobID, JobName: j.JobName}
		newest := !seen[j.JobName]
		seen[j.JobName] = true
		if f.isRemoved(j) {
			continue
		}
		switch found := byRun[j.JobID]; {
		case j.MissingRows > 0 && newest && j.FinishedMS != nil && !j.hasFailed():
			issue.Kind = IssueRowsMissing
			issue.AtMS = *j.FinishedMS
			issue.Count = int(j.MissingRows)
		case found.Has(condition.Stalled):
			issue.Kind = IssueJobStalled
			issue.StalledMS = found[condition.Stalled].Size
			issue.AtMS = found[condition.Stalled].SinceMS
		case f.failing[j.JobID] >= manyFailures && j.FinishedMS == nil:
			issue.Kind = IssueCheckpointsFailing
			issue.Count = f.failing[j.JobID]
		case found[condition.Lagging].Size >= highLag.Milliseconds():
			issue.Kind = IssueHighLag
			issue.LagMS = found[condition.Lagging].Size
			issue.AtMS = found[condition.Lagging].SinceMS
		case j.State == JobWaiting && j.Waiting != "" && f.now-j.SubmittedMS >= longWait.Milliseconds():
			issue.Kind, issue.Detail = IssueJobWaiting, j.Waiting
			issue.DetailParts = j.WaitingParts
		default:
			continue
		}
		out = append(out, issue)
	}
	return out
}

// standingIssues returns the issues of the conditions that belong to no single run. These have no threshold.
func standingIssues(conditions []condition.Condition) (out []Issue) {
	for _, c := range conditions {
		switch c.Kind {
		case condition.RejectedRows:
			out = append(out, Issue{Kind: IssueRowsRejected, AtMS: c.SinceMS, JobID: c.JobID, JobName: c.Subject, Count: int(c.Size)})
		case condition.CleanupPending:
			detail := advice.New("%s is not deleted: %s", advice.Plain(c.Cleanup.Name), advice.Text(c.Cleanup.Problem))
			out = append(out, Issue{Kind: IssueCleanupPending, AtMS: c.SinceMS, JobName: c.Subject, Count: int(c.Size), Cleanup: c.Cleanup,
				Detail: detail.Error(), DetailParts: advice.Pack(detail)})
		case condition.PeriodMissing:
			out = append(out, Issue{Kind: IssuePeriodMissing, AtMS: c.SinceMS, JobName: c.Subject})
		case condition.OutOfSync:
			out = append(out, Issue{Kind: IssueOutOfSync, AtMS: c.SinceMS, JobID: c.JobID, JobName: c.Subject})
		case condition.NodeLost:
			out = append(out, Issue{Kind: IssueNodeOffline, AtMS: c.SinceMS, Node: c.Subject})
		}
	}
	return out
}

// keyIssues returns an issue for each node that lacks the cluster key, or else one for the secrets that no key opens.
func keyIssues(key KeyFact, now int64) (out []Issue) {
	for _, addr := range key.Lacking {
		out = append(out, Issue{Kind: IssueKeyMismatch, AtMS: now, Node: addr})
	}
	if n := len(key.Unreadable); n > 0 && len(out) == 0 {
		out = append(out, Issue{Kind: IssueKeyMismatch, AtMS: now, Count: n, Detail: strings.Join(key.Unreadable[:min(n, 10)], ", ")})
	}
	return out
}

// storageIssues returns an issue for each node whose checkpoint storage lacks its data, or else one for nodes that disagree.
func storageIssues(f NodeFacts, now int64) (out []Issue) {
	for _, addr := range f.StorageChanged {
		out = append(out, Issue{Kind: IssueStorageMismatch, AtMS: now, Node: addr})
	}
	if f.StorageDisagreement != "" && len(out) == 0 {
		out = append(out, Issue{Kind: IssueStorageMismatch, AtMS: now, Detail: f.StorageDisagreement})
	}
	return out
}
