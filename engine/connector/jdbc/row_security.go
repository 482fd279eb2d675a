package jdbc

import (
	"context"
	"database/sql"
	"fmt"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// CheckAllRowsVisible implements plugin.Restricted.
func (s *source) CheckAllRowsVisible(ctx context.Context, name string) error {
	d, ok := s.d.(dialect.RowSecurity)
	if !ok {
		return nil
	}
	t, err := s.find(name)
	if err != nil {
		return err
	}
	return (&Connection{s.c}).Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		path := t.path
		if t.hasOwnQuery {
			path = record.TablePath{}
		}
		hidden, err := d.RowsHidden(ctx, conn, path, t.from)
		if err != nil || !hidden {
			return err
		}
		return plugin.Permanent(fmt.Errorf("row-level security may hide rows of %s from the user of the job; use one with BYPASSRLS (ALTER ROLE … BYPASSRLS)", name))
	})
}
