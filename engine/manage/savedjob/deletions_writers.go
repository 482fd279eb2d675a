package savedjob

import (
	"cmp"
	"context"
	"errors"

	"seikan/db/state"
	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
)

// pastWriter is an earlier file of a job, or why it cannot be planned.
type pastWriter struct {
	row  state.Job
	file *job.File
	plan *plan.Plan
	err  error
}

// pastWriters finds the files that have written the data of deletions, and plans each of them once. The job's state may be
// several versions old, because a save can overtake the previous one.
type pastWriters struct {
	service *Service
	job     state.SavedJob
	planned []pastWriter // the last run, followed by the versions from the current one backward
}

// maxPastWriters limits the files that one save plans.
const maxPastWriters = 10

// of returns the newest file that writes the target of a deletion.
func (w *pastWriters) of(ctx context.Context, d change.Deletion) (pastWriter, error) {
	var failure error
	for age := range min(int(w.job.Version)+1, maxPastWriters) {
		if age == len(w.planned) {
			w.planned = append(w.planned, w.load(ctx, age))
		}
		old := w.planned[age]
		if old.err == nil && len(old.plan.OutputsOf(d)) > 0 {
			return old, nil
		}
		if !errors.Is(old.err, state.ErrNotFound) {
			failure = cmp.Or(failure, old.err)
		}
	}
	return pastWriter{}, cmp.Or(failure, errors.New("it is not among the recent versions"))
}

func (w *pastWriters) load(ctx context.Context, age int) (old pastWriter) {
	v := w.service
	if age == 0 {
		old.row, old.err = v.Jobs.Job(ctx, w.job.JobID)
	} else {
		old.row, old.err = v.rowToPlan(ctx, w.job, w.job.Version+1-int64(age))
	}
	if old.err == nil {
		old.plan, old.err = v.Build(ctx, old.row)
	}
	if old.err == nil {
		old.file, old.err = v.Open(old.row)
	}
	return old
}
