package postgres

import (
	"context"
	"database/sql"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// Each query returns a statement that adds a missing privilege, or "".
const (
	// The parameters are the schema, the table, and Staging, Dropping, Altering and Upserting of the needs.
	// A table that others refer to may be emptied by DELETE.
	grantForTarget = `SELECT CASE
  WHEN w.name IS NULL THEN ''
  WHEN n.oid IS NULL AND NOT has_database_privilege(current_database(), 'CREATE')
    THEN format('CREATE SCHEMA %I AUTHORIZATION %I', w.name, current_user)
  WHEN (c.oid IS NULL OR $3::boolean) AND NOT (has_schema_privilege(n.oid, 'USAGE') AND has_schema_privilege(n.oid, 'CREATE'))
    THEN format('GRANT USAGE, CREATE ON SCHEMA %I TO %I', w.name, current_user)
  WHEN NOT has_schema_privilege(n.oid, 'USAGE')
    THEN format('GRANT USAGE ON SCHEMA %I TO %I', w.name, current_user)
  WHEN $4::boolean AND NOT pg_has_role(c.relowner, 'USAGE') AND NOT pg_has_role(n.nspowner, 'USAGE')
    OR $5::boolean AND NOT pg_has_role(c.relowner, 'USAGE')
    THEN format('ALTER TABLE %I.%I OWNER TO %I', w.name, c.relname, current_user)
  WHEN $4::boolean THEN ''
  WHEN $3::boolean AND NOT (has_table_privilege(c.oid, 'SELECT') AND has_any_column_privilege(c.oid, 'INSERT') AND has_table_privilege(c.oid,
    CASE WHEN EXISTS (SELECT 1 FROM pg_constraint WHERE confrelid = c.oid) THEN 'TRUNCATE, DELETE' ELSE 'TRUNCATE' END))
    THEN format('GRANT SELECT, INSERT, UPDATE, DELETE, TRUNCATE ON %I.%I TO %I', w.name, c.relname, current_user)
  WHEN NOT has_any_column_privilege(c.oid, 'INSERT')
    OR $6::boolean AND NOT $3::boolean AND NOT (has_any_column_privilege(c.oid, 'UPDATE') AND has_any_column_privilege(c.oid, 'SELECT'))
    THEN format('GRANT SELECT, INSERT, UPDATE, DELETE ON %I.%I TO %I', w.name, c.relname, current_user)
  ELSE '' END
FROM (SELECT coalesce($1::name, current_schema()) AS name) w
LEFT JOIN pg_namespace n ON n.nspname = w.name
LEFT JOIN pg_class c ON c.oid = coalesce(
  CASE WHEN $1::name IS NULL THEN to_regclass(quote_ident($2::name))::oid END,
  (SELECT oid FROM pg_class WHERE relnamespace = n.oid AND relname = $2::name))`

	// current_schema() is null if the user may use no schema of the search path. The first one that exists is then meant.
	grantForDefaultSchema = `SELECT CASE
  WHEN w.name IS NULL THEN format('CREATE SCHEMA %I AUTHORIZATION %I', current_user, current_user)
  WHEN NOT (has_schema_privilege(w.name, 'USAGE') AND has_schema_privilege(w.name, 'CREATE'))
    THEN format('GRANT USAGE, CREATE ON SCHEMA %I TO %I', w.name, current_user)
  ELSE '' END
FROM (SELECT coalesce(current_schema(), (
  SELECT nspname FROM unnest(string_to_array(current_setting('search_path'), ',')) WITH ORDINALITY p(entry, place)
  JOIN pg_namespace ON nspname = btrim(entry, ' "') ORDER BY place LIMIT 1))::text AS name) w`
)

// MissingGrants returns the statements without which the user cannot write a table as a job with these needs does.
func (d server) MissingGrants(ctx context.Context, conn *sql.Conn, path record.TablePath, needs dialect.Needs) ([]string, error) {
	var statements []string
	ask := func(query string, args ...any) error {
		var statement string
		err := conn.QueryRowContext(ctx, query, args...).Scan(&statement)
		if statement != "" && !slices.Contains(statements, statement) {
			statements = append(statements, statement)
		}
		return dialect.Failed(d, err, query)
	}
	err := ask(grantForTarget, append(found(path), needs.Staging, needs.Dropping, needs.Altering, needs.Upserting)...)
	if err == nil && needs.DefaultSchema {
		err = ask(grantForDefaultSchema)
	}
	return statements, err
}

// Owns implements dialect.ObjectRelational.
func (d server) Owns(ctx context.Context, conn *sql.Conn, path record.TablePath) (owns bool, err error) {
	const ask = "SELECT pg_has_role(relowner, 'USAGE') AND relkind IN ('r', 'p') FROM pg_class WHERE oid = $1::text::regclass"
	err = conn.QueryRowContext(ctx, ask, d.Table(path)).Scan(&owns)
	return owns, err
}

// CheckStatement implements dialect.Native. Other errors may be due to the nulls that stand for the parameters.
func (d server) CheckStatement(ctx context.Context, conn *sql.Conn, statement string) error {
	const undefinedTable, undefinedColumn, unprivileged = "42P01", "42703", "42501"
	_, err := conn.ExecContext(ctx, "EXPLAIN (ANALYZE false) "+statement)
	if err == nil || !slices.Contains([]string{undefinedTable, undefinedColumn, unprivileged}, pgCode(err)) {
		return nil
	}
	return dialect.Failed(d, err, statement)
}
