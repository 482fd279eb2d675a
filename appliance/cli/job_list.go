package cli

import (
	"context"
	"fmt"
	"text/tabwriter"
	"time"

	"seikan/appliance/api"
	"seikan/db/state"
	"seikan/engine/runtime/task"
)

func allJobs(ctx context.Context, l jobStore) ([]state.Job, error) {
	var out []state.Job
	for after := ""; ; {
		page, next, err := l.Jobs(ctx, state.Filter{}, after, 500)
		if err != nil {
			return nil, err
		}
		out = append(out, page...)
		if next == "" {
			return out, nil
		}
		after = next
	}
}

func listJobs(ctx context.Context, t *terminal, l jobStore, output string) error {
	jobs, err := allJobs(ctx, l)
	if err != nil {
		return err
	}
	tables, err := l.CountTables(ctx)
	if err != nil {
		return err
	}
	if output == "json" {
		rows := make([]jobView, len(jobs))
		for i, j := range jobs {
			if rows[i], err = viewJob(ctx, l, j); err != nil {
				return err
			}
			rows[i].countTables(tables[j.ID])
		}
		return printJSON(t, rows)
	}
	w := tabwriter.NewWriter(t.out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "JOB ID\tNAME\tSTATUS\tSUBMITTED\tTOOK\tREAD\tWRITTEN")
	for _, j := range jobs {
		m, err := l.Counters(ctx, j)
		if err != nil {
			return err
		}
		status, err := shownStatus(ctx, l, j)
		if err != nil {
			return err
		}
		read := fmt.Sprint(task.Sum(m, "SourceReceivedCount"))
		written := fmt.Sprint(task.Sum(m, "SinkWriteCount"))
		if m == nil {
			read, written = "-", "-"
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\t%s\n", j.ID, j.Name, status, j.Submitted.Local().Format(boxTime), took(j), read, written)
	}
	if err := w.Flush(); err != nil {
		return err
	}
	for _, j := range jobs {
		if unsynced := unsyncedTables(tables[j.ID][state.TableOutOfSync], tables[j.ID][state.TableFailed]); unsynced != "" {
			fmt.Fprintf(t.err, "warning: job %s (%s): %s; see %s\n", j.ID, j.Name, unsynced, commandOn(t, l, "show", j.ID))
		}
	}
	warnOfDisk(ctx, t, l)
	return nil
}

// warnOfDisk says where too little disk space stops new jobs or checkpoints.
func warnOfDisk(ctx context.Context, t *terminal, l jobStore) {
	c, ok := l.(clusterJobs)
	var all []string
	if !ok || api.MethodWarnings.Call(ctx, c, api.Empty{}, &all) != nil { // nodes of older versions do not say it
		return
	}
	for _, w := range all {
		fmt.Fprintln(t.err, "warning:", w)
	}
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
