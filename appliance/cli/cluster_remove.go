package cli

import (
	"context"
	"errors"
	"fmt"

	"seikan/appliance/api"

	"github.com/spf13/cobra"
)

func clusterRemoveCommand(t *terminal, p *clusterTarget, output *string) *cobra.Command {
	var force bool
	c := &cobra.Command{Use: "remove NODE", Short: "Remove a node that will not return", Args: exactlyOne("a node's id or address"),
		RunE: func(c *cobra.Command, args []string) error {
			return remove(c.Context(), t, *p, args[0], force, *output)
		}}
	c.Flags().BoolVar(&force, "force", false, "remove the node even if it is online")
	return c
}

func remove(ctx context.Context, t *terminal, p clusterTarget, name string, force bool, output string) error {
	n, err := findNode(ctx, t, p, name)
	switch {
	case err != nil:
		return retireRemoved(ctx, t, p, name, err)
	case n.Reachable && !force:
		return fmt.Errorf("node %s is online and would join again: stop it first, or use --force", name)
	}
	if err := ask(ctx, t, p, api.MethodClusterRemove, api.NodeRequest{Node: n.ID}, nil); err != nil {
		return err
	}
	return printResult(t, output, "node "+name+" removed")
}

// retireRemoved tells the cluster that a node which the master has removed will not return, so that jobs stop waiting for its files.
// It returns notFound, the error of findNode.
func retireRemoved(ctx context.Context, t *terminal, p clusterTarget, name string, notFound error) error {
	if known, ok := errors.AsType[coded](notFound); !ok || known.code != exitNotFound {
		return notFound
	}
	if n, found := findRemoved(ctx, t, p, name); found {
		retire := func(node string) error {
			return ask(ctx, t, p, api.MethodClusterRetire, api.NodeRequest{Node: node}, nil)
		}
		return errors.Join(notFound, retire(n.ID), retire(n.Node)) // after a restore, jobs know the node by its address only
	}
	return notFound
}
