package jobscmd

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/runcmd"
	"seikan/appliance/cli/terminal"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
)

func diffCommand(t *terminal.Terminal, output *string, with connect.JobOpener) *cobra.Command {
	var variables []string
	c := &cobra.Command{Use: "diff JOB FILE", Short: "Compare a job file with the one that a run has used",
		Long: "Diff compares a job file with the job as it was submitted. Secrets are masked in both.\n\n" + cmdline.JobArgumentHelp +
			"\n\nExit codes: 0 no difference, 1 they differ.",
		Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			file, err := runcmd.LoadFile(t, args[1], variables, true)
			if err != nil {
				t.Show(err, submit.Excerpts(file))
				return exit.Error{Code: exit.Config}
			}
			var before string
			err = with(c.Context(), func(b connect.JobStore) error {
				j, err := connect.FindByIDOrName(c.Context(), b, args[0])
				before = savedjob.WithoutTemplates(j.Text)
				return err
			})
			if err != nil {
				return err
			}
			return printDiff(t, before, string(conf.JSON(submit.Redact(file.Plain()))), *output)
		}}
	c.Flags().StringArrayVarP(&variables, "variable", "i", nil, "set `key=value` for ${key} in the file (repeatable)")
	return c
}

func printDiff(t *terminal.Terminal, before, after, output string) error {
	lines, err := jobview.DiffJobs(before, after)
	if err != nil {
		return err
	}
	switch {
	case output == "json":
		if err := terminal.PrintJSON(t, map[string]any{"same": len(lines) == 0, "lines": append([]string{}, lines...)}); err != nil {
			return err
		}
	case len(lines) == 0:
		fmt.Fprintln(t.Out, "no difference")
	default:
		fmt.Fprintln(t.Out, strings.Join(lines, "\n"))
	}
	if len(lines) > 0 {
		return exit.Error{Code: exit.Failed}
	}
	return nil
}
