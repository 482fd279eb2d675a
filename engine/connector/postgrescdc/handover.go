package postgrescdc

import (
	"context"
	"database/sql"
	"fmt"
	"strconv"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

var _ cdc.SavepointLocator = (*database)(nil)

// debeziumPublication is SeaTunnel's default. A new publication would not do, because the log is read with the catalog of its time.
const debeziumPublication = "dbz_publication"

// Locate implements cdc.SavepointLocator. The savepoint has the place of a change, but the server sends whole transactions in
// the order of their commits. So the job continues at the slot, which loses nothing.
func (db *database) Locate(ctx context.Context, offset map[string]string, _ []*record.Schema) (h cdc.Handover, _ error) {
	saved, err := strconv.ParseUint(offset["lsn"], 10, 64)
	if err != nil {
		return h, fmt.Errorf("%w: it is not an LSN", plugin.ErrPositionGone)
	}
	var slot slotState
	var isActive, isAhead bool
	err = db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) (err error) {
		if slot, err = db.slotState(ctx, conn); err != nil {
			return err
		}
		const ask = `SELECT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = $1 AND active),
  $2::text::pg_lsn > CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_insert_lsn() END`
		return db.conn.Failed(conn.QueryRowContext(ctx, ask, db.slot, lsn(saved).String()).Scan(&isActive, &isAhead), ask)
	})
	switch {
	case err != nil:
		return h, err
	case isAhead:
		return h, fmt.Errorf("%w: this server's log ends before %s", plugin.ErrOtherSource, lsn(saved))
	case slot.confirmed == "" || slot.lost:
		return h, fmt.Errorf("%w: slot %s is missing or has lost its log", plugin.ErrPositionGone, db.slot)
	case isActive:
		return h, fmt.Errorf("slot %s is in use; wait until the job has stopped in SeaTunnel", db.slot)
	}
	confirmed, err := parseLSN(cdc.Offset(slot.confirmed))
	if err == nil && confirmed > lsn(saved) {
		err = fmt.Errorf("%w: slot %s has moved from %s to %s, so a new job needs another slot.name",
			plugin.ErrPositionGone, db.slot, lsn(saved), confirmed)
	}
	return cdc.Handover{Offset: confirmed.offset(), MayRepeat: true}, err
}
