package clustercmd

import (
	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/terminal"
)

func clusterAuthorityCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	c := &cobra.Command{
		Use:   "authority",
		Short: "Manage the built-in certificate authority",
		Args:  cmdline.KnownCommand,
		RunE:  func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	c.AddCommand(enableAuthorityCommand(t, p, output), replaceAuthorityCommand(t, p, output))
	return c
}

func replaceAuthorityCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	return &cobra.Command{Use: "replace", Short: "Replace the authority and the certificates of all nodes", Args: cobra.NoArgs,
		Long: "Replace the authority and the certificates of all nodes, which must be online. Jobs keep running.\n" +
			"Hosts that are no members must join again, with a new token. Browsers and client hosts need the new authority.",
		RunE: func(c *cobra.Command, _ []string) error {
			var status api.AuthorityStatus
			if err := connect.Ask(c.Context(), t, *p, api.MethodAuthorityReplace, api.Empty{}, &status); err != nil {
				return err
			}
			return terminal.PrintResult(t, *output, "the authority is replaced; its SHA-256 fingerprint is "+status.Fingerprint+
				"\nGive browsers the new one, tls/authority.crt in the state directory of any node, and each client host a new credential.")
		}}
}
