package postgrescdc

import (
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"

	"seikan/engine/connector/framework/cdc"
	jdbcsource "seikan/engine/connector/jdbc/source"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// database implements cdc.Database for a PostgreSQL database and the job's replication slot.
type database struct {
	conn             *jdbcsource.Connection
	retainedLog      atomic.Value // plugin.RetainedLog
	job              string       // the job's ID; empty while a file is only checked
	identity         string       // what the same jobs have in common, see claim; empty while a file is only checked
	resumes          bool         // the job has a checkpoint
	notes            plugin.Notes // plugin.Job.JobNotes; may be nil
	user             string
	mirror           bool // the job must see every row and every change
	followsKeyless   bool // see cdc.FollowsKeyless
	reading          reading
	selection        selection
	rowLimit         plugin.RowLimit
	slot             string
	keepsSlotContent bool // the job wants what the slot has, although another job has left it
	needsSlot        bool // the job must not create the slot or the publication
	publication      publication
	omitted          map[string][]string // the keys of the tables whose updates may leave out values
	log              *slog.Logger
	namedKeys        sync.Map    // the tables whose key the job names
	formulas         sync.Map    // by attribute.Stamp
	reported         sync.Map    // by table: when its gap was last reported
	text             atomic.Bool // the log has values that the server cannot send in binary format
}

// queryValue returns the only value of a query.
func (db *database) queryValue(ctx context.Context, conn *sql.Conn, into any, query string, args ...any) error {
	return db.conn.Failed(conn.QueryRowContext(ctx, query, args...).Scan(into), query)
}

func (db *database) exec(ctx context.Context, conn *sql.Conn, statement string) error {
	_, err := conn.ExecContext(ctx, statement)
	return db.conn.Failed(err, statement)
}

// Prepare implements cdc.Database. The publication comes first: the log is read with the catalog of its time. The slot comes last,
// so that a failure leaves none behind.
func (db *database) Prepare(ctx context.Context, tables []*record.Schema) (at cdc.Offset, err error) {
	err = db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		late, err := db.publish(ctx, conn, tables)
		if err != nil {
			return err
		}
		if late {
			if err := db.awaitOlderTransactions(ctx, conn); err != nil {
				return err
			}
		}
		if err := db.noteMembers(ctx, tables); err != nil {
			return err
		}
		at, err = db.reserveSlot(ctx, conn)
		return err
	})
	return at, err
}

// End implements cdc.Database. It also writes to the log, so that the log passes this offset even if nothing else happens.
func (db *database) End(ctx context.Context) (at cdc.Offset, err error) {
	err = db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		if err := db.queryValue(ctx, conn, &at, "SELECT pg_current_wal_insert_lsn()"); err != nil {
			return db.explainStandby(ctx, conn, err)
		}
		return db.exec(ctx, conn, "SELECT pg_logical_emit_message(true, 'seikan', '')")
	})
	return at, err
}

// Reached implements cdc.Database.
func (db *database) Reached(at, end cdc.Offset) bool {
	a, err := parseLSN(at)
	if err != nil {
		return false
	}
	b, err := parseLSN(end)
	return err == nil && a >= b
}

// Open implements cdc.Database.
func (db *database) Open(ctx context.Context, from cdc.Offset, tables []*record.Schema) (cdc.Log, error) {
	at, err := parseLSN(from)
	if err != nil {
		return nil, err
	}
	s, err := db.openStream(ctx, at, tables)
	if err != nil {
		return nil, fmt.Errorf("open slot %s: %w", db.slot, err)
	}
	return s, nil
}
