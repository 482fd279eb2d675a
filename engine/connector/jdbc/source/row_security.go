package source

import (
	"context"
	"database/sql"
	"fmt"
	"log/slog"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// CheckAllRowsVisible implements plugin.RestrictedSource.
func (s *Source) CheckAllRowsVisible(ctx context.Context, name string) error {
	d, ok := s.dialect.(dialect.RowSecurity)
	if !ok {
		return nil
	}
	t, err := s.find(name)
	if err != nil {
		return err
	}
	return (&Connection{s.config}).Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		hidden, err := d.RowsHidden(ctx, conn, t.storedPath(), t.from)
		if err != nil || !hidden {
			return err
		}
		return retry.Permanent(fmt.Errorf("row-level security may hide rows of %s from the job's user; use one with BYPASSRLS (ALTER ROLE … BYPASSRLS)", name))
	})
}

// storedPath returns the path of the table, or an empty one if the job's own SQL may read other tables.
func (t *table) storedPath() record.TablePath {
	if t.hasOwnQuery {
		return record.TablePath{}
	}
	return t.path
}

// warnOfHiddenRows names the tables of which the user may not see all rows. That is not an error, because a policy may be meant to select them.
func (s *Source) warnOfHiddenRows(ctx context.Context, conn *sql.Conn, log *slog.Logger) {
	d, ok := s.dialect.(dialect.RowSecurity)
	if !ok || log == nil {
		return
	}
	paths := make([]record.TablePath, len(s.tables))
	for i, t := range s.tables {
		paths[i] = t.storedPath()
	}
	known, err := d.RowsHiddenInAll(ctx, conn, paths)
	var names []string
	for i := 0; i < len(paths) && err == nil; i++ {
		hidden, ok := known[i]
		if !ok {
			hidden, err = d.RowsHidden(ctx, conn, paths[i], s.tables[i].from)
		}
		if hidden {
			names = append(names, s.tables[i].schema.Table())
		}
	}
	if len(names) > 0 {
		log.Warn("row-level security may hide rows from the job's user, and they are not read; to read all, use one with BYPASSRLS (ALTER ROLE … BYPASSRLS)",
			"tables", dialect.FirstNames(names))
	}
	if err != nil {
		log.Warn("cannot tell whether row-level security hides rows from the job's user", "error", err)
	}
}
