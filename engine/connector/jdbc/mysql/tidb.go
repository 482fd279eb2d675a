package mysql

import (
	"github.com/go-sql-driver/mysql"

	"seikan/engine/connector/jdbc/dialect"
)

// tidbDialect is for TiDB 6.2 or newer, which has savepoints.
type tidbDialect struct{ variant }

// Begin does not rely on tidb_txn_mode. In optimistic transactions, a replaced attempt would learn of the other one only at its end.
func (tidbDialect) Begin() string { return "BEGIN PESSIMISTIC" }

// tidbKind knows TiDB's own errors, see https://docs.pingcap.com/tidb/stable/error-codes.
func tidbKind(e *mysql.MySQLError) (dialect.Failure, bool) {
	switch e.Number {
	case 8002, 8005, 8022, 8028, 9007: // write conflicts, and a table that was changed meanwhile
		return dialect.Raced, true
	case 8020: // a locked table
		return dialect.Locked, true
	case 8025: // a row above txn-entry-size-limit
		return dialect.RejectedRow, true
	}
	return dialect.Transient, e.Number >= 9000 && e.Number < 10000 // of the storage
}
