package cli

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"seikan/db/state"
)

func jobCommand(t *terminal) *cobra.Command {
	c := &cobra.Command{
		Use:   "job",
		Short: "Submit jobs to a cluster; list, show, stop and restore them",
		Example: "  seikan job submit job.conf --wait\n" +
			"  seikan job list\n" +
			"  seikan job logs -f ID\n" +
			"  seikan job savepoint ID && seikan job restore ID",
		Args: knownCommand,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	p, output := placeFlags(c), outputFlag(c)
	c.AddCommand(submitCommand(t, p, output), restoreCommand(t, p, output), logsCommand(t, p, output), diffCommand(t, p, output))
	c.AddCommand(&cobra.Command{Use: "list", Short: "List the jobs, newest first", Args: cobra.NoArgs, RunE: func(c *cobra.Command, _ []string) error {
		return withCluster(c.Context(), t, *p, func(b jobStore) error { return listJobs(c.Context(), t, b, *output) })
	}})
	c.AddCommand(forgetCommand(t, func(ctx context.Context, f func(b jobStore) error) error { return withCluster(ctx, t, *p, f) }))
	c.AddCommand(resyncCommand(t, output, func(ctx context.Context, job string, f func(b jobStore) error) error {
		if *p == (place{}) && ranLocally(ctx, t, job) { // the log of a job names this command wherever it runs
			return withLocal(ctx, t, f)
		}
		return withCluster(ctx, t, *p, f)
	}))
	one := func(use, short string, f func(ctx context.Context, b jobStore, id string) error, aliases ...string) {
		c.AddCommand(&cobra.Command{Use: use + " ID", Aliases: aliases, Short: short, Args: exactlyOne("a job id"), RunE: func(c *cobra.Command, args []string) error {
			if err := jobID(args[0]); err != nil {
				return err
			}
			return withCluster(c.Context(), t, *p, func(b jobStore) error { return f(c.Context(), b, args[0]) })
		}})
	}
	one("show", "Show a job with its pipelines, tables, checkpoints, runs and events", func(ctx context.Context, b jobStore, id string) error { return showJob(ctx, t, b, id, *output) })
	end := func(want state.Desired) func(ctx context.Context, b jobStore, id string) error {
		return func(ctx context.Context, b jobStore, id string) error {
			j, err := stopJob(ctx, b, id, want)
			if err != nil {
				return err
			}
			return printJob(t, j, *output)
		}
	}
	one("stop", "Cancel a job; committed data stays", end(state.WantCancel), "cancel")
	one("savepoint", "Stop a job with a savepoint, from which restore resumes it", end(state.WantSavepoint))
	return c
}

// printJob prints a job's id, name and status.
func printJob(t *terminal, j state.Job, output string) error {
	if output == "json" {
		return printJSON(t, map[string]string{"id": j.ID, "name": j.Name, "status": string(j.Status)})
	}
	fmt.Fprintf(t.out, "job %s (%s): %s\n", j.ID, j.Name, j.Status)
	return nil
}

// jobID checks an argument that must be a job id.
func jobID(text string) error {
	err := checkID(text)
	if text == "" {
		err = errors.New("the job id is empty")
	}
	if err != nil {
		return coded{exitUsage, err}
	}
	return nil
}

// send submits a job, waits for its end if wait is set, and prints it.
func send(ctx context.Context, t *terminal, r clusterRun, wait bool, output string) error {
	r.quiet = output == "json"
	if !wait {
		r.quiet = true
		c, _, j, err := r.submitted(ctx, t, r.log(t))
		if err == nil {
			j, err = begun(ctx, t, c, j)
		}
		if err != nil {
			return err
		}
		return printJob(t, j, output)
	}
	c, j, code := runOnCluster(ctx, t, r)
	if output == "json" && c != nil && j.ID != "" {
		if err := showJob(context.WithoutCancel(ctx), t, clusterJobs{c}, j.ID, output); err != nil {
			return err
		}
	}
	if code != exitOK {
		return coded{code: code}
	}
	return nil
}
