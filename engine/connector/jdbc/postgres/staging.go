package postgres

import (
	"context"
	"database/sql"
	"fmt"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// Like includes everything that belongs to the rows of the table.
func (d family) Like(_ context.Context, _ *sql.Conn, from, to record.TablePath) ([]string, error) {
	return []string{fmt.Sprintf("CREATE TABLE %s (LIKE %s INCLUDING ALL)", d.Table(to), d.Table(from))}, nil
}

// Replace keeps the table with its grants, triggers, views and foreign keys, unless the job recreates it.
func (d family) Replace(ctx context.Context, conn *sql.Conn, from, to record.TablePath, create []string) ([]string, error) {
	if create != nil {
		return d.rename(ctx, conn, from, to, create)
	}
	if swap, err := d.swap(ctx, conn, from, to); err != nil || swap != nil {
		return swap, err
	}
	move, err := d.Move(ctx, conn, from, to)
	if err != nil {
		return nil, err
	}
	info, err := d.Describe(ctx, conn, to)
	if err != nil || info == nil {
		return nil, err
	}
	return append([]string{d.Truncate(dialect.Only(d, to, info))}, move...), nil
}

// rename puts the new table in the place of the old one, with the names that its indexes would have.
func (d family) rename(ctx context.Context, conn *sql.Conn, from, to record.TablePath, create []string) ([]string, error) {
	out := []string{"DROP TABLE IF EXISTS " + d.Table(to), "ALTER TABLE " + d.Table(from) + " RENAME TO " + d.Quote(to.Table)}
	const list = "SELECT c.relname, i.indisprimary FROM pg_index i JOIN pg_class c ON c.oid = i.indexrelid WHERE i.indrelid = to_regclass($1)"
	rows, err := conn.QueryContext(ctx, list, d.Table(from))
	if err != nil {
		return nil, dialect.Failed(d, err, list)
	}
	defer rows.Close()
	for rows.Next() {
		var name string
		var primary bool
		if err := rows.Scan(&name, &primary); err != nil {
			return nil, dialect.Failed(d, err, list)
		}
		end, ok := strings.CutPrefix(name, from.Table)
		if primary { // the server may have cut the name of the table in it
			end, ok = "_pkey", true
		}
		if ok {
			old := d.Table(record.TablePath{Schema: from.Schema, Table: name})
			out = append(out, "ALTER INDEX "+old+" RENAME TO "+d.Quote(dialect.Shortened(to.Table, d.Traits().MaxName-len(end))+end))
		}
	}
	for _, statement := range create[1:] {
		if !strings.HasPrefix(statement, "CREATE UNIQUE") { // the staging table has these
			out = append(out, statement)
		}
	}
	return out, dialect.Failed(d, rows.Err(), list)
}

func (d family) Move(ctx context.Context, conn *sql.Conn, from, to record.TablePath) ([]string, error) {
	return dialect.MoveStored(ctx, conn, d, from, to)
}
