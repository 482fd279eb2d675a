package jdbc

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5/pgconn"

	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/plugin"
)

// PostgresRowsHidden is a query that tells whether row-level security may hide rows of the table named $1 from the user. A policy
// USING (true) hides none, unless a restrictive one applies as well. The query returns no row if $1 is not a table.
const PostgresRowsHidden = `SELECT row_security_active(r.oid) AND NOT (
  SELECT coalesce(bool_or(polpermissive AND pg_get_expr(polqual, polrelid) = 'true') AND bool_and(polpermissive), false) FROM pg_policy
  WHERE polrelid = r.oid AND polcmd IN ('r', '*') AND EXISTS (SELECT FROM unnest(polroles) u(id) WHERE CASE id WHEN 0 THEN true ELSE pg_has_role(id, 'USAGE') END))
FROM pg_class r WHERE r.oid = to_regclass($1) AND r.relkind IN ('r', 'p')`

// CheckAllRowsVisible implements plugin.Restricted.
func (s *source) CheckAllRowsVisible(ctx context.Context, name string) error {
	if s.c.target == nil || s.c.target.Product != jdbcurl.PostgreSQL {
		return nil
	}
	t, err := s.find(name)
	if err != nil {
		return err
	}
	return (&Connection{s.c}).Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		hidden, err := pgRowsHidden(ctx, conn, s.d, t)
		if err != nil || !hidden {
			return err
		}
		return plugin.Permanent(fmt.Errorf("row-level security may hide rows of %s from the user of the job; use one with BYPASSRLS (ALTER ROLE … BYPASSRLS)", name))
	})
}

// pgRowsHidden reports whether row-level security may hide rows of a table, a view or a query.
func pgRowsHidden(ctx context.Context, conn *sql.Conn, d dialect, t *table) (hidden bool, err error) {
	if !t.hasOwnQuery {
		if err := conn.QueryRowContext(ctx, PostgresRowsHidden, d.table(t.path)).Scan(&hidden); !errors.Is(err, sql.ErrNoRows) {
			return hidden, failed(d, err, PostgresRowsHidden)
		}
	}
	// Without row_security, the server rejects a query to which it would have applied a policy.
	for _, statement := range []string{"BEGIN READ ONLY", "SET LOCAL row_security = off", "SELECT FROM " + t.from + " LIMIT 0"} {
		_, err := conn.ExecContext(ctx, statement)
		var denied *pgconn.PgError
		if hidden = errors.As(err, &denied) && denied.Routine == "check_enable_rls"; err != nil && !hidden {
			return false, failed(d, err, statement)
		}
	}
	_, err = conn.ExecContext(ctx, "ROLLBACK")
	return hidden, failed(d, err, "ROLLBACK")
}
