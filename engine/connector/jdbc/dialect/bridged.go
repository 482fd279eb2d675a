package dialect

import (
	"database/sql"
	"database/sql/driver"
	"errors"

	"seikan/engine/record"
)

// Bridged is a dialect behind a JDBC driver, of which the connector assumes only what all such databases can do. Statements have one row and
// are executed in batches: the arguments of each row begin with the ordinal 1. Text is split by samples, and old rows are deleted before
// new ones are written.
type Bridged interface {
	// PrepareInsert returns the statement that inserts or upserts rows with the columns of Target.Stored.
	PrepareInsert(conn *sql.Conn, s *Target) (stmt driver.Stmt, text string, err error)
	// AllowNull returns the statement that drops NOT NULL, or "" if Retype does that.
	AllowNull(table, column string) string
	// Sortable reports whether ORDER BY takes a column.
	Sortable(c record.Column) bool
}

// IsBridged reports whether d is Bridged.
func IsBridged(d Dialect) bool {
	_, ok := d.(Bridged)
	return ok
}

// ErrUnreadable means that a query has returned a value that its JDBC driver cannot convert, such as an invalid date.
var ErrUnreadable = errors.New("the driver cannot read a value")
