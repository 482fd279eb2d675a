package clustercmd

import (
	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/terminal"
)

// NodeCommand returns seikan node.
func NodeCommand(t *terminal.Terminal) *cobra.Command {
	c := &cobra.Command{Use: "node", Short: "List the nodes of a cluster, drain or tag one", Args: cmdline.KnownCommand,
		Example: "  seikan node list\n  seikan node drain 10.0.0.3:5801\n  seikan node tags 10.0.0.3:5801 team=red zone=a",
		RunE:    func(c *cobra.Command, _ []string) error { return c.Help() }}
	p, output := connect.TargetFlags(c), cmdline.OutputFlag(c)
	c.AddCommand(nodeListCommand(t, p, output), nodeDrainCommand(t, p, output), nodeTagsCommand(t, p, output))
	return c
}
