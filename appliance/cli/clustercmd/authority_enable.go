package clustercmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/terminal"
)

func enableAuthorityCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	var force bool
	c := &cobra.Command{Use: "enable", Short: "Turn on the built-in certificate authority", Args: cobra.NoArgs,
		Long: "Turn on the built-in certificate authority for a running node or cluster. Nodes then use TLS, and other hosts need TLS and a login. " +
			"All nodes must be upgraded and online.\n\n" +
			"It first names the clients that it would lock out, and then asks. If it is interrupted, the cluster keeps working; run it again. " +
			"It requires the cluster key: run it on the host of a node as root or as the node's user.",
		RunE: func(c *cobra.Command, _ []string) error { return enableAuthority(c.Context(), t, *p, *output, force) }}
	c.Flags().BoolVar(&force, "force", false, "do not ask, even if clients are locked out")
	return c
}

func enableAuthority(ctx context.Context, t *terminal.Terminal, p connect.Target, output string, force bool) error {
	var plan api.AuthorityPlan
	if err := connect.Ask(ctx, t, p, api.MethodAuthorityPlan, api.Empty{}, &plan); err != nil {
		return err
	}
	if !plan.Begun {
		printLockedOut(t, plan.LockedOut)
		if err := confirmLockOut(ctx, t, plan, force); err != nil {
			return err
		}
	}
	var status api.AuthorityStatus
	if err := connect.Ask(ctx, t, p, api.MethodAuthorityEnable, api.Empty{}, &status); err != nil {
		return err
	}
	done := "the cluster uses the built-in authority; its SHA-256 fingerprint is " + status.Fingerprint
	if plan.IsLocal {
		done += "\nThe node listens only for its own host. Restart it before you add a node or a client host."
	}
	return terminal.PrintResult(t, output, done)
}

// confirmLockOut asks on a terminal. Elsewhere, it refuses to lock out a known client.
func confirmLockOut(ctx context.Context, t *terminal.Terminal, plan api.AuthorityPlan, force bool) error {
	user := &terminal.Questioner{Context: ctx, Terminal: t}
	switch {
	case force:
	case user.Possible():
		if !user.Yes("Turn on the built-in authority?") {
			return errors.New("nothing was changed")
		}
	case len(plan.LockedOut) > 0:
		return errors.New("nothing was changed; to lock these clients out, add --force")
	}
	return nil
}

func printLockedOut(t *terminal.Terminal, clients []api.LockedOut) {
	if len(clients) == 0 {
		fmt.Fprintln(t.Err, "No client of another host is known from the events, the configuration, or the requests since the nodes started.")
		return
	}
	fmt.Fprintln(t.Err, "These clients would be locked out:")
	for _, c := range clients {
		fmt.Fprintln(t.Err, " ", terminal.WithoutControls(c.Host+": "+c.Reason))
	}
	fmt.Fprintln(t.Err, "Afterwards, give a host that runs commands a credential: seikan user add NAME --role operator --credential FILE\n"+
		"REST clients need https:// and an API token, and Prometheus needs https://.")
}
