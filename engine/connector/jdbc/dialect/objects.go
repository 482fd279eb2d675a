package dialect

import (
	"context"
	"database/sql"

	"seikan/engine/record"
)

// Objects are those of a database, as one user sees them.
type Objects struct {
	// All is in the order of creation. An object that the target refuses is tried again after the others of its phase.
	All      []DatabaseObject
	Database string // the name of the connection's database; "" for a file
	Schema   string // that objects are created in if their names have none; "" if the database has no schemas
	User     Role   // of the connection
	// Installed are the names in Dialect.Tables that belong to extensions. A database with only these counts as empty.
	Installed []string
	// MaxPartitions is the number of partitions that the server can create and index at once, or 0 without a limit.
	MaxPartitions int
	// Roles are the names of the server's roles, or nil if they are unknown.
	Roles []string
}

// Role is a user or a group of a server.
type Role struct {
	Name  string
	Admin bool // it has every privilege, so no other role has more
}

// Phase says when an object is created.
type Phase int

// The phases, in their order. With change data capture, those after BeforeTables are part of the cutover.
const (
	BeforeTables Phase = iota // the definition of a table may need it
	AfterTables               // after the rows, indexes and constraints
	Last                      // it acts on rows, as triggers, policies and events do
	Contents                  // it stores the result of a query, which policies and owners may affect
)

// ObjectKind says what a DatabaseObject is, in the words of messages. A dialect may have further kinds.
type ObjectKind string

// The kinds that several databases have.
const (
	TableObject ObjectKind = "table" // it has only Access
	View        ObjectKind = "view"
	Function    ObjectKind = "function"
	Procedure   ObjectKind = "procedure"
	Trigger     ObjectKind = "trigger"
	Event       ObjectKind = "event"
	// LargeObjects stands for all of them. It has no Statements, see ObjectRelational.
	LargeObjects ObjectKind = "large objects"
)

// Reasons for DatabaseObject.Omit.
const (
	NamesSource      = "it names the source database"
	NamesOtherServer = "it names another database or server"
	Unreadable       = "the user may not read its definition in the source"
	Hidden           = "the source may have some that the user cannot see"
	NeverCopied      = "objects of this kind are not copied"
)

// DatabaseObject is a view, a routine, a trigger or anything else that a database has besides the definitions of its tables.
type DatabaseObject struct {
	Kind  ObjectKind
	Name  string
	Local string // the name of a trigger on its own partition, if Name says more
	Table int    // the position of the table that it belongs to, or Outside
	Entry string // the entry of a LeftOut that stands for the object, if that is not About
	Phase Phase

	// Statements create the object for the connection's user, in one transaction if DDL is transactional. They never replace
	// an object, and never let more users run it than the source does. They have the source's names of tables, without the database.
	// An object without Statements, Omit and Query is created by other means, and is here for its Access.
	Statements []string
	Cleanup    []string // restores the session after Statements or AsOwner, even if they fail
	Omit       string   // why the object is only listed, or ""
	Notice     string   // how the created object differs from the source, such as "is disabled", or ""
	Remedy     string   // for Omit or Notice; may be ""

	// Fingerprint is the same for objects that have the same definition. If it is "", their Statements are compared.
	Fingerprint string
	Alters      bool // it is a property of its table, which only a table that the copy has created gets
	Detail      bool // it is not listed if an object that it needs is
	Refreshed   bool // a repeated copy runs its Statements again
	WithTable   bool // the definition of its table has it, so it is here only to be suspended
	// Suspend removes an object that would change or reject the rows of a repeated copy. Statements bring it back.
	Suspend []string
	// Replace and Drop bring an object that is created before the tables up to date if the source changes meanwhile.
	// Drop also removes an object of a cutover that has not finished.
	Replace, Drop []string
	Partitioning  *Partitioning // instead of Statements

	// Query is the SELECT statement of a view, and Columns are the names of its columns if the view declares them. They are
	// translated for a database of another flavor.
	Query   string
	Columns []string

	Needs []string // the About of the objects that it does not work without; they have the same table or none
	Uses  []Use    // the tables that it names, as far as that is known; its own table is implied, without columns
	Roles []string // that its statements name
	// Schemas are those that it names although their objects are created in Objects.Schema of the target.
	Schemas []string

	// RunsAs is the role with whose privileges the object runs, whoever uses it, or nil. With Statements, the connection's user takes its place.
	RunsAs *Role
	// Unfiltered says that policies would hide rows from the object if RunsAs were no Admin.
	Unfiltered bool
	// AsOwner is Statements with the role of RunsAs. It is nil if the dialect cannot create the object for another role.
	AsOwner []string
	Access  Access
}

// About returns the kind and the name, such as "view sales".
func (o *DatabaseObject) About() string {
	if o.Name == "" {
		return string(o.Kind)
	}
	return string(o.Kind) + " " + o.Name
}

// Use is a table that an object names.
type Use struct {
	Table   int      // its position, or Outside if it is not among the tables
	Name    string   // of a table that is Outside
	Columns []string // nil if they are unknown, which counts as all
}

// Access is who owns an object and who else may use it.
type Access struct {
	Owner    string   // "" if the object has none
	SetOwner string   // the statement that gives the object to Owner
	Grants   []string // the statements that give a new object the privileges of the source; nil if it has the default ones
}

// Partitioning is how a table is divided into partitions that are tables of their own.
type Partitioning struct {
	Key        string      // the clause of CREATE TABLE
	Partitions []Partition // at all levels; each one follows its parent
}

// Partition is one of a Partitioning. Its names are quoted.
type Partition struct {
	Name   string
	Parent string // "" for the table itself
	Bound  string // the clause that says which rows it has
	Key    string // if it is partitioned too
}

// ObjectRelational is a Native dialect with named types, inheritance, partitions that are tables, and large objects.
// A table has the rows of those that inherit from it, unless it is read with ONLY.
type ObjectRelational interface {
	// FindLists returns the result of List.Find without Chosen.
	FindLists(ctx context.Context, conn *sql.Conn, list List) (Lists, error)

	// NamedTypes returns all named types of the database. NamedType.Table is a position in tables.
	NamedTypes(ctx context.Context, conn *sql.Conn, tables []record.TablePath) ([]NamedType, error)
	// AddLabel returns the statement that adds the label at a position of want to an enum that has some labels.
	AddLabel(want NamedType, at int, has []string) string
	// RenamePart returns the statement that renames a label of an enum, or a field of a composite type.
	RenamePart(t NamedType, from, to string) string
	// RenameSequence returns the statement that gives a sequence a name, which is quoted and has no schema.
	RenameSequence(t NamedType, name string) string
	// NamesakeAdvances is Native.Advances for the sequences that belong to no column, and are called TABLE_COLUMN_seq.
	NamesakeAdvances(ctx context.Context, conn *sql.Conn, tables []record.TablePath, reached Reached) ([]Object, error)
	// ReplaceEnum returns the statements that create an enum anew, and convert its columns in some tables, which lose
	// their defaults. Only Path and Info of the tables are used.
	ReplaceEnum(want NamedType, tables []Target) []string

	// Complete reports for each table whether all that inherit from it, also indirectly, are among paths.
	Complete(ctx context.Context, conn *sql.Conn, paths []record.TablePath) ([]bool, error)
	// Parents returns the indexes of the tables that have TableInfo.Parent.
	Parents(ctx context.Context, conn *sql.Conn, paths []record.TablePath) ([]int, error)
	// ReferencedRelatives returns the relatives of the tables to which foreign keys refer.
	ReferencedRelatives(ctx context.Context, conn *sql.Conn, paths []record.TablePath) ([]Relative, error)

	// CreatePartition returns the statement that creates a partition. Here and in Repartition, table is a quoted name.
	CreatePartition(table string, p Partition) string
	// SparePartitions returns further partitions for the rows that no partition takes.
	SparePartitions(p Partitioning) []Partition
	// Repartition returns the statements of a transaction that gives a table other partitions and keeps its rows, or nil
	// if it has them. columns are the quoted names of those that are stored.
	Repartition(table string, columns []string, has, wants Partitioning) []string

	// CopyLargeObjects copies the large objects that the target lacks, under the same IDs. It returns the IDs of those that the
	// source's user may not read, and of those that have other contents in the target.
	CopyLargeObjects(ctx context.Context, from, to *sql.Conn) (unreadable, different []string, err error)
	// Opened runs a query without changing anything, and returns the tables that it has read, also inside functions. It returns
	// none if the query fails or is slow. conn must have no transaction.
	Opened(ctx context.Context, conn *sql.Conn, query string) ([]record.TablePath, error)
	// Owns reports whether a table is a stored one that the user may alter.
	Owns(ctx context.Context, conn *sql.Conn, path record.TablePath) (bool, error)
}
