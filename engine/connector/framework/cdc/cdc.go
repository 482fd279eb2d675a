// Package cdc copies tables and then follows their changes in the database's log. Connectors such as MySQL-CDC add what is
// particular about their database: a Database and its Log.
//
// Tables are read while they change, in parts with a snapshot each, and the log is read from before the first snapshot. Each
// snapshot knows which transactions it contains. So each change in the log is judged by itself: it is left out if the snapshot of
// the part that has its row contains its transaction. That needs no locks, and each change arrives once (pieces.go).
//
// The log is read as one split for all tables. It ends where something changes that all nodes must know, such as the columns of a
// table; the enumerator then makes the next one (enumerator.go).
//
// What the log cannot express as rows is an incident (incidents.go). It changes the state of its table (tablestate.go), which may be copied
// again while the log is read (pages.go).
package cdc

import (
	"context"
	"time"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/record"
)

// Offset is a place in the log, between two transactions. Only the Database understands its text.
type Offset string

// Database is what change data capture needs to know of a kind of database.
type Database interface {
	// Prepare lets the log keep the changes of these tables from here on, and returns its end. It is repeated after a restart
	// without a checkpoint, and returns an earlier place then, or the same one. It may replace tables by copies with other Options.
	Prepare(ctx context.Context, tables []*record.Schema) (Offset, error)
	// End returns the end of the log.
	End(ctx context.Context) (Offset, error)
	// Reached reports whether a log that was read up to at has passed end.
	Reached(at, end Offset) bool
	// Contains returns the function that reports whether a snapshot contains the changes of a transaction.
	Contains(snapshot string) (func(t *Transaction) bool, error)
	// Exact reports whether Contains is exact. Otherwise all changes since Prepare are written again.
	Exact() bool
	// Open opens the log. The tables have their columns as of this place.
	Open(ctx context.Context, from Offset, tables []*record.Schema) (Log, error)
}

// Log is an open connection to the log. Its methods are called from one goroutine, except for Confirm.
type Log interface {
	// Next returns the next event, which is valid until the next call, or nil if there is none within wait.
	// A log that has been read to its end must report that offset in a Commit or Idle event.
	Next(ctx context.Context, wait time.Duration) (*Event, error)
	// Decoder returns a new decoder for the rows of a table.
	Decoder(table int) (Decoder, error)
	// Confirm indicates that the job does not need what is before an offset. It does not wait for the database.
	Confirm(at Offset)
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
	Release()
}

// RowPrinter is a Decoder whose rows do not have a value for each column.
type RowPrinter interface {
	// RowText describes a row for the report of a rejected row.
	RowText(row [][]byte) []byte
}

// EventKind is what an Event says.
type EventKind uint8

// The kinds of events.
const (
	Begin   EventKind = iota // a transaction begins
	Insert                   // After is new
	Update                   // Before became After; Before is nil if the log has no old values
	Delete                   // Before is gone
	Commit                   // the transaction ends; the log continues at Offset
	Idle                     // nothing for these tables up to Offset
	Columns                  // from here on, Table has the definition of Schema; the log continues at Offset, if that is set
	Cleared                  // all rows of Table are gone (TRUNCATE, or CREATE after DROP)
	Altered                  // rows of Table have changed without row events, see Effect and Statement
	Broken                   // the log has something about Table that cannot be decoded, see Err; it continues without the rows of Table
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
	Table         int // among those given to Open
	Before, After [][]byte
	Gone          bool     // Update: After lacks values and is left out, because a later event deletes the row or changes its key
	Unchanged     []int    // Update: the columns of After that are nil because they keep their values, see PartialLog
	Survivor      [][]byte // Update, Delete: another row that had the key of Before at the same time, as a deferrable key allows
	Offset        Offset
	Schema        *record.Schema
	Changes       []record.ColumnChange // Columns: as the database names them, if it does
	Statement     string                // Columns, Cleared, Altered: the DDL, or else a description of what has happened
	Effect        Effect                // Columns, Altered
	Adopted       bool                  // Columns: the log already uses the new Options, so it need not be opened again for them
	Err           error                 // Broken: what was found, without advice on how to copy the table again
	// Redefined are, for Columns, those that keep their name and type but have other values from here on, such as an enumeration with
	// other members. The log must be opened with them, whatever the policy for schema changes is.
	Redefined []record.ColumnChange
}

// Transaction identifies a transaction of the log.
type Transaction struct {
	Number uint64 // PostgreSQL: the transaction ID with its epoch
	Name   string // MySQL, MariaDB: the GTID
	At     Offset // its place in the order of the log; Reached compares it
	Time   time.Time
}
