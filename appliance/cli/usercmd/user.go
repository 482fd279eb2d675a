// Package usercmd is seikan user, which manages the users of a cluster.
package usercmd

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"seikan/appliance/api"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/terminal"
	"seikan/web/auth"
)

// Command returns seikan user.
func Command(t *terminal.Terminal) *cobra.Command {
	c := &cobra.Command{Use: "user", Short: "List and change who can sign in to the web console", Args: cmdline.KnownCommand,
		Long:    "List and change who can sign in to the web console.\n\nWhile there is no admin, it prints a link that creates one. It requires the cluster key: run it on the host of a node as root or as the node's user.",
		Example: "  seikan user\n  seikan user add ana --role operator\n  seikan user password ana"}
	p, output := connect.TargetFlags(c), cmdline.OutputFlag(c)
	c.RunE = func(c *cobra.Command, _ []string) error {
		var u api.Users
		if err := connect.Ask(c.Context(), t, *p, api.MethodUserList, api.Empty{}, &u); err != nil {
			return err
		}
		if *output == "json" {
			return terminal.PrintJSON(t, u)
		}
		printUsers(t, u)
		return nil
	}
	c.AddCommand(userAddCommand(t, p, output), userRoleCommand(t, p, output), userPasswordCommand(t, p, output), userRemoveCommand(t, p, output))
	c.AddCommand(userGroupsCommand(t, p, output))
	return c
}

func printUsers(t *terminal.Terminal, u api.Users) {
	if len(u.Users) > 0 {
		w := tabwriter.NewWriter(t.Out, 0, 0, 2, ' ', 0)
		header := "NAME\tROLE\tLAST ACTIVE"
		external := slices.ContainsFunc(u.Users, func(one api.User) bool { return one.Provider != "" })
		if external {
			header += "\tSIGN-IN"
		}
		if slices.ContainsFunc(u.Users, func(one api.User) bool { return len(one.Groups) > 0 }) {
			header += "\tGROUPS"
		}
		fmt.Fprintln(w, header)
		for _, one := range u.Users {
			used := "never"
			if one.Used != nil {
				used = one.Used.Local().Format("2006-01-02 15:04")
			}
			line := one.Name + "\t" + one.Role + "\t" + used
			if external {
				line += "\t" + cmp.Or(one.Provider, "local")
			}
			if len(one.Groups) > 0 {
				line += "\t" + terminal.WithoutControls(strings.Join(one.Groups, ", "))
			}
			fmt.Fprintln(w, line)
		}
		_ = w.Flush() // an error of the output is found when the program ends
	}
	switch {
	case u.Link != "":
		fmt.Fprintf(t.Out, "There is no admin yet. To create one, open this link within 30 minutes:\n  %s\n", u.Link)
	case len(u.Users) == 0: // the HTTP port is off, so there is no web console
		fmt.Fprintln(t.Out, "There are no users. To add one: seikan user add NAME --role admin")
	}
}

func userAddCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	role := &cmdline.Choice{Value: string(auth.Viewer)}
	for _, r := range auth.Roles {
		role.Choices = append(role.Choices, string(r))
	}
	var credential string
	c := &cobra.Command{Use: "add NAME", Short: "Add a user", Args: cmdline.ExactlyOne("a user name"),
		Long: "Add a user. It asks for the password, or reads it from the first line of standard input. If you enter none, it prints a link with which the user sets one.\n\n" +
			"With --credential, the user is a client host of a cluster with the built-in authority, and has no password. " +
			"Put the file into that host's configuration directory as " + api.CredentialFile + ".",
		RunE: func(c *cobra.Command, args []string) error {
			if credential != "" {
				return connect.AddClient(c.Context(), t, p, *output, credential, api.UserRequest{Name: args[0], Role: role.Value})
			}
			password, err := newPassword(c.Context(), t, "Password, or Enter for a link that lets "+args[0]+" set one: ")
			if err != nil {
				return err
			}
			if password == "" {
				return inviteUser(c.Context(), t, p, *output, api.UserRequest{Name: args[0], Role: role.Value})
			}
			q := api.UserRequest{Name: args[0], Role: role.Value, Password: password}
			if err := connect.Ask(c.Context(), t, *p, api.MethodUserAdd, q, nil); err != nil {
				return err
			}
			return terminal.PrintResult(t, *output, fmt.Sprintf("user %s can sign in with the %s role", args[0], role.Value))
		}}
	c.Flags().Var(role, "role", "`ROLE` of the user: viewer, analyst, operator or admin")
	c.Flags().StringVar(&credential, "credential", "", "write a credential for seikan and seatunnel.sh on another host to the new `FILE`; - is the output")
	return c
}

// inviteUser adds a user who sets the password with a link.
func inviteUser(ctx context.Context, t *terminal.Terminal, p *connect.Target, output string, q api.UserRequest) error {
	var link api.InviteLink
	if err := connect.Ask(ctx, t, *p, api.MethodUserInvite, q, &link); err != nil {
		return err
	}
	if output == "json" {
		return terminal.PrintJSON(t, link)
	}
	fmt.Fprintf(t.Out, "user %s has the %s role. Send them this link to set a password. It works once, until %s:\n  %s\n", q.Name, q.Role, link.Expires.Local().Format("2006-01-02 15:04"), link.URL)
	return nil
}

func userRoleCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	return &cobra.Command{Use: "role NAME ROLE", Short: "Change the role of a user to viewer, analyst, operator or admin", Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			if err := connect.Ask(c.Context(), t, *p, api.MethodUserRole, api.UserRequest{Name: args[0], Role: args[1]}, nil); err != nil {
				return err
			}
			return terminal.PrintResult(t, *output, fmt.Sprintf("user %s has the %s role", args[0], args[1]))
		}}
}

func userPasswordCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	var revoke bool
	c := &cobra.Command{Use: "password NAME", Short: "Reset a user's password and end their sessions", Args: cmdline.ExactlyOne("a user name"),
		Long: "Reset a user's password and end their sessions. The command asks for the new password, or reads it from the first line of standard input.",
		RunE: func(c *cobra.Command, args []string) error {
			password, err := newPassword(c.Context(), t, "")
			if err != nil {
				return err
			}
			if revoke {
				return resetCredentials(c.Context(), t, p, *output, api.UserRequest{Name: args[0], Password: password})
			}
			if err := connect.Ask(c.Context(), t, *p, api.MethodUserPassword, api.UserRequest{Name: args[0], Password: password}, nil); err != nil {
				return err
			}
			return terminal.PrintResult(t, *output, fmt.Sprintf("user %s has a new password", args[0]))
		}}
	c.Flags().BoolVar(&revoke, "revoke-tokens", false, "also revoke all API tokens of the user")
	return c
}

// resetCredentials sets a password and revokes the user's tokens.
func resetCredentials(ctx context.Context, t *terminal.Terminal, p *connect.Target, output string, q api.UserRequest) error {
	if _, err := auth.CheckName(q.Name); err != nil {
		return err
	}
	err := connect.Ask(ctx, t, *p, api.MethodUserReset, q, nil)
	if errors.Is(err, api.ErrRequest) { // name and password are valid, so the node does not know the method
		return errors.New("--revoke-tokens requires release 0.3.0 on the node; upgrade the node, or revoke the tokens in the web console")
	}
	if err != nil {
		return err
	}
	return terminal.PrintResult(t, output, fmt.Sprintf("user %s has a new password and no API tokens", q.Name))
}

func userRemoveCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	return &cobra.Command{Use: "remove NAME", Short: "Remove a user with all API tokens", Args: cmdline.ExactlyOne("a user name"),
		RunE: func(c *cobra.Command, args []string) error {
			if err := connect.Ask(c.Context(), t, *p, api.MethodUserRemove, api.UserRequest{Name: args[0]}, nil); err != nil {
				return err
			}
			return terminal.PrintResult(t, *output, fmt.Sprintf("user %s removed", args[0]))
		}}
}

// newPassword asks for a password twice, without showing it, or reads a line of an input that is no terminal. With a prompt
// that offers to enter none, it may return "".
func newPassword(ctx context.Context, t *terminal.Terminal, orNone string) (string, error) {
	f, ok := t.In.(*os.File)
	if !ok || !term.IsTerminal(int(f.Fd())) {
		line, err := bufio.NewReader(t.In).ReadString('\n')
		line = strings.TrimRight(line, "\r\n")
		if line == "" {
			return "", errors.Join(errors.New("no password on standard input"), err)
		}
		return line, auth.CheckPassword(line)
	}
	var typed [2]string
	for i, prompt := range []string{cmp.Or(orNone, "New password: "), "Repeat it: "} {
		fmt.Fprint(t.Err, prompt)
		text, err := terminal.ReadHidden(ctx, int(f.Fd()))
		fmt.Fprintln(t.Err)
		if err != nil {
			return "", fmt.Errorf("read the password: %w", err)
		}
		typed[i] = text
		if i == 0 {
			if text == "" && orNone != "" {
				return "", nil
			}
			if err := auth.CheckPassword(typed[0]); err != nil {
				return "", err
			}
		}
	}
	if typed[0] != typed[1] {
		return "", errors.New("the passwords don't match")
	}
	return typed[0], nil
}

func userGroupsCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	return &cobra.Command{Use: "groups NAME GROUP...", Short: "Replace the groups of a user; \"\" removes all", Args: cobra.MinimumNArgs(2),
		Example: "  seikan user groups ana finance sales\n  seikan user groups ana \"\"",
		RunE: func(c *cobra.Command, args []string) error {
			groups := slices.DeleteFunc(slices.Clone(args[1:]), func(group string) bool { return group == "" })
			if err := connect.Ask(c.Context(), t, *p, api.MethodUserGroups, api.UserRequest{Name: args[0], Groups: groups}, nil); err != nil {
				return err
			}
			if len(groups) == 0 {
				return terminal.PrintResult(t, *output, "user "+args[0]+" is in no group")
			}
			return terminal.PrintResult(t, *output, "user "+args[0]+" is in "+strings.Join(groups, ", "))
		}}
}
