// Package cmdline has what commands share in declaring themselves: checks of arguments, common flags, groups in the help, and other names.
package cmdline

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/exit"
)

// UsageErrors gives errors about arguments the same exit code and hint as errors about flags.
func UsageErrors(c *cobra.Command) {
	for _, sub := range c.Commands() {
		UsageErrors(sub)
	}
	check := c.Args
	if check == nil {
		return
	}
	c.Args = func(c *cobra.Command, args []string) error {
		err := check(c, args)
		if errors.As(err, new(exit.Error)) || err == nil {
			return err
		}
		return exit.Error{Code: exit.Usage, Err: fmt.Errorf("%w; see %s --help", err, c.CommandPath())}
	}
}

// KnownCommand refuses unknown subcommands and suggests the nearest one.
func KnownCommand(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	c.SuggestionsMinimumDistance = 2
	err := fmt.Errorf("unknown command %q for %s", args[0], c.CommandPath())
	if near := c.SuggestionsFor(args[0]); len(near) > 0 {
		return exit.Error{Code: exit.Usage, Err: fmt.Errorf("%w; did you mean %q?", err, near[0])}
	}
	return exit.Error{Code: exit.Usage, Err: fmt.Errorf("%w; see %s --help", err, c.CommandPath())}
}

// ExactlyOne is for commands that take one argument.
func ExactlyOne(what string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if len(args) != 1 {
			return exit.Error{Code: exit.Usage, Err: fmt.Errorf("%s expects one argument, %s; see %s --help", c.Name(), what, c.CommandPath())}
		}
		return nil
	}
}

// AtMostOne is for commands that may take one argument.
func AtMostOne(what string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if len(args) > 1 {
			return exit.Error{Code: exit.Usage, Err: fmt.Errorf("%s expects at most one argument, %s; see %s --help", c.Name(), what, c.CommandPath())}
		}
		return nil
	}
}

// NamedCommand returns a command whose argument is a name.
func NamedCommand(use, short string, do func(ctx context.Context, name string) error) *cobra.Command {
	return &cobra.Command{Use: use + " NAME", Short: short, Args: ExactlyOne("a name"),
		RunE: func(c *cobra.Command, args []string) error { return exit.Classify(do(c.Context(), args[0])) }}
}
