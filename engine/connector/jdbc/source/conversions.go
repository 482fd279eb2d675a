package source

import (
	"cmp"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// allowNulls applies withNulls to the tables.
func (s *Source) allowNulls() {
	for _, t := range s.tables {
		if schema := withNulls(s.dialect, t.schema); schema != t.schema {
			t.logical, t.schema = cmp.Or(t.logical, t.schema), schema
		}
	}
}

// withNulls removes NOT NULL from the columns in which the dialect may read a value as null, so that a created table accepts it.
func withNulls(d dialect.Dialect, t *record.Schema) *record.Schema {
	if !slices.ContainsFunc(t.Columns, d.ReadsNull) {
		return t
	}
	columns := slices.Clone(t.Columns)
	for i, c := range columns {
		columns[i].NotNull = c.NotNull && !d.ReadsNull(c)
	}
	return t.WithColumns(columns)
}
