package clustercmd

import (
	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/terminal"
)

func clusterBootstrapCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	return &cobra.Command{Use: "bootstrap", Short: "Form a new cluster at the node --at, without waiting for nodes that are offline", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := connect.Ask(c.Context(), t, *p, api.MethodClusterBootstrap, api.Empty{}, nil); err != nil {
				return err
			}
			return terminal.PrintResult(t, *output, "the node is forming the cluster; seikan cluster status shows when it is ready")
		}}
}
