package jobscmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/runcmd"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/joblog"
	"seikan/appliance/local"
)

// followEvery is how often new log lines are fetched.
const followEvery = 500 * time.Millisecond

func logsCommand(t *terminal.Terminal, output *string, with connect.JobOpener) *cobra.Command {
	var follow bool
	c := &cobra.Command{Use: "logs JOB", Short: "Print the log of a job", Long: cmdline.JobArgumentHelp, Args: cmdline.ExactlyOne("the ID or name of a job")}
	c.RunE = func(c *cobra.Command, args []string) error {
		return with(c.Context(), func(l connect.JobStore) error {
			id, err := connect.ResolveID(c.Context(), l, args[0], connect.CurrentRun)
			if err != nil {
				return err
			}
			return printLogs(c.Context(), t, l, id, follow, *output)
		})
	}
	c.Flags().BoolVarP(&follow, "follow", "f", false, "print new lines until the job has ended")
	return c
}

// localNode stands for the address of a node in the log of a job of this machine.
const localNode = "local"

// readLogs returns the next lines of a job's log.
func readLogs(ctx context.Context, t *terminal.Terminal, l connect.JobStore, q api.LogRequest) (a api.LogResponse, err error) {
	if c, ok := l.(connect.ClusterJobs); ok {
		err = api.MethodJobLogs.Call(ctx, c, q, &a)
		return a, err
	}
	if err := l.Reap(ctx); err != nil { // the job's process may have died
		return a, err
	}
	dir, err := local.StateDir()
	if err != nil {
		return a, err
	}
	logs, _, err := runcmd.OpenLocalLogs(t, dir)
	if err != nil {
		return a, err
	}
	lines, next, more, err := logs.Lines(q.ID, joblog.Position(q.From[localNode]))
	a = api.LogResponse{Lines: map[string][]string{localNode: lines}, Next: map[string]int64{localNode: int64(next)}, More: more}
	return a, errors.Join(err, logs.Close())
}

// logLine is a line of a node's log as -o json prints it.
type logLine struct {
	Node string `json:"node"`
	Line string `json:"line"`
}

func printLogs(ctx context.Context, t *terminal.Terminal, l connect.JobStore, id string, follow bool, output string) error {
	q, e := api.LogRequest{ID: id}, json.NewEncoder(t.Out)
	e.SetEscapeHTML(false)
	for {
		ended, a := !follow, api.LogResponse{}
		j, err := connect.FindJob(ctx, l, id)
		if err == nil {
			ended = ended || j.Status.Ended()
			a, err = readLogs(ctx, t, l, q)
		}
		switch {
		case ctx.Err() != nil:
			return nil
		case errors.Is(err, api.ErrUnreachable) && follow:
			ended = false // the cluster answers again when it has a master
		case err != nil:
			return err
		default:
			q.From = a.Next
		}
		for _, addr := range slices.Sorted(maps.Keys(a.Lines)) {
			for _, line := range a.Lines[addr] {
				if output == "json" {
					_ = e.Encode(logLine{addr, line}) // a closed pipe is not an error here, as for every other line printed
				} else {
					fmt.Fprintf(t.Out, "%s %s\n", addr, line)
				}
			}
		}
		if a.More {
			continue
		}
		if ended {
			if len(a.Silent) > 0 {
				fmt.Fprintf(t.Err, "warning: %s did not answer; log lines from there are missing\n", strings.Join(a.Silent, ", "))
			}
			return nil
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(followEvery):
		}
	}
}
