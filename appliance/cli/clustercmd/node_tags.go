package clustercmd

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
)

func nodeTagsCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	return &cobra.Command{Use: "tags NODE [KEY=VALUE…]", Short: "Replace the tags of a node until it restarts", Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			q := api.NodeRequest{Node: args[0], Tags: map[string]string{}}
			for _, a := range args[1:] {
				k, v, ok := strings.Cut(a, "=")
				if !ok || k == "" {
					return exit.Error{Code: exit.Usage, Err: fmt.Errorf("tag %q: expected key=value", a)}
				}
				q.Tags[k] = v
			}
			if err := changeNode(c.Context(), t, *p, api.MethodNodeTags, q, nil); err != nil {
				return err
			}
			if len(args) == 1 {
				return terminal.PrintResult(t, *output, fmt.Sprintf("node %s has no tags", args[0]))
			}
			return terminal.PrintResult(t, *output, fmt.Sprintf("node %s has the tags %s", args[0], strings.Join(args[1:], " ")))
		}}
}
