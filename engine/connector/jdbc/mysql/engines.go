package mysql

import (
	"context"
	"database/sql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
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

// CheckRepeatable implements dialect.RollbackChecker. A view passes, because its engine is unknown.
func (d server) CheckRepeatable(ctx context.Context, conn *sql.Conn, target *dialect.Target, refusal error) error {
	if target.Upserts() {
		return nil
	}
	const ask = `SELECT COALESCE(MAX(engine), '') FROM information_schema.engines WHERE transactions = 'NO' AND engine =
(SELECT MAX(t.engine) FROM information_schema.tables t WHERE t.table_schema = COALESCE(?, DATABASE()) AND t.table_name = ?)`
	var engine string
	if err := conn.QueryRowContext(ctx, ask, d.named(target.Path)...).Scan(&engine); err != nil || engine == "" {
		return dialect.Failed(d, err, ask)
	}
	return retry.Permanent(advice.Errorf("%s\n  the engine %s cannot take back the other rows of the statement, "+
		"so the job cannot continue; "+
		"correct the row, or run ALTER TABLE %s ENGINE = InnoDB",
		advice.Server(refusal.Error()), advice.Plain(engine), advice.Plain(d.Table(target.Path))))
}

// checkRepeatable must precede the repetition of rows after a refusal.
func (t *mysqlTable) checkRepeatable(ctx context.Context, refusal error) error {
	checker := t.d.Abilities().RollbackChecker
	if checker == nil || t.repeatable {
		return nil
	}
	err := checker.CheckRepeatable(ctx, t.conn, t.s, refusal)
	t.repeatable = err == nil
	return err
}
