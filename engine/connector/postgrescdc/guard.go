package postgrescdc

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"seikan/engine/foundation/clock"
	"seikan/engine/plugin"
)

const (
	guardEvery = 15 * time.Second
	muchLog    = 10 << 30 // bytes that a slot may keep on the server without a warning
)

// monitorRetention warns before the server deletes the log that the job still needs, or keeps so much of it that its disk may become full.
func (db *database) monitorRetention(ctx context.Context) {
	if db.log == nil {
		return
	}
	last := ""
	for clock.Sleep(ctx, guardEvery) == nil {
		kind, text, err := db.retentionRisk(ctx)
		if err == nil && kind != "" && kind != last {
			db.log.Warn(text, "slot", db.slot)
		}
		if err == nil {
			last = kind
		}
	}
}

// retentionRisk describes what threatens the log of the job, or the disk of the server. kind is empty if nothing does.
func (db *database) retentionRisk(ctx context.Context) (kind, text string, err error) {
	const ask = `SELECT pg_wal_lsn_diff(CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END, restart_lsn)::bigint,
  coalesce(safe_wal_size, -1), coalesce(pg_size_bytes(nullif(current_setting('max_slot_wal_keep_size'), '-1')), -1) FROM pg_replication_slots WHERE slot_name = $1 AND restart_lsn IS NOT NULL`
	var kept, left, limit int64
	err = db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		return db.conn.Failed(conn.QueryRowContext(ctx, ask, db.slot).Scan(&kept, &left, &limit), ask)
	})
	if err != nil {
		return "", "", err
	}
	db.retainedLog.Store(plugin.RetainedLog{Bytes: kept, LimitBytes: max(limit, 0)})
	switch {
	case limit >= 0 && left < limit/4:
		return "limit", fmt.Sprintf("the server will delete changes that the job has not read when it has written %d MiB more: the job is too slow, or a transaction has been open for a long time; raise max_slot_wal_keep_size", max(left, 0)>>20), nil
	case kept > muchLog:
		return "size", fmt.Sprintf("the server keeps %d GiB of its log for the job, which is too slow, or for a long-running transaction; monitor the server's disk space", kept>>30), nil
	}
	return "", "", nil
}

// RetainedLog implements cdc.LogRetainer.
func (db *database) RetainedLog() plugin.RetainedLog {
	measured, _ := db.retainedLog.Load().(plugin.RetainedLog)
	return measured
}
