package postgres

import (
	"context"
	"database/sql"
	"errors"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"seikan/engine/connector/jdbc/dialect"
)

// activityQuery returns rows of a kind, a text and a time.
//
// A transaction counts before it has written, because now() is the time of its start. The exceptions are the snapshots of our own
// readers, autovacuum, which has no user, and replication. Any user can tell from pg_locks that a session has a transaction.
// Both a write and nextval take a RowExclusiveLock.
const activityQuery = `WITH others AS (
  SELECT pid, state, xact_start, 'session ' || pid || ' of user ' || usename AS name FROM pg_stat_activity
  WHERE datname = current_database() AND pid <> pg_backend_pid() AND usename IS NOT NULL
    AND pid NOT IN (SELECT pid FROM pg_stat_replication)
    AND NOT (application_name = 'Seikan' AND backend_xid IS NULL AND backend_xmin IS NOT NULL)
), prepared AS (
  SELECT 'prepared transaction ' || transaction::text AS name, prepared AS at FROM pg_prepared_xacts WHERE database = current_database()
), facts(kind, text, at) AS (
  SELECT 'now'::text, ''::text, clock_timestamp()
  UNION ALL SELECT CASE WHEN pid IN (SELECT pid FROM pg_locks WHERE mode = 'RowExclusiveLock') THEN 'writes' ELSE 'open' END,
    name, xact_start FROM others WHERE xact_start IS NOT NULL
  UNION ALL SELECT 'writes', name, at FROM prepared
  UNION ALL SELECT 'hidden', 'the start of ' || name || ' is unknown', now() FROM prepared
  UNION ALL SELECT 'hidden', name || ' has a transaction whose start is hidden', now() FROM others
    WHERE coalesce(state, 'disabled') = 'disabled' AND pid IN (SELECT pid FROM pg_locks WHERE locktype = 'virtualxid')
  UNION ALL SELECT DISTINCT 'undated', name || ' (' || virtualtransaction || ')', now() FROM others JOIN pg_locks USING (pid)
    WHERE xact_start IS NULL AND mode = 'RowExclusiveLock'
  UNION ALL SELECT 'hidden', 'the server is a replica', now() WHERE pg_is_in_recovery() OR EXISTS (SELECT FROM pg_subscription_rel)
)
SELECT kind, text, (extract(epoch FROM at) * 1000000)::bigint FROM facts`

// Activity implements dialect.Server.
func (d server) Activity(ctx context.Context, conn *sql.Conn) (a dialect.Activity, _ error) {
	var invalid error
	err := dialect.Texts(ctx, conn, d, activityQuery, nil, func(row []string) {
		micros, err := strconv.ParseInt(row[2], 10, 64)
		invalid = errors.Join(invalid, err)
		switch row[0] {
		case "now":
			a.Now = time.UnixMicro(micros)
		case "open", "writes":
			a.Note(dialect.Transaction{Session: row[1], Began: time.UnixMicro(micros)}, row[0] == "writes")
		case "undated":
			a.Undated = append(a.Undated, row[1])
		default:
			a.Hidden = row[1]
		}
	})
	var refused *pgconn.PgError
	if errors.As(err, &refused) && isUnavailable(refused.Code) {
		return dialect.Activity{Hidden: refused.Message}, nil
	}
	return a, errors.Join(err, invalid)
}

// isUnavailable reports whether a SQLSTATE says that the server lacks a catalog or a function, or denies access to it.
func isUnavailable(code string) bool { return code == "0A000" || (code >= "42" && code < "43") }

// lockWait is dialect.Traits.LockWait. The process of a prepared transaction is 0.
const lockWait = `SELECT relation::regclass::text, (pg_blocking_pids(pid))[1] FROM pg_locks JOIN pg_stat_activity USING (pid)
WHERE NOT granted AND locktype = 'relation' AND datname = current_database() AND usename = session_user
  AND application_name = current_setting('application_name') LIMIT 1`
