package history

import (
	"context"
	"errors"
	"fmt"
	"time"

	"seikan/db/state"
	"seikan/db/views"
)

// markReport is the mark with the change of the newest report that was copied.
const markReport = "report"

// reportsAtOnce is how many reports one transaction copies. Each may have thousands of rows.
const reportsAtOnce = 20

// behind reports whether further passes have work to do even if the state does not change.
func (c *Copy) behind() bool { return c.rest != nil || c.report < c.seq }

// startReports finds the report from which to continue. A state from a backup numbers its changes again.
func (c *Copy) startReports(ctx context.Context, restored bool) (err error) {
	if restored {
		c.report = 0
		return c.To.Put(ctx, views.Batch{Marks: map[string]int64{markReport: 0}})
	}
	c.report, err = c.To.Mark(ctx, markReport)
	return err
}

// copyReports copies the reports that have changed until the write c.seq. The history has the runs of these.
func (c *Copy) copyReports(ctx context.Context) error {
	for began := time.Now(); c.report < c.seq && time.Since(began) < restWithin; {
		b, until, err := c.nextReports(ctx)
		if err != nil {
			return fmt.Errorf("copy the history: %w", err)
		}
		if len(b.Reports) > 0 {
			b.Marks = map[string]int64{markReport: until}
			if err := c.To.Put(ctx, b); err != nil {
				return err
			}
		}
		c.report = until
	}
	return nil
}

// nextReports reads some of the reports that have changed, and returns the write until which that are all.
func (c *Copy) nextReports(ctx context.Context) (b views.Batch, until int64, err error) {
	changes, err := c.Jobs.ReportsAfter(ctx, c.report, reportsAtOnce)
	if err != nil {
		return b, 0, err
	}
	until = c.seq
	if len(changes) == reportsAtOnce {
		until = min(until, changes[len(changes)-1].Change)
	}
	newest := map[views.StartKey]int64{} // a run has a change for each pipeline
	for _, change := range changes {
		if change.Change <= until {
			newest[views.StartKey{JobID: change.JobID, StartNo: change.RunNo}] = change.Change
		}
	}
	for run, change := range newest {
		r, err := c.Jobs.ReportOfRun(ctx, run.JobID, run.StartNo)
		if errors.Is(err, state.ErrNoReport) { // it has expired meanwhile
			continue
		}
		if err != nil {
			return b, 0, err
		}
		b.Reports = append(b.Reports, views.Report{StartKey: run, Change: change, Report: r})
	}
	return b, until, nil
}
