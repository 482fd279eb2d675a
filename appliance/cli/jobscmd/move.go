package jobscmd

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/engine/runtime/master"
)

func moveCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	var node string
	c := &cobra.Command{
		Use:   "move JOB --to NODE",
		Short: "Give a job with local files another node",
		Long: "A job that uses local files which the nodes do not share stays on one node. Move chooses the node of its later runs, and of\n" +
			"a run that waits to be planned. JOB is the job's name, or the ID of a run.\n\n" +
			"Move copies and deletes nothing. Earlier output stays on the old node, and the job keeps its cursors, its list of delivered\n" +
			"files and its checkpoints. Copy the files first if the new node should have them.",
		Example: "  seikan jobs move nightly-export --to n2:5801 -m cluster",
		Args:    cmdline.ExactlyOne("the name or ID of a job"),
	}
	c.Flags().StringVar(&node, "to", "", "ID or address of the new `NODE`")
	c.RunE = func(c *cobra.Command, args []string) error {
		if node == "" {
			return exit.Error{Code: exit.Usage, Err: errors.New("--to is missing; seikan node list shows the nodes")}
		}
		target, err := connect.FindNode(c.Context(), t, *p, node)
		if err != nil {
			return err
		}
		var moved master.Moved
		if err := connect.Ask(c.Context(), t, *p, api.MethodJobMove, api.MoveRequest{Job: args[0], Node: target.ID}, &moved); err != nil {
			return exit.Classify(err)
		}
		if *output == "json" {
			return terminal.PrintJSON(t, moved)
		}
		printMoved(t, moved)
		return nil
	}
	return c
}

func printMoved(t *terminal.Terminal, m master.Moved) {
	fmt.Fprintf(t.Out, "job %s now runs on node %s\n", terminal.Printable(m.Job), m.To)
	if m.From == "" || m.From == m.To {
		return
	}
	files := "The job's files"
	if len(m.Paths) > 0 {
		files = "The files at " + terminal.WithoutControls(strings.Join(m.Paths, ", "))
	}
	fmt.Fprintf(t.Out, "%s stay on node %s, and are no longer read, replaced or deleted.\n", files, m.From)
	fmt.Fprintln(t.Out, "The job keeps its cursors, delivered files and checkpoints, so it does not write again what it has written there.")
	job := terminal.ShellWord(terminal.Printable(m.Job))
	fmt.Fprintf(t.Out, "Copy the files to the new node, or let the job start over: %s, or %s\n",
		t.ClusterCommand("forget", job), t.ClusterCommand("run", job, "--start-over"))
}
