package cli

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/engine/runtime/master"
)

func moveCommand(t *terminal, p *clusterTarget, output *string) *cobra.Command {
	var node string
	c := &cobra.Command{
		Use:   "move JOB --to NODE",
		Short: "Give a job with local files another node",
		Long: "A job that uses local files which the nodes do not share stays on one node. Move chooses the node of its later runs, and of\n" +
			"a run that waits to be planned. JOB is the job's name, or the ID of a run.\n\n" +
			"Move copies and deletes nothing. Earlier output stays on the old node, and the job keeps its cursors, its list of delivered\n" +
			"files and its checkpoints. Copy the files first if the new node should have them.",
		Example: "  seikan jobs move nightly-export --to n2:5801 -m cluster",
		Args:    exactlyOne("the name or ID of a job"),
	}
	c.Flags().StringVar(&node, "to", "", "ID or address of the new `NODE`")
	c.RunE = func(c *cobra.Command, args []string) error {
		if node == "" {
			return coded{exitUsage, errors.New("--to is missing; seikan node list shows the nodes")}
		}
		target, err := findNode(c.Context(), t, *p, node)
		if err != nil {
			return err
		}
		var moved master.Moved
		if err := ask(c.Context(), t, *p, api.MethodJobMove, api.MoveRequest{Job: args[0], Node: target.ID}, &moved); err != nil {
			return withCode(err)
		}
		if *output == "json" {
			return printJSON(t, moved)
		}
		printMoved(t, moved)
		return nil
	}
	return c
}

func printMoved(t *terminal, m master.Moved) {
	fmt.Fprintf(t.out, "job %s now runs on node %s\n", printable(m.Job), m.To)
	if m.From == "" || m.From == m.To {
		return
	}
	files := "The job's files"
	if len(m.Paths) > 0 {
		files = "The files at " + withoutControls(strings.Join(m.Paths, ", "))
	}
	fmt.Fprintf(t.out, "%s stay on node %s, and are no longer read, replaced or deleted.\n", files, m.From)
	fmt.Fprintln(t.out, "The job keeps its cursors, delivered files and checkpoints, so it does not write again what it has written there.")
	job := shellWord(printable(m.Job))
	fmt.Fprintf(t.out, "Copy the files to the new node, or let the job start over: %s, or %s\n",
		t.clusterCommand("forget", job), t.clusterCommand("run", job, "--start-over"))
}
