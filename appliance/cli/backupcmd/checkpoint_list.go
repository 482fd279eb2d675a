package backupcmd

import (
	"context"
	"fmt"
	"text/tabwriter"
	"time"

	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
)

// storedCheckpoint is a checkpoint as -o json prints it.
type storedCheckpoint struct {
	Checkpoint   string                 `json:"checkpoint"`
	Kind         state.Kind             `json:"kind"`
	Status       state.CheckpointStatus `json:"status"`
	Attempt      int64                  `json:"attempt"`
	Triggered    time.Time              `json:"triggered"`
	Completed    *time.Time             `json:"completed"`
	Bytes        int64                  `json:"bytes"`
	Manifest     string                 `json:"manifest,omitempty"`
	SHA256       string                 `json:"sha256,omitempty"`
	Acknowledged bool                   `json:"acknowledged"`
	Error        string                 `json:"error,omitempty"`
}

func viewStored(c state.Checkpoint) storedCheckpoint {
	return storedCheckpoint{keyText(c.Key), c.Kind, c.Status, c.Attempt, c.Triggered, jobview.KnownTime(c.Completed), c.Manifest.Size, c.Manifest.Name,
		c.Manifest.Checksum, c.Acknowledged, c.Error}
}

// checkpointsOf returns the checkpoints of the job in args, or of all jobs.
func checkpointsOf(ctx context.Context, store connect.JobStore, args []string) (out []state.Checkpoint, err error) {
	var jobs []state.Job
	if len(args) == 1 {
		j, err := connect.FindByIDOrName(ctx, store, args[0])
		if err != nil {
			return nil, err
		}
		jobs = []state.Job{j}
	} else if jobs, err = connect.AllJobs(ctx, store); err != nil {
		return nil, err
	}
	for _, j := range jobs {
		all, err := store.Checkpoints(ctx, j.ID, 100000)
		if err != nil {
			return nil, err
		}
		out = append(out, all...)
	}
	return out, nil
}

func listCheckpoints(ctx context.Context, t *terminal.Terminal, l connect.JobStore, args []string, output string) error {
	all, err := checkpointsOf(ctx, l, args)
	if err != nil {
		return err
	}
	views := make([]storedCheckpoint, len(all))
	for i, c := range all {
		views[i] = viewStored(c)
	}
	if output == "json" {
		return terminal.PrintJSON(t, views)
	}
	w := tabwriter.NewWriter(t.Out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "CHECKPOINT\tKIND\tSTATUS\tCOMPLETED\tBYTES\tERROR")
	for _, v := range views {
		completed := "-"
		if v.Completed != nil {
			completed = v.Completed.Local().Format(terminal.TimeLayout)
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%d\t%s\n", v.Checkpoint, v.Kind, v.Status, completed, v.Bytes, v.Error)
	}
	return w.Flush()
}
