package cli

import (
	"github.com/spf13/cobra"

	"seikan/appliance/api"
)

func nodeListCommand(t *terminal, p *clusterTarget, output *string) *cobra.Command {
	return &cobra.Command{Use: "list", Short: "List the nodes", Args: cobra.NoArgs, RunE: func(c *cobra.Command, _ []string) error {
		var s api.ClusterStatus
		if err := ask(c.Context(), t, *p, "cluster.status", struct{}{}, &s); err != nil {
			return err
		}
		if *output == "json" {
			return printJSON(t, s.Nodes)
		}
		printNodes(t, s)
		return nil
	}}
}
