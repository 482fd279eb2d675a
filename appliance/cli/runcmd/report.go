package runcmd

import (
	"context"
	"fmt"
	"slices"

	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/foundation/report"
)

// closingLines is how many tables, and how many causes of one remedy, the end of a run lists.
const closingLines = 30

// PrintReport prints the report of a run that has ended. SeaTunnel's command lines and a quiet run print none, and log what
// it warns of instead. The exit code does not depend on the report.
func (r Request) PrintReport(ctx context.Context, t *terminal.Terminal, l connect.JobStore, j state.Job) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cancelWait) // Ctrl-C has ended only the job
	defer cancel()
	stored, err := jobview.StoredReport(ctx, l, j.ID, j.RunNo)
	printsNone := r.Compat || r.Quiet
	if err != nil && !printsNone {
		fmt.Fprintln(t.Err, "warning: the report cannot be read:", err)
	}
	if err != nil {
		stored = nil
	}
	if stored != nil {
		t.Remarks.LogRest(r.Log(t), stored.Notes)
	}
	if stored != nil && printsNone && j.Status != state.Failed {
		t.Remarks.LogRest(r.Log(t), stored.Differences)
	}
	if printsNone {
		return
	}
	if r.People != nil {
		r.People.report(ctx, t, r, l, j, stored)
		return
	}
	if stored == nil || (j.Status != state.Finished && isBlank(*stored)) {
		return
	}
	reader := t.ReaderOf(connect.ShownIn(l, j.ID, j.Name))
	reader.Names = nil // scripts may read the engine's names
	reader.Tables = nil
	text := terminal.ReportText{Title: "Report", Limit: closingLines, Whole: reader.JobsCommand("report", j.ID), Reader: reader}
	if r.Digest != nil {
		r.printProblems(t, text.Problems(*stored), j.Status)
		return
	}
	if j.Status != state.Finished {
		text.Title = "Report so far"
	}
	fmt.Fprint(t.Out, text.Of(*stored))
}

// isBlank reports whether a report has neither rows nor differences.
func isBlank(r report.Report) bool {
	return len(r.Differences) == 0 && !slices.ContainsFunc(r.Tables, func(t report.Table) bool { return t.Read > 0 })
}
