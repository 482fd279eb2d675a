package mysql

import (
	"context"
	"database/sql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

var _ dialect.RollbackChecker = server{}

// RollsBack implements dialect.RollbackChecker. A view has no storage engine, so the answer for it is false.
func (d server) RollsBack(ctx context.Context, conn *sql.Conn, path record.TablePath) (bool, error) {
	const ask = `SELECT COUNT(*) FROM information_schema.engines WHERE transactions = 'YES' AND savepoints = 'YES' AND engine = COALESCE(
(SELECT MAX(COALESCE(t.engine, '')) FROM information_schema.tables t WHERE t.table_schema = COALESCE(?, DATABASE()) AND t.table_name = ?),
@@default_storage_engine)`
	var engines int
	err := conn.QueryRowContext(ctx, ask, d.named(path)...).Scan(&engines)
	return engines > 0, dialect.Failed(d, err, ask)
}
