package dialect

import (
	"context"
	"database/sql"
	"database/sql/driver"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// OpaqueTyper is a dialect with types whose values the server does not send.
type OpaqueTyper interface {
	// Opaque reports whether a column has such a type, and Selected cannot convert it.
	Opaque(c record.Column) bool
	// RefusesOrder reports whether the server refuses the ORDER BY of a query, without running the query.
	RefusesOrder(ctx context.Context, conn *sql.Conn, query string) bool
	// SendsNull reports whether the server sends null for a value of an expression that is not null. from is what follows FROM.
	// The server gives up after a few seconds.
	SendsNull(ctx context.Context, conn *sql.Conn, expr, from string) (bool, error)
}

// Bridged is a dialect behind a JDBC driver, of which the connector assumes only what all such databases can do. Statements have one row and
// are executed in batches: the arguments of each row begin with the ordinal 1. Text is split by samples, and old rows are replaced by
// DELETE and INSERT. There are no savepoints, and a transaction in which a statement has failed must not be committed.
type Bridged interface {
	// PrepareInsert returns the statement that inserts or upserts rows with the columns of Target.Stored.
	PrepareInsert(conn *sql.Conn, s *Target) (stmt driver.Stmt, text string, err error)
	// PrepareChange returns the statement that sets some input columns of the row with a key, or that deletes the row if there
	// are none. Its arguments are those columns, and then the key.
	PrepareChange(conn *sql.Conn, s *Target, assigned []int) (stmt driver.Stmt, text string, err error)
	// PrepareOwn returns a statement of the user, whose arguments are some input columns.
	PrepareOwn(conn *sql.Conn, s *Target, own string, columns []int) (stmt driver.Stmt, text string, err error)
	// KeepsTransaction reports whether the refusal of a statement for one row is believed to have undone nothing else.
	KeepsTransaction(ctx context.Context, conn *sql.Conn) bool
	// Children returns the names of the tables, in any schema, whose foreign keys refer to a table.
	Children(ctx context.Context, conn *sql.Conn, path record.TablePath) ([]string, error)
	// HasTriggers reports whether a table with that name has triggers, in any schema.
	HasTriggers(ctx context.Context, conn *sql.Conn, path record.TablePath) (bool, error)
	// AddColumn returns the statement that adds a nullable column.
	AddColumn(path record.TablePath, name, typ string) string
	// DropColumn returns the statements that drop a column and leave the table writable.
	DropColumn(path record.TablePath, name string) []string
	// RenameColumn returns the statement that renames a column.
	RenameColumn(path record.TablePath, from, to string) string
	// ChangeColumn returns the statements that give a stored column a type, unless that is "", and drop its NOT NULL unless notNull is set.
	ChangeColumn(path record.TablePath, stored record.Column, typ string, notNull bool) []string
	// Indexable reports whether a key may have a column of a type from Declare.
	Indexable(typ string) bool
	// DeleteActs returns why a DELETE of a table's rows may do more than TRUNCATE, or "".
	DeleteActs(ctx context.Context, conn *sql.Conn, path record.TablePath) (reason string, err error)
	// TablesBeginning returns at least the names of the tables that begin with that of prefix, in its schema.
	TablesBeginning(ctx context.Context, conn *sql.Conn, prefix record.TablePath) ([]string, error)
	// CreateStaging returns the statements that create an empty table with the columns that s writes, and its key for upserts.
	CreateStaging(s *Target, staging record.TablePath) []string
	// CopyStaged returns the statements that insert the rows of such a table into that of s, which must have its Info.
	CopyStaged(s *Target, staging record.TablePath) []string
}

// IsBridged reports whether d is Bridged.
func IsBridged(d Dialect) bool {
	return d.Abilities().Bridged != nil
}

// ErrUnreadable means that a query has returned a value that its JDBC driver cannot convert, such as an invalid date.
var ErrUnreadable = advice.Errorf("the driver cannot read a value")
