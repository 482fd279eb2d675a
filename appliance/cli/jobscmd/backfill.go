package jobscmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/schedule"
)

// obstacleTexts say why a period is not caught up, and what to do.
var obstacleTexts = map[schedule.Obstacle]string{
	schedule.Appended: "its run has appended rows and cannot continue exactly; delete them, then give these values to seikan jobs run",
	schedule.Newer:    "it may overwrite the rows of a later period; backfill the dates from it up to today",
	schedule.Unknown:  "it may have run after the restored backup; delete any rows of it, then give these values to seikan jobs run",
	schedule.Limit:    "it is too old to be caught up; backfill its dates",
}

// backfillCommand is seikan jobs backfill.
func backfillCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	var r savedjob.BackfillRequest
	var variables []string
	var resume, cancel bool
	c := cmdline.NamedCommand("backfill", "Run a saved job for each of its starts in a range of dates", func(ctx context.Context, name string) error {
		begins := r.From+r.To != "" || r.DryRun || len(variables) > 0
		lacksRange := r.From == "" || r.To == ""
		conflicts := resume && cancel
		cannotBegin := resume || cancel || lacksRange
		if conflicts || (begins && cannotBegin) {
			return exit.Error{Code: exit.Usage, Err: errors.New("backfill expects --from and --to, or --resume, or --cancel")}
		}
		if begins {
			r.Name = name
			return beginBackfill(ctx, t, *p, r, variables, *output)
		}
		var j savedjob.Job
		var err error
		switch {
		case resume:
			err = connect.Ask(ctx, t, *p, api.MethodSavedAct, savedjob.Action{Name: name, Action: savedjob.ResumeBackfill}, &j)
		case cancel:
			err = connect.Ask(ctx, t, *p, api.MethodSavedAct, savedjob.Action{Name: name, Action: savedjob.CancelBackfill}, &j)
		default:
			var details savedjob.Details
			err = connect.Ask(ctx, t, *p, api.MethodSavedShow, savedjob.Ref{Name: name}, &details)
			j = details.Job
			for _, missed := range details.MissedPeriods {
				terminal.PrintNotes(t, fmt.Sprintf("%s period: -i 'run_period_start=%s' -i 'run_period_end=%s'", missed.Status, missed.Start, missed.End))
				if missed.Waits != "" {
					terminal.PrintNotes(t, "  it waits for you: "+obstacleTexts[schedule.Obstacle(missed.Waits)])
				}
			}
			if err == nil && j.Backfill == nil {
				return printNoBackfill(t, details, *output)
			}
		}
		if err != nil {
			return err
		}
		return printBackfill(t, j, *output)
	})
	c.Long = fmt.Sprintf("Backfill starts one run for each scheduled start from --from to --to, or for each day if the job has no schedule.\n"+
		"The runs, at most %d, take place one at a time, and a failed one stops the backfill. Without flags, it shows the progress\n"+
		"and the periods that were skipped or have failed.",
		schedule.MaxBackfill)
	c.Example = "  seikan jobs backfill sales --from 2026-01-01 --to 2026-01-31 --dry-run -m cluster\n  seikan jobs backfill sales -m cluster"
	f := c.Flags()
	f.StringVar(&r.From, "from", "", "the first `DATE`, such as 2026-01-31")
	f.StringVar(&r.To, "to", "", "the last `DATE`")
	f.StringArrayVarP(&variables, "variable", "i", nil, parameterUsage)
	f.BoolVar(&r.DryRun, "dry-run", false, "only check the backfill and list its runs")
	f.BoolVar(&resume, "resume", false, "continue a backfill that has stopped, with the run that did not finish")
	f.BoolVar(&cancel, "cancel", false, "start no more runs; the current one continues")
	return c
}

func beginBackfill(
	ctx context.Context, t *terminal.Terminal, p connect.Target, r savedjob.BackfillRequest, variables []string, output string,
) (err error) {
	if r.Parameters, err = parseParameters(variables); err != nil {
		return err
	}
	var result savedjob.BackfillResult
	if err := connect.Ask(ctx, t, p, api.MethodSavedBackfill, r, &result); err != nil {
		return err
	}
	if !r.DryRun {
		return printBackfill(t, result.Job, output)
	}
	terminal.PrintNotes(t, fmt.Sprintf("this is a dry run; the backfill would have %s", terminal.Counted(len(result.Runs), "run")))
	return terminal.PrintTable(t, output, result.Runs, "RUN DATE\tRUN TIME", func(run savedjob.BackfillRun) []any {
		return []any{run.RunDate, run.RunTime}
	})
}

// printNoBackfill ends the output for a job that has had no backfill.
func printNoBackfill(t *terminal.Terminal, details savedjob.Details, output string) error {
	if output == "json" {
		return terminal.PrintJSON(t, nil)
	}
	if len(details.MissedPeriods) == 0 {
		fmt.Fprintf(t.Out, "Job %s has no backfill, and has missed no period.\n", details.Job.Name)
	}
	return nil
}

func printBackfill(t *terminal.Terminal, j savedjob.Job, output string) error {
	b := j.Backfill
	if b == nil {
		return fmt.Errorf("backfill of job %s: %w", j.Name, state.ErrNotFound)
	}
	if output == "json" {
		return terminal.PrintJSON(t, b)
	}
	return terminal.PrintTable(t, output, []savedjob.Job{j}, "JOB\tFROM\tTO\tSTATUS\tFINISHED RUNS\tPROBLEM", func(savedjob.Job) []any {
		return []any{j.Name, b.From, b.To, b.Status, fmt.Sprintf("%d of %d", b.Finished, b.Total), b.Problem}
	})
}
