package postgres

import (
	"context"
	"database/sql"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// TableIDs implements dialect.Identifier.
func (d server) TableIDs(ctx context.Context, conn *sql.Conn, paths []record.TablePath) (ids []string, _ error) {
	const ask = `SELECT current_database() || '/' || to_regclass(name)::oid::text
FROM unnest($1::text[]) WITH ORDINALITY AS t (name, n) ORDER BY n`
	err := dialect.Texts(ctx, conn, d, ask, []any{d.nameArray(paths)}, func(row []string) { ids = append(ids, row[0]) })
	return ids, err
}

// SameServer implements dialect.Identifier. The microsecond of its start identifies a server. Unlike a lock, that needs no two
// sessions at once, which a small pool of PgBouncer may not have.
func (d server) SameServer(ctx context.Context, source, target *sql.Conn) (bool, error) {
	const ask = "SELECT (pg_postmaster_start_time() AT TIME ZONE 'UTC')::text, pg_is_in_recovery()"
	var sourceStart, targetStart string
	var sourceIsStandby, targetIsStandby bool
	if err := source.QueryRowContext(ctx, ask).Scan(&sourceStart, &sourceIsStandby); err != nil {
		return false, dialect.Failed(d, err, ask)
	}
	if err := target.QueryRowContext(ctx, ask).Scan(&targetStart, &targetIsStandby); err != nil {
		return false, dialect.Failed(d, err, ask)
	}
	if sourceStart == targetStart {
		return true, nil
	}
	if !sourceIsStandby || targetIsStandby { // a standby refuses writes by itself
		return false, nil
	}
	return d.isStandbyOf(ctx, source, target)
}

// walPosition is where a server stands in the history of its cluster. Any user may read it.
type walPosition struct {
	system    string
	timeline  int64
	offset    int64
	streaming bool // a standby receives the log, or a primary sends it
}

// follows reports whether a standby replays the log of a primary, whose position was read later. A clone has the same system
// identifier. But a promoted clone is on another timeline, and a copy of the files sends no log.
func (standby walPosition) follows(primary walPosition) bool {
	sameHistory := standby.system == primary.system && standby.timeline == primary.timeline && standby.offset <= primary.offset
	return sameHistory && (primary.streaming || !standby.streaming)
}

func (d server) isStandbyOf(ctx context.Context, standby, primary *sql.Conn) (bool, error) {
	const (
		ofStandby = `SELECT system_identifier::text,
  greatest(timeline_id, min_recovery_end_timeline, (SELECT received_tli FROM pg_stat_wal_receiver))::bigint,
  (pg_last_wal_replay_lsn() - '0/0')::bigint, EXISTS (SELECT FROM pg_stat_wal_receiver)
FROM pg_control_system(), pg_control_checkpoint(), pg_control_recovery()`
		ofPrimary = `SELECT system_identifier::text, ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint,
  (pg_current_wal_insert_lsn() - '0/0')::bigint, EXISTS (SELECT FROM pg_stat_replication)
FROM pg_control_system()`
	)
	replayed, err := d.readWALPosition(ctx, standby, ofStandby)
	if err != nil {
		return false, err
	}
	written, err := d.readWALPosition(ctx, primary, ofPrimary)
	return err == nil && replayed.follows(written), err
}

func (d server) readWALPosition(ctx context.Context, conn *sql.Conn, query string) (p walPosition, _ error) {
	err := conn.QueryRowContext(ctx, query).Scan(&p.system, &p.timeline, &p.offset, &p.streaming)
	return p, dialect.Failed(d, err, query)
}

// Subscribed implements dialect.Identifier. Only a superuser may read where a subscription connects, so the name of its slot tells.
func (d server) Subscribed(ctx context.Context, source, target *sql.Conn) (tables []record.TablePath, _ error) {
	const ask = `SELECT s.subslotname::text, n.nspname::text, c.relname::text FROM pg_subscription s
  JOIN pg_subscription_rel r ON r.srsubid = s.oid JOIN pg_class c ON c.oid = r.srrelid JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE s.subenabled`
	bySlot := map[string][]record.TablePath{}
	err := dialect.Texts(ctx, source, d, ask, nil, func(row []string) {
		bySlot[row[0]] = append(bySlot[row[0]], record.TablePath{Schema: row[1], Table: row[2]})
	})
	if err != nil || len(bySlot) == 0 {
		return nil, err
	}
	_, slots, err := d.Instance(ctx, target)
	for _, slot := range slots {
		tables = append(tables, bySlot[slot]...)
	}
	return tables, err
}

// DatabaseIDs implements dialect.Identifier. One outlasts a new name, and the other a restore from a dump.
func (d server) DatabaseIDs(ctx context.Context, conn *sql.Conn) (ids []string, err error) {
	for _, ask := range []string{
		`SELECT system_identifier::text || '/' || datname, system_identifier::text || '#' || oid::text
FROM pg_control_system(), pg_database WHERE datname = current_database()`,
		"SELECT current_database()::text", // a hosted server may lack the function
	} {
		if err = dialect.Texts(ctx, conn, d, ask, nil, func(row []string) { ids = row }); !retry.IsPermanent(err) {
			break
		}
	}
	return ids, err
}

// Instance implements dialect.Identifier.
func (d server) Instance(ctx context.Context, conn *sql.Conn) (id string, slots []string, _ error) {
	const ask = `SELECT (pg_postmaster_start_time() AT TIME ZONE 'UTC')::text || '/' || current_database(),
  (SELECT string_agg(slot_name::text, ' ') FROM pg_replication_slots WHERE database = current_database())`
	err := dialect.Texts(ctx, conn, d, ask, nil, func(row []string) {
		id = row[0]
		slots = strings.Fields(row[1])
	})
	return id, slots, err
}

// FindTable implements dialect.Identifier.
func (d server) FindTable(ctx context.Context, conn *sql.Conn, name string, _ []record.TablePath) (found []record.TablePath, _ error) {
	const ask = "SELECT nspname::text, relname::text FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace WHERE " + beginsWithName + " AND relkind = 'r'"
	err := dialect.Texts(ctx, conn, d, ask, []any{name}, func(row []string) {
		if dialect.IsTableOfList(row[1], name) {
			found = append(found, record.TablePath{Schema: row[0], Table: row[1]})
		}
	})
	return found, err
}
