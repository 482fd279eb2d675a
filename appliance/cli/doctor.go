package cli

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/config"
	"seikan/appliance/doctor"
	"seikan/appliance/unit"
	"seikan/engine/foundation/cloud"
)

func doctorCommand(t *terminal) *cobra.Command {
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
	output := outputFlag(c)
	all := c.Flags().Bool("all", false, "also print checks that passed")
	lenient := c.Flags().Bool("problems-only", false, "exit with 0 if there are only warnings")
	hostFlags(c.Flags(), &home, &role, &instance)
	c.RunE = func(c *cobra.Command, _ []string) error {
		nodes, err := hostNodes(c.Context(), config.Options{Home: home, Role: config.Role(role), Executable: t.executable()}, instance, c.Flags().Changed("instance"))
		if err != nil {
			return err
		}
		findings, err := examine(c.Context(), nodes, t.build.version)
		if err != nil {
			return err
		}
		code := doctor.Worst(findings)
		if *lenient && code == 1 {
			code = 0
		}
		if *output == "json" {
			err = printJSON(t, map[string]any{"findings": findings, "exit_code": code})
		} else {
			_, err = fmt.Fprint(t.out, diagnosis(findings, *all))
		}
		if err == nil && code != 0 {
			err = coded{code: code}
		}
		return err
	}
	return c
}

// examine gathers facts about each node and judges them. If this user cannot read the files of a node,
// only its cluster is checked, with the configuration of clients.
func examine(ctx context.Context, nodes []hostNode, version string) ([]doctor.Finding, error) {
	var all []doctor.Finding
	var units []unit.Status
	if nodes[0].unit != "" {
		units = packages.Statuses(ctx)
	}
	for _, n := range nodes {
		o := n.options
		cfg, problems := config.Load(o)
		request := doctor.Request{Config: cfg, Files: cfg.Files, Problems: problems, Version: version, Unit: n.unit, Units: units}
		if len(unreadable(cfg.Files)) > 0 {
			o.Role = config.Client
			request.Config, _ = config.Load(o)
		}
		restore := useChainOf(cfg)
		findings := doctor.Examine(doctor.Gather(ctx, request))
		restore()
		for k := range findings {
			findings[k].Unit = n.unit
		}
		all = append(all, findings...)
	}
	return all, ctx.Err()
}

// useChainOf lets a command look for the credentials of a node's storages where the node does.
func useChainOf(node *config.Config) (restore func()) {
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
	fmt.Fprintf(&b, "%s passed, %s, %s, %d not checked\n", counted(count[doctor.Good], "check"), counted(count[doctor.Warning], "warning"),
		counted(count[doctor.Problem], "problem"), count[doctor.Unknown])
	return b.String()
}
