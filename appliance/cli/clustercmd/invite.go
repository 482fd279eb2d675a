package clustercmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/join"
	"seikan/db/state"
	consoleapi "seikan/web/api"
)

func clusterInviteCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	var q api.InviteRequest
	c := &cobra.Command{Use: "invite", Short: "Create a token with which hosts join the cluster", Args: cmdline.KnownCommand,
		Long: "Invite prints a token for seikan setup --join. Whoever has it can add a node, and so learns all secrets of the cluster.\n" +
			"The standard output has only the token. It requires the cluster key: run it on the host of a node as root or as the node's user.",
		Example: "  seikan cluster invite\n  seikan cluster invite --hosts 5 >token\n  seikan cluster invite revoke 3f9a1c0b77e2",
		RunE:    func(c *cobra.Command, _ []string) error { return inviteHosts(c.Context(), t, *p, *output, q) }}
	c.Flags().IntVar(&q.Hosts, "hosts", 1, "how many hosts the token admits")
	c.Flags().DurationVar(&q.Lifetime, "expires", join.Lifetime, "how long the token is valid, at most an hour")
	list := &cobra.Command{Use: "list", Short: "List the tokens that still admit a host", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			var tokens []state.JoinToken
			if err := connect.Ask(c.Context(), t, *p, api.MethodInviteList, api.Empty{}, &tokens); err != nil {
				return err
			}
			return terminal.PrintTable(t, *output, tokens, "ID\tHOSTS\tUSED\tEXPIRES\tCREATED BY", func(one state.JoinToken) []any {
				return []any{one.ID, one.Hosts, one.Used, terminal.TimeText(one.Expires.UnixMilli()), one.CreatedBy}
			})
		}}
	revoke := &cobra.Command{Use: "revoke ID", Short: "Revoke a token; the hosts that it has admitted stay", Args: cmdline.ExactlyOne("the ID of a token"),
		RunE: func(c *cobra.Command, args []string) error {
			id := strings.TrimSpace(args[0])
			if token, err := join.ParseToken(id); err == nil {
				id = token.ID()
			}
			if err := connect.Ask(c.Context(), t, *p, api.MethodInviteRevoke, id, nil); err != nil {
				return exit.Classify(err)
			}
			return terminal.PrintResult(t, *output, "token "+id+" revoked")
		}}
	c.AddCommand(list, revoke)
	return c
}

func inviteHosts(ctx context.Context, t *terminal.Terminal, p connect.Target, output string, q api.InviteRequest) error {
	if q.Hosts < 1 || q.Hosts > consoleapi.MaxJoiningHosts {
		return exit.Error{Code: exit.Usage, Err: fmt.Errorf("--hosts %d: expected a number from 1 to %d", q.Hosts, consoleapi.MaxJoiningHosts)}
	}
	if q.Lifetime <= 0 || q.Lifetime > join.Lifetime {
		return exit.Error{Code: exit.Usage, Err: fmt.Errorf("--expires %s: expected a duration up to 1h, such as 10m", q.Lifetime)}
	}
	var made api.Invitation
	if err := connect.Ask(ctx, t, p, api.MethodInviteCreate, q, &made); err != nil {
		return err
	}
	if output == "json" {
		return terminal.PrintJSON(t, made)
	}
	fmt.Fprintln(t.Err, InvitationText(made))
	fmt.Fprintln(t.Out, made.Token)
	return nil
}

// InvitationText says what to do with a token, which follows it.
func InvitationText(i api.Invitation) string {
	return fmt.Sprintf("To add a host, install Seikan there, run sudo seikan setup --join, and paste this token. It admits %s until %s (ID %s):",
		terminal.Counted(i.Hosts, "host"), i.Expires.Local().Format("15:04 MST"), i.ID)
}
