package jobscmd

import (
	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/terminal"
)

func showJobCommand(t *terminal.Terminal, output *string, with connect.JobOpener) *cobra.Command {
	c := &cobra.Command{Use: "show JOB", Short: "Show a job with its pipelines, tables, checkpoints, runs and events",
		Long: cmdline.JobArgumentHelp, Args: cmdline.ExactlyOne("the ID or name of a job")}
	c.RunE = func(c *cobra.Command, args []string) error {
		return with(c.Context(), func(l connect.JobStore) error {
			id, err := connect.ResolveID(c.Context(), l, args[0], connect.CurrentRun)
			if err != nil {
				return err
			}
			return jobview.Show(c.Context(), t, l, id, *output)
		})
	}
	return c
}
