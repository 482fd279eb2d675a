package postgrescdc

import (
	"context"
	"slices"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/release"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// wholeKey is in the options of each table of a job that began with release.WholeCaptures.
const wholeKey = "pg_catalog.whole"

// reading says which tables, columns and types a job takes. The zero value is that of a job that began before release 0.4.0.
type reading struct {
	whole     bool     // the job began with release.WholeCaptures
	generated bool     // generated columns are copied
	except    []string // the full names of the tables whose generated columns are not
	// widen is jdbcsource.CaptureOptions.Widen. It may be nil.
	widen func(table *record.Schema, c record.Column) record.Column
}

// readingOf returns the reading of a job, without widen.
func readingOf(ctx context.Context, job plugin.Job, opts *option.Values) (reading, error) {
	saved, err := cdc.SavedTables(ctx, job)
	if err != nil {
		return reading{}, err
	}
	whole := job.Has(release.WholeCaptures)
	if len(saved) > 0 {
		whole = slices.ContainsFunc(saved, func(t *record.Schema) bool { return t.Options[wholeKey] != "" })
	}
	return reading{whole: whole, generated: opts.String(generatedColumns) == copyGenerated && whole, except: opts.List(withoutGenerated)}, nil
}

// skipsGenerated reports whether the job leaves out the generated columns of a table.
func (r reading) skipsGenerated(table record.TablePath) bool {
	return !r.generated || slices.Contains(r.except, table.String())
}
