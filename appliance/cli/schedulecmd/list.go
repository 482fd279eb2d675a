package schedulecmd

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/local"
	"seikan/appliance/schedules"
	"seikan/appliance/unit"
	"seikan/db/state"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/schedule"
)

func scheduleSubcommands(t *terminal.Terminal, p *connect.Scope, output *string) []*cobra.Command {
	one := func(use, short string, f func(ctx context.Context, name string) error) *cobra.Command {
		return &cobra.Command{Use: use + " JOB", Short: short, Args: cmdline.ExactlyOne("a scheduled job"), ValidArgsFunction: completeSchedules(t),
			RunE: func(c *cobra.Command, args []string) error {
				name := ""
				if p.Cluster() {
					return f(c.Context(), args[0])
				}
				if err := WithSchedules(c.Context(), t, func(jobs *state.Jobs) (err error) {
					name, err = ScheduledAs(c.Context(), jobs, args[0])
					return err
				}); err != nil {
					return err
				}
				return f(c.Context(), name)
			}}
	}
	list := &cobra.Command{Use: "list", Short: "List the scheduled jobs with their next and last start", Args: cobra.NoArgs, RunE: func(c *cobra.Command, _ []string) error {
		return listSchedules(c.Context(), p, t, *output)
	}}
	pause := one("pause", "Pause a scheduled job", func(ctx context.Context, name string) error {
		if p.Cluster() {
			return pauseOnCluster(ctx, t, *p.Target, name, true, *output)
		}
		return Pause(ctx, t, name, true, *output)
	})
	resume := one("resume", "Resume a paused job; missed starts are skipped", func(ctx context.Context, name string) error {
		if p.Cluster() {
			return pauseOnCluster(ctx, t, *p.Target, name, false, *output)
		}
		return Pause(ctx, t, name, false, *output)
	})
	remove := one("remove", "Remove a job from the schedule; a run that has started continues", func(ctx context.Context, name string) error {
		if p.Cluster() {
			return removeOnCluster(ctx, t, *p.Target, name, *output)
		}
		return Remove(ctx, t, name, *output)
	})
	due := false
	start := one("start", "Run a scheduled job now, as its timer does, and report a failure", func(ctx context.Context, name string) error {
		if p.Cluster() {
			return exit.Classify(jobview.ActOnSaved(ctx, t, *p.Target, savedjob.Action{Name: name, Action: savedjob.Run}, *output))
		}
		return Start(ctx, t, name, due)
	})
	start.Flags().BoolVar(&due, "due", false, "only if a start is due")
	_ = start.Flags().MarkHidden("due") // the flag is there; timers use it
	settle := one("settle", "Report how the last run ended, unless it was already reported", func(ctx context.Context, name string) error { return settleScheduled(ctx, t, name) })
	settle.Hidden = true
	return []*cobra.Command{list, remove, settle,
		cmdline.AsOtherName(start, "start", "jobs run"), cmdline.AsOtherName(pause, "pause", "jobs pause"), cmdline.AsOtherName(resume, "resume",
			"jobs unpause")}
}

// WithSchedules opens the state of this user's jobs.
func WithSchedules(ctx context.Context, t *terminal.Terminal, f func(*state.Jobs) error) error {
	return connect.WithState(ctx, t, func(l *local.State) error { return f(l.Jobs) })
}

// ScheduledAs returns the name under which a job is scheduled, from its name or its file.
func ScheduledAs(ctx context.Context, jobs *state.Jobs, job string) (string, error) {
	all, err := jobs.SavedJobs(ctx)
	if err != nil {
		return "", err
	}
	path, err := filepath.Abs(job)
	if err != nil {
		return "", err
	}
	name, err := schedules.StoredName(ctx, jobs, job)
	if err != nil {
		return "", err
	}
	var found []string
	for _, s := range all {
		var run scheduledRun
		switch {
		case s.Name == name:
			return name, nil
		case json.Unmarshal([]byte(s.Job), &run) == nil && run.File == path:
			found = append(found, s.Name)
		}
	}
	switch len(found) {
	case 0:
		return "", exit.Error{Code: exit.NotFound,
			Err: fmt.Errorf("job %s is not scheduled; seikan schedule list shows the scheduled jobs"+connect.OrOnCluster, job)}
	case 1:
		return found[0], nil
	}
	return "", exit.Error{Code: exit.Usage, Err: fmt.Errorf("%s is scheduled more than once: as %s; enter one of these names", job, strings.Join(found, ", "))}
}

// printSchedules prints scheduled jobs as a table or as JSON.
func printSchedules(t *terminal.Terminal, views []schedules.View, output string) error {
	if output == "json" {
		return terminal.PrintJSON(t, views)
	}
	w := tabwriter.NewWriter(t.Out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "JOB\tTIMES\tNEXT START\tLAST START\tRESULT")
	for _, v := range views {
		next := "paused"
		last := "-"
		result := "-"
		if v.Next != nil {
			next = startIn(v.Timezone, *v.Next)
		}
		if v.Last != nil {
			last = startIn(v.Timezone, *v.Last)
			result = cmp.Or(v.Status, "-")
		}
		if v.Skipped > 0 {
			result += fmt.Sprintf(", %s skipped", terminal.Counted(v.Skipped, "start"))
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", v.Job, v.Times, next, last, result)
	}
	return w.Flush()
}

// Pause pauses a schedule of this machine, or continues it if pause is false.
func Pause(ctx context.Context, t *terminal.Terminal, name string, pause bool, output string) error {
	timers, err := unit.OwnTimers(ctx)
	if err != nil {
		return err
	}
	var s state.SavedJob
	err = WithSchedules(ctx, t, func(jobs *state.Jobs) (err error) {
		s, err = schedules.Pause(ctx, jobs, name, pause)
		return err
	})
	if err != nil {
		return err
	}
	if pause {
		if err := timers.Stop(ctx, unitOf(name)); err != nil {
			return err
		}
		return terminal.PrintResult(t, output, fmt.Sprintf("job %s is paused", name))
	}
	if err := timers.Start(ctx, unitOf(name)); err != nil {
		return err
	}
	times, err := schedule.Parse(s.Times, s.Zone)
	if err != nil {
		return err
	}
	return terminal.PrintResult(t, output, fmt.Sprintf("job %s is scheduled; next start: %s", name, startText(times.Next(time.Now()))))
}

// Remove removes a schedule of this machine and its timer.
func Remove(ctx context.Context, t *terminal.Terminal, name, output string) error {
	timers, err := unit.OwnTimers(ctx)
	if err != nil {
		return err
	}
	err = WithSchedules(ctx, t, func(jobs *state.Jobs) error {
		if _, err := jobs.SavedJob(ctx, name); err != nil {
			return err
		}
		if err := timers.Remove(ctx, unitOf(name)); err != nil {
			return err
		}
		return jobs.RemoveSavedJob(ctx, name)
	})
	if err != nil {
		return err
	}
	return terminal.PrintResult(t, output, fmt.Sprintf("job %s is no longer scheduled", name))
}

var unsafeInUnit = lazyregexp.New(`[^A-Za-z0-9_.-]+`)

// unitOf returns the name of the units that start a job. Names that systemd does not allow are shortened and get a checksum.
func unitOf(name string) string {
	const longest = 100
	safe := strings.Trim(unsafeInUnit.ReplaceAllString(filepath.Base(name), "-"), "-")
	if safe != name || len(name) > longest {
		sum := sha256.Sum256([]byte(name))
		safe = strings.TrimLeft(safe[:min(len(safe), longest)]+"-"+hex.EncodeToString(sum[:4]), "-")
	}
	return "seikan-schedule-" + safe
}

// completeSchedules completes the names of scheduled jobs.
func completeSchedules(t *terminal.Terminal) cobra.CompletionFunc {
	return func(c *cobra.Command, args []string, _ string) (names []cobra.Completion, _ cobra.ShellCompDirective) {
		if len(args) == 0 {
			_ = WithSchedules(c.Context(), t, func(jobs *state.Jobs) error { // without them, nothing is completed
				all, err := jobs.SavedJobs(c.Context())
				for _, s := range all {
					names = append(names, s.Name)
				}
				return err
			})
		}
		return names, cobra.ShellCompDirectiveNoFileComp
	}
}
