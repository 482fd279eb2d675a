package source

import (
	"context"
	"database/sql"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/release"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// sortsByAll reports whether ORDER BY takes all columns of the table.
func (t *table) sortsByAll(ctx context.Context, conn *sql.Conn, d dialect.Dialect) bool {
	if slices.ContainsFunc(t.schema.Columns, func(c record.Column) bool { return !d.Sortable(c) }) {
		return false
	}
	checker := d.Abilities().OpaqueTyper
	if checker == nil || t.info != nil || t.column == nil {
		return true
	}
	var terms []string
	for _, c := range t.schema.Columns {
		terms = append(terms, "tmp."+d.Quote(c.Name))
	}
	return !checker.RefusesOrder(ctx, conn, "SELECT * FROM "+t.from+" ORDER BY "+strings.Join(terms, ", "))
}

// refuseOpaque fails if a table has a column whose values would all be lost.
func (s *Source) refuseOpaque(job plugin.Job) error {
	typer := s.dialect.Abilities().OpaqueTyper
	if typer == nil || !job.Has(release.OpaqueColumns) {
		return nil
	}
	for _, t := range s.tables {
		if i := slices.IndexFunc(t.schema.Columns, typer.Opaque); i >= 0 {
			c := t.schema.Columns[i]
			return t.entry.Problem("table_path", "",
				"column %s of table %s has the type %s, whose values cannot be read; write a query that converts or omits it",
				c.Name, t.schema.Table(), c.Source)
		}
	}
	return nil
}
