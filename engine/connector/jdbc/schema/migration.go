package schema

import (
	"context"
	"database/sql"
	"log/slog"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/report"
	"seikan/engine/record"
)

// Migrator is what a sink needs to move a whole database. Package migrate implements it.
type Migrator interface {
	// Begin returns the migration of some definitions and objects. It does not connect.
	Begin(defined *Definitions, objects ObjectOptions) Migration
	// Reopen removes the foreign keys, checks, views, routines, triggers and policies that an unfinished cutover of a job has added
	// to the database of some tables. They would change or refuse rows and columns that the source changes later. It may be repeated.
	Reopen(ctx context.Context, conn *sql.Conn, job string, tables []*Table, log *slog.Logger) error
	// Conclude makes the cutover of a job final: it removes from the record what only an unfinished copy needs. It may be repeated.
	Conclude(ctx context.Context, conn *sql.Conn, job string, d dialect.Dialect) error
	// ProvisionalKeys returns the foreign keys that an unfinished cutover of any job has added, by quoted table and name.
	ProvisionalKeys(created *Created) map[[2]string]bool
}

// Migration has the steps before and after the load that give a target the definitions and objects of its source.
type Migration interface {
	// Definitions returns those that Begin has received.
	Definitions() *Definitions
	// Prepare creates the objects that the missing ones among some tables need, such as types, and removes those of an earlier
	// copy that are in the way of the rows. Objects that the database refuses are reported by Complete.
	Prepare(ctx context.Context, conn *sql.Conn, tables []*Table, to report.Reporter) error
	// Withdraw brings back the objects that Prepare has removed, for a job that fails before it writes a row.
	Withdraw(ctx context.Context, conn *sql.Conn) error
	// Complete completes the tables, creates the objects, and reports what the target lacks. cutoverOf is the ID of the job if this
	// is a step of its cutover, or "". After a failure, it can be repeated with a new Completion.
	Complete(ctx context.Context, c *Completion, cutoverOf string) error
	// Differences is Comparison.Differences with those of the objects.
	Differences(ctx context.Context, c *Comparison, pending bool) ([]report.Difference, error)
}

// The values of the option create_objects.
const (
	NoObjects      = "NONE"
	ObjectsIfEmpty = "IF_EMPTY"
	AllObjects     = "ALL"
)

// ObjectSource is the database whose objects a copy creates.
type ObjectSource interface {
	Dialect() dialect.Dialect
	// StoredPaths returns the tables in the order of their definitions.
	StoredPaths() []record.TablePath
	// WithConnection calls use with a new connection.
	WithConnection(ctx context.Context, use func(*sql.Conn) error) error
}

// ObjectOptions say which views, routines, triggers and other objects follow the tables.
type ObjectOptions struct {
	Source     ObjectSource // if nil, none do
	Scope      string       // the option create_objects
	Privileges bool         // owners and grants are copied
}
