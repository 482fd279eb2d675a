package jobscmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/cli/verifycmd"
	"seikan/db/state"
	"seikan/engine/manage/jobs"
	"seikan/engine/manage/submit"
	"seikan/engine/runtime/rejected"
)

// rejectedCommand works with the kept rows of a job.
func rejectedCommand(t *terminal.Terminal, output *string, with connect.JobOpener) *cobra.Command {
	var r rejected.Request
	var retry, discard bool
	var file string
	var variables []string
	c := &cobra.Command{Use: "rejected JOB", Short: "List, retry or discard the rows that a job has rejected", Args: cmdline.ExactlyOne("a job"),
		Long: cmdline.JobArgumentHelp,
		Example: "  seikan jobs rejected orders\n  seikan jobs rejected orders -o json >rows.json\n" +
			"  seikan jobs rejected orders --search price --retry -m cluster"}
	f := c.Flags()
	f.BoolVar(&retry, "retry", false, "write the rows to their targets; exit code 1 if some remain")
	f.BoolVar(&discard, "discard", false, "delete the rows")
	f.BoolVar(&r.AllRuns, "all-runs", false, "also the rows that other runs of the job keep")
	f.StringVar(&r.Search, "search", "", "only rows with this `TEXT` in their table or reason")
	f.StringSliceVar(&r.IDs, "id", nil, "only these rows")
	f.StringVar(&file, "file", "", "job `FILE` for a retry without a cluster, which stores no passwords")
	f.StringArrayVarP(&variables, "variable", "i", nil, "set `key=value` for ${key} in that file (repeatable)")
	c.MarkFlagsMutuallyExclusive("retry", "discard")
	c.RunE = func(c *cobra.Command, args []string) error {
		r.Action = "list"
		if retry {
			r.Action = "retry"
		} else if discard {
			r.Action = "discard"
		}
		return with(c.Context(), func(l connect.JobStore) (err error) {
			if r.JobID, err = connect.ResolveID(c.Context(), l, args[0], connect.CurrentRun); err != nil { // the rows may outlive the job's record
				return err
			}
			var out rejected.Result
			if here, ok := l.(connect.LocalJobs); ok {
				release, failed := here.State.Exclusive(c.Context(), submit.Identity{Name: "rejected rows of " + r.JobID})
				if failed != nil {
					return failed
				}
				defer release()
				service := rejected.Service{Jobs: here.State.Jobs, Blobs: here.State.Master.Blobs, Unnamed: submit.Unnamed,
					Write: retryWith(t, here.State.Service(), file, variables)}
				out, err = service.DoHere(c.Context(), r)
			} else {
				err = api.MethodRejected.Call(c.Context(), l.(connect.ClusterJobs), r, &out)
			}
			if err != nil {
				return err
			}
			return printKeptRows(t, r.Action, out, *output)
		})
	}
	return c
}

// retryWith returns a rejected.Service.Write that uses the job file at path or, if path is empty, that of the run.
func retryWith(t *terminal.Terminal,
	service *jobs.Service, path string, variables []string,
) func(context.Context, string, []rejected.Row) (map[string]error, error) {
	return func(ctx context.Context, jobID string, rows []rejected.Row) (map[string]error, error) {
		subject, err := verifycmd.LoadJob(ctx, t, cmp.Or(path, jobID), variables)
		if err != nil {
			return nil, fmt.Errorf("%w (--file)", err)
		}
		if path != "" { // the user has chosen the version
			subject.Run = state.Job{}
		}
		return service.Retry(ctx, subject, jobID, rows)
	}
}

func printKeptRows(t *terminal.Terminal, action string, out rejected.Result, output string) (err error) {
	if output == "json" {
		err = terminal.PrintJSON(t, out)
	} else {
		for _, row := range out.Rows {
			fmt.Fprintf(t.Out, "%s  %s  %s\n  %s\n", row.ID, terminal.Printable(row.Table), terminal.WithoutControls(row.Reason), terminal.Printable(row.Text))
		}
		if action != "list" {
			fmt.Fprintf(t.Out, "%s %s, ", terminal.Counted(out.Removed, "row"), map[string]string{"retry": "retried", "discard": "discarded"}[action])
		}
		fmt.Fprintf(t.Out, "%s kept\n", terminal.Counted(out.Total, "row"))
		if out.InOtherRuns > 0 {
			fmt.Fprintf(t.Out, "other runs of the job keep %s; add --all-runs to include them\n", terminal.Counted(out.InOtherRuns, "row"))
		}
	}
	if action == "retry" && out.Total > 0 {
		return errors.New("not all rows could be written")
	}
	return err
}
