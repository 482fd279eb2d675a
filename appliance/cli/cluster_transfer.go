package cli

import (
	"context"
	"fmt"

	"seikan/appliance/api"

	"github.com/spf13/cobra"
)

func clusterTransferCommand(t *terminal, p *clusterTarget, output *string) *cobra.Command {
	return &cobra.Command{Use: "transfer [NODE]", Short: "Transfer leadership to another node, or to the one named", Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error { return transfer(c.Context(), t, *p, args, *output) }}
}

func transfer(ctx context.Context, t *terminal, p clusterTarget, args []string, output string) error {
	var q api.NodeRequest
	done := "another node is master now"
	if len(args) > 0 {
		n, err := findNode(ctx, t, p, args[0])
		switch {
		case err != nil:
			return err
		case n.Master:
			return printResult(t, output, "node "+args[0]+" is already master")
		case !n.Voter:
			return fmt.Errorf("node %s cannot become master: it has no vote; seikan cluster status shows which nodes have one", args[0])
		}
		q.Node, done = n.ID, "node "+args[0]+" is master now"
	}
	if err := ask(ctx, t, p, api.MethodClusterTransfer, q, nil); err != nil {
		return err
	}
	return printResult(t, output, done)
}
