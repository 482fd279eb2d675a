package jobscmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/runcmd"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/foundation/clock"
	"seikan/engine/runtime/cutover"
)

// cutoverRequest is what the user asks of job cutover.
type cutoverRequest struct {
	state.CutoverOptions
	yes, verbose bool
}

func cutoverCommand(t *terminal.Terminal, place *connect.Target, output *string) *cobra.Command {
	var r cutoverRequest
	c := &cobra.Command{
		Use:   "cutover JOB",
		Short: "End a migration once the targets equal the source",
		Long: "JOB is the name or the ID of a running job that follows the changes of a database. If several such runs have the name,\n" +
			"the command lists them and changes nothing. Stop everything that writes to the source first.\n\n" +
			"The job catches up, compares all rows, adds definitions, advances sequences, drops its replication\n" +
			"slot and finishes. If rows differ, a table is out of sync, rows are rejected or the source is written to, the job\n" +
			"keeps following changes, and the command says what to do and exits with 1. Ctrl-C ends only the command.",
		Example: cutoverExamples,
		Args:    cmdline.ExactlyOne("a job"),
		RunE: func(c *cobra.Command, args []string) error {
			client, _, err := connect.Dial(c.Context(), t, *place, slog.New(terminal.NewLogHandler(t, slog.LevelError)))
			if err != nil {
				return err
			}
			r.ByDefault = !c.Flags().Changed("verify")
			r.Verify = r.Verify && !r.ByDefault // the master decides
			return r.run(c.Context(), t, client, args[0], *output)
		},
	}
	c.Flags().BoolVar(&r.Verify, "verify", true, "compare all rows by key and value; --verify=false only counts them")
	c.Flags().BoolVar(&r.Strict, "strict", false, "stop the cutover if the report has a difference, such as a missing index")
	c.Flags().BoolVarP(&r.yes, "yes", "y", false, "do not ask for confirmation")
	c.Flags().BoolVarP(&r.verbose, "verbose", "v", false, "on a terminal, print the full report instead of the summary")
	return c
}

func (r cutoverRequest) run(ctx context.Context, t *terminal.Terminal, client *api.Client, name, output string) error {
	jobs := connect.ClusterJobs{Client: client}
	job, err := connect.FindByIDOrName(ctx, jobs, name)
	if err != nil {
		return err
	}
	if err := r.confirm(ctx, t, job); err != nil {
		return err
	}
	begun, err := client.RequestCutover(ctx, job.ID, r.CutoverOptions)
	if err != nil {
		return err
	}
	job, result, err := awaitCutover(ctx, t, client, job.ID, begun.Number)
	if err != nil {
		return err
	}
	if output == "json" {
		if err := terminal.PrintJSON(t, result); err != nil {
			return err
		}
	}
	t.Job.Store(connect.ShownIn(jobs, job.ID, job.Name))
	summary := t.Out.Screen && !r.verbose
	if summary {
		result = jobview.WithFewProblems(result)
	}
	if result.Status != state.CutoverDone {
		return fmt.Errorf("%w\n  job %s is %s", &cutover.Error{Cutover: result}, job.ID, job.Status)
	}
	if output != "json" {
		shown := runcmd.Request{Cluster: true}
		if summary {
			shown.Digest = terminal.NewDigest(t)
		}
		shown.PrintReport(ctx, t, jobs, job)
		jobview.PrintCutover(t.Out, result)
	}
	return nil
}

func (r cutoverRequest) confirm(ctx context.Context, t *terminal.Terminal, job state.Job) error {
	if r.yes {
		return nil
	}
	fmt.Fprintf(t.Err, "The cutover ends job %s (%s): later writes to its source are not copied.\n", job.ID, terminal.Printable(job.Name))
	switch asked := (&terminal.Questioner{Context: ctx, Terminal: t}); {
	case !asked.Possible():
		return errors.New("nothing was changed, because there is no terminal for confirmation: add --yes to cut over")
	case !asked.Yes("Cut over now?"):
		return errors.New("nothing was changed")
	}
	return nil
}

// cutoverSteps describes the steps for the user.
var cutoverSteps = map[state.CutoverStep]string{
	state.CutoverCatchUp:     "writing the remaining changes",
	state.CutoverRows:        "comparing the rows",
	state.CutoverDefinitions: "adding definitions and advancing sequences",
	state.CutoverRelease:     "releasing the source",
}

// awaitCutover shows the steps of a cutover until it has failed or its job has ended. It outlasts a change of master.
func awaitCutover(
	ctx context.Context, t *terminal.Terminal, client *api.Client, id string, number int64,
) (state.Job, state.Cutover, error) {
	var shown state.CutoverStep
	for {
		job, err := client.Job(ctx, id) // first, so that the cutover is not older than the end of the job
		var c state.Cutover
		if err == nil {
			c, err = client.Cutover(ctx, id)
		}
		switch {
		case errors.Is(err, api.ErrUnreachable), err == nil && c.Number < number:
		case err != nil:
			return job, c, fmt.Errorf("wait for the cutover, which continues: %w", err)
		case c.Status == state.CutoverFailed, job.Status.Ended():
			return job, c, nil
		case c.Step != shown:
			shown = c.Step
			fmt.Fprintln(t.Err, cutoverSteps[shown]+"…")
		}
		if clock.Sleep(ctx, 200*time.Millisecond) != nil {
			return job, c, exit.Error{Code: exit.Canceled, Err: errors.New("the cutover continues; while it runs, the same command waits for it")}
		}
	}
}
