package clustercmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/terminal"
)

func clusterJoinCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	return &cobra.Command{Use: "join HOST:PORT", Short: "Add the node --at to the cluster of the node at HOST:PORT", Args: cmdline.ExactlyOne("an address"),
		RunE: func(c *cobra.Command, args []string) error {
			if err := connect.Ask(c.Context(), t, *p, api.MethodClusterJoin, api.NodeRequest{Node: args[0]}, nil); err != nil {
				return err
			}
			return terminal.PrintResult(t, *output, fmt.Sprintf("joined the cluster of %s", args[0]))
		}}
}
