package cli

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"
)

// usageErrors gives errors about arguments the same exit code and hint as errors about flags.
func usageErrors(c *cobra.Command) {
	for _, sub := range c.Commands() {
		usageErrors(sub)
	}
	check := c.Args
	if check == nil {
		return
	}
	c.Args = func(c *cobra.Command, args []string) error {
		err := check(c, args)
		if errors.As(err, new(coded)) || err == nil {
			return err
		}
		return coded{exitUsage, fmt.Errorf("%w; see %s --help", err, c.CommandPath())}
	}
}

// knownCommand refuses unknown subcommands and suggests the nearest one.
func knownCommand(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	c.SuggestionsMinimumDistance = 2
	err := fmt.Errorf("unknown command %q for %s", args[0], c.CommandPath())
	if near := c.SuggestionsFor(args[0]); len(near) > 0 {
		return coded{exitUsage, fmt.Errorf("%w; did you mean %q?", err, near[0])}
	}
	return coded{exitUsage, fmt.Errorf("%w; see %s --help", err, c.CommandPath())}
}

// exactlyOne is for commands that take one argument.
func exactlyOne(what string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if len(args) != 1 {
			return coded{exitUsage, fmt.Errorf("%s expects one argument, %s; see %s --help", c.Name(), what, c.CommandPath())}
		}
		return nil
	}
}

// atMostOne is for commands that may take one argument.
func atMostOne(what string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if len(args) > 1 {
			return coded{exitUsage, fmt.Errorf("%s expects at most one argument, %s; see %s --help", c.Name(), what, c.CommandPath())}
		}
		return nil
	}
}
