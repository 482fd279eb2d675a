package master

import (
	"context"
	"math"
	"strings"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/retry"
)

func retryingAfter(message string) Wait {
	line, _, _ := strings.Cut(message, "\n")
	return Wait{Kind: Retrying, Detail: line}
}

// retryOf returns the retries of a failed pipeline. They have no limit if its job outlasts outages, unless the job was
// told to stop or keeps panicking.
func retryOf(j JobSnapshot, attempt PipelineSnapshot) restartPolicy {
	r := j.Summary.retry()
	endless := attempt.Outlasts && j.Job.Desired == state.WantRun && attempt.Failures.Panics <= r.times
	if endless && attempt.Failures.Failures > r.times {
		return restartPolicy{times: math.MaxInt64, wait: max(r.wait, minEndlessRetryWait)}
	}
	return r
}

// minEndlessRetryWait makes a job back off even if its job.retry.interval.seconds is 0.
const minEndlessRetryWait = 250 * time.Millisecond

func (t *term) outlasts(ctx context.Context, jobID string) (bool, error) {
	if t.cluster.Outlasts == nil {
		return false, nil
	}
	return t.cluster.Outlasts(ctx, jobID)
}

// observeFailure completes s, the status of an attempt that has ended early, with the facts that decide about a retry.
func (l *leadership) observeFailure(ctx context.Context, s *observedStatus, p state.Pipeline, r restartPolicy) (err error) {
	s.failures, err = l.jobs.FailureHistory(ctx, p.JobID, p.ID, time.Now().Add(-r.window()))
	if err != nil || s.failures.Failures == 0 || p.Permanent {
		return err
	}
	past, err := l.jobs.PastFailures(ctx, p.JobID, p.ID, time.Now().Add(-r.window()))
	if err != nil {
		return err
	}
	s.failedOn = countByNode(past)
	s.outlasts, err = l.outlasts(ctx, p.JobID)
	if s.outlasts && s.failures.Last == state.ReasonFailure {
		s.outage = retryingAfter(p.Error)
	}
	return err
}

func countByNode(past []state.PastFailure) map[string]int {
	counts := map[string]int{}
	for _, f := range past {
		counts[f.Node]++
	}
	return counts
}

// planRetry is the backoff of planning, before the job's own interval is known.
var planRetry = restartPolicy{wait: 3 * time.Second}

// shouldRetry reports whether a job whose planning has failed is planned again, and records the failure if so.
func (p *planner) shouldRetry(ctx context.Context, jobID string, cause error) bool {
	if cause == nil || retry.IsPermanent(cause) {
		return false
	}
	details := detailsOf(cause)
	if details.Stack != "" { // a panic
		return false
	}
	outlasts, err := p.outlasts(ctx, jobID)
	if err == nil && !outlasts {
		return false
	}
	if err == nil {
		err = p.jobs.AddFailure(ctx, jobID, cause.Error(), *details)
	}
	if err != nil && ctx.Err() == nil { // the next failure decides
		p.cluster.Log.Warn("cannot record that planning has failed; retrying", "job", jobID, "error", err)
	}
	return true
}
