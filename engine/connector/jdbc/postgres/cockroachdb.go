package postgres

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// cockroachDialect is for CockroachDB. Advisory locks do nothing there, so transactions are serializable instead.
type cockroachDialect struct{ variant }

func (d cockroachDialect) Traits() dialect.Traits {
	t := d.variant.Traits()
	t.TransactionalDDL = false // a change of a table may fail after the COMMIT
	t.LimitedTransactions = true
	return t
}

func (cockroachDialect) Begin() string             { return "BEGIN ISOLATION LEVEL SERIALIZABLE" }
func (cockroachDialect) Guard(string, bool) string { return "" }

// Bulk returns nil: COPY needs an administrator.
func (cockroachDialect) Bulk(context.Context, *sql.Conn, *dialect.Target) (dialect.BulkTable, error) {
	return nil, nil
}

// Ascending needs no NULLS FIRST. Texts are compared by their bytes.
func (cockroachDialect) Ascending(expr string, _ record.Column, _ bool) string { return expr }

func (cockroachDialect) Hash(expr string, parts int) string {
	return fmt.Sprintf("(crc32ieee(%s::STRING) %% %d)", expr, parts)
}

// Estimate always counts: pg_class has no numbers of rows.
func (cockroachDialect) Estimate(context.Context, *sql.Conn, record.TablePath) (int64, bool, error) {
	return 0, false, nil
}

// Session returns the ID that CANCEL SESSION takes.
func (d cockroachDialect) Session(ctx context.Context, conn *sql.Conn) (id string, err error) {
	const ask = "SHOW session_id"
	return id, dialect.Failed(d, conn.QueryRowContext(ctx, ask).Scan(&id), ask)
}

// Describe leaves out hidden columns. In a table without a primary key, one of them, rowid, is the key.
func (d cockroachDialect) Describe(ctx context.Context, conn *sql.Conn, path record.TablePath) (*dialect.TableInfo, error) {
	info, err := d.variant.Describe(ctx, conn, path)
	if err != nil || info == nil {
		return info, err
	}
	const list = "SELECT column_name FROM information_schema.columns WHERE table_schema = COALESCE($1, current_schema()) AND table_name = $2 AND is_hidden = 'YES'"
	var hidden []string
	err = dialect.EachRow(ctx, conn, d, list, found(path), func(row []driver.Value) bool {
		hidden = append(hidden, fmt.Sprint(row[0]))
		return true
	})
	if err != nil {
		return nil, err
	}
	s := info.Schema
	s.Columns = slices.DeleteFunc(s.Columns, func(c record.Column) bool { return slices.Contains(hidden, c.Name) })
	if s.PrimaryKey != nil && slices.ContainsFunc(s.PrimaryKey.Columns, func(c string) bool { return slices.Contains(hidden, c) }) {
		if len(s.PrimaryKey.Columns) == 1 {
			info.RowID = s.PrimaryKey.Columns[0]
		}
		s.PrimaryKey = nil
	}
	return info, nil
}
