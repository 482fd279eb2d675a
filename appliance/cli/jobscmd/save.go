package jobscmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/schedulecmd"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
)

func saveCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	var r savedjob.Request
	var variables []string
	c := &cobra.Command{Use: "save [FILE]", Short: "Save a job file in the cluster, with a trigger", Args: cmdline.AtMostOne("a job file"),
		Long: "Save stores a job file as the next version of the job with its name. Settings that are not given stay as they are.\n" +
			"A streaming job that is running or continuous stops with a savepoint and resumes with the new version.\n" +
			"If the job has run, save first plans the change and prints what it does to each table; see seikan jobs plan.\n" +
			"Without FILE, it changes the settings of the job that -n names.",
		Example: "  seikan jobs save sales.conf --schedule \"0 2 * * *\" --timezone Europe/Berlin -m cluster\n" +
			"  seikan jobs save orders.conf --trigger continuous -m cluster\n" +
			"  seikan jobs save -n sales --restore-version 3 -m cluster"}
	f, afterFailure := c.Flags(), schedulecmd.AfterFailureFlag(c)
	f.StringVar(&r.Verify, "verify", "", "compare source and target at these `TIMES`, or off")
	f.StringVarP(&r.Name, "name", "n", "", "job name; overrides env.job.name")
	f.StringArrayVarP(&variables, "variable", "i", nil, "set `key=value` for ${key} in the file (repeatable)")
	f.StringVar(&r.Trigger, "trigger", "", "manual (default of a new job), schedule, continuous or after")
	f.StringVar(&r.Schedule, "schedule", "", "start at these `TIMES`, as in crontab(5)")
	f.StringVar(&r.Timezone, "timezone", "", "time zone of the schedule (default: UTC)")
	f.StringVar(&r.Apply, "apply", "", "`HOW` a streaming job gets the file: resume (default), start_over (without its position) or later")
	f.Int64Var(&r.RestoreVersion, "restore-version", 0, "save version `N` again instead of a file")
	triggerFlags(c, &r.Settings)
	deleteFlag(c, &r.Delete)
	f.StringVar(&r.Plan, "plan", "", "save only if the plan still has this `DIGEST`, which seikan jobs plan prints")
	c.RunE = func(c *cobra.Command, args []string) error {
		r.AfterFailure = *afterFailure
		switch {
		case len(args) == 0 && r.Name == "", len(args) == 1 && r.RestoreVersion != 0:
			return exit.Error{Code: exit.Usage, Err: errors.New("save expects a job file, or -n with the name of a saved job")}
		case len(args) == 1:
			if err := readInto(c.Context(), t, *p, &r, args[0], variables); err != nil {
				return err
			}
		}
		if err := connect.CheckNodeKnows(c.Context(), t, *p, r); err != nil {
			return err
		}
		var result savedjob.Result
		err := connect.Ask(c.Context(), t, *p, api.MethodSavedSave, r, &result)
		if r.Plan != "" && errors.Is(err, state.ErrConflict) {
			return errors.Join(err, printPresentPlan(c.Context(), t, *p, r, *output))
		}
		if err != nil {
			return exit.Classify(err)
		}
		return printChanges(t, []savedjob.Result{result}, *output)
	}
	return c
}

// readInto puts a job file into a request. A job without a name gets that of its file.
func readInto(ctx context.Context, t *terminal.Terminal, p connect.Target, r *savedjob.Request, path string, variables []string) error {
	file, err := schedulecmd.LoadToSave(ctx, t, p, path, variables, time.Now())
	if err != nil {
		return err
	}
	j, err := submit.FromFile(submit.Request{Name: r.Name}, file)
	if err != nil {
		return err
	}
	r.Name = cmp.Or(j.Identity().Name, strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)))
	r.Text = string(file.Text)
	r.Format = job.FormatOf(path)
	r.Resolved = string(conf.JSON(file.Plain()))
	r.Path, err = filepath.Abs(path)
	return err
}

// printChanges fails if a job was saved but could not be started.
func printChanges(t *terminal.Terminal, results []savedjob.Result, output string) error {
	err := terminal.PrintTable(t, output, results, "JOB\tCHANGE\tTRIGGER\tNEXT START", func(r savedjob.Result) []any {
		next := terminal.TimeText(r.NextMS)
		if r.Starts && r.Problem == "" {
			next = "now"
		}
		return []any{r.Name, r.Change, jobview.TriggerText(r.Job), next}
	})
	for _, r := range results {
		printFindings(t, r)
		if r.Plan != nil && output != "json" {
			fmt.Fprintln(t.Out)
			err = errors.Join(err, printReview(t, r.Name, r.Plan))
		}
		if r.Starts && r.Problem != "" {
			err = errors.Join(err, fmt.Errorf("job %s was not started: %s", r.Name, r.Problem))
		}
	}
	return err
}

func versionsCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	var show, diff int64
	c := cmdline.NamedCommand("versions", "List, print or compare the versions of a saved job", func(ctx context.Context, name string) error {
		var d, old savedjob.Details
		err := connect.Ask(ctx, t, *p, api.MethodSavedShow, savedjob.Ref{Name: name, Version: show}, &d)
		if err == nil && diff != 0 {
			err = connect.Ask(ctx, t, *p, api.MethodSavedShow, savedjob.Ref{Name: name, Version: diff}, &old)
			d.Text = cmp.Or(strings.Join(jobview.DiffLines(strings.Split(old.Text, "\n"), strings.Split(d.Text, "\n")), "\n"),
				"no difference, except perhaps in secrets")
		}
		switch {
		case err != nil:
			return err
		case show != 0 || diff != 0:
			return terminal.PrintResult(t, *output, strings.TrimSuffix(d.Text, "\n"))
		}
		return terminal.PrintTable(t, *output, d.Versions, "VERSION\tSAVED\tBY",
			func(v state.JobVersion) []any { return []any{v.Version, terminal.TimeText(v.SavedMS), v.SavedBy} })
	})
	c.Flags().Int64Var(&show, "show", 0, "print the file of version `N`, secrets masked")
	c.Flags().Int64Var(&diff, "diff", 0, "print the changes since version `N`")
	return c
}
