package postgres

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// Complete implements dialect.ObjectRelational.
func (d server) Complete(ctx context.Context, conn *sql.Conn, paths []record.TablePath) ([]bool, error) {
	const list = `WITH RECURSIVE named AS (SELECT * FROM ` + namedTables + `),
  below(n, oid) AS (SELECT n, oid FROM named UNION SELECT b.n, i.inhrelid FROM below b JOIN pg_inherits i ON i.inhparent = b.oid)
SELECT b.n, bool_and(m.oid IS NOT NULL) FROM below b LEFT JOIN named m ON m.oid = b.oid GROUP BY b.n`
	out := make([]bool, len(paths))
	err := dialect.EachRow(ctx, conn, d, list, []any{d.nameArray(paths)}, func(row []driver.Value) bool {
		out[row[0].(int64)] = row[1] == true
		return true
	})
	return out, err
}

// OwnRows implements dialect.ObjectRelational. The rows of partitions stay.
func (d server) OwnRows(path record.TablePath) string {
	table := "'" + strings.ReplaceAll(d.Table(path), "'", "''") + "'::regclass"
	return "where tableoid = " + table + " OR (SELECT relkind = 'p' FROM pg_class WHERE oid = " + table + ")"
}

// only returns the name of a table for a statement that must not affect the tables that inherit from it.
func (d family) only(path record.TablePath, info *dialect.TableInfo) string {
	if info.Parent {
		return "ONLY " + d.Table(path)
	}
	return d.Table(path)
}
