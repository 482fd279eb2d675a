package sqlite

import (
	"context"
	"database/sql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// LooseComparison implements dialect.KeyComparer.
func (d files) LooseComparison(ctx context.Context, conn *sql.Conn, path record.TablePath, c record.Column) (name string, err error) {
	const ask = `SELECT coalesce(max(c.coll), '') FROM pragma_index_list(?) i, pragma_index_xinfo(i.name) c
WHERE i."unique" AND c.key = 1 AND c.name = ? AND upper(c.coll) <> 'BINARY'`
	err = conn.QueryRowContext(ctx, ask, path.Table, c.Name).Scan(&name)
	return name, dialect.Failed(d, err, ask)
}
