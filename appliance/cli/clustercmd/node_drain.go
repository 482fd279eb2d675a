package clustercmd

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
)

func nodeDrainCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	var off bool
	c := &cobra.Command{Use: "drain NODE", Short: "Move the tasks of a node to other nodes and give it no new ones",
		Args: cmdline.ExactlyOne("a node's id or address"),
		Long: "Drain moves the tasks of a node to other nodes. The node accepts no new ones, even after a restart, until --off.",
		RunE: func(c *cobra.Command, args []string) error {
			var drained api.Drained
			if err := changeNode(c.Context(), t, *p, api.MethodNodeDrain, api.NodeRequest{Node: args[0], On: !off}, &drained); err != nil {
				return err
			}
			if off {
				return terminal.PrintResult(t, *output, fmt.Sprintf("node %s accepts tasks again", args[0]))
			}
			result := fmt.Sprintf("node %s is draining: its tasks move to other nodes, and it accepts no new ones", args[0])
			for _, job := range drained.Awaited {
				result += fmt.Sprintf("\nthe drain waits for job %s to complete its current splits, because a move would repeat their rows", job)
			}
			for _, job := range slices.Sorted(maps.Keys(drained.Waiting)) {
				result += fmt.Sprintf("\nno other node can take job %s, so it will wait: %s", job, drained.Waiting[job])
			}
			if len(drained.Waiting) > 0 {
				result += fmt.Sprintf("\nto end the drain, run: seikan node drain %s --off", args[0])
			}
			return terminal.PrintResult(t, *output, result)
		}}
	c.Flags().BoolVar(&off, "off", false, "let the node accept tasks again")
	return c
}

// changeNode sends a request about one node, which the user may call by a name that the cluster does not know.
func changeNode[A any](ctx context.Context, t *terminal.Terminal, p connect.Target, method api.Method[api.NodeRequest, A], q api.NodeRequest, answer *A) error {
	n, err := connect.FindNode(ctx, t, p, q.Node)
	var c exit.Error
	if errors.As(err, &c) && c.Code == exit.NotFound {
		return c.Err // exits with 1, as it always has
	}
	if err != nil {
		return err
	}
	q.Node = n.ID
	return connect.Ask(ctx, t, p, method, q, answer)
}
