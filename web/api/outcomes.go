package api

import (
	"context"
	"slices"

	"seikan/db"
	"seikan/db/state"
)

// The index has only an outline of each ended job of the state. The outcome (counters, error and cutover) is read when an answer
// needs it.

// outcomesAtOnce is how many jobs one query reads.
const outcomesAtOnce = 500

// withOutcome returns the whole entry for an outline, and any other entry as it is.
func (a *API) withOutcome(ctx context.Context, e *entry) (*entry, error) {
	if !e.outline {
		return e, nil
	}
	read, err := a.readOutcomes(ctx, []string{e.row.ID})
	if whole := read[e.row.ID]; whole != nil {
		return whole.numbered(e.job.RunNo, e.job.SubmittedBy), err
	}
	return e, err // the job has just expired or started again
}

// addOutcomes completes the jobs that were made from outlines.
func (a *API) addOutcomes(ctx context.Context, jobs ...*Job) error {
	for some := range slices.Chunk(jobs, outcomesAtOnce) {
		var ids []string
		for _, j := range some {
			if j.FinishedMS != nil {
				ids = append(ids, j.JobID)
			}
		}
		read, err := a.readOutcomes(ctx, ids)
		if err != nil {
			return err
		}
		for _, j := range some {
			if e := read[j.JobID]; e != nil {
				j.SourceRows = e.job.SourceRows
				j.SinkRows = e.job.SinkRows
				j.RejectedRows = e.job.RejectedRows
				j.NotKeptRows = e.job.NotKeptRows
				j.Error = e.job.Error
				j.ErrorSummary = e.job.ErrorSummary
				j.Cause = e.job.Cause
				j.CutOver = e.job.CutOver
			}
		}
	}
	return nil
}

// addOutcomesWhere is addOutcomes for the jobs that meet a condition, which is tested in their order.
func (a *API) addOutcomesWhere(ctx context.Context, all []listed, needed func(*listed) bool) error {
	var jobs []*Job
	for i := range all {
		if needed(&all[i]) {
			jobs = append(jobs, &all[i].Job)
		}
	}
	return a.addOutcomes(ctx, jobs...)
}

// causeOf returns Job.Cause.
func (a *API) causeOf(ctx context.Context, e *entry) (state.Cause, error) {
	if !e.job.hasFailed() {
		return state.Cause{}, nil
	}
	failure, err := a.b.Jobs().FailureOf(ctx, e.row.ID, e.row.RunNo, e.row.Error)
	return failure.Cause.OrUnknown(), err
}

// readOutcomes returns the whole entries of those of the jobs that have ended in the state. Each is read once.
func (a *API) readOutcomes(ctx context.Context, ids []string) (map[string]*entry, error) {
	i := &a.index
	i.mu.Lock()
	defer i.mu.Unlock()
	out := map[string]*entry{}
	var unread []string
	for _, id := range ids {
		switch e := i.ended[id]; {
		case e == nil:
		case e.outline:
			unread = append(unread, id)
		default:
			out[id] = e
		}
	}
	if len(unread) == 0 {
		return out, nil
	}
	ctx = db.Stale(ctx)
	rows, err := a.b.Jobs().JobsByID(ctx, unread)
	if err != nil {
		return nil, err
	}
	for _, row := range rows {
		old := i.ended[row.ID]
		if !row.Finished.Equal(old.row.Finished) { // started again
			continue
		}
		if row.Metrics, err = a.reportedMetrics(ctx, old, row); err != nil {
			return nil, err
		}
		e := old.forRow(row).numbered(old.job.RunNo, old.job.SubmittedBy)
		e.job.Paused = old.job.Paused
		if e.job.Error, err = a.b.Jobs().Cause(ctx, row.ID, row.RunNo, row.Error); err != nil {
			return nil, err
		}
		if e.job.ErrorSummary, err = a.errorSummaryOf(ctx, e); err != nil {
			return nil, err
		}
		if e.job.Cause, err = a.causeOf(ctx, e); err != nil {
			return nil, err
		}
		if e.job.CutOver, err = a.b.Jobs().IsCutOver(ctx, row); err != nil {
			return nil, err
		}
		i.ended[row.ID] = e
		out[row.ID] = e
	}
	return out, nil
}
