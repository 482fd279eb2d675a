package cmdline

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// PlainSwitches makes the help of all commands below root list a Boolean flag by its name alone. pflag would add [=true|false] to each.
func PlainSwitches(root *cobra.Command) {
	usage := root.UsageFunc()
	root.SetUsageFunc(func(c *cobra.Command) error {
		values := map[*pflag.Flag]pflag.Value{}
		disguise := func(f *pflag.Flag) {
			if f.Value.Type() == "bool" {
				values[f] = f.Value
				f.Value = plainSwitch{f.Value}
			}
		}
		c.LocalFlags().VisitAll(disguise)
		c.InheritedFlags().VisitAll(disguise)
		err := usage(c)
		for f, value := range values {
			f.Value = value
		}
		return err
	})
}

// plainSwitch is a Boolean flag of the one type for which pflag prints no value.
type plainSwitch struct{ pflag.Value }

func (plainSwitch) Type() string     { return "boolfunc" }
func (plainSwitch) IsBoolFlag() bool { return true }
