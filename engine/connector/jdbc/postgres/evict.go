package postgres

import (
	"context"
	"database/sql"
)

// Claim uses a lock of the transaction, because behind PgBouncer, a session has many clients.
func (server) Claim(_ context.Context, _ *sql.Conn, name string) (string, error) {
	return "SELECT pg_advisory_xact_lock(hashtext('seikan writer'), hashtext('" + name + "'))", nil
}

func (server) Unclaim(context.Context, *sql.Conn, string) error { return nil }

func (server) Evict(ctx context.Context, conn *sql.Conn, name string) error {
	_, err := conn.ExecContext(ctx, `SELECT pg_terminate_backend(pid) FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 2 AND granted
		AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
		AND classid::bigint = hashtext('seikan writer')::bigint & 4294967295 AND objid::bigint = hashtext('`+name+`')::bigint & 4294967295`)
	return err
}
