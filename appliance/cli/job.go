package cli

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"seikan/appliance/config"
	"seikan/db/state"
)

// jobCommand returns seikan jobs, or its other name seikan job, which has the default -m cluster.
func jobCommand(t *terminal, name string) *cobra.Command {
	c := &cobra.Command{Use: name, Short: "List, stop, restore and save the jobs of this machine or a cluster",
		Long: jobsHelp, Example: jobsExamples, Args: knownCommand}
	where, implied := "local", ""
	if name == "job" {
		where, implied = "cluster", " -m cluster"
		asOtherName(c, name, "jobs"+implied)
		c.Short = "Run, list, stop, restore and save the jobs of a cluster"
		c.Long += "\n\n" + jobArgumentHelp
	}
	s, output := scopeFlags(c, where, "whose jobs"), outputFlag(c)
	s.acceptToken(c)
	list := &cobra.Command{Use: "list", Short: "List the runs, newest first", Args: cobra.NoArgs}
	list.RunE = func(c *cobra.Command, _ []string) error {
		announceScope(s, t, *output)
		return s.withJobs(c.Context(), t, func(b jobStore) error { return listJobs(c.Context(), t, b, *output) })
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		if name == "job" && c.Flags().NFlag() == 0 {
			return c.Help()
		}
		return list.RunE(c, args)
	}
	c.PersistentPreRun = func(sub *cobra.Command, args []string) {
		locate(s, t, sub, args)
		if t.err.screen && sub != c && sub != list {
			announceScope(s, t, *output)
		}
	}
	with := func(ctx context.Context, f func(jobStore) error) error { return s.withJobs(ctx, t, f) }
	p, saved := s.clusterTarget, triggerCommands(t, s, output)
	show, logs := showJobCommand(t, output, with), logsCommand(t, output, with)
	report, diff := reportCommand(t, output, with), diffCommand(t, output, with)
	stop, restore := stopCommand(t, s, output), restoreCommand(t, s, output)
	rejected := rejectedCommand(t, output, with)
	resync, schema := resyncCommand(t, output, with), schemaCommand(t, output, with)

	addGroup(c, "Watch", list, show, report, logs)
	addGroup(c, "Start and stop", saved.run, needsCluster(s, waitCommand(t, p, output), "seikan run waits for its job"), stop, restore,
		needsCluster(s, cutoverCommand(t, p, output), "on this machine, add --cutover to the command seikan copy --follow"))
	addGroup(c, "Correct the data", rejected, resync, schema, forgetCommand(t, with))
	addGroup(c, "Change a job", planCommand(t, s, output), diff,
		needsCluster(s, moveCommand(t, p, output), "a job of this machine has no node"))
	addGroup(c, "Saved and scheduled jobs",
		needsCluster(s, saveCommand(t, p, output), "seikan schedule runs a job file regularly on this machine"),
		savedCommand(t, s, output), saved.pause, saved.unpause,
		needsCluster(s, versionsCommand(t, p, output), "a schedule of this machine reads its job file at each start"),
		needsCluster(s, backfillCommand(t, p, output), "on this machine, use seikan run FILE -i run_date=DATE for each date"),
		saved.remove, cleanupsCommand(t, s, output))
	c.AddCommand(
		asOtherName(needsCluster(s, submitCommand(t, p, output), "seikan run runs a job file on this machine"), "submit", "jobs run -m cluster"),
		asOtherName(stopCommand(t, s, output), "cancel", "jobs stop"+implied),
		asOtherName(endCommand(t, s, output, new(true)), "savepoint", "jobs stop --savepoint"+implied),
		asOtherName(saved.resume, "resume", "jobs unpause"+implied))
	if name == "jobs" {
		for _, sub := range []*cobra.Command{show, report, logs, diff, rejected, resync, schema} {
			sub.ValidArgsFunction = completeLocalJobs(s, func(state.Status) bool { return true })
		}
		stop.ValidArgsFunction = completeLocalJobs(s, func(s state.Status) bool { return !s.Ended() })
		restore.ValidArgsFunction = completeLocalJobs(s, isRestorable)
	}
	return c
}

// completeLocalJobs is completeJobs for a command that may be about a cluster, where the IDs of this machine mean nothing.
func completeLocalJobs(p *scope, fits func(state.Status) bool) cobra.CompletionFunc {
	return func(c *cobra.Command, args []string, typed string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if p.cluster() {
			return nil, cobra.ShellCompDirectiveDefault
		}
		return completeJobs(fits)(c, args, typed)
	}
}

// jobOpener calls f with the jobs that a command is about.
type jobOpener func(ctx context.Context, f func(jobStore) error) error

// namedInReports are the subcommands that the log and the report of a job advise with its ID, wherever the job runs.
var namedInReports = []string{"schema", "resync", "rejected", "report"}

// locate corrects the default of -m. Only the other name seikan job looks for an ID on this machine, because stored remedies rely on that.
func locate(p *scope, t *terminal, sub *cobra.Command, args []string) {
	chosen := *p.clusterTarget != (clusterTarget{}) || sub.Flags().Changed("master")
	switch {
	case sub.Name() == "cleanups": // only a cluster has any
		p.where.value = "cluster"
	case chosen || !p.cluster() || !slices.Contains(namedInReports, sub.Name()):
	case isJobID(args[0]) && ranLocally(sub.Context(), t, args[0]):
		p.where.value = "local"
	}
}

// announceScope says whose jobs a command shows. It uses standard error, because scripts read the output.
func announceScope(p *scope, t *terminal, output string) {
	if output == "json" {
		return
	}
	if !p.cluster() {
		fmt.Fprintln(t.err, "Jobs of this machine (for a cluster, add -m cluster)")
		return
	}
	if p.usesToken() { // the command line names the cluster
		return
	}
	// The command reports the problems of the configuration when it connects.
	cfg, _ := config.Load(config.Options{Role: config.Client, ClusterName: p.clusterTarget.cluster, Executable: t.executable()})
	if credential, err := credentialOf(cfg); err == nil && credential != nil {
		cfg.ClusterName = credential.Cluster
	}
	fmt.Fprintf(t.err, "Jobs of the cluster %s\n", printable(cfg.ClusterName))
}

// needsCluster makes c fail without a cluster, and say what to do instead.
func needsCluster(p *scope, c *cobra.Command, instead string) *cobra.Command {
	c.Short += " (cluster only)"
	c.PreRunE = func(c *cobra.Command, _ []string) error {
		if p.cluster() {
			return nil
		}
		return coded{exitUsage, fmt.Errorf("%s needs a cluster: add -m cluster; %s", c.Name(), instead)}
	}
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

// send submits a job, waits for its end if wait is set, and prints it.
func send(ctx context.Context, t *terminal, r clusterRun, wait bool, output string) error {
	r.setOutput(output)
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
	if r.json && c != nil && j.ID != "" {
		if err := showJob(context.WithoutCancel(ctx), t, clusterJobs{c}, j.ID, output); err != nil {
			return err
		}
	}
	if code != exitOK {
		return coded{code: code}
	}
	return nil
}
