// Package doctorcmd has the commands that examine the nodes of this host: doctor, config and support-bundle.
package doctorcmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/installed"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/config"
	"seikan/appliance/doctor"
	"seikan/appliance/unit"
	"seikan/engine/foundation/cloud"
)

// Command returns seikan doctor.
func Command(t *terminal.Terminal) *cobra.Command {
	var home, role, instance string
	c := &cobra.Command{
		Use:   "doctor",
		Short: "Check a node and its cluster, and say what to change",
		Long: "Doctor checks the configuration and its permissions, the cluster key, certificates, ports, names, disks and their speed,\n" +
			"the storage of checkpoints and backups, and limits. If nodes are running, it also checks whether they agree on members,\n" +
			"time and version, and which have a vote. It writes a few small files and removes them. It works as any user and lists\n" +
			"what it could not check. It checks each packaged systemd unit that is enabled, running or failed.\n\n" +
			"Exit codes: 0 no problems, 1 warnings, 2 problems. With --problems-only, warnings are printed and the exit code is 0: for scripts,\n" +
			"since a healthy node can have warnings, such as that there are no backups yet.",
		Example: "  seikan doctor\n  seikan doctor --problems-only   # in a script that stops after an error\n  seikan doctor -o json | jq '.findings[] | select(.level == \"problem\")'",
		Args:    cobra.NoArgs,
	}
	output := cmdline.OutputFlag(c)
	all := c.Flags().Bool("all", false, "also print checks that passed")
	lenient := c.Flags().Bool("problems-only", false, "exit with 0 if there are only warnings")
	installed.NodeFlags(c.Flags(), &home, &role, &instance)
	c.RunE = func(c *cobra.Command, _ []string) error {
		nodes, err := installed.Nodes(c.Context(), config.Options{Home: home, Role: config.Role(role), Executable: t.Executable()}, instance,
			c.Flags().Changed("instance"))
		if err != nil {
			return err
		}
		findings, err := examine(c.Context(), nodes, t.Build.Version)
		if err != nil {
			return err
		}
		code := doctor.Worst(findings)
		if *lenient && code == 1 {
			code = 0
		}
		if *output == "json" {
			err = terminal.PrintJSON(t, map[string]any{"findings": findings, "exit_code": code})
		} else {
			_, err = fmt.Fprint(t.Out, diagnosis(findings, *all))
		}
		if err == nil && code != 0 {
			err = exit.Error{Code: code}
		}
		return err
	}
	return c
}

// examine gathers facts about each node and judges them. If this user cannot read the files of a node,
// only its cluster is checked, with the configuration of clients.
func examine(ctx context.Context, nodes []installed.Node, version string) ([]doctor.Finding, error) {
	var all []doctor.Finding
	var units []unit.Status
	if nodes[0].Unit != "" {
		units = installed.Packages.Statuses(ctx)
	}
	for _, n := range nodes {
		o := n.Options
		cfg, problems := config.Load(o)
		request := doctor.Request{Config: cfg, Files: cfg.Files, Problems: problems, Version: version, Unit: n.Unit, Units: units}
		if len(installed.Unreadable(cfg.Files)) > 0 {
			o.Role = config.Client
			request.Config, _ = config.Load(o)
		}
		restore := UseChainOf(cfg)
		findings := doctor.Examine(doctor.Gather(ctx, request))
		restore()
		for k := range findings {
			findings[k].Unit = n.Unit
		}
		all = append(all, findings...)
	}
	return all, ctx.Err()
}

// UseChainOf lets a command look for the credentials of a node's storages where the node does.
func UseChainOf(node *config.Config) (restore func()) {
	return cloud.Enforce(cloud.Policy{AWSBasicChain: node.Cloud.AWSBasicChain})
}

// diagnosis formats findings for people: problems with what to do, and the number of passed checks.
func diagnosis(findings []doctor.Finding, everything bool) string {
	var b strings.Builder
	count := map[doctor.Level]int{}
	several := len(findings) > 0 && findings[0].Unit != findings[len(findings)-1].Unit
	for i, f := range findings {
		if several && (i == 0 || findings[i-1].Unit != f.Unit) {
			fmt.Fprintf(&b, "unit %s:\n", f.Unit)
		}
		count[f.Level]++
		if f.Level == doctor.Good && !everything {
			continue
		}
		fmt.Fprintf(&b, "%-8s %s: %s: %s\n", strings.ToUpper(string(f.Level)), f.Check, f.Where, f.Found)
		if f.Expected != "" {
			fmt.Fprintf(&b, "         expected: %s\n", f.Expected)
		}
		if f.Do != "" {
			fmt.Fprintf(&b, "         do: %s\n", strings.ReplaceAll(f.Do, "\n", "\n             "))
		}
	}
	fmt.Fprintf(&b, "%s passed, %s, %s, %d not checked\n", terminal.Counted(count[doctor.Good], "check"), terminal.Counted(count[doctor.Warning], "warning"),
		terminal.Counted(count[doctor.Problem], "problem"), count[doctor.Unknown])
	return b.String()
}
