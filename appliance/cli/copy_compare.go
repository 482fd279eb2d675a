package cli

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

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
func (c *databaseCopy) compare(ctx context.Context, t *terminal, request runRequest) int {
	results, err := c.comparedTables(ctx, t)
	var rows int64
	differing := 0
	for _, table := range results {
		rows += table.Source
		if !table.Equal() {
			differing++
			err = errors.Join(err, printCompared(t.err, table))
		}
	}
	switch {
	case err != nil:
		err = fmt.Errorf("the rows were copied, but cannot be compared: %w", err)
	case differing > 0:
		err = fmt.Errorf("after the copy, rows differ in %s; "+
			"if the source has changed or the target had rows, stop all writes, and copy it again with --replace; %s",
			counted(differing, "table"), conversionRemedy)
	default:
		if !request.quiet {
			fmt.Fprintf(t.err, "Compared by key and value: %s in %s.\n", counted(rows, "row"), counted(len(results), "table"))
		}
		return exitOK
	}
	if request.people != nil && request.people.ending != nil {
		request.people.ending.unequalTables = differing
	}
	switch {
	case ctx.Err() != nil:
		return exitCanceled
	case c.verify.on:
		t.show(err, nil)
		return exitFailed
	}
	fmt.Fprintln(t.err, "warning:", withoutControls(t.render(err)))
	return exitOK
}

func (c *databaseCopy) comparedTables(ctx context.Context, t *terminal) (results []verify.Compared, _ error) {
	const shownRows = 3
	file, err := c.parse()
	if err != nil {
		return nil, err
	}
	log := slog.New(newLogHandler(t, slog.LevelError))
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
