package cli

import (
	"fmt"
	"runtime"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/terminal"
)

func versionCommand(t *terminal.Terminal) *cobra.Command {
	c := &cobra.Command{Use: "version", Short: "Print the version", Args: cobra.NoArgs}
	output := cmdline.OutputFlag(c)
	c.RunE = func(*cobra.Command, []string) error {
		if *output == "json" {
			return terminal.PrintJSON(t, map[string]string{"version": Version, "commit": Commit, "go": runtime.Version(),
				"platform": runtime.GOOS + "/" + runtime.GOARCH})
		}
		fmt.Fprintf(t.Out, "seikan %s (%s) %s %s/%s\n", Version, Commit, runtime.Version(), runtime.GOOS, runtime.GOARCH)
		return nil
	}
	return c
}
