package postgrescdc

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// release drops the slot and the publication of a canceled job, so that the server does not keep its log for nobody. They stay if the job
// can be restored, if an administrator manages them, if another job has taken them over, or if Seikan has not created the slot.
func (db *database) release(ctx context.Context, saved bool) error {
	var err error
	switch {
	case saved:
		err = errors.New("the job has a savepoint")
	case db.borrowsSlot():
		err = errors.New("the job does not manage its slot")
	default:
		err = db.conn.Do(ctx, db.drop)
	}
	if err != nil {
		return fmt.Errorf("%w; the server keeps its log until you run SELECT pg_drop_replication_slot(%s)", err, literal(db.slot))
	}
	return nil
}

// borrowsSlot reports whether an administrator manages the slot.
func (db *database) borrowsSlot() bool { return db.keepsSlotContent || !db.publication.own }

// retained says what stays on the server while the job can be restored.
func (db *database) retained() string {
	return fmt.Sprintf("PostgreSQL keeps its WAL for replication slot %s until the job continues", db.slot)
}

// dropStatement returns the statements that drop the slot, and the publication if it exists for that slot.
func (db *database) dropStatement() string {
	drop := fmt.Sprintf("SELECT pg_drop_replication_slot(%s);", literal(db.slot))
	if db.publication.exclusive {
		drop += " DROP PUBLICATION IF EXISTS " + quoted(db.publication.name) + ";"
	}
	return drop
}

// replicationSlot is plugin.SourceFactory.Slot.
func replicationSlot(job plugin.Job, opts *option.Values) (plugin.ReplicationSlot, error) {
	if cdc.IsSnapshotOnly(opts) {
		return plugin.ReplicationSlot{}, errors.ErrUnsupported
	}
	db, _, err := newDatabase(job, opts)
	if err != nil {
		return plugin.ReplicationSlot{}, err
	}
	db.notes = job.JobNotes
	return plugin.ReplicationSlot{
		Name:          db.slot,
		Server:        db.server(),
		Borrowed:      db.borrowsSlot(),
		DropStatement: db.dropStatement(),
		Inspect:       db.inspectSlot,
		Drop:          func(ctx context.Context) error { return db.conn.Do(ctx, db.dropIdle) },
	}, nil
}

// server returns the addresses of the server, without a login.
func (db *database) server() string {
	var addresses []string
	for _, host := range db.conn.Target.Hosts {
		addresses = append(addresses, net.JoinHostPort(host.Name, fmt.Sprint(host.Port)))
	}
	return db.conn.Tunnel.Qualify(strings.Join(addresses, ","))
}

// inspectSlot is plugin.ReplicationSlot.Inspect. A slot of the same name in another database is not that of the job.
func (db *database) inspectSlot(ctx context.Context) (found plugin.SlotState, err error) {
	err = db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		const ask = `SELECT count(*) > 0, coalesce(bool_or(active), false), coalesce(max(pg_wal_lsn_diff(
  CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END, restart_lsn)), 0)::bigint,
  coalesce((SELECT pubname::text FROM pg_publication WHERE pubname = $2), '')
FROM pg_replication_slots WHERE slot_name = $1 AND database = current_database()`
		row := conn.QueryRowContext(ctx, ask, db.slot, db.publication.name)
		if err := row.Scan(&found.Exists, &found.Active, &found.RetainedBytes, &found.Publication); err != nil {
			return db.conn.Failed(err, ask)
		}
		s, err := db.slotState(ctx, conn)
		found.Owner = s.owner.job
		found.DropsPublication = db.publishesOnlyForSlot(s)
		if err != nil || found.Owner != "" || s.markable || db.notes == nil {
			return err
		}
		note, err := db.notes.Get(ctx, db.noteKey())
		if note == slotCreated {
			found.Owner = db.job
		}
		return err
	})
	return found, err
}

// publishesOnlyForSlot reports whether the publication is dropped with the slot. Seikan must have created it, or be about to. A
// publication with a name of its own, another slot's claim or a user's comment may have other readers.
func (db *database) publishesOnlyForSlot(s slotState) bool {
	isCreatedBySeikan := !s.published || slices.Contains(s.others, createdMark) || db.hasGeneratedSlot()
	hasOtherLine := slices.ContainsFunc(s.others, func(line string) bool { return line != createdMark })
	return s.markable && isCreatedBySeikan && !hasOtherLine && db.publication.name == db.slot
}

// dropIdle drops the slot, which the server refuses while a session reads it. The publication goes too, unless it may have other readers.
func (db *database) dropIdle(ctx context.Context, conn *sql.Conn) error {
	s, err := db.slotState(ctx, conn)
	if err != nil {
		return err
	}
	if s.usable { // otherwise it is gone, and the name may be another's
		if err := db.exec(ctx, conn, "SELECT pg_drop_replication_slot("+literal(db.slot)+")"); err != nil {
			return err
		}
	}
	if !db.publishesOnlyForSlot(s) {
		return db.disclaim(ctx, conn, s)
	}
	if err := db.exec(ctx, conn, "DROP PUBLICATION IF EXISTS "+quoted(db.publication.name)); err != nil && db.log != nil {
		db.log.Warn("the publication of a dropped replication slot remains", "publication", db.publication.name, "error", err)
	}
	return nil
}

func (db *database) drop(ctx context.Context, conn *sql.Conn) error {
	s, err := db.slotState(ctx, conn)
	switch {
	case err != nil:
		return err
	case s.foreign:
		return retry.Permanent(errors.New("there is no record that Seikan has created the slot"))
	case s.markable && s.owner.job != db.job:
		return nil
	}
	if err := db.dropLeftoverSlot(ctx, conn); err != nil {
		return err
	}
	if !db.publishesOnlyForSlot(s) {
		return db.disclaim(ctx, conn, s)
	}
	return db.exec(ctx, conn, "DROP PUBLICATION "+quoted(db.publication.name))
}
