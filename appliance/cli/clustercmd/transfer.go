package clustercmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/terminal"
)

func clusterTransferCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	return &cobra.Command{Use: "transfer [NODE]", Short: "Transfer leadership to another node, or to the one named", Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error { return transfer(c.Context(), t, *p, args, *output) }}
}

func transfer(ctx context.Context, t *terminal.Terminal, p connect.Target, args []string, output string) error {
	var q api.NodeRequest
	done := "another node is master now"
	if len(args) > 0 {
		n, err := connect.FindNode(ctx, t, p, args[0])
		switch {
		case err != nil:
			return err
		case n.Master:
			return terminal.PrintResult(t, output, "node "+args[0]+" is already master")
		case !n.Voter:
			return fmt.Errorf("node %s cannot become master: it has no vote; seikan cluster status shows which nodes have one", args[0])
		}
		q.Node, done = n.ID, "node "+args[0]+" is master now"
	}
	if err := connect.Ask(ctx, t, p, api.MethodClusterTransfer, q, nil); err != nil {
		return err
	}
	return terminal.PrintResult(t, output, done)
}
