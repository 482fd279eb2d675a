package jobscmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/runcmd"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/local"
	"seikan/engine/jobfile/change"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
	"seikan/engine/runtime/master"
)

func deleteFlag(c *cobra.Command, ids *[]string) {
	c.Flags().StringArrayVar(ids, "delete", nil,
		"after the copy, carry out the deletion with this `ID` of the plan (repeatable); none withdraws earlier requests")
}

// jobPlan is what seikan jobs plan prints as JSON.
type jobPlan struct {
	Name string           `json:"name"`
	Plan *savedjob.Review `json:"plan"` // null if there is nothing to compare
	// Location is omitted unless the job has local files that the nodes do not share.
	Location *savedjob.Location `json:"location,omitempty"`
}

func planCommand(t *terminal.Terminal, s *connect.Scope, output *string) *cobra.Command {
	var name string
	var variables []string
	c := &cobra.Command{
		Use:   "plan FILE",
		Short: "Show what a changed job file would do to each table",
		Long: "Plan compares a job file with the version that has written the job's targets. It lists the tables that\n" +
			"would be added, removed or copied again, and the deletions that save --delete may request. It changes nothing.\n\n" +
			"Exit codes: 0 the plan was printed, 3 the file is invalid or cannot run.",
		Example: "  seikan jobs plan orders.conf -m cluster\n" +
			"  seikan jobs plan orders.conf -o json -m cluster\n" +
			"  seikan jobs plan nightly.conf   # for a job of seikan run",
		Args: cmdline.ExactlyOne("a job file"),
	}
	c.Flags().StringVarP(&name, "name", "n", "", "job name; overrides env.job.name")
	c.Flags().StringArrayVarP(&variables, "variable", "i", nil, "set `key=value` for ${key} in the file (repeatable)")
	c.RunE = func(c *cobra.Command, args []string) error {
		if !s.Cluster() {
			return planLocally(c.Context(), t, runcmd.Request{File: args[0], Name: name, Variables: variables}, *output)
		}
		r := savedjob.Request{Name: name}
		if err := readInto(c.Context(), t, *s.Target, &r, args[0], variables); err != nil {
			return err
		}
		return printPresentPlan(c.Context(), t, *s.Target, r, *output)
	}
	return c
}

// printPresentPlan prints the plan of a request without saving anything.
func printPresentPlan(ctx context.Context, t *terminal.Terminal, p connect.Target, r savedjob.Request, output string) error {
	r.DryRun = true
	r.Compare = true
	r.Plan = ""
	r.Delete = nil
	if err := connect.CheckNodeKnows(ctx, t, p, r); err != nil {
		return err
	}
	var result savedjob.Result
	if err := connect.Ask(ctx, t, p, api.MethodSavedSave, r, &result); err != nil {
		return exit.Classify(err)
	}
	printFindings(t, result)
	return printPlan(t, jobPlan{result.Name, result.Plan, result.Location}, output)
}

func planLocally(ctx context.Context, t *terminal.Terminal, r runcmd.Request, output string) error {
	file, err := runcmd.LoadFile(t, r.File, r.Variables, false)
	if err != nil {
		t.Show(err, submit.Excerpts(file))
		return exit.Error{Code: exit.Config}
	}
	dir, err := local.StateDir()
	if err != nil {
		return err
	}
	l, err := local.Open(ctx, dir, slog.New(terminal.NewLogHandler(t, slog.LevelWarn)))
	if err != nil {
		return err
	}
	name, review, err := l.Review(ctx, r.ToSubmit(), file)
	if err = errors.Join(err, l.Close()); err != nil {
		return exit.Classify(err)
	}
	return printPlan(t, jobPlan{Name: name, Plan: review}, output)
}

func printPlan(t *terminal.Terminal, p jobPlan, output string) error {
	if output == "json" {
		return terminal.PrintJSON(t, p)
	}
	printLocation(t, p.Name, p.Location)
	if p.Plan == nil {
		fmt.Fprintf(t.Out, "There is nothing to compare for job %s: it has no run that the file would continue.\n", terminal.Printable(p.Name))
		return nil
	}
	return printReview(t, p.Name, p.Plan)
}

// printFindings warns of the problems that the next run of a job may meet, and of the other writers of its targets.
func printFindings(t *terminal.Terminal, r savedjob.Result) {
	for _, warning := range r.OtherWriters {
		fmt.Fprintf(t.Err, "warning: job %s shares a target: %s\n", terminal.Printable(r.Name), terminal.WithoutControls(warning))
	}
	for _, f := range r.Findings {
		outcome := "may fail"
		if f.Certain {
			outcome = "would fail now"
		}
		fmt.Fprintf(t.Err, "warning: job %s %s: %s\n", terminal.Printable(r.Name), outcome, terminal.WithoutControls(strings.ReplaceAll(f.Message, "\n", "; ")))
		if f.Statement != "" {
			fmt.Fprintf(t.Err, "  help: %s\n", terminal.WithoutControls(f.Statement))
		}
	}
}

// printLocation says on which node a job with local files runs.
func printLocation(t *terminal.Terminal, job string, l *savedjob.Location) {
	switch {
	case l == nil:
	case l.Problem != "":
		fmt.Fprintf(t.Out, "Job %s cannot start now: %s\n", terminal.Printable(job), terminal.WithoutControls(l.Problem))
	default:
		binding := master.Binding{At: master.TaskLocation{Addr: l.Node}, Why: l.Why}
		fmt.Fprintf(t.Out, "Job %s uses local files, and runs on node %s.\n", terminal.Printable(job), binding)
		for _, warning := range l.Warnings {
			fmt.Fprintf(t.Out, "warning: %s\n", terminal.WithoutControls(warning))
		}
	}
}

// printReview prints the tables that change, with their remedies and the deletions on offer.
func printReview(t *terminal.Terminal, job string, r *savedjob.Review) error {
	if !r.Compared {
		fmt.Fprintf(t.Out, "Job %s was not compared. %s\n", terminal.Printable(job), terminal.WithoutControls(strings.Join(strings.Fields(r.Note), " ")))
		return nil
	}
	changed := slices.DeleteFunc(slices.Clone(r.Tables), func(table savedjob.ReviewedTable) bool {
		return table.Change == string(change.Unchanged)
	})
	fmt.Fprintf(t.Out, "Plan %s of job %s: %s changed, %d unchanged\n",
		r.Digest, terminal.Printable(job), terminal.Counted(len(changed), "table"), len(r.Tables)-len(changed))
	if len(changed) > 0 {
		fmt.Fprintln(t.Out)
		if err := terminal.PrintTable(t, "table", changed, "CHANGE\tTABLE\tTARGETS\tROWS\tWHY", reviewedRow); err != nil {
			return err
		}
	}
	for _, table := range changed {
		if remark := remarkOf(table); remark != "" {
			fmt.Fprintf(t.Out, "\n%s: %s\n", terminal.Printable(table.Table), terminal.WithoutControls(remark))
		}
	}
	for _, g := range r.Guarantees {
		delivery := plan.Delivery{ExactlyOnce: g.ExactlyOnce, Unverified: g.Unverified, Reason: g.Reason}
		fmt.Fprintf(t.Out, "\nThe guarantee for %s becomes %s.\n", terminal.Printable(g.Sink), jobview.GuaranteeText(delivery))
	}
	for _, warning := range r.Warnings {
		fmt.Fprintf(t.Out, "\n%s\n", terminal.WithoutControls(warning))
	}
	if len(r.Deletions) == 0 {
		return nil
	}
	fmt.Fprint(t.Out, "\nThese deletions happen only if you request them with --delete ID:\n\n")
	return terminal.PrintTable(t, "table", r.Deletions, "ID\tREQUESTED\tDELETION\tIF KEPT", func(o savedjob.Offer) []any {
		requested := "no"
		if o.Requested {
			requested = "yes"
		}
		return []any{o.ID, requested, o.Effect, o.IfKept}
	})
}

func reviewedRow(table savedjob.ReviewedTable) []any {
	var rows any = ""
	if table.Rows != nil {
		rows = *table.Rows
	}
	return []any{strings.ReplaceAll(table.Change, "_", " "), table.Table, strings.Join(table.Targets, ", "), rows, table.Reason}
}

// remarkOf returns what the user must know about a table besides its row in the plan, or "".
func remarkOf(table savedjob.ReviewedTable) string {
	switch {
	case table.MirrorDeletes:
		return "The job is a mirror, so the rows that the new version does not write are deleted."
	case table.Duplicates != nil:
		return fmt.Sprintf("%s would be written twice. %s", terminal.Counted(*table.Duplicates, "row"), table.Remedy)
	}
	return table.Remedy
}
