package api

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"seikan/db/state"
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
	// schemas are the issues of schema changes that wait for approval.
	schemas []Issue
	// audit are the targets of audit events that fail.
	audit []state.AuditFailure
	// state is the share of the state's limit that is in use.
	state    float64
	cleanups []state.Cleanup      // the oldest first
	rejected []state.KeptRejected // the oldest first
	key      KeyFact
}

// issuesOf returns what needs attention, the worst first.
func issuesOf(f issueFacts) []Issue {
	out := []Issue{}
	if f.state >= 1 {
		out = append(out, Issue{Kind: IssueStateFull, AtMS: f.now})
	}
	byCause := map[string]int{} // index in out
	seen := map[string]bool{}   // names of jobs with a newer run
	for i := range f.jobs {
		j := &f.jobs[i]
		issue := Issue{AtMS: j.SubmittedMS, JobID: j.JobID, JobName: j.JobName}
		newest := !seen[j.JobName]
		seen[j.JobName] = true
		switch {
		case j.State == JobFailed && newest && j.FinishedMS != nil && f.now-*j.FinishedMS < failedRecent.Milliseconds():
			if first, known := byCause[j.Error]; known && j.Error != "" {
				out[first].SameCause = append(out[first].SameCause, j.JobName)
				continue
			}
			byCause[j.Error] = len(out)
			issue.Kind = IssueJobFailed
			issue.AtMS = *j.FinishedMS
			issue.Detail = j.Error
		case j.MissingRows > 0 && newest && j.FinishedMS != nil:
			issue.Kind = IssueRowsMissing
			issue.AtMS = *j.FinishedMS
			issue.Count = int(j.MissingRows)
		case j.StalledMS > 0:
			issue.Kind = IssueJobStalled
			issue.StalledMS = j.StalledMS
			issue.AtMS = f.now - j.StalledMS
		case f.failing[j.JobID] >= manyFailures && j.FinishedMS == nil:
			issue.Kind = IssueCheckpointsFailing
			issue.Count = f.failing[j.JobID]
		case j.LagMS != nil && *j.LagMS >= highLag.Milliseconds():
			issue.Kind = IssueHighLag
			issue.LagMS = *j.LagMS
			issue.AtMS = f.now - *j.LagMS
		case j.State == JobWaiting && j.Waiting != "" && f.now-j.SubmittedMS >= longWait.Milliseconds():
			issue.Kind, issue.Detail = IssueJobWaiting, j.Waiting
		default:
			continue
		}
		out = append(out, issue)
	}
	out = append(out, cleanupIssues(f.cleanups)...)
	out = append(out, keyIssues(f.key, f.now)...)
	out = append(out, f.schemas...)
	for _, a := range f.audit {
		out = append(out, Issue{Kind: IssueAuditFailing, AtMS: a.Since.UnixMilli(), Detail: a.Problem})
	}
	out = append(out, rejectedIssues(f.rejected)...)
	restarting, lost := false, false
	for _, n := range f.nodes {
		restarting = restarting || n.restarting
		if n.State == "offline" && !n.restarting {
			lost = true
			issue := Issue{Kind: IssueNodeOffline, AtMS: f.now, Node: n.Addr}
			if n.OfflineSinceMS != nil {
				issue.AtMS = *n.OfflineSinceMS
			}
			out = append(out, issue)
		}
	}
	if onlyRestarts := restarting && !lost; f.spare == 0 && !onlyRestarts {
		out = append(out, Issue{Kind: IssueNoStandby, AtMS: f.now})
	}
	slices.SortStableFunc(out, func(a, b Issue) int {
		return cmp.Or(cmp.Compare(slices.Index(IssueKinds, a.Kind), slices.Index(IssueKinds, b.Kind)), cmp.Compare(b.AtMS, a.AtMS))
	})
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

// cleanupIssues returns an issue for each job with cleanups that have failed.
func cleanupIssues(cleanups []state.Cleanup) (out []Issue) {
	for _, c := range cleanups {
		if !c.IsIssue() {
			continue
		}
		if i := slices.IndexFunc(out, func(issue Issue) bool { return issue.JobName == c.Job }); i >= 0 {
			out[i].Count++
			continue
		}
		out = append(out, Issue{Kind: IssueCleanupPending, AtMS: c.CreatedMS, JobName: c.Job, Count: 1, Cleanup: &c,
			Detail: c.Name + " is not deleted: " + c.Problem})
	}
	return out
}

// rejectedIssues returns an issue for each job that keeps rejected rows.
func rejectedIssues(kept []state.KeptRejected) (out []Issue) {
	byName := map[string]int{} // index in out
	for _, k := range kept {
		i, known := byName[k.Name]
		if !known {
			i = len(out)
			byName[k.Name] = i
			out = append(out, Issue{Kind: IssueRowsRejected, AtMS: k.Since.UnixMilli(), JobName: k.Name})
		}
		out[i].JobID = k.JobID
		out[i].Count += int(k.Rows)
	}
	return out
}
