package cli

import (
	"fmt"

	"github.com/spf13/cobra"
)

func restoreCommand(t *terminal, p *clusterTarget, output *string) *cobra.Command {
	var r clusterRun
	var wait bool
	c := &cobra.Command{Use: "restore ID [FILE]", Short: "Resume a job that ended from its newest checkpoint or savepoint, unchanged or with a changed file",
		Long: "Restore resumes a job under the same id. If FILE differs from the submitted one, restore prints the difference and refuses\n" +
			"a file that is incompatible with the saved state.\n\n" +
			"--from resumes from an older checkpoint, numbered as in job show and checkpoint list: rows since then are written a\n" +
			"second time, and newer checkpoints and savepoints of the job are deleted.\n\n" +
			"Before it starts, restore says which rows are written a second time, and to which tables. With --no-repeat it refuses.",
		Example: "  seikan job restore 871234567890123456\n" +
			"  seikan job restore 871234567890123456 changed.conf --from 12",
		Args: cobra.RangeArgs(1, 2),
		RunE: func(c *cobra.Command, args []string) error {
			if err := jobID(args[0]); err != nil {
				return err
			}
			if err := checkFrom(c, r.from); err != nil {
				return err
			}
			r.restore, r.place = args[0], *p
			if len(args) == 2 {
				r.file = args[1]
			}
			return send(c.Context(), t, r, wait, *output)
		}}
	c.Flags().StringArrayVarP(&r.variables, "variable", "i", nil, "set `key=value` for ${key} in the file (repeatable)")
	restoreFlags(c, &r.runRequest)
	c.Flags().BoolVarP(&wait, "wait", "w", false, "wait for the job to end; Ctrl-C cancels the job")
	return c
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
