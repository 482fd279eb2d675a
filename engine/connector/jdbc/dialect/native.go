package dialect

import (
	"context"
	"database/sql"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// NativeDeclarer is an ExactTyper whose servers differ in the types and collations that they have.
type NativeDeclarer interface {
	// DeclareNative returns the types for CREATE TABLE, with their collations, of columns that were read verbatim. It calls lacks for
	// each type or collation that it replaces.
	DeclareNative(ctx context.Context, conn *sql.Conn, columns []record.Column, lacks func(column, missing, instead string)) ([]string, error)
}

// Native is required of PostgreSQL, MySQL and SQLite themselves. Their catalogs are known in full, so whole databases can be copied.
// A product that only speaks their protocol, or is behind a JDBC driver, is not Native.
type Native interface {
	DDL

	// Define reads the definitions of tables. With whole, they include what belongs to the database and not to one of them.
	Define(ctx context.Context, conn *sql.Conn, tables []record.TablePath, whole bool) (*Definitions, error)
	// Generator returns how a new column of a type generates keys. key has the columns of the primary key.
	// It returns false if the column cannot.
	Generator(table record.TablePath, column, typ string, key []string) (Generator, bool)

	// Advances returns the statements that move the sequences of columns past their values, and never back. reached returns the value
	// that the sequence of a column must have reached besides, or nil, and false for a column that is to be left alone. The empty
	// column stands for the only one of a table that generates keys.
	Advances(ctx context.Context, conn *sql.Conn, tables []record.TablePath, reached func(table int, column string) (*int64, bool)) ([]Object, error)

	// Objects reads the objects of the connection's database and those of some tables, with a number of queries that does
	// not grow with the tables. Some of the tables may not exist.
	//
	// It is called for the target too: an object exists there if one has the same kind, name and table.
	Objects(ctx context.Context, conn *sql.Conn, tables []record.TablePath) (*Objects, error)

	// Views returns a query for each view and stored routine that some names may stand for: its definition, the name if it is a
	// routine, and as SQL the schemas in which the routine finds tables, unless they are those of the session. names is a list of
	// expressions in lower case, which may also name schemas. A definition is empty if the user may not see it, or if it is no SQL.
	Views(names string) string

	// Triggers returns the triggers of some tables and their partitions, with a number of queries that does not grow with the
	// tables. Some of the tables may not exist. All sessions get the triggers in the same order.
	Triggers(ctx context.Context, conn *sql.Conn, tables []record.TablePath) ([]TableTrigger, error)

	// TriggerTexts returns the triggers that fire for some tables, as far as the user may see them.
	TriggerTexts(ctx context.Context, conn *sql.Conn, tables []record.TablePath) ([]TriggerText, error)

	// ForeignKeys returns the keys that the session enforces and whose child or parent is among some tables.
	ForeignKeys(ctx context.Context, conn *sql.Conn, tables []record.TablePath) ([]ForeignKey, error)
	// Orphan reports whether a row was refused because the row that it refers to is missing.
	Orphan(err error) bool
	// HasChildren reports whether a row could not be deleted or changed because other rows refer to it.
	HasChildren(err error) bool
	// MoveTogether applies all moves at once and drops their staging tables, inside a transaction. Calling it again for those that are
	// left after a failure does no harm.
	MoveTogether(ctx context.Context, conn *sql.Conn, m Moves) error

	// Holds returns the condition that a column has exactly the value that it would store for parameter n, which is not null.
	// Texts that a collation takes for equal differ. uses is how often the condition needs the argument.
	Holds(column record.Column, n int) (condition string, uses int)
	// Stores returns an expression for the text of what a column would store for parameter n, or "" if there is none. It fails or is null
	// for a value that the column refuses. Booleans are 0 and 1. Instants are local times: those of UTC if
	// inUTC is set, and otherwise those of the session.
	Stores(column record.Column, n int) (expression string, uses int, inUTC bool)
	// OneRow returns what follows WHERE in an UPDATE or a DELETE of one of the rows that meet a condition. table is Target.Rows.
	OneRow(table, condition string) string

	// InSnapshot reports whether the snapshot of a session still has the rows of a table, which TRUNCATE or ALTER TABLE may have
	// replaced. A true result holds until the transaction ends or its tables are unlocked.
	InSnapshot(ctx context.Context, conn *sql.Conn, table record.TablePath) (bool, error)

	// CheckStatement returns an error if a single statement without parameters would certainly fail, as with an unknown column.
	// It does not run the statement.
	CheckStatement(ctx context.Context, conn *sql.Conn, statement string) error
	// Obstacles reads what may keep the session from writing a table, which must exist.
	Obstacles(ctx context.Context, conn *sql.Conn, table record.TablePath) (Obstacles, error)
}

// Obstacles are the facts about a table and a session that may make a write fail.
type Obstacles struct {
	Required       []string          // the columns that refuse null, and have no default
	SequenceGrants map[string]string // by column, the statement without which the user cannot use its default
	ReadOnly       bool              // the session cannot write
	NoPolicy       bool              // row security applies to the user, and no policy allows an insert
	NoDelete       bool              // the user may not delete rows
	Views          []string          // that keep the table from being dropped
}

// Server is required of a Native dialect whose database is a server, with users and concurrent sessions.
type Server interface {
	Identifier
	// DescribeAll is Describe for each path. Use the function DescribeAll, which limits their number.
	DescribeAll(ctx context.Context, conn *sql.Conn, paths []record.TablePath) ([]*TableInfo, error)

	// SmallTables returns the estimated rows of the tables that are too small to be split, by their indexes in paths. It may omit any.
	SmallTables(ctx context.Context, conn *sql.Conn, paths []record.TablePath) (map[int]int64, error)

	// ConnectionLimit returns a query for the lowest limit of connections that applies to the session's user.
	ConnectionLimit() string

	// Activity finds the open transactions of other sessions. conn must have none. A missing privilege is no error.
	Activity(ctx context.Context, conn *sql.Conn) (Activity, error)

	// Survey reads statistics and privileges, never rows.
	Survey(ctx context.Context, conn *sql.Conn) (Survey, error)

	// CreateSchema creates the one that path names, unless it exists. Only then does it need a privilege.
	CreateSchema(ctx context.Context, conn *sql.Conn, path record.TablePath) error

	// ChecksumForm returns a text that two columns share only if their equal checksums prove equal values. It is "" for a
	// column that Checksum does not take.
	ChecksumForm(c record.Column) string
	// Checksum returns an aggregate over some columns of the table alias: the sum of a hash of at least 64 bits of each row,
	// which also depends on salt. Rows that ReadRows reads differently have different hashes, whatever the collations, encodings
	// and settings of their databases are. The aggregate is null or fails if the server cannot hash a row.
	Checksum(alias string, columns []record.Column, salt uint32) string

	// Undecodable returns the condition that a value of a column has bytes outside its character set, which are read as
	// question marks. It is "" if the column cannot have any.
	Undecodable(value string, c record.Column) string

	// Gather begins a shared snapshot: it keeps the readers waiting that start later. conn is the session of the enumerator.
	Gather(ctx context.Context, conn *sql.Conn, task plugin.Task) error
	// Share takes the snapshot. It lasts until conn is closed.
	Share(ctx context.Context, conn *sql.Conn, tables []string, task plugin.Task) (id string, err error)
	// Join lets a reader's session read from the snapshot until its transaction ends.
	Join(ctx context.Context, conn *sql.Conn, id string, task plugin.Task) error

	// Claim lets others find the session of a writer by a name. It returns a statement that each transaction must begin with, or "".
	Claim(ctx context.Context, conn *sql.Conn, name string) (string, error)
	// Unclaim takes the name away from a session that others will use.
	Unclaim(ctx context.Context, conn *sql.Conn, name string) error
	// Evict ends the session with a name, if there is one. A server keeps the transaction of a writer open whose node is
	// paused or lost, and its locks would stop the next attempt for hours.
	Evict(ctx context.Context, conn *sql.Conn, name string) error
}
