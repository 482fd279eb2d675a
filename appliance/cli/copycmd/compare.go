package copycmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/runcmd"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/local"
	"seikan/engine/manage/jobs"
	"seikan/engine/manage/verify"
)

// verifyChoice is the flag --verify of copy.
type verifyChoice struct {
	on    bool
	given bool
}

// compares reports whether all rows are compared. That is the default for a copy that fills the tables of an application.
func (v verifyChoice) compares(fills bool) bool { return v.on || (fills && !v.given) }

const conversionRemedy = "if a type, a trigger or a foreign key of the target changes the values, copying again does not help: " +
	"correct the table, or accept the values with --verify=false"

// compare compares all rows after the copy, and returns the exit code. Differences change it only with --verify, because the
// source may be in use.
func (c *databaseCopy) compare(ctx context.Context, t *terminal.Terminal, request runcmd.Request) int {
	results, err := c.comparedTables(ctx, t)
	var rows int64
	differing := 0
	for _, table := range results {
		rows += table.Source
		if !table.Equal() {
			differing++
			err = errors.Join(err, jobview.PrintCompared(t.Err, table))
		}
	}
	switch {
	case err != nil:
		err = fmt.Errorf("the rows were copied, but cannot be compared: %w", err)
	case differing > 0:
		err = fmt.Errorf("after the copy, rows differ in %s; "+
			"if the source has changed or the target had rows, stop all writes, and copy it again with --replace; %s",
			terminal.Counted(differing, "table"), conversionRemedy)
	default:
		if !request.Quiet {
			fmt.Fprintf(t.Err, "Compared by key and value: %s in %s.\n", terminal.Counted(rows, "row"), terminal.Counted(len(results), "table"))
		}
		return exit.OK
	}
	if request.People != nil && request.People.Ending != nil {
		request.People.Ending.UnequalTables = differing
	}
	switch {
	case ctx.Err() != nil:
		return exit.Canceled
	case c.verify.on:
		t.Show(err, nil)
		return exit.Failed
	}
	fmt.Fprintln(t.Err, "warning:", terminal.WithoutControls(t.Render(err)))
	return exit.OK
}

func (c *databaseCopy) comparedTables(ctx context.Context, t *terminal.Terminal) (results []verify.Compared, _ error) {
	const shownRows = 3
	file, err := c.Parse()
	if err != nil {
		return nil, err
	}
	log := slog.New(terminal.NewLogHandler(t, slog.LevelError))
	err = local.WithService(ctx, log, func(service *jobs.Service) error {
		inspection, err := service.Inspect(ctx, jobs.Subject{File: file, Log: log})
		if err != nil {
			return err
		}
		comparison, err := inspection.Compare(ctx, verify.Options{Limit: shownRows})
		if err == nil {
			results = comparison.Results()
		}
		return err
	})
	return results, err
}
