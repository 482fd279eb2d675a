package postgres

import (
	"context"
	"database/sql"
	"errors"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// Views implements dialect.Native. It omits the immutable functions that are not written in SQL, which read no table and no clock.
func (server) Views(names string) string {
	return `SELECT pg_get_viewdef(c.oid), '', '' FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.relkind IN ('v', 'm') AND lower(c.relname) IN (` + names + `) AND (pg_table_is_visible(c.oid) OR lower(n.nspname) IN (` + names + `))
UNION ALL SELECT CASE WHEN l.lanname IN ('sql', 'plpgsql')
    THEN pg_get_function_arguments(p.oid) || '; ' || coalesce(nullif(p.prosrc, ''), pg_get_functiondef(p.oid)) END,
  p.proname::text, (SELECT split_part(s, '=', 2) FROM unnest(p.proconfig) s WHERE split_part(s, '=', 1) = 'search_path')
FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace JOIN pg_language l ON l.oid = p.prolang
WHERE n.nspname <> 'pg_catalog' AND (l.lanname IN ('sql', 'plpgsql') OR p.provolatile <> 'i')
  AND lower(p.proname) IN (` + names + `) AND (pg_function_is_visible(p.oid) OR lower(n.nspname) IN (` + names + `))`
}

// Opened implements dialect.ObjectRelational. A transaction keeps a lock on each table that it has read.
func (d server) Opened(ctx context.Context, conn *sql.Conn, query string) (paths []record.TablePath, err error) {
	const locked = `SELECT n.nspname, c.relname FROM pg_locks l JOIN pg_class c ON c.oid = l.relation
JOIN pg_namespace n ON n.oid = c.relnamespace WHERE l.pid = pg_backend_pid() AND c.relkind IN ('r', 'p') AND n.nspname <> 'pg_catalog'`
	if err := dialect.ExecAll(ctx, conn, d, "BEGIN READ ONLY", "SET LOCAL statement_timeout = '10s'"); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, dialect.ExecAll(context.WithoutCancel(ctx), conn, d, "ROLLBACK")) }()
	if _, err := conn.ExecContext(ctx, query); err != nil { // it writes or is slow; ROLLBACK notices a lost connection
		return nil, ctx.Err()
	}
	err = dialect.Texts(ctx, conn, d, locked, nil, func(row []string) {
		paths = append(paths, record.TablePath{Schema: row[0], Table: row[1]})
	})
	return paths, err
}
