package api

import (
	"fmt"
	"testing"
)

func TestNewestRunsKeepTheLastSuccessAndFailureAndWhatStillRuns(t *testing.T) {
	var runs []*entry
	for i, run := range []struct {
		name  string
		state JobState
	}{
		{"a", JobCanceled}, {"b", JobFinished}, {"a", JobCanceled}, {"a", JobCanceled}, {"a", JobFailed}, {"a", JobFailed}, {"a", JobFinished},
		{"a", JobFinished}, {"a", JobRunning}, {"SeaTunnel_Job", JobFinished}, {"SeaTunnel_Job", JobFinished}, {"SeaTunnel_Job", JobFinished},
	} {
		e := &entry{job: Job{JobID: fmt.Sprint(i), JobName: run.name, State: run.state}}
		if run.state != JobRunning {
			e.job.FinishedMS = new(int64)
		}
		runs = append(runs, e)
	}
	var ids []string
	for _, e := range newestOfEach(runs, 2) {
		ids = append(ids, e.job.JobID)
	}
	if got, want := fmt.Sprint(ids), "[0 1 2 4 6 8 9 10 11]"; got != want {
		t.Errorf("got the runs %s, want %s", got, want)
	}
}
