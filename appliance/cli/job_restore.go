package cli

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"
)

func restoreCommand(t *terminal, s *scope, output *string) *cobra.Command {
	var r clusterRun
	var wait bool
	c := &cobra.Command{Use: "restore JOB [FILE]", Short: "Continue a stopped or failed job from its newest checkpoint or savepoint",
		Long: "Restore resumes a job under the same id. If FILE differs from the submitted one, restore prints the difference and refuses\n" +
			"a file that is incompatible with the saved state. On this machine, which stores no passwords, FILE is required, and the\n" +
			"command is the same as seikan run FILE --restore JOB.\n\n" + jobArgumentHelp + "\n\n" +
			"--from resumes from an older checkpoint, numbered as in jobs show and checkpoint list: rows since then are written a\n" +
			"second time, and newer checkpoints and savepoints of the job are deleted.\n\n" +
			"Before it starts, restore says which rows are written a second time, and to which tables. With --no-repeat it refuses.",
		Example: "  seikan jobs restore orders orders.conf\n" +
			"  seikan jobs restore orders -m cluster\n" +
			"  seikan jobs restore 871234567890123456 changed.conf --from 12 -m cluster",
		Args: cobra.RangeArgs(1, 2),
		RunE: func(c *cobra.Command, args []string) error {
			if err := checkFrom(c, r.from); err != nil {
				return err
			}
			if err := r.chooseRestored(c.Context(), t, s, args[0]); err != nil {
				return err
			}
			r.place = *s.clusterTarget
			if len(args) == 2 {
				r.file = args[1]
			}
			if !s.cluster() {
				return restoreHere(c.Context(), t, r.runRequest, *output)
			}
			return send(c.Context(), t, r, wait, *output)
		}}
	c.Flags().StringArrayVarP(&r.variables, "variable", "i", nil, "set `key=value` for ${key} in the file (repeatable)")
	restoreFlags(c, &r.runRequest)
	c.Flags().BoolVarP(&wait, "wait", "w", false, "wait for the job to end; Ctrl-C cancels the job")
	return c
}

// chooseRestored sets the run to restore. A job that is given by name keeps that name, even if its file has another one.
func (r *runRequest) chooseRestored(ctx context.Context, t *terminal, s *scope, job string) (err error) {
	if !isJobID(job) {
		r.name = cmp.Or(r.name, job)
	}
	r.restore, err = resolveToWrite(ctx, t, s, job)
	return err
}

// restoreHere restores a job of this machine. It does not look for the job file, whose relative paths depend on the working directory.
func restoreHere(ctx context.Context, t *terminal, r runRequest, output string) error {
	err := withLocal(ctx, t, func(l jobStore) error {
		j, err := findJob(ctx, l, r.restore)
		r.name = j.Name // it may have come from -n
		if err != nil || r.file != "" {
			return err
		}
		return coded{exitUsage, fmt.Errorf("a job of this machine is restored with its file: seikan jobs restore %s FILE; "+
			"to continue a copy, repeat its command", r.restore)}
	})
	if err != nil {
		return err
	}
	r.setOutput(output)
	return exitWith(runJob(ctx, t, r, &fileRun{}))
}

// restoreFlags adds the flags for how to restore a job.
func restoreFlags(c *cobra.Command, r *runRequest) {
	c.Flags().Int64Var(&r.from, "from", 0, "restore from checkpoint `N` instead of the newest; rows since then are written a second time")
	c.Flags().BoolVar(&r.noRepeat, "no-repeat", false, "do not restore if rows would be written a second time")
}

func checkFrom(c *cobra.Command, from int64) error {
	if c.Flags().Changed("from") && from < 1 {
		return coded{exitUsage, fmt.Errorf("--from %d: expected the number of a checkpoint, 1 or higher", from)}
	}
	return nil
}
