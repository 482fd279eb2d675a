package mysqlcdc

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// A transaction appears in the log before others see its changes. So the end of the log does not say what a snapshot contains:
//   - MariaDB and Percona Server tell the place of a snapshot in the log.
//   - MySQL tells which GTIDs are complete. A snapshot that is taken later contains these, and perhaps others that have just ended.
//     It is taken again until there are none or, on a busy server, the rows of these transactions are compared (resolve.go).
//     Rows without a key cannot be compared, so their snapshot is taken again until none of these transactions changes their table.
//   - Without GTIDs, nobody knows. All changes since before the first snapshot are written again.

const (
	attempts = 3           // to take a snapshot at a moment in which no transaction ends
	settling = time.Second // after which the changes of a transaction in the log can be seen
)

// Prepare implements cdc.Database. The log begins before the tables were described, so that it has every later change of their definitions.
func (db *database) Prepare(ctx context.Context, _ []*record.Schema) (at cdc.Offset, err error) {
	err = db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		if db.hasSnapshotPositions {
			text, err := db.Begin(ctx, conn, "")
			at = cdc.Offset(text)
			_, rollback := conn.ExecContext(ctx, "ROLLBACK")
			return errors.Join(err, rollback)
		}
		o, err := db.end(ctx, conn)
		if err == nil && !db.hasGTIDs() {
			err = clock.Sleep(ctx, settling)
		}
		at = o.text()
		return err
	})
	if db.Reached(at, db.endAtPlanning) {
		at = db.endAtPlanning
	}
	return at, err
}

// End implements cdc.Database.
func (db *database) End(ctx context.Context) (at cdc.Offset, err error) {
	err = db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		o, err := db.end(ctx, conn)
		at = o.text()
		return err
	})
	return at, err
}

// end returns the end of the log. With GTIDs, a job that starts there has to search for them, because the file may contain
// transactions that are not complete.
func (db *database) end(ctx context.Context, conn *sql.Conn) (o offset, err error) {
	if o.gtids, err = db.executed(ctx, conn); err != nil {
		return o, err
	}
	ask := db.statusQuery()
	rows, err := query(ctx, conn, ask)
	if err != nil {
		return o, db.conn.Failed(err, ask)
	}
	if len(rows) == 0 {
		return o, retry.Permanent(advice.Errorf("the server has no binary log"))
	}
	o.file = rows[0][0]
	if o.gtids == "" || db.hasSnapshotPositions {
		o.server = db.server()
	}
	_, err = fmt.Sscan(rows[0][1], &o.pos)
	return o, err
}

// statusQuery returns the query for the file and the position of the log, and the databases that it includes and ignores.
func (db *database) statusQuery() string {
	if db.isMySQL("8.2.0") {
		return "SHOW BINARY LOG STATUS"
	}
	return "SHOW MASTER STATUS"
}

// earliest returns the start of the log.
func (db *database) earliest(ctx context.Context) (at cdc.Offset, err error) {
	files, err := db.files(ctx)
	if err != nil || len(files) == 0 {
		return "", err
	}
	return offset{file: files[0], pos: 4, server: db.server()}.text(), nil
}

func (db *database) files(ctx context.Context) (names []string, err error) {
	err = db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		const ask = "SHOW BINARY LOGS"
		rows, err := query(ctx, conn, ask)
		for _, r := range rows {
			names = append(names, r[0])
		}
		return db.conn.Failed(err, ask)
	})
	return names, err
}

// executed returns the GTIDs of all complete transactions.
func (db *database) executed(ctx context.Context, conn *sql.Conn) (string, error) {
	ask := "SELECT @@GLOBAL.gtid_executed"
	switch {
	case db.mariadb:
		ask = "SELECT @@GLOBAL.gtid_binlog_pos"
	case !db.hasGTIDs():
		return "", nil
	}
	return db.value(ctx, conn, ask)
}

// history is executed with the last transaction of each server that has been the primary.
func (db *database) history(ctx context.Context, conn *sql.Conn) (string, error) {
	if db.mariadb {
		return db.value(ctx, conn, "SELECT @@GLOBAL.gtid_binlog_state")
	}
	return db.executed(ctx, conn)
}

// value returns the only value of a query, without white space.
func (db *database) value(ctx context.Context, conn *sql.Conn, ask string) (string, error) {
	rows, err := query(ctx, conn, ask)
	if err != nil || len(rows) == 0 {
		return "", db.conn.Failed(err, ask)
	}
	return strings.Join(strings.Fields(rows[0][0]), ""), nil
}

// Begin is the jdbcsource.CaptureOptions.Begin of the database. The snapshot is a place in the log.
func (db *database) Begin(ctx context.Context, conn *sql.Conn, table string) (string, error) {
	began := time.Now()
	for try := 1; ; try++ {
		var from offset
		if try >= attempts {
			var err error
			if from, err = db.settle(ctx, conn); err != nil {
				return "", err
			}
		}
		o, err := db.end(ctx, conn)
		if err != nil {
			return "", err
		}
		for _, s := range []string{"SET TRANSACTION ISOLATION LEVEL REPEATABLE READ", "START TRANSACTION WITH CONSISTENT SNAPSHOT"} {
			if _, err := conn.ExecContext(ctx, s); err != nil {
				return "", db.conn.Failed(err, s)
			}
		}
		switch {
		case db.hasSnapshotPositions:
			mark, err := snapshotMark(ctx, conn)
			o.file = mark.file
			o.pos = mark.pos
			return string(o.text()), db.conn.Failed(err, askMark)
		case !db.hasGTIDs():
			return string(o.text()), nil
		}
		ending, err := db.value(ctx, conn, "SELECT @@GLOBAL.gtid_owned")
		if err != nil {
			return "", err
		}
		now, err := db.executed(ctx, conn)
		if err != nil || (ending == "" && now == o.gtids) {
			return string(o.text()), err
		}
		if try >= attempts {
			ending = owner.ReplaceAllString(ending, "")
			if ending != "" {
				now += "," + ending
			}
			if o.gtids, err = db.resolve(ctx, conn, table, from, o.gtids, now); !errors.Is(err, errUnresolved) {
				return string(o.text()), err
			}
			if !errors.Is(err, errKeyless) || time.Since(began) > resolveTime {
				if db.followsKeyless && db.isKeyless(table) { // the table is deferred
					return "", nil
				}
				db.reportRepeats(table, err)
				return string(o.text()), nil
			}
		}
		if _, err := conn.ExecContext(ctx, "ROLLBACK"); err != nil {
			return "", db.conn.Failed(err, "ROLLBACK")
		}
	}
}

const askMark = "SHOW STATUS LIKE 'binlog_snapshot_%'"

// snapshotMark returns the place of the session's snapshot in the log, or nothing if the server does not tell.
func snapshotMark(ctx context.Context, conn *sql.Conn) (o offset, err error) {
	rows, err := query(ctx, conn, askMark)
	for _, r := range rows {
		switch strings.ToLower(r[0]) {
		case "binlog_snapshot_file":
			o.file = r[1]
		case "binlog_snapshot_position":
			_, err = fmt.Sscan(r[1], &o.pos)
		}
	}
	return o, err
}

// Reached implements cdc.Database.
func (db *database) Reached(at, end cdc.Offset) bool {
	a, err := parseOffset(at)
	b, err2 := parseOffset(end)
	return err == nil && err2 == nil && db.reached(a, b)
}

func (db *database) reached(at, end offset) bool {
	if at.sameServer(end) {
		return at.compareFiles(end) >= 0
	}
	have := parseGTIDs(at.gtids, db.mariadb)
	want := parseGTIDs(end.gtids, db.mariadb)
	return have != nil && want != nil && have.Contain(want)
}

// Contains implements cdc.Database.
func (db *database) Contains(snapshot string) (func(t *cdc.Transaction) bool, error) {
	o, err := parseOffset(cdc.Offset(snapshot))
	if err != nil {
		return nil, err
	}
	set := parseGTIDs(o.gtids, db.mariadb)
	return func(t *cdc.Transaction) bool {
		if db.hasSnapshotPositions {
			if at, err := parseOffset(t.At); err != nil || at.sameServer(o) {
				return err == nil && at.compareFiles(o) < 0
			}
		}
		one := parseGTIDs(t.Name, db.mariadb)
		return set != nil && one != nil && set.Contain(one)
	}, nil
}

// find reports whether the log continues in a file of the server. If the file is gone or another server's, the GTIDs say where to
// continue, which takes longer: the server has to search for them.
func (db *database) find(ctx context.Context, at offset) (byFile bool, err error) {
	files, err := db.files(ctx)
	if err != nil {
		return false, err
	}
	byFile = at.server == db.server() && slices.Contains(files, at.file)
	err = db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		if at.gtids == "" {
			if !byFile && at.server == db.server() {
				return retry.Permanent(advice.AboutSetup(fmt.Errorf("the server has deleted the file %s of its binary log, "+
					"from which the job has to continue; %s, and keep the log for longer (binlog_expire_logs_seconds)", at.file, restartAdvice)))
			} else if !byFile {
				return retry.Permanent(advice.AboutSetup(fmt.Errorf("this is a different server (%s) from the one that the job has "+
					"read (%s), and without GTIDs its log has other positions; %s", db.server(), at.server, restartAdvice)))
			}
			return nil
		}
		now, err := db.history(ctx, conn)
		if err != nil {
			return err
		}
		have := parseGTIDs(now, db.mariadb)
		want := resumePoint(at.gtids, db.mariadb)
		if want != nil && (have == nil || !have.Contain(want)) {
			return retry.Permanent(advice.AboutSetup(fmt.Errorf("the server does not have all transactions that the job has read "+
				"(up to %s; the server has %s): it was reset, or it is a replica that lacks some; %s", at.gtids, now, restartAdvice)))
		}
		return nil
	})
	return byFile, err
}

// reportRepeats says that the position of a snapshot is not exact. Without a key, no target can merge the repeated rows.
func (db *database) reportRepeats(table string, reason error) {
	d := report.Difference{
		Code:    report.ReadIncomplete,
		Table:   table,
		Cause:   "the server is so busy that some changes may be written twice",
		Remedy:  "give the table a primary key, and use a target that replaces rows by their key",
		Example: reason.Error(),
	}
	if !errors.Is(reason, errKeyless) {
		d.Log(db.log)
		return
	}
	db.differences.Report(db.log, d)
}

// isKeyless reports whether the plan has a table without a key.
func (db *database) isKeyless(table string) bool {
	return slices.ContainsFunc(db.tables, func(t *record.Schema) bool { return t.PrimaryKey == nil && t.Table() == table })
}

// Unfollowable implements cdc.Deferrer.
func (db *database) Unfollowable(t *record.Schema) string {
	if t.PrimaryKey != nil {
		return ""
	}
	if engine := factsOf(t).Engine; engine != "" && !hasSnapshots(engine) {
		return "it has no key, and its engine " + engine + " has no snapshots"
	}
	return ""
}

// hasSnapshots reports whether a storage engine lets a transaction read its tables as of one moment.
func hasSnapshots(engine string) bool {
	return slices.Contains([]string{"innodb", "rocksdb", "tokudb", "ndbcluster"}, strings.ToLower(engine))
}

var _ cdc.Deferrer = (*database)(nil)
