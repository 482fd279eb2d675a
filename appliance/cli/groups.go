package cli

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/engine/manage/connection"
)

const moveJobsUsage = "also give the saved and running jobs that use the connection to the group"

// groupFlag adds --group. Without the flag, *group stays nil.
func groupFlag(c *cobra.Command, group **string, usage string) {
	c.Flags().Func("group", usage, func(name string) error {
		*group = &name
		return nil
	})
}

// checkNodeKnowsGroups fails if the node that answers would ignore a group.
func checkNodeKnowsGroups(ctx context.Context, t *terminal, p clusterTarget) error {
	err := ask(ctx, t, p, api.MethodSavedTriggers, api.Empty{}, nil)
	if errors.Is(err, api.ErrRequest) {
		return errors.New("groups require release 0.3.0 on all nodes; upgrade them first")
	}
	return err
}

// printWithGroups is printTable with a last column for the groups, if there are any.
func printWithGroups[T any](t *terminal, output string, all []T, header string, row func(T) []any, groupOf func(T) string) error {
	if !slices.ContainsFunc(all, func(one T) bool { return groupOf(one) != "" }) {
		return printTable(t, output, all, header, row)
	}
	return printTable(t, output, all, header+"\tGROUP", func(one T) []any { return append(row(one), groupOf(one)) })
}

func connectionGroupCommand(t *terminal, s *scope, output *string) *cobra.Command {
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
			result += "; moved jobs: " + withoutControls(strings.Join(moved, ", "))
		}
		return printResult(t, *output, result)
	}
	return c
}

func userGroupsCommand(t *terminal, p *clusterTarget, output *string) *cobra.Command {
	return &cobra.Command{Use: "groups NAME GROUP...", Short: "Replace the groups of a user; \"\" removes all", Args: cobra.MinimumNArgs(2),
		Example: "  seikan user groups ana finance sales\n  seikan user groups ana \"\"",
		RunE: func(c *cobra.Command, args []string) error {
			groups := slices.DeleteFunc(slices.Clone(args[1:]), func(group string) bool { return group == "" })
			if err := ask(c.Context(), t, *p, api.MethodUserGroups, api.UserRequest{Name: args[0], Groups: groups}, nil); err != nil {
				return err
			}
			if len(groups) == 0 {
				return printResult(t, *output, "user "+args[0]+" is in no group")
			}
			return printResult(t, *output, "user "+args[0]+" is in "+strings.Join(groups, ", "))
		}}
}
