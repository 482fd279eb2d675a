package mysql

import (
	"cmp"
	"context"
	"database/sql"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// ColumnName implements dialect.Syntax. A name must not end with a space.
func (d server) ColumnName(name string) string {
	if characters := []rune(name); len(characters) > d.Traits().MaxName {
		return strings.TrimRight(string(characters[:d.Traits().MaxName]), " ")
	}
	return name
}

// CreateSchema implements dialect.Server. IF NOT EXISTS alone would need the privilege.
func (d server) CreateSchema(ctx context.Context, conn *sql.Conn, path record.TablePath) error {
	database := cmp.Or(path.Database, path.Schema)
	if database == "" || database == d.target.Database {
		return nil
	}
	const ask = "SELECT COUNT(*) > 0 FROM information_schema.schemata WHERE schema_name = ?"
	var exists bool
	if err := conn.QueryRowContext(ctx, ask, database).Scan(&exists); err != nil || exists {
		return dialect.Failed(d, err, ask)
	}
	return dialect.ExecAll(ctx, conn, d, "CREATE DATABASE IF NOT EXISTS "+d.Quote(database))
}

// LooseComparison implements dialect.KeyComparer. Most binary collations ignore trailing spaces, and CHAR drops them.
func (family) LooseComparison(_ context.Context, _ *sql.Conn, _ record.TablePath, c record.Column) (string, error) {
	switch {
	case c.Collation != "" && !strings.HasSuffix(c.Collation, "_nopad_bin") && !strings.HasSuffix(c.Collation, "_0900_bin"):
		return c.Collation, nil
	case strings.HasPrefix(c.Source, "char("):
		return c.Source, nil
	}
	return "", nil
}
