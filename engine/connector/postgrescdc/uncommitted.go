package postgrescdc

import (
	"context"
	"database/sql"
	"encoding/json"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/report"
	"seikan/engine/record"
)

var (
	_ cdc.TransactionLister = (*database)(nil)
	_ cdc.CreationLister    = (*database)(nil)
)

// UncommittedWrites implements cdc.TransactionLister. Any user can read pg_locks, which also has prepared transactions. A
// transaction gets its ID when it first changes a row. ATTACH PARTITION takes the same lock as autovacuum, which skips partitioned tables.
// TRUNCATE and ALTER TABLE take the lock with which autovacuum, the only process without a user, shortens a file.
func (db *database) UncommittedWrites(ctx context.Context, tables []*record.Schema, _ report.Reporter) (written []string, _ error) {
	const ask = `WITH locks AS (SELECT * FROM pg_locks),
  changed AS (SELECT relation FROM locks
    WHERE (mode = 'RowExclusiveLock' OR mode = 'ShareUpdateExclusiveLock' AND relation IN (SELECT partrelid FROM pg_partitioned_table)
        OR mode = 'AccessExclusiveLock' AND NOT EXISTS (SELECT FROM pg_stat_activity a WHERE a.pid = locks.pid AND a.usesysid IS NULL))
      AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
      AND virtualtransaction IN (SELECT virtualtransaction FROM locks WHERE locktype = 'transactionid'))
SELECT coalesce(json_agg(w.n - 1), '[]')::text FROM unnest($1::text[]) WITH ORDINALITY w(name, n)
WHERE to_regclass(w.name) IN (SELECT relation::regclass FROM changed UNION SELECT pg_partition_ancestors(relation) FROM changed)`
	names := make([]string, len(tables))
	for i, t := range tables {
		names[i] = quoted(t.Path.Schema, t.Path.Table)
	}
	var found []byte
	err := db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		return db.queryValue(ctx, conn, &found, ask, textArray(names))
	})
	if err != nil {
		return nil, err
	}
	var indexes []int
	if err := json.Unmarshal(found, &indexes); err != nil {
		return nil, err
	}
	for _, i := range indexes {
		written = append(written, tables[i].Table())
	}
	return written, nil
}
