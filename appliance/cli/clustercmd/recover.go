package clustercmd

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/installed"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/cluster"
	"seikan/appliance/config"
)

// clusterRecoverCommand is for a cluster that has lost the majority of its voters for good.
func clusterRecoverCommand(t *terminal.Terminal, output *string) *cobra.Command {
	var home, instance string
	var sure bool
	c := &cobra.Command{
		Use:   "recover",
		Short: "Make the stopped node of this host the only voter, after the majority is permanently lost",
		Long: "Recover is for a cluster that has lost the disks of the majority of its voters. Run it on the surviving node with the\n" +
			"newest state, while that node is stopped. When the node starts, it is a cluster of one; the others join it with empty\n" +
			"state directories. State that only the lost disks had is lost.\n\n" +
			"Never do this if a lost node may return: it would start the old cluster and run the same jobs again.",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if !sure {
				return exit.Error{Code: exit.Usage,
					Err: errors.New("state that only the other nodes have will be lost: use --the-others-are-gone to confirm that they will never return")}
			}
			o, err := installed.TargetNode(config.Options{Home: home, Executable: t.Executable()}, instance, c.Flags().Changed("instance"))
			if err != nil {
				return err
			}
			cfg, ok := installed.LoadConfig(t, o)
			if !ok {
				return exit.Error{Code: exit.Config}
			}
			if err := installed.CheckOwner(cfg.StateDir); err != nil {
				return err
			}
			addr, err := cluster.Recover(cfg)
			if err != nil {
				return err
			}
			return terminal.PrintResult(t, *output, fmt.Sprintf("node %s is the only voter now (state in %s). Empty the state directories of all other nodes, then start this node first.", addr, cfg.StateDir))
		},
	}
	c.Flags().StringVar(&home, "home", "", "`DIR` in place of $SEATUNNEL_HOME")
	c.Flags().StringVar(&instance, "instance", "", installed.InstanceUsage)
	c.Flags().BoolVar(&sure, "the-others-are-gone", false, "confirm that the other voters will never return")
	return c
}
