package source

import (
	"context"
	"database/sql"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// sortsByAll reports whether ORDER BY takes all columns of the table.
func (t *table) sortsByAll(ctx context.Context, conn *sql.Conn, d dialect.Dialect) bool {
	if slices.ContainsFunc(t.schema.Columns, func(c record.Column) bool { return !d.Sortable(c) }) {
		return false
	}
	if d.Abilities().OpaqueTyper == nil || t.info != nil || t.column == nil {
		return true
	}
	return t.sortsBy(ctx, conn, d, t.schema.Columns...)
}

// sortsBy asks the server of a dialect.OpaqueTyper whether ORDER BY takes some columns.
func (t *table) sortsBy(ctx context.Context, conn *sql.Conn, d dialect.Dialect, columns ...record.Column) bool {
	var terms []string
	for _, c := range columns {
		terms = append(terms, "tmp."+d.Quote(c.Name))
	}
	return !d.Abilities().OpaqueTyper.RefusesOrder(ctx, conn, "SELECT * FROM "+t.from+" ORDER BY "+strings.Join(terms, ", "))
}

// reportNulledStates reports the columns of queries whose values arrive as null. A result describes the states of aggregate functions
// as texts, so it takes a value from each text that cannot be sorted. A refusal would stop jobs that ignore the column.
func (s *Source) reportNulledStates(ctx context.Context, conn *sql.Conn, to report.Reporter) {
	d := s.dialect
	typer := d.Abilities().OpaqueTyper
	if typer == nil {
		return
	}
	isOther := func(c record.Column) bool {
		return c.Content == record.JSON || (c.Type.Kind != record.String && c.Type.Kind != record.Bytes)
	}
	var failure error // ends the probes, because each may take seconds
	for _, t := range s.tables {
		texts := slices.DeleteFunc(slices.Clone(t.schema.Columns), isOther)
		if t.info != nil || t.command != "" || len(texts) == 0 || t.sortsBy(ctx, conn, d, texts...) {
			continue
		}
		for _, c := range texts {
			if t.sortsBy(ctx, conn, d, c) {
				continue
			}
			isNulled := false
			if failure == nil {
				isNulled, failure = typer.SendsNull(ctx, conn, "tmp."+d.Quote(c.Name), t.from)
			}
			found := report.Difference{Code: report.ValuesNulled, Table: t.schema.Table(), Column: c.Name,
				Cause:  "the server sends BITMAP, HLL and other aggregate states as null",
				Remedy: "convert the column to text in the query, as bitmap_to_string does, or leave it out"}
			if failure != nil {
				found.Cause = "the column may have BITMAP, HLL or other aggregate states, which the server sends as null"
				found.Strict = report.PassesStrict
			}
			if isNulled || failure != nil {
				to(found)
			}
		}
	}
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
