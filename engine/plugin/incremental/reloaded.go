package incremental

import (
	"context"
	"errors"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/change"
	"seikan/engine/plugin/feed"
)

// This file finds the targets that another job has replaced with rows of the same source. Package hazard marks their records.

// checkReloaded refuses a target that may have rows beyond the cursor, or marks its route as behind.
func (d *decider) checkReloaded(table change.Table, index int, was *route, target Target) error {
	is := table.Routes[index]
	record, _ := recordOf(was.Feed, target.Records)
	reloader, err := d.findReloader(record)
	if err != nil || reloader == "" {
		return err
	}
	facts := feed.Table{Record: feed.Reloaded, Appends: !is.Overwrites}
	if facts.Appends && !d.Resumed { // a resumed run must end before the job can start over, so it only reports the table
		facts.HasRows = d.Contents(table.Name, index) != Empty
	}
	switch feed.Decide(feed.Facts{Table: facts}) {
	case feed.RefuseReloaded:
		return retry.Permanent(advice.Errorf("job %s has reloaded %s from the same source, or has begun to, so this job could add rows again; %s",
			advice.Plain(reloader), advice.Table(is.TargetName), advice.Text(StartOver)))
	case feed.Refill:
		was.Behind = true
	}
	return nil
}

// findReloader returns the first run in feed.Record.ReloadedBy that may have replaced the rows, or "".
func (l *List) findReloader(ctx context.Context, record feed.Record) (string, error) {
	for _, id := range record.ReloadedBy {
		if committed, err := l.mayHaveCommitted(ctx, id); err != nil || committed || record.Cleared {
			return id, err
		}
	}
	return "", nil
}

// mayHaveCommitted is for a batch run that publishes only at its end or at a savepoint. It is false only if the state knows that the
// run has stopped before that.
func (l *List) mayHaveCommitted(ctx context.Context, jobID string) (bool, error) {
	run, err := l.Jobs.Job(ctx, jobID)
	if errors.Is(err, state.ErrNotFound) {
		return true, nil
	}
	wasInterrupted := run.Status == state.Failed || run.Status == state.Canceled
	wasRestored := run.RunNo > 1 // a restore that fails early hides what the run did before
	if err != nil || !wasInterrupted || wasRestored {
		return true, err
	}
	pipelines, err := l.Jobs.Pipelines(ctx, jobID)
	if err != nil {
		return true, err
	}
	for _, p := range pipelines {
		latest, err := l.Jobs.LatestCheckpoint(ctx, jobID, p.ID)
		if err != nil && !errors.Is(err, state.ErrNotFound) {
			return true, err
		}
		if p.FinalKind != "" || latest.Kind == state.CompletedPoint || latest.Kind == state.Savepoint {
			return true, nil
		}
	}
	return false, nil
}
