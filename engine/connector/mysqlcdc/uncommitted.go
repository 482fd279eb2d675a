package mysqlcdc

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	driver "github.com/go-sql-driver/mysql"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// Without further privileges, the only trace of an open transaction is the lock on each row that it has changed. A locking read
// finds that. With READ COMMITTED, it gives up its own lock on a row as soon as the row turns out not to match.

var _ cdc.TransactionLister = (*database)(nil)

// lockConflicts are the numbers of the errors for a lock that another transaction has: a timeout, a deadlock, and NOWAIT.
var lockConflicts = []uint16{1205, 1213, 3572}

// UncommittedWrites implements cdc.TransactionLister. A row that was only selected for an update counts too.
func (db *database) UncommittedWrites(ctx context.Context, tables []*record.Schema, _ report.Reporter) (written []string, err error) {
	err = db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		if hasNoOpenWrites(ctx, conn) {
			return nil
		}
		const impatient = "SET innodb_lock_wait_timeout = 1" // for the versions without NOWAIT
		if _, err := conn.ExecContext(ctx, impatient); err != nil {
			return db.conn.Failed(err, impatient)
		}
		for _, t := range tables {
			locked, err := db.hasLockedRow(ctx, conn, t)
			if err != nil {
				return err
			}
			if locked {
				written = append(written, t.Table())
			}
		}
		const patient = "SET innodb_lock_wait_timeout = DEFAULT"
		_, err := conn.ExecContext(ctx, patient)
		return db.conn.Failed(err, patient)
	})
	return written, err
}

// untilRefreshed waits for InnoDB, which refreshes its list of transactions only if nobody has read the list for 100 ms.
var untilRefreshed = retry.Policy{First: 110 * time.Millisecond, Max: 500 * time.Millisecond, Attempts: 4}

// hasNoOpenWrites reports whether the server says that none of its transactions has changed a row, which needs the privilege PROCESS.
func hasNoOpenWrites(ctx context.Context, conn *sql.Conn) bool {
	var current, writing bool
	err := untilRefreshed.While(ctx, func() (again bool, err error) {
		current, writing, err = readTransactions(ctx, conn)
		return err == nil && !current, err
	})
	return err == nil && current && !writing
}

// readTransactions reads InnoDB's list of transactions. The list is current if it has this very query.
func readTransactions(ctx context.Context, conn *sql.Conn) (current, writing bool, _ error) {
	if _, err := conn.ExecContext(ctx, "START TRANSACTION WITH CONSISTENT SNAPSHOT"); err != nil {
		return false, false, err
	}
	ask := fmt.Sprintf("SELECT MAX(trx_query LIKE '%%%s%%'), MAX(trx_rows_modified) FROM information_schema.innodb_trx", rand.Text())
	rows, err := query(ctx, conn, ask)
	_, endErr := conn.ExecContext(ctx, "ROLLBACK")
	if err := errors.Join(err, endErr); err != nil {
		return false, false, err
	}
	return rows[0][0] == "1", rows[0][1] != "0", nil
}

// hasLockedRow scans a table for a row that another transaction has locked. An index would not show the updates of other columns.
func (db *database) hasLockedRow(ctx context.Context, conn *sql.Conn, t *record.Schema) (bool, error) {
	if slices.Contains([]string{"myisam", "aria", "memory"}, factsOf(t).Engine) { // they have no transactions
		return false, nil
	}
	lock := "LOCK IN SHARE MODE"
	switch {
	case db.isMySQL("8.0.1"):
		lock = "FOR SHARE NOWAIT"
	case db.mariadb && db.atLeast("10.3.0"):
		lock += " NOWAIT"
	}
	ask := "SELECT 1 FROM " + sqlName(t.Path) + " USE INDEX () WHERE RAND() < 0 " + lock
	tx, err := conn.BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelReadCommitted})
	if err != nil {
		return false, db.conn.Failed(err, ask)
	}
	_, err = tx.ExecContext(ctx, ask)
	endErr := tx.Rollback()
	refusal, isRefused := errors.AsType[*driver.MySQLError](err)
	isLocked := isRefused && slices.Contains(lockConflicts, refusal.Number)
	if isLocked || noSuchTable(err) { // the log has the drop of a table
		err = nil
	}
	return isLocked, db.conn.Failed(errors.Join(err, endErr), ask)
}
