package api

import (
	"context"

	"seikan/engine/manage/submit"
)

// newestJobs is allJobs for the pages that show jobs rather than runs, whose cost must not grow with the history. It returns the runs
// that newestOfEach selects.
func (a *API) newestJobs(ctx context.Context, perName int) ([]listed, error) {
	if _, _, err := a.entries(ctx); err != nil {
		return nil, err
	}
	return a.withLiveValues(ctx, a.index.newestRuns(perName)), nil
}

func (i *index) newestRuns(perName int) []*entry {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.newest[perName] == nil {
		i.newest[perName] = newestOfEach(i.order, perName)
	}
	return i.newest[perName]
}

// newestOfEach selects, from runs with the newest first, those of each name that tell its state: a number of the newest, the last
// success, the last failure, and all that have not ended. A run without a name is a job of its own.
func newestOfEach(runs []*entry, perName int) (out []*entry) {
	type tally struct {
		runs              int
		succeeded, failed bool
	}
	newer := map[string]*tally{}
	for _, e := range runs {
		t := newer[e.job.JobName]
		if t == nil {
			t = &tally{}
			newer[e.job.JobName] = t
		}
		isLastSuccess := e.job.State == JobFinished && !t.succeeded
		isLastFailure := e.job.hasFailed() && !t.failed
		if t.runs < perName || isLastSuccess || isLastFailure || e.job.FinishedMS == nil || submit.Unnamed(e.job.JobName) {
			out = append(out, e)
		}
		t.runs++
		t.succeeded = t.succeeded || isLastSuccess
		t.failed = t.failed || isLastFailure
	}
	return out
}
