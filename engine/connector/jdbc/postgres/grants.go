package postgres

import (
	"context"
	"database/sql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// MissingGrant returns the statement without which the user cannot create a table or insert into it, or "".
func (d server) MissingGrant(ctx context.Context, conn *sql.Conn, path record.TablePath) (string, error) {
	const ask = `SELECT CASE
  WHEN w.name IS NULL THEN ''
  WHEN n.oid IS NULL AND NOT has_database_privilege(current_database(), 'CREATE')
    THEN format('CREATE SCHEMA %I AUTHORIZATION %I', w.name, current_user)
  WHEN c.oid IS NULL AND NOT (has_schema_privilege(n.oid, 'USAGE') AND has_schema_privilege(n.oid, 'CREATE'))
    THEN format('GRANT USAGE, CREATE ON SCHEMA %I TO %I', w.name, current_user)
  WHEN NOT has_schema_privilege(n.oid, 'USAGE')
    THEN format('GRANT USAGE ON SCHEMA %I TO %I', w.name, current_user)
  WHEN NOT has_any_column_privilege(c.oid, 'INSERT')
    THEN format('GRANT SELECT, INSERT, UPDATE, DELETE ON %I.%I TO %I', w.name, c.relname, current_user)
  ELSE '' END
FROM (SELECT coalesce($1::name, current_schema()) AS name) w
LEFT JOIN pg_namespace n ON n.nspname = w.name
LEFT JOIN pg_class c ON c.oid = coalesce(
  CASE WHEN $1::name IS NULL THEN to_regclass(quote_ident($2::name))::oid END,
  (SELECT oid FROM pg_class WHERE relnamespace = n.oid AND relname = $2::name))`
	var statement string
	err := conn.QueryRowContext(ctx, ask, found(path)...).Scan(&statement)
	return statement, dialect.Failed(d, err, ask)
}
