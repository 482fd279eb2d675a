package jobview

import (
	"context"
	"errors"
	"fmt"
	"io"

	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/foundation/report"
)

// WithFewProblems keeps the first problems of each kind, and counts the others.
func WithFewProblems(c state.Cutover) state.Cutover {
	seen := map[state.CutoverObstacle]int{}
	all := c.Problems
	c.Problems = nil
	for _, p := range all {
		if seen[p.Code]++; seen[p.Code] <= terminal.ShownExamples {
			c.Problems = append(c.Problems, p)
		}
	}
	c.MoreProblems += len(all) - len(c.Problems)
	return c
}

// PrintCutover prints the result of a cutover that is done.
func PrintCutover(w io.Writer, c state.Cutover) {
	if c.Tables > 0 {
		how := "Counted"
		if c.Verify {
			how = "Compared by key and value"
		}
		fmt.Fprintf(w, "%s: %s in %s.\n", how, terminal.Counted(int(c.Rows), "row"), terminal.Counted(c.Tables, "table"))
	}
	if c.NotCompared > 0 {
		fmt.Fprintf(w, "warning: the rows of %s could not be counted; the report says why\n", terminal.Counted(c.NotCompared, "table"))
	}
	if c.Note != "" {
		fmt.Fprintln(w, "warning:", terminal.WithoutControls(c.Note))
	}
	fmt.Fprintln(w, "The cutover is complete: later changes to the source are not copied.")
}

// StoredReport returns the report of a run, or nil if it has none.
func StoredReport(ctx context.Context, l connect.JobStore, id string, runNo int64) (*report.Report, error) {
	r, err := l.ReportOfRun(ctx, id, runNo)
	if errors.Is(err, state.ErrNoReport) {
		return nil, nil
	}
	return &r, err
}
