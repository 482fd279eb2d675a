package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
)

// followEvery is how often new log lines are fetched.
const followEvery = 500 * time.Millisecond

func logsCommand(t *terminal, p *clusterTarget, output *string) *cobra.Command {
	var follow bool
	c := &cobra.Command{Use: "logs ID", Short: "Print what the nodes logged about a job", Args: exactlyOne("a job id"),
		RunE: func(c *cobra.Command, args []string) error {
			ctx := c.Context()
			if err := jobID(args[0]); err != nil {
				return err
			}
			client, _, err := t.dial(ctx, *p, slog.New(newLogHandler(t, slog.LevelWarn)))
			if err != nil {
				return err
			}
			return printLogs(ctx, t, client, args[0], follow, *output)
		}}
	c.Flags().BoolVarP(&follow, "follow", "f", false, "print new lines until the job has ended")
	return c
}

// logLine is a line of a node's log as -o json prints it.
type logLine struct {
	Node string `json:"node"`
	Line string `json:"line"`
}

func printLogs(ctx context.Context, t *terminal, c *api.Client, id string, follow bool, output string) error {
	q, e := api.LogRequest{ID: id}, json.NewEncoder(t.out)
	e.SetEscapeHTML(false)
	for {
		ended, a := !follow, api.LogResponse{}
		j, err := findJob(ctx, clusterJobs{c}, id)
		if err == nil {
			ended = ended || j.Status.Ended()
			err = c.Ask(ctx, "job.logs", q, &a)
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
					fmt.Fprintf(t.out, "%s %s\n", addr, line)
				}
			}
		}
		if a.More {
			continue
		}
		if ended {
			if len(a.Silent) > 0 {
				fmt.Fprintf(t.err, "warning: %s did not answer; log lines from there are missing\n", strings.Join(a.Silent, ", "))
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
