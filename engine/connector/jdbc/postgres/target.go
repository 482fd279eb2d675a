package postgres

import (
	"context"
	"database/sql"
	"errors"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

// ColumnName implements dialect.Syntax. It cuts a name as the server does.
func (d server) ColumnName(name string) string { return dialect.Shortened(name, d.Traits().MaxName) }

// CreateSchema implements dialect.Server. IF NOT EXISTS alone would need the privilege, and fail if two jobs run it at once.
func (d server) CreateSchema(ctx context.Context, conn *sql.Conn, path record.TablePath) error {
	if path.Schema == "" {
		return nil
	}
	const ask = "SELECT count(*) > 0 FROM pg_namespace WHERE nspname = $1::name"
	for _, next := range []string{d.Guard(path.Schema, false), "CREATE SCHEMA " + d.Quote(path.Schema)} {
		var exists bool
		if err := conn.QueryRowContext(ctx, ask, path.Schema).Scan(&exists); err != nil || exists {
			return dialect.Failed(d, err, ask)
		}
		if err := dialect.ExecAll(ctx, conn, d, next); err != nil {
			return err
		}
	}
	return nil
}

// LooseComparison implements dialect.KeyComparer. Older servers have only deterministic collations.
func (d server) LooseComparison(ctx context.Context, conn *sql.Conn, path record.TablePath, c record.Column) (name string, err error) {
	if base, _, _ := strings.Cut(c.Source, "("); base == "character" || base == "bpchar" || strings.HasSuffix(base, "citext") {
		return c.Source, nil
	}
	const ask = `SELECT coalesce(max(c.collname::text), '') FROM pg_attribute a JOIN pg_collation c ON c.oid = a.attcollation
WHERE a.attrelid = to_regclass($1) AND a.attname = $2 AND row_to_json(c)->>'collisdeterministic' = 'false'`
	err = conn.QueryRowContext(ctx, ask, d.Table(path), c.Name).Scan(&name)
	return name, dialect.Failed(d, err, ask)
}

// valueContext matches the context of an error about a value.
var valueContext = lazyregexp.New(`(?m)^COPY .*?, line \d+, column (.+?)(?:: |$)|portal .*?parameter \$(\d+)`)

// Locate implements dialect.ColumnLocator.
func (family) Locate(err error) (column string, parameter int) {
	var e *pgconn.PgError
	if !errors.As(err, &e) {
		return "", 0
	}
	if m := valueContext.FindStringSubmatch(e.Where); m != nil {
		parameter, _ = strconv.Atoi(m[2])
		return m[1], parameter
	}
	return "", 0
}
