package dialect

import (
	"context"
	"database/sql"
	"database/sql/driver"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Dialect has everything that is specific to one database. A dialect embeds ANSI and implements at least Abilities, Name, Open,
// Location, Ascending, Hash, Version, Tables, Describe, DescribeQuery, TypeTable, Declare, Retype, ReadRows, Binder and
// Classify. Constant facts are fields of Traits. Behavior that only some databases have is in Abilities.
type Dialect interface {
	// Traits returns the constant facts about the database.
	Traits() Traits
	// Abilities returns what the constructor has got from Resolve. Callers must not change the result.
	Abilities() *Abilities

	Driver
	Syntax
	Transactions
	Catalog
	Types
	Errors
}

// Driver connects to a database.
type Driver interface {
	// Name is the name of the database in messages and in record.Schema.Catalog.
	Name() string
	// Open returns a pool for reading or writing. It may connect later.
	Open(c Endpoint) (*sql.DB, error)
	// Location identifies the database and what contains it, see plugin.Dataset.
	Location(c Endpoint) []string
	// File is the path of the database's file, or "" for servers.
	File(c Endpoint) string
	// Rest prepares an unused pool for reuse. It fails if an open connection would affect others.
	Rest(ctx context.Context, db *sql.DB) error
	// Unreachable returns why a connection cannot succeed, or nil if that is not known without trying.
	Unreachable(c Endpoint) *advice.Message
	// NodeBound returns why only one node can access the data, or "" for servers.
	NodeBound(c Endpoint) string
	// Running returns the context for a statement inside a transaction.
	Running(ctx context.Context) context.Context
	// Ignore marks the options that do not matter for this database.
	Ignore(opts *option.Values)
	// InterruptOn ends what the connection runs between the end of ctx and the call of stop.
	InterruptOn(ctx context.Context, conn *sql.Conn) (stop func())

	// PreferIndex tells the planner that the next query of conn should read its range of the column along an index,
	// unless the rows are scattered.
	PreferIndex(ctx context.Context, conn *sql.Conn, path record.TablePath, column string) error
}

// Syntax writes the parts of statements in which databases differ.
type Syntax interface {
	// Ascending returns an ORDER BY term for a column, with nulls first. If exact, it distinguishes all texts that differ.
	Ascending(expr string, c record.Column, exact bool) string
	// Hash returns an expression that maps a text to 0 … parts-1, and null to null.
	Hash(expr string, parts int) string
	// Quote returns a name as a quoted identifier.
	Quote(name string) string
	// Table returns the quoted name of a table for use in statements.
	Table(path record.TablePath) string
	// SameName compares names of columns as the database does.
	SameName(a, b string) bool
	// Parameter returns the placeholder of argument n, counted from 1.
	Parameter(n int) string
	// Compared is Parameter for an argument that is compared with a column, which may need a CAST to compare exactly. If c has a name,
	// the result may refer to the column by it.
	Compared(n int, c record.Column) string
	// Selected returns the expression that reads a column as stored.
	Selected(expr string, c record.Column) string
	// Extreme returns the query for the least or greatest value of a column.
	Extreme(column, from string, greatest bool) string
	// First returns a query for the first rows of another one.
	First(query string, rows int64) string
	// Overriding returns what an INSERT needs before VALUES to set generated keys, or "".
	Overriding() string
	// Upsert returns the end of an INSERT that replaces rows with the same key, or "" if they must be deleted first. Without
	// transactions, every INSERT replaces them.
	Upsert(keys, others []string) string
	// Truncate returns the statement that empties a table.
	Truncate(table string) string
	// ColumnName returns as much of a name as a column can have.
	ColumnName(name string) string
}

// Transactions describes what transactions can do, and how a sink keeps its ledger.
type Transactions interface {
	// Begin returns the statement that starts a write transaction, or "" if the database has none: each statement is final.
	Begin() string
	// Guard returns the statement that takes a lock until the transaction ends, or "" if there is only one writer at a time.
	Guard(key string, shared bool) string
	// LedgerDDL returns the statement that creates the ledger, or "" if the database cannot keep one. A ledger needs transactions.
	LedgerDDL(table string) string
	// Session identifies the writing session, so that an operator or a later attempt can end it.
	Session(ctx context.Context, conn *sql.Conn) (string, error)
	// MayCreate fails with a permanent error if the user may not create and change the ledger table, which does not exist yet.
	MayCreate(ctx context.Context, conn *sql.Conn, table string) error
}

// Catalog finds tables and their definitions.
type Catalog interface {
	// Version is the query for the version of the database, without its name.
	Version() string
	// Tables is the query for the names of all tables and views, as table_path and table take them, and whether it is a view.
	Tables() string
	// Describe returns the columns and keys of a table, or nil if it does not exist.
	Describe(ctx context.Context, conn *sql.Conn, path record.TablePath) (*TableInfo, error)
	// DescribeQuery returns the columns of a query's result.
	DescribeQuery(ctx context.Context, conn *sql.Conn, query string) ([]QueryColumn, error)
	// DefaultSchema returns the schema of tables that are named without one, or "".
	DefaultSchema(c Endpoint) string
	// Used returns the tables that a statement reads or, with write, only those that it writes.
	Used(ctx context.Context, conn *sql.Conn, statement string, write bool) ([]record.TablePath, error)
	// Referenced reports whether foreign keys, also its own, may refer to a table.
	Referenced(ctx context.Context, conn *sql.Conn, path record.TablePath) (bool, error)
	// Estimate returns the number of rows according to the database's statistics, or false if it has none.
	Estimate(ctx context.Context, conn *sql.Conn, path record.TablePath) (int64, bool, error)
	// Violations describes the foreign keys from and to some tables that rows violate.
	Violations(ctx context.Context, conn *sql.Conn, tables []record.TablePath) ([]Violation, error)
}

// Types maps column types and values to those of the database.
type Types interface {
	// TypeTable returns the types of the database.
	TypeTable() *typemap.Table
	// Declare returns the type of a column for CREATE TABLE, normally from TypeTable. native is plugin.Job.NativeTypes.
	Declare(c record.Column, native bool) (string, error)
	// Retype returns the statement that makes a column of a table, was, like c with a type from Declare, or "" if none is needed.
	Retype(table string, was, c record.Column, typ string) string
	// ReadRows runs a query. Its first columns are those of schema and go into the builders; those after them are hidden.
	ReadRows(ctx context.Context, conn *sql.Conn, statement string, args []any, schema *record.Schema, into *array.RecordBuilder) (RowReader, error)
	// Binder returns the function that converts values of a column for the database.
	Binder(t record.Type) (func(column arrow.Array) Cell, error)
	// Constant returns a default value for a column of a type from Declare as SQL.
	Constant(value, typ string) string
	// AltersText reports whether a column of texts does not keep all of them.
	AltersText(c record.Column) bool
	// Sortable reports whether ORDER BY takes a column.
	Sortable(c record.Column) bool

	// ReadsNull reports whether a stored value of a column may be read as null.
	ReadsNull(c record.Column) bool

	// Numeral returns the digits of a decimal column that exceeds a DECIMAL, or nil for all others.
	// Selected reads a column that has them as text. A value that
	// fits the DECIMAL has the text of that type, so that it matches the keys of rows which were copied as a DECIMAL.
	Numeral(c record.Column) *record.Numeral

	// WideType returns the type with which to read a column that a transform converts, or c.Type if the usual one will do.
	// A column that has the returned type keeps it.
	WideType(c, to record.Column) record.Type

	// SpecialPrinter returns the printer for a column that may have values which its type lacks, or nil.
	// It prints them as NaN, infinity and -infinity.
	SpecialPrinter(c record.Column) textvalue.Print

	// BindColumn replaces Binder for input column i, unless it returns nil.
	BindColumn(s *Target, i int) func(arrow.Array) Cell
}

// Errors interprets the errors of a driver.
type Errors interface {
	// Classify returns the kind of a database error.
	Classify(err error) Failure
	// Cause returns the code of a database error whose SQLSTATE does not tell it, or "".
	Cause(err error) cause.Code
	// Duplicate reports whether a row was refused because another one has the same value in a unique column.
	Duplicate(err error) bool
	// Full reports whether a connection was refused because the server, the database or the user has too many.
	Full(err error) bool
	// Hint returns what to do about an error, or nil. statement is the one that failed, if any.
	Hint(err error, statement string) *advice.Message
	// Topic returns the topic of a driver's error.
	Topic(err error) Topic

	// OutOfRange reports whether an error is about a number or time beyond the range of its column.
	OutOfRange(err error) bool
}

// Cell returns the value of a column in one row.
type Cell func(row int) (driver.Value, error)

// TableInfo describes an existing table.
type TableInfo struct {
	Schema *record.Schema
	// RowID is a hidden column that is unique and never null, or "".
	RowID string
	// Generated has the columns that the database computes itself.
	Generated []string
	// Invisible has the columns that are missing from Schema, because SELECT * omits them.
	Invisible []string
	// Identity has the columns that INSERT may set, but UPDATE may not.
	Identity []string
	// Deferrable has the columns of the deferrable keys by their names, unless foreign keys refer to the table.
	Deferrable map[string][]string
	// Checks has the columns of the check constraints by their names, if the dialect needs them to explain an error.
	Checks map[string][]string
	// CodePages has the collations of SQL Server's char and varchar columns by the names of the columns.
	CodePages map[string]string
	// Defaults indicates that a column has a default or generates keys.
	Defaults bool
	// Parent indicates that other tables inherit from this one. Partitions do not count.
	Parent bool
	// Routes indicates that a rule, a trigger or an extension may store the inserted rows in inheriting tables.
	Routes bool
	// Partitioned indicates that all rows are in partitions, which ONLY leaves out. Only an ObjectRelational needs to set it.
	Partitioned bool
	// RollsBack indicates that a rollback is known to undo writes. Only a RollbackChecker needs to set it.
	RollsBack bool
}

// QueryColumn is a column of a query's result. Table and Stored name the stored column that it comes from, if known.
type QueryColumn struct {
	record.Column
	Table  record.TablePath
	Stored string
}
