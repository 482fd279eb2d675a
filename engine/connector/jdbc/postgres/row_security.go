package postgres

import (
	"context"
	"database/sql"
	"errors"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// RowsHiddenQuery is a query that reports whether row-level security may hide rows of the table named $1 from the user. A policy
// USING (true) hides none, unless a restrictive one applies as well. The query returns no row if $1 is not a table.
const RowsHiddenQuery = `SELECT row_security_active(r.oid) AND NOT (
  SELECT coalesce(bool_or(polpermissive AND pg_get_expr(polqual, polrelid) = 'true') AND bool_and(polpermissive), false) FROM pg_policy
  WHERE polrelid = r.oid AND polcmd IN ('r', '*') AND EXISTS (SELECT FROM unnest(polroles) u(id) WHERE CASE id WHEN 0 THEN true ELSE pg_has_role(id, 'USAGE') END))
FROM pg_class r WHERE r.oid = to_regclass($1) AND r.relkind IN ('r', 'p')`

func (d server) RowsHidden(ctx context.Context, conn *sql.Conn, path record.TablePath, from string) (hidden bool, err error) {
	if path.Table != "" {
		if err := conn.QueryRowContext(ctx, RowsHiddenQuery, d.Table(path)).Scan(&hidden); !errors.Is(err, sql.ErrNoRows) {
			return hidden, dialect.Failed(d, err, RowsHiddenQuery)
		}
	}
	// Without row_security, the server rejects a query to which it would have applied a policy.
	for _, statement := range []string{"BEGIN READ ONLY", "SET LOCAL row_security = off", "SELECT FROM " + from + " LIMIT 0"} {
		_, err := conn.ExecContext(ctx, statement)
		var denied *pgconn.PgError
		hidden = errors.As(err, &denied) && denied.Routine == "check_enable_rls"
		if err != nil && !hidden {
			return false, errors.Join(dialect.Failed(d, err, statement), dialect.ExecAll(ctx, conn, d, "ROLLBACK"))
		}
	}
	_, err = conn.ExecContext(ctx, "ROLLBACK")
	return hidden, dialect.Failed(d, err, "ROLLBACK")
}

// RowsHiddenInAll implements dialect.RowSecurity. If no table of the database has row-level security, views and queries hide nothing.
func (d server) RowsHiddenInAll(ctx context.Context, conn *sql.Conn, paths []record.TablePath) (map[int]bool, error) {
	ask := `SELECT t.n - 1, CASE WHEN NOT EXISTS (SELECT FROM pg_class WHERE relrowsecurity) THEN false WHEN t.name <> '""' THEN (` +
		strings.Replace(RowsHiddenQuery, "$1", "t.name", 1) + ") END FROM unnest($1::text[]) WITH ORDINALITY t(name, n)"
	rows, err := conn.QueryContext(ctx, ask, d.nameArray(paths))
	if err != nil {
		return nil, dialect.Failed(d, err, ask)
	}
	defer rows.Close()
	out := map[int]bool{}
	for rows.Next() {
		var n int
		var hidden sql.NullBool
		if err := rows.Scan(&n, &hidden); err != nil {
			return nil, dialect.Failed(d, err, ask)
		}
		if hidden.Valid {
			out[n] = hidden.Bool
		}
	}
	return out, dialect.Failed(d, rows.Err(), ask)
}
