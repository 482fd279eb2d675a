package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/db/state"
	"seikan/engine/manage/savedjob"
)

// savedJobCommands act on saved jobs. Without a cluster, these are the jobs of seikan schedule. resume is the same as unpause.
type savedJobCommands struct{ run, pause, unpause, resume, remove *cobra.Command }

func triggerCommands(t *terminal, s *scope, output *string) savedJobCommands {
	type action = func(ctx context.Context, name string) error
	one := func(use, short string, local, cluster action) *cobra.Command {
		return namedCommand(use, short, func(ctx context.Context, name string) error {
			if s.cluster() {
				return cluster(ctx, name)
			}
			if err := withSchedules(ctx, t, func(jobs *state.Jobs) (err error) {
				name, err = scheduledAs(ctx, jobs, name)
				return err
			}); err != nil {
				return err
			}
			return local(ctx, name)
		})
	}
	startOver := false
	var variables []string
	act := func(what string) action {
		return func(ctx context.Context, name string) error {
			if startOver {
				what = savedjob.StartOver
			}
			given, err := parseParameters(variables)
			if err != nil {
				return err
			}
			return actOnSaved(ctx, t, *s.clusterTarget, savedjob.Action{Name: name, Action: what, Parameters: given}, *output)
		}
	}
	pause := func(on bool) action {
		return func(ctx context.Context, name string) error { return pauseSchedule(ctx, t, name, on, *output) }
	}
	run := one("run", "Run a saved job now, or a job file on a cluster", func(ctx context.Context, name string) error {
		if startOver {
			return coded{exitUsage, errors.New("--start-over needs a cluster: add -m cluster; seikan run FILE starts a new run here")}
		}
		if len(variables) > 0 {
			return coded{exitUsage, errors.New("-i needs a cluster: add -m cluster; seikan run FILE -i … starts a run here")}
		}
		return startScheduled(ctx, t, name, false)
	}, act(savedjob.Run))
	run.Use = "run {NAME | FILE}"
	run.Long = "With the NAME of a saved job, run starts the job now; a streaming job continues from its position.\n" +
		"With a FILE that is not the name of a saved job, the cluster runs the file once, with the variables, includes and\n" +
		"environment of this machine.\n\n" +
		"With --key, the command can be repeated for seven days: it attaches to the run of that key, or continues it after a failure.\n" +
		"Exit codes with --key, or with NAME and --wait:\n" + scriptExitCodes + "\n\n" +
		"Without a cluster, run starts a job of seikan schedule, as its timer does; seikan run runs any other job file."
	run.Example = "  seikan jobs run orders.conf --wait -m cluster\n" +
		"  seikan jobs run sales -i run_date=2026-01-09 --key 2026-01-09 --wait -m cluster\n" +
		"  seikan jobs run sales"
	run.Flags().BoolVar(&startOver, "start-over", false, "discard the position and read everything again; rows deleted in the source meanwhile stay in the target")
	run.Flags().StringArrayVarP(&variables, "variable", "i", nil,
		"set `key=value` for a parameter of a saved job, or for ${key} in a file (repeatable)")
	orFilters := func(what string, c *cobra.Command) *cobra.Command { return acceptFilters(c, t, s, what, nil, output) }
	unpause := func() *cobra.Command {
		return orFilters(savedjob.Resume, one("unpause", "Let a paused job start runs again", pause(false), act(savedjob.Resume)))
	}
	return savedJobCommands{
		run: acceptFile(orFilters(savedjob.Run, run), t, s, &variables, output),
		pause: orFilters(savedjob.Pause, one("pause", "Pause a saved job: a schedule starts nothing, a continuous job stops with a savepoint",
			pause(true), act(savedjob.Pause))),
		unpause: unpause(),
		resume:  unpause(),
		remove:  removeCommand(t, s, output),
	}
}

// tell returns a function that calls a method of the cluster with a name, and prints result with that name.
func tell(
	t *terminal, p *clusterTarget, output *string, method api.Method[string, api.Empty], result string,
) func(context.Context, string) error {
	return func(ctx context.Context, name string) error {
		if err := ask(ctx, t, *p, method, name, nil); err != nil {
			return err
		}
		return printResult(t, *output, fmt.Sprintf(result, name))
	}
}

func actOnSaved(ctx context.Context, t *terminal, p clusterTarget, a savedjob.Action, output string) error {
	if len(a.Parameters) > 0 {
		if err := newerNode(ask(ctx, t, p, api.MethodSavedTriggers, api.Empty{}, nil)); err != nil {
			return err
		}
	}
	var j savedjob.Job
	if err := ask(ctx, t, p, api.MethodSavedAct, a, &j); err != nil {
		return err
	}
	if output == "json" {
		return printJSON(t, j)
	}
	return printSaved(t, []savedjob.Job{j}, output)
}

func printSaved(t *terminal, all []savedjob.Job, output string) error {
	row := func(j savedjob.Job) []any {
		return []any{j.Name, j.Version, triggerText(j), timeText(j.NextMS), j.JobID, cmp.Or(j.Problem, j.Status), healthText(j.Health)}
	}
	return printWithGroups(t, output, all, "JOB\tVERSION\tTRIGGER\tNEXT START\tLAST JOB ID\tSTATUS\tHEALTH", row, savedjob.Job.GroupName)
}
