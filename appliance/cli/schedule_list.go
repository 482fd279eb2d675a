package cli

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/local"
	"seikan/appliance/schedules"
	"seikan/appliance/unit"
	"seikan/db/state"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/schedule"
)

func scheduleSubcommands(t *terminal, p *scope, output *string) []*cobra.Command {
	one := func(use, short string, f func(ctx context.Context, name string) error) *cobra.Command {
		return &cobra.Command{Use: use + " JOB", Short: short, Args: exactlyOne("a scheduled job"), ValidArgsFunction: completeSchedules(t),
			RunE: func(c *cobra.Command, args []string) error {
				name := ""
				if p.cluster() {
					return f(c.Context(), args[0])
				}
				if err := withSchedules(c.Context(), t, func(jobs *state.Jobs) (err error) {
					name, err = scheduledAs(c.Context(), jobs, args[0])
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
		if p.cluster() {
			return pauseOnCluster(ctx, t, *p.clusterTarget, name, true, *output)
		}
		return pauseSchedule(ctx, t, name, true, *output)
	})
	resume := one("resume", "Resume a paused job; missed starts are skipped", func(ctx context.Context, name string) error {
		if p.cluster() {
			return pauseOnCluster(ctx, t, *p.clusterTarget, name, false, *output)
		}
		return pauseSchedule(ctx, t, name, false, *output)
	})
	remove := one("remove", "Remove a job from the schedule; a run that has started continues", func(ctx context.Context, name string) error {
		if p.cluster() {
			return removeOnCluster(ctx, t, *p.clusterTarget, name, *output)
		}
		return removeSchedule(ctx, t, name, *output)
	})
	due := false
	start := one("start", "Run a scheduled job now, as its timer does, and report a failure", func(ctx context.Context, name string) error {
		if p.cluster() {
			return withCode(actOnSaved(ctx, t, *p.clusterTarget, savedjob.Action{Name: name, Action: savedjob.Run}, *output))
		}
		return startScheduled(ctx, t, name, due)
	})
	start.Flags().BoolVar(&due, "due", false, "only if a start is due")
	_ = start.Flags().MarkHidden("due") // the flag is there; timers use it
	settle := one("settle", "Report how the last run ended, unless it was already reported", func(ctx context.Context, name string) error { return settleScheduled(ctx, t, name) })
	settle.Hidden = true
	return []*cobra.Command{list, remove, settle,
		asOtherName(start, "start", "jobs run"), asOtherName(pause, "pause", "jobs pause"), asOtherName(resume, "resume", "jobs unpause")}
}

// withSchedules opens the state of this user's jobs.
func withSchedules(ctx context.Context, t *terminal, f func(*state.Jobs) error) error {
	return withState(ctx, t, func(l *local.State) error { return f(l.Jobs) })
}

func withState(ctx context.Context, t *terminal, f func(*local.State) error) error {
	return local.With(ctx, slog.New(newLogHandler(t, slog.LevelWarn)), f)
}

// scheduledAs returns the name under which a job is scheduled, from its name or its file.
func scheduledAs(ctx context.Context, jobs *state.Jobs, job string) (string, error) {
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
		return "", coded{exitNotFound, fmt.Errorf("job %s is not scheduled; seikan schedule list shows the scheduled jobs"+orOnCluster, job)}
	case 1:
		return found[0], nil
	}
	return "", coded{exitUsage, fmt.Errorf("%s is scheduled more than once: as %s; enter one of these names", job, strings.Join(found, ", "))}
}

// printSchedules prints scheduled jobs as a table or as JSON.
func printSchedules(t *terminal, views []schedules.View, output string) error {
	if output == "json" {
		return printJSON(t, views)
	}
	w := tabwriter.NewWriter(t.out, 0, 0, 2, ' ', 0)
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
			result += fmt.Sprintf(", %s skipped", counted(v.Skipped, "start"))
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", v.Job, v.Times, next, last, result)
	}
	return w.Flush()
}

func pauseSchedule(ctx context.Context, t *terminal, name string, pause bool, output string) error {
	timers, err := unit.OwnTimers(ctx)
	if err != nil {
		return err
	}
	var s state.SavedJob
	err = withSchedules(ctx, t, func(jobs *state.Jobs) (err error) {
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
		return printResult(t, output, fmt.Sprintf("job %s is paused", name))
	}
	if err := timers.Start(ctx, unitOf(name)); err != nil {
		return err
	}
	times, err := schedule.Parse(s.Times, s.Zone)
	if err != nil {
		return err
	}
	return printResult(t, output, fmt.Sprintf("job %s is scheduled; next start: %s", name, startText(times.Next(time.Now()))))
}

func removeSchedule(ctx context.Context, t *terminal, name, output string) error {
	timers, err := unit.OwnTimers(ctx)
	if err != nil {
		return err
	}
	err = withSchedules(ctx, t, func(jobs *state.Jobs) error {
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
	return printResult(t, output, fmt.Sprintf("job %s is no longer scheduled", name))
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
func completeSchedules(t *terminal) cobra.CompletionFunc {
	return func(c *cobra.Command, args []string, _ string) (names []cobra.Completion, _ cobra.ShellCompDirective) {
		if len(args) == 0 {
			_ = withSchedules(c.Context(), t, func(jobs *state.Jobs) error { // without them, nothing is completed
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
