package source

import (
	"context"
	"database/sql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// ReadsRows reports whether the source is known to read a row of a stored table that meets a condition. It considers the tables and
// queries that use no other table.
func (s *Source) ReadsRows(ctx context.Context, table record.TablePath, condition string) (reads bool, err error) {
	err = s.WithConnection(ctx, func(conn *sql.Conn) error {
		for _, t := range s.tables {
			if reads || t.command != "" {
				continue
			}
			behind, err := s.tablesBehind(ctx, conn, t, true)
			if err == nil && len(behind) == 1 && s.dialect.SameName(behind[0].Table, table.Table) {
				err = dialect.Scan(ctx, conn, s.dialect, s.dialect.First(s.selectWhere(t, condition), 1), func([]any) { reads = true })
			}
			if err != nil && !retry.IsPermanent(err) { // the condition may not fit into the query
				return err
			}
		}
		return nil
	})
	return reads, err
}

// selectWhere returns a query for the stored rows that t reads and that meet a condition. The result of t may have other values.
func (s *Source) selectWhere(t *table, condition string) string {
	from := s.dialect.Table(t.path)
	if t.hasOwnQuery {
		query, _ := sqltext.Scan(t.from, s.dialect.Traits().Flavor).Group()
		tables, own := sqltext.Selection(query)
		from = tables.In(t.from)
		if own != nil {
			condition = "(" + own.In(t.from) + ") AND (" + condition + ")"
		}
	}
	return "SELECT 1 FROM " + from + " WHERE " + condition
}
