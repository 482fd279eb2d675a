package clustercmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/terminal"
)

func nodeListCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	return &cobra.Command{Use: "list", Short: "List the nodes", Args: cobra.NoArgs, RunE: func(c *cobra.Command, _ []string) error {
		var s api.ClusterStatus
		if err := connect.Ask(c.Context(), t, *p, api.MethodClusterStatus, api.Empty{}, &s); err != nil {
			return err
		}
		if *output == "json" {
			return terminal.PrintJSON(t, s.Nodes)
		}
		printNodes(t, s, usageColumns...)
		return nil
	}}
}

var usageColumns = []nodeColumn{
	{"SUBTASKS", func(u api.NodeUsage) string { return fmt.Sprint(u.Subtasks) }},
	{"SHARE", func(u api.NodeUsage) string { return fmt.Sprintf("%.1f", u.Share) }},
	{"RESERVED", reservedMemory},
}

func reservedMemory(u api.NodeUsage) string {
	if u.MemoryBytes == 0 {
		return fmt.Sprintf("%d MiB", u.ReservedBytes>>20)
	}
	return fmt.Sprintf("%d/%d MiB", u.ReservedBytes>>20, u.MemoryBytes>>20)
}
