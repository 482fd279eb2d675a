package jobscmd

import (
	"context"
	"fmt"
	"text/tabwriter"
	"time"

	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/runtime/task"
)

func listJobs(ctx context.Context, t *terminal.Terminal, l connect.JobStore, output string) error {
	jobs, err := connect.AllJobs(ctx, l)
	if err != nil {
		return err
	}
	tables, err := l.CountTables(ctx)
	if err != nil {
		return err
	}
	if output == "json" {
		rows := make([]jobview.Job, len(jobs))
		for i, j := range jobs {
			if rows[i], err = jobview.Summary(ctx, l, j); err != nil {
				return err
			}
			rows[i].CountTables(tables[j.ID])
		}
		return terminal.PrintJSON(t, rows)
	}
	w := tabwriter.NewWriter(t.Out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "JOB ID\tNAME\tSTATUS\tSUBMITTED\tTOOK\tREAD\tWRITTEN")
	for _, j := range jobs {
		m, err := l.Counters(ctx, j)
		if err != nil {
			return err
		}
		status, err := jobview.ShownStatus(ctx, l, j)
		if err != nil {
			return err
		}
		read := fmt.Sprint(task.Sum(m, "SourceReceivedCount"))
		written := fmt.Sprint(task.Sum(m, "SinkWriteCount"))
		if m == nil {
			read, written = "-", "-"
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\t%s\n", j.ID, j.Name, status, j.Submitted.Local().Format(terminal.TimeLayout), took(j), read, written)
	}
	if err := w.Flush(); err != nil {
		return err
	}
	for _, j := range jobs {
		if unsynced := jobview.UnsyncedTables(tables[j.ID][state.TableOutOfSync], tables[j.ID][state.TableFailed]); unsynced != "" {
			fmt.Fprintf(t.Err, "warning: job %s (%s): %s; see %s\n", j.ID, j.Name, unsynced, connect.CommandOn(t, l, "show", j.ID))
		}
	}
	jobview.WarnOfDisk(ctx, t, l)
	return nil
}

func took(j state.Job) string {
	end := j.Finished
	if end.IsZero() {
		end = time.Now()
	}
	d := end.Sub(j.Submitted)
	if d > time.Minute {
		return d.Round(time.Second).String()
	}
	return d.Round(time.Millisecond).String()
}
