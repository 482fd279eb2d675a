package cli

import (
	"github.com/spf13/cobra"

	"seikan/appliance/api"
)

func clusterBootstrapCommand(t *terminal, p *clusterTarget, output *string) *cobra.Command {
	return &cobra.Command{Use: "bootstrap", Short: "Form a new cluster at the node --at, without waiting for nodes that are offline", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := ask(c.Context(), t, *p, api.MethodClusterBootstrap, api.Empty{}, nil); err != nil {
				return err
			}
			return printResult(t, *output, "the node is forming the cluster; seikan cluster status shows when it is ready")
		}}
}
