package cli

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"seikan/appliance/local"
	"seikan/db/state"
)

func jobsCommand(t *terminal) *cobra.Command {
	c := &cobra.Command{
		Use:   "jobs",
		Short: "List the jobs that ran on this machine without a cluster; show, cancel or savepoint one",
		Example: "  seikan jobs                   # all jobs, newest first\n" +
			"  seikan jobs show ID           # status, pipelines, checkpoints, earlier runs, events\n" +
			"  seikan jobs savepoint ID      # stop it; seikan run FILE --restore ID resumes it\n" +
			"  seikan jobs -o json | jq -r '.[] | select(.status == \"FAILED\") | .id'",
		Args: knownCommand,
	}
	output := outputFlag(c)
	c.RunE = func(c *cobra.Command, _ []string) error {
		return withLocal(c.Context(), t, func(l jobStore) error { return listJobs(c.Context(), t, l, *output) })
	}
	one := func(use, short string, which func(state.Status) bool, f func(ctx context.Context, l jobStore, id string) error) {
		c.AddCommand(&cobra.Command{Use: use + " ID", Short: short, Args: exactlyOne("a job id"), ValidArgsFunction: completeJobs(which),
			RunE: func(c *cobra.Command, args []string) error {
				return withLocal(c.Context(), t, func(l jobStore) error { return f(c.Context(), l, args[0]) })
			}})
	}
	live := func(s state.Status) bool { return !s.Ended() }
	one("show", "Show a job with its pipelines, tables, checkpoints, runs and events", func(state.Status) bool { return true },
		func(ctx context.Context, l jobStore, id string) error { return showJob(ctx, t, l, id, *output) })
	end := func(want state.Desired, after string) func(ctx context.Context, l jobStore, id string) error {
		return func(ctx context.Context, l jobStore, id string) error {
			j, err := stopJob(ctx, l, id, want)
			if err != nil {
				return err
			}
			fmt.Fprintf(t.out, "job %s: %s%s\n", id, j.Status, after)
			return nil
		}
	}
	c.AddCommand(forgetCommand(t, func(ctx context.Context, f func(l jobStore) error) error { return withLocal(ctx, t, f) }))
	c.AddCommand(resyncCommand(t, output, func(ctx context.Context, _ string, f func(l jobStore) error) error { return withLocal(ctx, t, f) }))
	one("cancel", "Cancel a running job; committed data stays", live, end(state.WantCancel, ""))
	one("savepoint", "Stop a running job with a savepoint", live, end(state.WantSavepoint, "; resume it with: seikan run FILE --restore ID"))
	return c
}

func withLocal(ctx context.Context, t *terminal, f func(l jobStore) error) error {
	dir, err := local.StateDir()
	if err != nil {
		return err
	}
	l, err := local.Open(ctx, dir, slog.New(newLogHandler(t, slog.LevelWarn)))
	if err != nil {
		return err
	}
	return errors.Join(f(localJobs{l.Jobs, l}), l.Close())
}

// completeJobs completes the ids of jobs whose status fits. It does not create a state directory.
func completeJobs(fits func(state.Status) bool) cobra.CompletionFunc {
	return func(c *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
		const none = cobra.ShellCompDirectiveNoFileComp
		dir, err := local.StateDir()
		if err != nil || len(args) > 0 && c.Name() != "run" {
			return nil, none
		}
		if _, err := os.Stat(filepath.Join(dir, "local.db")); err != nil {
			return nil, none
		}
		l, err := local.Open(context.Background(), dir, slog.New(slog.DiscardHandler))
		if err != nil {
			return nil, none
		}
		defer l.Close() // nothing was written
		jobs, _, err := l.Jobs.Jobs(context.Background(), state.Filter{}, "", 100)
		if err != nil {
			return nil, none
		}
		var out []cobra.Completion
		for _, j := range jobs {
			if fits(j.Status) {
				out = append(out, cobra.CompletionWithDesc(j.ID, j.Name+" "+string(j.Status)))
			}
		}
		return out, none | cobra.ShellCompDirectiveKeepOrder
	}
}

// lister returns the command that lists the jobs of a store.
func lister(l jobStore) string {
	if _, ok := l.(clusterJobs); ok {
		return "seikan job list"
	}
	return "seikan jobs"
}

func findJob(ctx context.Context, l jobStore, id string) (state.Job, error) {
	j, err := l.Job(ctx, id)
	if errors.Is(err, state.ErrNotFound) {
		err = coded{exitNotFound, fmt.Errorf("job %s not found; %s lists all jobs", id, lister(l))}
	}
	return j, err
}
