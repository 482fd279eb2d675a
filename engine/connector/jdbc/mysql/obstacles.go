package mysql

import (
	"cmp"
	"context"
	"database/sql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// listRequired leaves out an ENUM, whose default is its first value.
const listRequired = `SELECT column_name FROM information_schema.columns WHERE table_schema = ? AND table_name = ?
AND is_nullable = 'NO' AND column_default IS NULL AND extra = '' AND data_type <> 'enum' ORDER BY ordinal_position`

// Obstacles implements dialect.Native.
func (d server) Obstacles(ctx context.Context, conn *sql.Conn, table record.TablePath) (out dialect.Obstacles, err error) {
	out.NoDelete = refusalOf(ctx, conn, "DELETE FROM "+d.Table(table)+" WHERE 1 = 0", unprivilegedErrors) != nil
	args := []any{cmp.Or(table.Database, table.Schema, d.target.Database), table.Table}
	err = dialect.Texts(ctx, conn, d, listRequired, args, func(row []string) { out.Required = append(out.Required, row[0]) })
	return out, err
}
