// Package clustercmd has seikan cluster and seikan node, which show and change the members of a running cluster.
package clustercmd

import (
	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/terminal"
)

// Command returns seikan cluster.
func Command(t *terminal.Terminal) *cobra.Command {
	c := &cobra.Command{
		Use:   "cluster",
		Short: "Show a cluster and change its membership",
		Example: "  seikan cluster status\n" +
			"  seikan cluster invite                       # a token with which another host joins\n" +
			"  seikan cluster transfer                     # another node becomes master; no task stops\n" +
			"  seikan cluster remove 10.0.0.3:5801         # a node that will not return\n" +
			"  seikan cluster bootstrap --at 10.0.0.1:5801 # form the cluster without the nodes that are offline",
		Args: cmdline.KnownCommand,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	p, output := connect.TargetFlags(c), cmdline.OutputFlag(c)
	cmdline.AddGroup(c, "Operate", clusterStatusCommand(t, p, output), clusterTransferCommand(t, p, output), clusterKeyCommand(t, p, output),
		clusterAuthorityCommand(t, p, output))
	cmdline.AddGroup(c, "Change the membership", clusterInviteCommand(t, p, output), clusterJoinCommand(t, p, output), clusterRemoveCommand(t, p, output))
	cmdline.AddGroup(c, "When nodes are missing", clusterBootstrapCommand(t, p, output), clusterRecoverCommand(t, output))
	return c
}
