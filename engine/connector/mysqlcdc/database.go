package mysqlcdc

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"seikan/engine/connector/cdc"
	"seikan/engine/connector/jdbc"
	"seikan/engine/record"
)

// database implements cdc.Database for MySQL and MariaDB.
type database struct {
	conn       *jdbc.Connection
	log        *slog.Logger  // may be nil
	timeout    time.Duration // to connect
	heartbeat  time.Duration // for tests; 0 means the usual one
	ids        []uint32      // for the job as a replica; a random one if there are none
	opened     atomic.Int64  // how often the log was opened
	mariadb    bool
	tables     []*record.Schema  // of the job
	marked     bool              // the server says which place in the log a snapshot has
	variables  map[string]string // of the server
	collations map[int]string    // the character set of each
}

// ask asks the server for its settings.
func (db *database) ask(ctx context.Context) error {
	return db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		db.variables, db.collations = map[string]string{}, map[int]string{}
		const variables = `SHOW GLOBAL VARIABLES WHERE Variable_name IN ('version', 'log_bin', 'binlog_format', 'binlog_row_image', 'binlog_row_metadata',
  'binlog_row_value_options', 'gtid_mode', 'server_uuid', 'server_uid', 'hostname', 'port', 'binlog_expire_logs_seconds', 'expire_logs_days', 'lower_case_table_names')`
		rows, err := query(ctx, conn, variables)
		if err != nil {
			return db.conn.Failed(err, variables)
		}
		for _, r := range rows {
			db.variables[r[0]] = r[1]
		}
		db.mariadb = strings.Contains(db.variables["version"], "MariaDB")
		const collations = "SHOW COLLATION"
		if rows, err = query(ctx, conn, collations); err != nil {
			return db.conn.Failed(err, collations)
		}
		for _, r := range rows {
			var id int
			if _, err := fmt.Sscan(r[2], &id); err == nil {
				db.collations[id] = r[1]
			}
		}
		mark, err := snapshotMark(ctx, conn)
		db.marked = mark.file != ""
		return db.conn.Failed(err, askMark)
	})
}

// hasGTIDs reports whether every transaction has a GTID.
func (db *database) hasGTIDs() bool { return db.mariadb || db.variables["gtid_mode"] == "ON" }

// Exact implements cdc.Database.
func (db *database) Exact() bool { return db.marked || db.hasGTIDs() }

// server identifies the server, whose files have names that others have, too.
func (db *database) server() string {
	return cmp.Or(db.variables["server_uuid"], db.variables["server_uid"], db.variables["hostname"]+":"+db.variables["port"])
}

// kept returns for how long the server keeps its log, or 0 for ever.
func (db *database) kept() time.Duration {
	seconds, _ := strconv.ParseFloat(db.variables["binlog_expire_logs_seconds"], 64)
	days, _ := strconv.ParseFloat(db.variables["expire_logs_days"], 64)
	return time.Duration(cmp.Or(seconds, days*24*60*60)) * time.Second
}

func (db *database) sameName(a, b string) bool {
	if db.variables["lower_case_table_names"] == "0" {
		return a == b
	}
	return strings.EqualFold(a, b)
}

// query returns all rows as texts. Null is empty.
func query(ctx context.Context, conn *sql.Conn, statement string, args ...any) (out [][]string, err error) {
	rows, err := conn.QueryContext(ctx, statement, args...)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	names, err := rows.Columns()
	if err != nil {
		return nil, err
	}
	for rows.Next() {
		values, into := make([]sql.NullString, len(names)), make([]any, len(names))
		for i := range values {
			into[i] = &values[i]
		}
		if err := rows.Scan(into...); err != nil {
			return nil, err
		}
		row := make([]string, len(names))
		for i, v := range values {
			row[i] = v.String
		}
		out = append(out, row)
	}
	return out, rows.Err()
}

// Open implements cdc.Database.
func (db *database) Open(ctx context.Context, from cdc.Offset, tables []*record.Schema) (cdc.Log, error) {
	at, err := parseOffset(from)
	if err != nil {
		return nil, err
	}
	correction, err := db.correctMembers(ctx, at, tables)
	if err != nil {
		return nil, err
	}
	l, err := db.openAt(ctx, at, tables)
	if err != nil {
		return nil, err
	}
	l.pending = correction
	return l, nil
}

// openAt opens the log, and takes the columns of the tables as they are given.
func (db *database) openAt(ctx context.Context, at offset, tables []*record.Schema) (*log, error) {
	l := &log{db: db, maps: map[uint64]*table{}, at: at, gtids: parseGTIDs(at.gtids, db.mariadb)}
	for i, t := range tables {
		l.tables = append(l.tables, &table{number: i, schema: t})
	}
	if metadata := db.variables["binlog_row_metadata"]; metadata == "" || metadata == "NO_LOG" {
		if err := db.findCharsets(ctx, l.tables); err != nil {
			return nil, err
		}
	}
	byFile, err := db.find(ctx, at)
	if err != nil {
		return nil, err
	}
	if byFile {
		at.gtids = ""
	} else if l.searchEnd, err = db.End(ctx); err != nil {
		return nil, err
	}
	d, err := db.start(ctx, at)
	if err != nil {
		return nil, err
	}
	l.in, l.at.server = &events{dump: d}, db.server()
	return l, nil
}

// findCharsets asks for the character sets of texts, for a log that does not have them.
func (db *database) findCharsets(ctx context.Context, tables []*table) error {
	return db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		for _, t := range tables {
			const ask = "SELECT column_name, character_set_name FROM information_schema.columns WHERE table_schema = ? AND table_name = ?"
			rows, err := query(ctx, conn, ask, t.schema.Path.Database, t.schema.Path.Table)
			if err != nil {
				return db.conn.Failed(err, ask)
			}
			t.charsets = map[string]string{}
			for _, r := range rows {
				t.charsets[r[0]] = r[1]
			}
		}
		return nil
	})
}
