package clustercmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/terminal"
)

func clusterStatusCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	return &cobra.Command{Use: "status", Short: "Show the nodes, the master and the voters", Args: cobra.NoArgs,
		Long: "Status shows the nodes of a cluster, the master, the voters, and what needs attention.\n\n" +
			"Exit codes: 0 the cluster was shown, 1 no cluster is formed yet or no node answers.",
		RunE: func(c *cobra.Command, _ []string) error { return ShowStatus(c.Context(), t, *p, *output) }}
}

// ShowStatus prints the state of a cluster and of its nodes.
func ShowStatus(ctx context.Context, t *terminal.Terminal, p connect.Target, output string) error {
	c, _, err := connect.Dial(ctx, t, p, slog.New(terminal.NewLogHandler(t, slog.LevelWarn)))
	if err != nil {
		return err
	}
	var s api.ClusterStatus
	if err := api.MethodClusterStatus.Call(ctx, c, api.Empty{}, &s); err != nil {
		return err
	}
	if output == "json" {
		if err := terminal.PrintJSON(t, s); err != nil {
			return err
		}
	}
	switch {
	case s.ID == "":
		return notFormed(s)
	case output == "json":
		return nil
	}
	fmt.Fprintf(t.Out, "cluster %s (%s)\n", s.Name, s.ID)
	printNodes(t, s)
	if text := replicasLine(s); text != "" {
		fmt.Fprintln(t.Out, text)
	}
	if text := stateLine(s); text != "" {
		fmt.Fprintln(t.Out, text)
	}
	for _, w := range s.Warnings {
		fmt.Fprintln(t.Err, "warning:", w)
	}
	return nil
}

// notFormed says what the nodes wait for before they form a cluster.
func notFormed(s api.ClusterStatus) error {
	if len(s.Warnings) == 0 {
		return errors.New("no cluster yet; the log of the node says what it is waiting for")
	}
	return fmt.Errorf("no cluster yet: %s", strings.Join(s.Warnings, "; "))
}

// replicasLine names the nodes that hold a replica of the state, or is "" if all do.
func replicasLine(s api.ClusterStatus) string {
	var holders []string
	for _, n := range s.Nodes {
		if !n.NoReplica {
			holders = append(holders, n.Addr)
		}
	}
	if len(holders) == len(s.Nodes) {
		return ""
	}
	return "replicas of the state: " + strings.Join(holders, ", ")
}

// stateLine says how large the state database is and how old its newest backup. A node that has just
// started knows neither.
func stateLine(s api.ClusterStatus) string {
	var known []string
	if s.State.Bytes > 0 {
		known = append(known, fmt.Sprintf("state database: %.1f MiB", float64(s.State.Bytes)/(1<<20)))
	}
	if b := s.Backups; b != nil && b.Newest != "" {
		known = append(known, fmt.Sprintf("backup %d in %s is %v behind", b.Number, b.Storage, b.Behind.Round(time.Second)))
	}
	return strings.Join(known, "; ")
}

// nodeColumn is an additional column in the table of nodes.
type nodeColumn struct {
	title string
	text  func(api.NodeUsage) string
}

func printNodes(t *terminal.Terminal, s api.ClusterStatus, more ...nodeColumn) {
	w := tabwriter.NewWriter(t.Out, 0, 0, 2, ' ', 0)
	fmt.Fprint(w, "ADDRESS\tROLE\tSTATE\tVOTE\tTASKS\tSLOTS\tVERSION\tTAGS\tID")
	for _, column := range more {
		fmt.Fprint(w, "\t", column.title)
	}
	fmt.Fprintln(w)
	builds := s.Builds()
	for _, n := range s.Nodes {
		state := "online"
		vote := "no"
		tasks := fmt.Sprint(n.SlotsUsed)
		slots := "dynamic"
		switch {
		case !n.Reachable:
			state, tasks = "offline", "-" // its tasks have moved, and it cannot say so
		case n.Draining:
			state = "draining"
		}
		if n.Master {
			state += ", master"
		}
		if n.Voter {
			vote = "yes"
		}
		if n.Slots > 0 {
			slots = fmt.Sprint(n.Slots)
		}
		var tags []string
		for _, k := range slices.Sorted(maps.Keys(n.Tags)) {
			tags = append(tags, k+"="+n.Tags[k])
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s", n.Addr, n.Role, state, vote, tasks, slots, builds[n.Addr], strings.Join(tags, ","), n.ID)
		for _, column := range more {
			text := "-"
			if n.Reachable && n.Usage != nil {
				text = column.text(*n.Usage)
			}
			fmt.Fprint(w, "\t", text)
		}
		fmt.Fprintln(w)
	}
	_ = w.Flush() // a closed pipe is not an error here, as for every other line printed
}
