// Package jobscmd has seikan jobs with its subcommands, and apply and export, which exchange saved jobs with a folder. Start at Command.
package jobscmd

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/runcmd"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/config"
	"seikan/db/state"
)

// Command returns seikan jobs, or its other name seikan job, which has the default -m cluster.
func Command(t *terminal.Terminal, name string) *cobra.Command {
	c := &cobra.Command{Use: name, Short: "List, stop, restore and save the jobs of this machine or a cluster",
		Long: jobsHelp, Example: jobsExamples, Args: cmdline.KnownCommand}
	where, implied := "local", ""
	if name == "job" {
		where, implied = "cluster", " -m cluster"
		cmdline.AsOtherName(c, name, "jobs"+implied)
		c.Short = "Run, list, stop, restore and save the jobs of a cluster"
		c.Long += "\n\n" + cmdline.JobArgumentHelp
	}
	s, output := connect.ScopeFlags(c, where, "whose jobs"), cmdline.OutputFlag(c)
	s.AcceptToken(c)
	list := &cobra.Command{Use: "list", Short: "List the runs, newest first", Args: cobra.NoArgs}
	list.RunE = func(c *cobra.Command, _ []string) error {
		announceScope(s, t, *output)
		return s.WithJobs(c.Context(), t, func(b connect.JobStore) error { return listJobs(c.Context(), t, b, *output) })
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		if name == "job" && c.Flags().NFlag() == 0 {
			return c.Help()
		}
		return list.RunE(c, args)
	}
	c.PersistentPreRun = func(sub *cobra.Command, args []string) {
		locate(s, t, sub, args)
		if t.Err.Screen && sub != c && sub != list {
			announceScope(s, t, *output)
		}
	}
	with := func(ctx context.Context, f func(connect.JobStore) error) error { return s.WithJobs(ctx, t, f) }
	p, saved := s.Target, triggerCommands(t, s, output)
	show, logs := showJobCommand(t, output, with), logsCommand(t, output, with)
	report, diff := reportCommand(t, output, with), diffCommand(t, output, with)
	stop, restore := stopCommand(t, s, output), restoreCommand(t, s, output)
	rejected := rejectedCommand(t, output, with)
	resync, schema := resyncCommand(t, output, with), schemaCommand(t, output, with)

	cmdline.AddGroup(c, "Watch", list, show, report, logs)
	cmdline.AddGroup(c, "Start and stop", saved.run, needsCluster(s, waitCommand(t, p, output), "seikan run waits for its job"), stop, restore,
		needsCluster(s, cutoverCommand(t, p, output), "on this machine, add --cutover to the command seikan copy --follow"))
	cmdline.AddGroup(c, "Correct the data", rejected, resync, schema, forgetCommand(t, with))
	cmdline.AddGroup(c, "Change a job", planCommand(t, s, output), diff,
		needsCluster(s, moveCommand(t, p, output), "a job of this machine has no node"))
	cmdline.AddGroup(c, "Saved and scheduled jobs",
		needsCluster(s, saveCommand(t, p, output), "seikan schedule runs a job file regularly on this machine"),
		savedCommand(t, s, output), saved.pause, saved.unpause,
		needsCluster(s, versionsCommand(t, p, output), "a schedule of this machine reads its job file at each start"),
		needsCluster(s, backfillCommand(t, p, output), "on this machine, use seikan run FILE -i run_date=DATE for each date"),
		saved.remove, cleanupsCommand(t, s, output))
	c.AddCommand(
		cmdline.AsOtherName(needsCluster(s, submitCommand(t, p, output), "seikan run runs a job file on this machine"), "submit", "jobs run -m cluster"),
		cmdline.AsOtherName(stopCommand(t, s, output), "cancel", "jobs stop"+implied),
		cmdline.AsOtherName(endCommand(t, s, output, new(true)), "savepoint", "jobs stop --savepoint"+implied),
		cmdline.AsOtherName(saved.resume, "resume", "jobs unpause"+implied))
	if name == "jobs" {
		for _, sub := range []*cobra.Command{show, report, logs, diff, rejected, resync, schema} {
			sub.ValidArgsFunction = completeLocalJobs(s, func(state.Status) bool { return true })
		}
		stop.ValidArgsFunction = completeLocalJobs(s, func(s state.Status) bool { return !s.Ended() })
		restore.ValidArgsFunction = completeLocalJobs(s, jobview.IsRestorable)
	}
	return c
}

// completeLocalJobs is jobview.CompleteJobs for a command that may be about a cluster, where the IDs of this machine mean nothing.
func completeLocalJobs(p *connect.Scope, fits func(state.Status) bool) cobra.CompletionFunc {
	return func(c *cobra.Command, args []string, typed string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if p.Cluster() {
			return nil, cobra.ShellCompDirectiveDefault
		}
		return jobview.CompleteJobs(fits)(c, args, typed)
	}
}

// namedInReports are the subcommands that the log and the report of a job advise with its ID, wherever the job runs.
var namedInReports = []string{"schema", "resync", "rejected", "report"}

// locate corrects the default of -m. Only the other name seikan job looks for an ID on this machine, because stored remedies rely on that.
func locate(p *connect.Scope, t *terminal.Terminal, sub *cobra.Command, args []string) {
	chosen := *p.Target != (connect.Target{}) || sub.Flags().Changed("master")
	switch {
	case sub.Name() == "cleanups": // only a cluster has any
		p.Where.Value = "cluster"
	case chosen || !p.Cluster() || !slices.Contains(namedInReports, sub.Name()):
	case connect.IsJobID(args[0]) && connect.RanLocally(sub.Context(), t, args[0]):
		p.Where.Value = "local"
	}
}

// announceScope says whose jobs a command shows. It uses standard error, because scripts read the output.
func announceScope(p *connect.Scope, t *terminal.Terminal, output string) {
	if output == "json" {
		return
	}
	if !p.Cluster() {
		fmt.Fprintln(t.Err, "Jobs of this machine (for a cluster, add -m cluster)")
		return
	}
	if p.UsesToken() { // the command line names the cluster
		return
	}
	// The command reports the problems of the configuration when it connects.
	cfg, _ := config.Load(config.Options{Role: config.Client, ClusterName: p.Target.Name, Executable: t.Executable()})
	if credential, err := connect.CredentialOf(cfg); err == nil && credential != nil {
		cfg.ClusterName = credential.Cluster
	}
	fmt.Fprintf(t.Err, "Jobs of the cluster %s\n", terminal.Printable(cfg.ClusterName))
}

// needsCluster makes c fail without a cluster, and say what to do instead.
func needsCluster(p *connect.Scope, c *cobra.Command, instead string) *cobra.Command {
	c.Short += " (cluster only)"
	c.PreRunE = func(c *cobra.Command, _ []string) error {
		if p.Cluster() {
			return nil
		}
		return exit.Error{Code: exit.Usage, Err: fmt.Errorf("%s needs a cluster: add -m cluster; %s", c.Name(), instead)}
	}
	return c
}

// printJob prints a job's id, name and status.
func printJob(t *terminal.Terminal, j state.Job, output string) error {
	if output == "json" {
		return terminal.PrintJSON(t, map[string]string{"id": j.ID, "name": j.Name, "status": string(j.Status)})
	}
	fmt.Fprintf(t.Out, "job %s (%s): %s\n", j.ID, j.Name, j.Status)
	return nil
}

// send submits a job, waits for its end if wait is set, and prints it.
func send(ctx context.Context, t *terminal.Terminal, r runcmd.ClusterRun, wait bool, output string) error {
	r.SetOutput(output)
	if !wait {
		r.Quiet = true
		c, _, j, err := r.Submitted(ctx, t, r.Log(t))
		if err == nil {
			j, err = runcmd.Begun(ctx, t, c, j)
		}
		if err != nil {
			return err
		}
		return printJob(t, j, output)
	}
	c, j, code := runcmd.RunOnCluster(ctx, t, r)
	if r.JSON && c != nil && j.ID != "" {
		if err := jobview.Show(context.WithoutCancel(ctx), t, connect.ClusterJobs{Client: c}, j.ID, output); err != nil {
			return err
		}
	}
	if code != exit.OK {
		return exit.Error{Code: code}
	}
	return nil
}
