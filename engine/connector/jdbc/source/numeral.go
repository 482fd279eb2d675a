package source

import (
	"context"
	"slices"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// numeralChoice reports whether a column of a table, which has the digits n, is read as text.
type numeralChoice func(table *record.Schema, c record.Column, n *record.Numeral) bool

// askedNumerals chooses the columns that a transform converts, or for which the sinks have wide enough decimals.
func askedNumerals(job plugin.Job) numeralChoice {
	return func(table *record.Schema, c record.Column, n *record.Numeral) bool {
		asked := job.ReadsNumeral != nil && job.ReadsNumeral(table.Path, c.Name)
		return asked || c.Type.Precision < n.Precision && n.Precision <= job.TargetDigits
	}
}

// withNumerals returns a table in which the chosen decimals that exceed a DECIMAL are texts, or t if there are none.
// chosen may be nil.
func withNumerals(d dialect.Dialect, t *record.Schema, chosen numeralChoice) *record.Schema {
	reader, ok := d.(dialect.NumeralReader)
	if !ok || chosen == nil {
		return t
	}
	columns := slices.Clone(t.Columns)
	changed := false
	for i, c := range columns {
		if n := reader.Numeral(c); n != nil && chosen(t, c, n) {
			columns[i].Numeral = n
			columns[i].Type = record.Of(record.String)
			changed = true
		}
	}
	if !changed {
		return t
	}
	return t.WithColumns(columns)
}

// readNumerals reads the decimals that exceed a DECIMAL as text, if the rows go to another kind of database, or if the
// job asks for that.
func (s *Source) readNumerals(job plugin.Job) {
	chosen := askedNumerals(job)
	if job.TargetSystem != "" {
		chosen = func(*record.Schema, record.Column, *record.Numeral) bool { return true }
	}
	for _, t := range s.tables {
		if read := withNumerals(s.dialect, t.schema, chosen); read != t.schema {
			t.logical, t.schema = t.schema, read
		}
	}
}

// capturedNumerals returns the choice of a Capture. Keys stay decimals, by which changes are ordered. A job that has begun
// with decimals keeps them, and the result is then nil.
func capturedNumerals(ctx context.Context, job plugin.Job, d dialect.Dialect) (numeralChoice, error) {
	if job.ReadsNumeral == nil && job.TargetDigits == 0 {
		return nil, nil
	}
	asked := askedNumerals(job)
	chosen := func(t *record.Schema, c record.Column, n *record.Numeral) bool {
		inKey := t.IsUnique(c.Name) && (t.PrimaryKey == nil || slices.Contains(t.PrimaryKey.Columns, c.Name))
		return !inKey && asked(t, c, n)
	}
	saved, err := cdc.SavedTables(ctx, job)
	if slices.ContainsFunc(saved, func(t *record.Schema) bool { return withNumerals(d, t, chosen) != t }) {
		return nil, err
	}
	return chosen, err
}
