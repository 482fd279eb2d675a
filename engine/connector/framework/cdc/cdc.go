package cdc

import (
	"context"
	"time"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Offset is a position in the log, between two transactions. Only the Database understands its text.
type Offset string

// Database is what change data capture needs to know of a kind of database.
type Database interface {
	// Prepare makes the log retain the changes of the tables from here on, and returns the end of the log. After a restart
	// without a checkpoint, Prepare is called again and returns the same or an earlier offset. It may replace elements of
	// tables by copies with other Options.
	Prepare(ctx context.Context, tables []*record.Schema) (Offset, error)
	// End returns the end of the log.
	End(ctx context.Context) (Offset, error)
	// Reached reports whether a log that was read up to at has passed end.
	Reached(at, end Offset) bool
	// Contains returns the function that reports whether a snapshot contains the changes of a transaction.
	Contains(snapshot string) (func(t *Transaction) bool, error)
	// Exact reports whether Contains is exact. Otherwise all changes since Prepare are written again.
	Exact() bool
	// Open opens the log at an offset. tables has the definitions as of that offset.
	Open(ctx context.Context, from Offset, tables []*record.Schema) (Log, error)
}

// Log is an open connection to the log. Its methods are called from one goroutine, except for Confirm.
type Log interface {
	// Next returns the next event, which is valid until the next call, or nil if there is none within wait.
	// A log that has been read to its end must report that offset in a Commit or Idle event.
	Next(ctx context.Context, wait time.Duration) (*Event, error)
	// Decoder returns a new decoder for the rows of a table.
	Decoder(table int) (Decoder, error)
	// Confirm tells the database that the job does not need the log before an offset. It does not wait for the database.
	Confirm(at Offset)
	// Close closes the connection.
	Close() error
}

// Decoder collects rows of the log as columns.
type Decoder interface {
	// Add adds a row; nil values are null. A value that its column cannot hold becomes null, and the error names the first one.
	Add(row [][]byte) error
	// Key returns a value as the Jdbc source has it in a position: int64, string, or bytes.
	Key(column int, value []byte) any
	// Build returns the rows since the last call.
	Build() arrow.RecordBatch
	// Text describes a value for the report of a rejected row.
	Text(column int, value []byte) string
	// Release frees the buffered rows.
	Release()
}

// RowPrinter is a Decoder whose rows do not have a value for each column.
type RowPrinter interface {
	// RowText describes a row for the report of a rejected row.
	RowText(row [][]byte) []byte
}

// EventKind is the type of an Event.
type EventKind uint8

// The kinds of events.
const (
	Begin    EventKind = iota // a transaction begins
	Insert                    // After is new
	Update                    // Before became After; Before is nil if the log has no old values
	Delete                    // Before is gone
	Commit                    // the transaction ends; the log continues at Offset
	Idle                      // nothing for these tables up to Offset
	Columns                   // from here on, Table has the definition of Schema; the log continues at Offset, if that is set
	Cleared                   // all rows of Table are gone (TRUNCATE, or CREATE after DROP)
	Altered                   // rows of Table have changed without row events, see Effect and Statement
	Broken                    // the log has something about Table that cannot be decoded, see Err; it continues without the rows of Table
	Cascaded                  // foreign keys may have changed rows of Table, after a change that the log does not deliver
)

// Effect is what a statement has done to the rows of a table without row events. Several can be combined.
type Effect uint8

// The effects of statements. Swapping a table for another one has the first three; an online schema change only Rewrites.
const (
	Rewrites Effect = 1 << iota // a schema change has given rows values that the target cannot derive from the ColumnChanges
	Adds                        // rows may have appeared or changed, as by attaching a partition
	Removes                     // rows may be gone, as by dropping a partition
	Drops                       // the table no longer exists
)

// Event is an entry of the log.
type Event struct {
	Kind          EventKind
	Transaction   Transaction
	Table         int // index into the tables given to Open
	Before, After [][]byte
	Gone          bool     // Update: After lacks values and is left out, because a later event deletes the row or changes its key
	Unchanged     []int    // Update: the columns of After that are nil because they keep their values, see PartialLog
	Survivor      [][]byte // Update, Delete: another row that had the key of Before at the same time, as a deferrable key allows
	Offset        Offset   // for an Update that is Gone: a place in the log after that later event
	Schema        *record.Schema
	Changes       []record.ColumnChange // Columns: as the database names them, if it does
	Statement     string                // Columns, Cleared, Altered: the DDL, or else a description of what has happened
	Effect        Effect                // Columns, Altered
	Adopted       bool                  // Columns: the log already uses the new Options, so it need not be opened again for them
	Err           error                 // Broken: what was found, without advice on how to copy the table again
	// Place is where a binary log has the row of an Insert, Update or Delete. It is nil without plugin.Job.NotesPlaces.
	Place *Place
	// Superseded describes doubtful values of an Insert, Update or Delete that are outside the key, and that the row no longer has.
	// They are reported unless the later changes replace them in the targets.
	Superseded []report.Difference
	// Created indicates, for Cleared, that the statement creates the table and removes no rows by itself.
	Created bool
	// Unchecked indicates, for Update and Delete, that no foreign key has acted. See CascadingLog.
	Unchecked bool
	// HidesRenames indicates, for Columns, that Changes match the columns by name although some were renamed.
	HidesRenames bool
	// Renamed has, for Columns, the new names of columns by their old ones. It may leave out those that Changes name.
	Renamed map[string]string
	// Redefined lists, for Columns, the columns that keep their name and type but have other values from here on, such as an
	// enumeration with new members. The log must be reopened with these definitions under every policy for schema changes.
	Redefined []record.ColumnChange
}

// Transaction identifies a transaction of the log.
type Transaction struct {
	Number uint64 // PostgreSQL: the transaction ID with its epoch
	Name   string // MySQL, MariaDB: the GTID
	At     Offset // its place in the order of the log; Reached compares it
	Time   time.Time
}

// LogRetainer is a Database whose server keeps its log for a limited size or time.
type LogRetainer interface {
	// RetainedLog has the contract of plugin.ChangeSource.RetainedLog.
	RetainedLog() plugin.RetainedLog
}
