package jobscmd

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
)

// forgetCommand makes the next run of a job read everything again. with opens the jobs.
func forgetCommand(t *terminal.Terminal, with connect.JobOpener) *cobra.Command {
	return &cobra.Command{Use: "forget NAME", Short: "Forget what a job has delivered, so that its next run reads everything again",
		Long: "Forget is for jobs that read only what is new (copy --incremental, incremental_column, discovery_mode = new).\n" +
			"NAME is the job.name or, for a job without one, the path of its file.\n" +
			"The rows stay where they were written: empty the target first, or they will be duplicated.",
		Args: cmdline.ExactlyOne("the name of a job"),
		RunE: func(c *cobra.Command, args []string) error {
			name, file := args[0], ""
			return with(c.Context(), func(l connect.JobStore) error {
				found, err := l.Forget(c.Context(), name, "")
				if _, missing := os.Stat(name); err == nil && !found && missing == nil {
					if file, err = filepath.Abs(name); err == nil {
						found, err = l.Forget(c.Context(), "", file)
					}
				}
				if err != nil {
					return err
				}
				if !found {
					const unknown = "no delivery history for %s: no job of this name has a cursor or a list of delivered files"
					if _, onCluster := l.(connect.ClusterJobs); onCluster {
						return exit.Error{Code: exit.NotFound, Err: fmt.Errorf(unknown, name)}
					}
					return exit.Error{Code: exit.NotFound, Err: fmt.Errorf(unknown+connect.OrOnCluster, name)}
				}
				fmt.Fprintf(t.Out, "%s: forgotten; the next run reads everything\n", name)
				return nil
			})
		}}
}
