package jobscmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/runcmd"
	"seikan/appliance/cli/terminal"
)

func restoreCommand(t *terminal.Terminal, s *connect.Scope, output *string) *cobra.Command {
	var r runcmd.ClusterRun
	var wait bool
	c := &cobra.Command{Use: "restore JOB [FILE]", Short: "Continue a stopped or failed job from its newest checkpoint or savepoint",
		Long: "Restore resumes a job under the same id. If FILE differs from the submitted one, restore prints the difference and refuses\n" +
			"a file that is incompatible with the saved state. On this machine, which stores no passwords, FILE is required, and the\n" +
			"command is the same as seikan run FILE --restore JOB.\n\n" + cmdline.JobArgumentHelp + "\n\n" +
			"--from resumes from an older checkpoint, numbered as in jobs show and checkpoint list: rows since then are written a\n" +
			"second time, and newer checkpoints and savepoints of the job are deleted.\n\n" +
			"Before it starts, restore says which rows are written a second time, and to which tables. With --no-repeat it refuses.",
		Example: "  seikan jobs restore orders orders.conf\n" +
			"  seikan jobs restore orders -m cluster\n" +
			"  seikan jobs restore 871234567890123456 changed.conf --from 12 -m cluster",
		Args: cobra.RangeArgs(1, 2),
		RunE: func(c *cobra.Command, args []string) error {
			if err := runcmd.CheckFrom(c, r.From); err != nil {
				return err
			}
			if err := r.ChooseRestored(c.Context(), t, s, args[0]); err != nil {
				return err
			}
			r.Place = *s.Target
			if len(args) == 2 {
				r.File = args[1]
			}
			if !s.Cluster() {
				return restoreHere(c.Context(), t, r.Request, *output)
			}
			return send(c.Context(), t, r, wait, *output)
		}}
	c.Flags().StringArrayVarP(&r.Variables, "variable", "i", nil, "set `key=value` for ${key} in the file (repeatable)")
	runcmd.RestoreFlags(c, &r.Request)
	c.Flags().BoolVarP(&wait, "wait", "w", false, "wait for the job to end; Ctrl-C cancels the job")
	return c
}

// restoreHere restores a job of this machine. It does not look for the job file, whose relative paths depend on the working directory.
func restoreHere(ctx context.Context, t *terminal.Terminal, r runcmd.Request, output string) error {
	err := connect.WithLocal(ctx, t, func(l connect.JobStore) error {
		j, err := connect.FindJob(ctx, l, r.Restore)
		r.Name = j.Name // it may have come from -n
		if err != nil || r.File != "" {
			return err
		}
		return exit.Error{Code: exit.Usage, Err: fmt.Errorf("a job of this machine is restored with its file: seikan jobs restore %s FILE; "+
			"to continue a copy, repeat its command", r.Restore)}
	})
	if err != nil {
		return err
	}
	r.SetOutput(output)
	return exit.With(runcmd.Run(ctx, t, r, &runcmd.FileRun{}))
}
