package connectioncmd

import (
	"context"
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/terminal"
	"seikan/engine/manage/connection"
)

const moveJobsUsage = "also give the saved and running jobs that use the connection to the group"

// checkNodeKnowsGroups fails if the node that answers would ignore a group.
func checkNodeKnowsGroups(ctx context.Context, t *terminal.Terminal, p connect.Target) error {
	err := connect.Ask(ctx, t, p, api.MethodSavedTriggers, api.Empty{}, nil)
	if errors.Is(err, api.ErrRequest) {
		return errors.New("groups require release 0.3.0 on all nodes; upgrade them first")
	}
	return err
}

func connectionGroupCommand(t *terminal.Terminal, s *connect.Scope, output *string) *cobra.Command {
	var r connection.GroupRequest
	c := &cobra.Command{Use: "group GROUP NAME...", Short: "Reserve connections of a cluster for the members of a group", Args: cobra.MinimumNArgs(2),
		Long:    "Reserve connections of a cluster for the members of a group and for admins. The group \"\" opens them to all operators.",
		Example: "  seikan connection group finance ledger payroll --move-jobs -m cluster\n  seikan connection group \"\" ledger -m cluster"}
	c.Flags().BoolVar(&r.MoveJobs, "move-jobs", false, moveJobsUsage)
	c.RunE = func(c *cobra.Command, args []string) error {
		r.Group, r.Names = args[0], args[1:]
		moved, err := onConnections(c.Context(), t, s, api.MethodConnectionGroup, r, (*connection.Service).SetGroup)
		if err != nil {
			return err
		}
		result := "in group " + r.Group + ": " + strings.Join(r.Names, ", ")
		if r.Group == "" {
			result = "in no group: " + strings.Join(r.Names, ", ")
		}
		if len(moved) > 0 {
			result += "; moved jobs: " + terminal.WithoutControls(strings.Join(moved, ", "))
		}
		return terminal.PrintResult(t, *output, result)
	}
	return c
}
