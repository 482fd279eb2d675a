package clustercmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
)

func clusterRemoveCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	var force bool
	c := &cobra.Command{Use: "remove NODE", Short: "Remove a node that will not return", Args: cmdline.ExactlyOne("a node's id or address"),
		RunE: func(c *cobra.Command, args []string) error {
			return remove(c.Context(), t, *p, args[0], force, *output)
		}}
	c.Flags().BoolVar(&force, "force", false, "remove the node even if it is online")
	return c
}

func remove(ctx context.Context, t *terminal.Terminal, p connect.Target, name string, force bool, output string) error {
	n, err := connect.FindNode(ctx, t, p, name)
	switch {
	case err != nil:
		return retireRemoved(ctx, t, p, name, output, err)
	case n.Reachable && !force:
		return fmt.Errorf("node %s is online and would join again: stop it first, or use --force", name)
	}
	var removal api.Removal
	if err := connect.Ask(ctx, t, p, api.MethodClusterRemove, api.NodeRequest{Node: n.ID}, &removal); err != nil {
		return err
	}
	return printNodeRemoval(t, output, name, removal)
}

func printNodeRemoval(t *terminal.Terminal, output, name string, r api.Removal) error {
	if !r.Revoked {
		err := terminal.PrintResult(t, output, "node "+name+" removed")
		fmt.Fprintln(t.Err, `That host still has the cluster key, which gives admin rights. If others may use the host or read its disk,
delete it from the member list of every node, and replace the key:`+keyRotation+changePasswords)
		return err
	}
	return terminal.PrintResult(t, output, "node "+name+` removed, and its certificate revoked
That host knew the cluster key and the key of the authority. If others may read its disk, replace both, in this order:`+keyRotation+`
  seikan cluster authority replace`+changePasswords)
}

const (
	keyRotation = `
  seikan cluster key add                       # then copy the key file to every node
  seikan cluster key reseal
  seikan cluster key retire --delete-backups   # then copy the key file again, and keep it for a restore`
	changePasswords = "\nThen change the passwords that jobs and connections use."
)

// retireRemoved tells the cluster that a node which the master has removed will not return, so that jobs stop waiting for its files.
// It returns notFound, the error of connect.FindNode, unless there was a certificate to revoke.
func retireRemoved(ctx context.Context, t *terminal.Terminal, p connect.Target, name, output string, notFound error) error {
	if known, ok := errors.AsType[exit.Error](notFound); !ok || known.Code != exit.NotFound {
		return notFound
	}
	n, found := connect.FindRemoved(ctx, t, p, name)
	if !found {
		return notFound
	}
	var removal api.Removal
	byID := connect.Ask(ctx, t, p, api.MethodClusterRetire, api.NodeRequest{Node: n.ID}, &removal)
	byAddr := connect.Ask(ctx, t, p, api.MethodClusterRetire, api.NodeRequest{Node: n.Node}, nil) // after a restore, jobs know only that
	if err := errors.Join(byID, byAddr); err != nil || !removal.Revoked {
		return errors.Join(notFound, err)
	}
	return printNodeRemoval(t, output, name, removal)
}
