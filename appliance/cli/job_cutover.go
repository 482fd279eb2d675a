package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/db/state"
	"seikan/engine/foundation/clock"
	"seikan/engine/manage/jobs"
	"seikan/engine/runtime/cutover"
)

// cutoverRequest is what the user asks of job cutover.
type cutoverRequest struct {
	state.CutoverOptions
	yes, verbose bool
}

func cutoverCommand(t *terminal, place *clusterTarget, output *string) *cobra.Command {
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
		Args:    exactlyOne("a job"),
		RunE: func(c *cobra.Command, args []string) error {
			client, _, err := dial(c.Context(), t, *place, slog.New(newLogHandler(t, slog.LevelError)))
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

func (r cutoverRequest) run(ctx context.Context, t *terminal, client *api.Client, name, output string) error {
	jobs := clusterJobs{client}
	job, err := findByIDOrName(ctx, jobs, name)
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
		if err := printJSON(t, result); err != nil {
			return err
		}
	}
	t.job.Store(shownIn(jobs, job.ID, job.Name))
	summary := t.out.screen && !r.verbose
	if summary {
		result = withFewProblems(result)
	}
	if result.Status != state.CutoverDone {
		return fmt.Errorf("%w\n  job %s is %s", &cutover.Error{Cutover: result}, job.ID, job.Status)
	}
	if output != "json" {
		shown := runRequest{cluster: true}
		if summary {
			shown.digest = newDigest(t)
		}
		shown.printReport(ctx, t, jobs, job)
		printCutover(t.out, result)
	}
	return nil
}

func (r cutoverRequest) confirm(ctx context.Context, t *terminal, job state.Job) error {
	if r.yes {
		return nil
	}
	fmt.Fprintf(t.err, "The cutover ends job %s (%s): later writes to its source are not copied.\n", job.ID, printable(job.Name))
	switch asked := (&questioner{ctx: ctx, t: t}); {
	case !asked.possible():
		return errors.New("nothing was changed, because there is no terminal for confirmation: add --yes to cut over")
	case !asked.yes("Cut over now?"):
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
	ctx context.Context, t *terminal, client *api.Client, id string, number int64,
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
			fmt.Fprintln(t.err, cutoverSteps[shown]+"…")
		}
		if clock.Sleep(ctx, 200*time.Millisecond) != nil {
			return job, c, coded{exitCanceled, errors.New("the cutover continues; while it runs, the same command waits for it")}
		}
	}
}

// withFewProblems keeps the first problems of each kind, and counts the others.
func withFewProblems(c state.Cutover) state.Cutover {
	seen := map[state.CutoverObstacle]int{}
	all := c.Problems
	c.Problems = nil
	for _, p := range all {
		if seen[p.Code]++; seen[p.Code] <= shownExamples {
			c.Problems = append(c.Problems, p)
		}
	}
	c.MoreProblems += len(all) - len(c.Problems)
	return c
}

// printCutover prints the result of a cutover that is done.
func printCutover(w io.Writer, c state.Cutover) {
	if c.Tables > 0 {
		how := "Counted"
		if c.Verify {
			how = "Compared by key and value"
		}
		fmt.Fprintf(w, "%s: %s in %s.\n", how, counted(int(c.Rows), "row"), counted(c.Tables, "table"))
	}
	if c.NotCompared > 0 {
		fmt.Fprintf(w, "warning: the rows of %s could not be counted; the report says why\n", counted(c.NotCompared, "table"))
	}
	if c.Note != "" {
		fmt.Fprintln(w, "warning:", withoutControls(c.Note))
	}
	fmt.Fprintln(w, "The cutover is complete: later changes to the source are not copied.")
}

// warnIfCutOver says that a repair undoes what the application has written since a cutover.
func warnIfCutOver(ctx context.Context, t *terminal, inspection *jobs.Inspection) {
	at, _ := inspection.CutOverAt(ctx) // the comparison reports a target that does not answer
	if !at.IsZero() {
		fmt.Fprintf(t.err, "warning: this copy was cut over at %s, so an application may be using its target;\n"+
			"  a repair overwrites the target with the old source\n", at.Local().Format(boxTime))
	}
}
