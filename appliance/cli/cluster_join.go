package cli

import (
	"fmt"

	"seikan/appliance/api"

	"github.com/spf13/cobra"
)

func clusterJoinCommand(t *terminal, p *clusterTarget, output *string) *cobra.Command {
	return &cobra.Command{Use: "join HOST:PORT", Short: "Add the node --at to the cluster of the node at HOST:PORT", Args: exactlyOne("an address"),
		RunE: func(c *cobra.Command, args []string) error {
			if err := ask(c.Context(), t, *p, api.MethodClusterJoin, api.NodeRequest{Node: args[0]}, nil); err != nil {
				return err
			}
			return printResult(t, *output, fmt.Sprintf("joined the cluster of %s", args[0]))
		}}
}
