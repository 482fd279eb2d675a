package jobscmd

import (
	"context"
	"fmt"
	"math"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/runtime/cutover"
)

// reportCommand prints the report of a run.
func reportCommand(t *terminal.Terminal, output *string, with connect.JobOpener) *cobra.Command {
	var runNo int64
	c := &cobra.Command{
		Use:   "report JOB",
		Short: "Show the row counts of a run, and where its targets differ from its sources",
		Long:  "The report of a running job is its current state.\n\n" + cmdline.JobArgumentHelp,
		Example: "  seikan jobs report orders\n" +
			"  seikan jobs report orders -o json | jq -r '.report.differences[].code'",
		Args: cmdline.ExactlyOne("a job"),
		RunE: func(c *cobra.Command, args []string) error {
			return with(c.Context(), func(l connect.JobStore) error { return showReport(c.Context(), t, l, args[0], runNo, *output) })
		},
	}
	c.Flags().Int64Var(&runNo, "run", 0, "`NUMBER` of an earlier run of a job that was restored, as seikan jobs show lists them")
	return c
}

// showReport prints the whole report of a run. runNo 0 is the job's current or last run.
func showReport(ctx context.Context, t *terminal.Terminal, l connect.JobStore, job string, runNo int64, output string) error {
	j, err := connect.FindByIDOrName(ctx, l, job)
	if err != nil {
		return err
	}
	if runNo == 0 {
		runNo = j.RunNo
		if _, isLocal := l.(connect.LocalJobs); isLocal && jobview.IsRemoved(j) {
			runNo--
		}
	}
	if runNo < 0 || runNo > j.RunNo {
		return exit.Error{Code: exit.Usage, Err: fmt.Errorf("--run %d: job %s has %s", runNo, j.ID, terminal.Counted(j.RunNo, "run"))}
	}
	r, err := jobview.StoredReport(ctx, l, j.ID, runNo)
	switch {
	case err != nil:
		return err
	case r == nil:
		return exit.Error{Code: exit.NotFound, Err: fmt.Errorf(
			"run %d of job %s has no report: it has not begun to read, its report has expired, or a release before 0.3.0 ran it",
			runNo, j.ID)}
	}
	switched, err := l.Cutover(ctx, j.ID)
	if err != nil {
		return err
	}
	if output == "json" {
		out := map[string]any{"id": j.ID, "name": j.Name, "status": j.Status, "run": runNo, "report": r}
		if switched.RunNo == runNo {
			out["cutover"] = switched
		}
		return terminal.PrintJSON(t, out)
	}
	status, err := jobview.ShownStatus(ctx, l, j)
	if err != nil {
		return err
	}
	fmt.Fprintf(t.Out, "job %s (%s): %s\n", j.ID, terminal.Printable(j.Name), status)
	text := terminal.ReportText{Title: fmt.Sprintf("Report of run %d", runNo), Limit: math.MaxInt, AllTables: true}
	text.Reader = t.ReaderOf(connect.ShownIn(l, j.ID, j.Name))
	fmt.Fprint(t.Out, text.Of(*r), text.Notes(*r))
	switch {
	case switched.RunNo != runNo:
	case switched.Status == state.CutoverDone:
		jobview.PrintCutover(t.Out, switched)
	case switched.Status == state.CutoverFailed:
		for line := range strings.SplitSeq(text.Reader.Render(&cutover.Error{Cutover: switched}), "\n") {
			fmt.Fprintln(t.Out, terminal.WithoutControls(line))
		}
	}
	return nil
}
