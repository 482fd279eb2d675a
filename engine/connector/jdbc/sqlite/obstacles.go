package sqlite

import (
	"context"
	"database/sql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// listRequired leaves out a primary key without an index, which is the rowid.
const listRequired = `SELECT name FROM pragma_table_info(?) WHERE "notnull" AND dflt_value IS NULL
AND (pk = 0 OR EXISTS (SELECT 1 FROM pragma_index_list(?) WHERE origin = 'pk'))`

// Obstacles implements dialect.Native.
func (d files) Obstacles(ctx context.Context, conn *sql.Conn, table record.TablePath) (out dialect.Obstacles, err error) {
	args := []any{table.Table, table.Table}
	err = dialect.Texts(ctx, conn, d, listRequired, args, func(row []string) { out.Required = append(out.Required, row[0]) })
	return out, err
}
