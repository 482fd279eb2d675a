package cmdline

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// GroupFlag adds --group. Without the flag, *group stays nil.
func GroupFlag(c *cobra.Command, group **string, usage string) {
	c.Flags().Func("group", usage, func(name string) error {
		*group = &name
		return nil
	})
}

// OutputFlag adds -o to a command and its subcommands.
func OutputFlag(c *cobra.Command) *string {
	output := &Choice{Value: "table", Choices: []string{"table", "json"}}
	c.PersistentFlags().VarP(output, "output", "o", "output format: table or json")
	_ = c.RegisterFlagCompletionFunc("output", cobra.FixedCompletions(output.Choices, cobra.ShellCompDirectiveNoFileComp)) // the flag exists
	return &output.Value
}

// Choice is a flag with a few possible values. It implements pflag.Value.
type Choice struct {
	Value   string
	Choices []string
}

// String implements pflag.Value.
func (c *Choice) String() string { return c.Value }

// Type implements pflag.Value.
func (c *Choice) Type() string { return "format" }

// Set implements pflag.Value.
func (c *Choice) Set(s string) error {
	if !slices.Contains(c.Choices, s) {
		return fmt.Errorf("expected %s", strings.Join(c.Choices, " or "))
	}
	c.Value = s
	return nil
}
