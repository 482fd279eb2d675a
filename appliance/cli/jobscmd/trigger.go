package jobscmd

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/schedulecmd"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/manage/savedjob"
)

// savedJobCommands act on saved jobs. Without a cluster, these are the jobs of seikan schedule. resume is the same as unpause.
type savedJobCommands struct{ run, pause, unpause, resume, remove *cobra.Command }

func triggerCommands(t *terminal.Terminal, s *connect.Scope, output *string) savedJobCommands {
	type action = func(ctx context.Context, name string) error
	one := func(use, short string, local, cluster action) *cobra.Command {
		return cmdline.NamedCommand(use, short, func(ctx context.Context, name string) error {
			if s.Cluster() {
				return cluster(ctx, name)
			}
			if err := schedulecmd.WithSchedules(ctx, t, func(jobs *state.Jobs) (err error) {
				name, err = schedulecmd.ScheduledAs(ctx, jobs, name)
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
			return jobview.ActOnSaved(ctx, t, *s.Target, savedjob.Action{Name: name, Action: what, Parameters: given}, *output)
		}
	}
	pause := func(on bool) action {
		return func(ctx context.Context, name string) error { return schedulecmd.Pause(ctx, t, name, on, *output) }
	}
	run := one("run", "Run a saved job now, or a job file on a cluster", func(ctx context.Context, name string) error {
		if startOver {
			return exit.Error{Code: exit.Usage, Err: errors.New("--start-over needs a cluster: add -m cluster; seikan run FILE starts a new run here")}
		}
		if len(variables) > 0 {
			return exit.Error{Code: exit.Usage, Err: errors.New("-i needs a cluster: add -m cluster; seikan run FILE -i … starts a run here")}
		}
		return schedulecmd.Start(ctx, t, name, false)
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
	run.Flags().BoolVar(&startOver, "start-over", false,
		"discard the position, but not the cursors, and read the source again; only a mirror removes the rows that the source has deleted meanwhile")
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
