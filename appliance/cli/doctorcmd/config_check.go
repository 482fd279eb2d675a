package doctorcmd

import (
	"context"
	"fmt"
	"net"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/installed"
	"seikan/appliance/cli/setupcmd"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/config"
	"seikan/appliance/doctor"
	"seikan/engine/jobfile/conf"
)

// ConfigCommand returns seikan config.
func ConfigCommand(t *terminal.Terminal) *cobra.Command {
	c := &cobra.Command{Use: "config", Short: "Check the configuration of nodes and clients", Args: cmdline.KnownCommand,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	var role, home, jvm string
	check := &cobra.Command{
		Use:   "check",
		Short: "Show the effective configuration and the source of each value",
		Long: "Check reads the same files as a node or, with --role client, a client. It reports all problems at once and prints each\n" +
			"setting with its value and source.\n\nExit codes: 0 valid, 3 invalid.",
		Args: cobra.NoArgs,
	}
	output := cmdline.OutputFlag(check)
	check.RunE = func(c *cobra.Command, _ []string) error {
		o := config.Options{Role: config.Role(role), Home: home, JVMOption: jvm, Executable: t.Executable()}
		if o.Role != config.Client {
			o = installed.Packages.Options(o)
		}
		cfg, ok := installed.LoadConfig(t, o)
		if ok && o.Role != config.Client {
			ctx, cancel := context.WithTimeout(c.Context(), 5*time.Second)
			peers := config.Resolve(ctx, net.DefaultResolver, cfg.Network.Members)
			cancel()
			listsAll := !setupcmd.UsesAuthority(cfg) // otherwise the node learns the other members
			if p, single := cfg.Network.Single(config.OnlyThisHost(peers, config.LocalAddresses())); single && listsAll && !cfg.Network.OnlyLoopback() {
				t.ShowFiles(conf.Diagnostics{p})
			}
			if p, pair := cfg.Network.Pair(); pair && listsAll {
				t.ShowFiles(conf.Diagnostics{p})
			}
			if err := doctor.CheckDirectories(cfg); err != nil {
				t.Show(err, nil)
				ok = false
			}
		}
		if err := printSettings(t, cfg, *output); err != nil {
			return err
		}
		if !ok {
			return exit.Error{Code: exit.Config}
		}
		return nil
	}
	check.Flags().StringVarP(&role, "role", "r", "", "master, worker, master_and_worker or client (default master_and_worker)")
	check.Flags().StringVar(&home, "home", "", "`DIR` in place of $SEATUNNEL_HOME")
	check.Flags().StringVar(&jvm, "jvm-option", "", "JVM options as in -DJvmOption=`TEXT`")
	c.AddCommand(check)
	return c
}

// settingView is a setting as -o json prints it.
type settingView struct {
	Key   string `json:"key"`
	Value string `json:"value"`
	From  string `json:"from"`
	Note  string `json:"note,omitempty"`
}

func printSettings(t *terminal.Terminal, cfg *config.Config, output string) error {
	settings := cfg.Explain()
	if output == "json" {
		return terminal.PrintViews(t, settings, func(s config.Setting) settingView { return settingView(s) })
	}
	w := tabwriter.NewWriter(t.Out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "SETTING\tVALUE\tFROM\tNOTE")
	for _, s := range settings {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", s.Key, s.Value, s.From, s.Note)
	}
	return w.Flush()
}
