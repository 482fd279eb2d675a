package plugin

import (
	"context"
	"strings"

	"seikan/engine/record"
)

// JoinableSink is a Sink that shares one writer with the sinks of other tables, and so connections, transactions, buffers and open files.
// The engine then calls the MultiTableSink instead of Sink.Writer and Finisher. Committers stay those of the tables.
type JoinableSink interface {
	// JoinKey is equal for the tables of a sink block that can share a writer. Placeholders may send tables to different servers.
	JoinKey() string
	// Join returns the sink of tables with the same key, of which this one is the first. It does not connect, and may be called repeatedly.
	Join(tables []Sink) MultiTableSink
}

// MultiTableSink writes several tables, which are numbered from 0 in the order given to Join. It may be a MultiTablePreparer, a
// TargetChecker, a Completer, a SinkReleaser and a Finisher.
type MultiTableSink interface {
	// Writer is called once per subtask and replica. states has, by table, those of its predecessors, oldest first.
	Writer(ctx context.Context, task Task, states [][]State) (MultiTableWriter, error)
}

// MultiTablePreparer is a MultiTableSink that applies the save modes of its tables, which are TablePreparers, together.
type MultiTablePreparer interface {
	// PrepareTables is TablePreparer.PrepareTable for some of the tables. It calls allowed before it changes each one, and stops if that
	// fails. Its errors name their table.
	PrepareTables(ctx context.Context, task Task, tables []int, allowed func() error) error
	// PreparesConcurrently reports whether PrepareTables may be called for other tables at the same time, after the first call has returned.
	PreparesConcurrently() bool
}

// TargetChecker is a MultiTableSink that examines its target when a job file is only checked.
type TargetChecker interface {
	// CheckTarget changes nothing. An error means that the job cannot write; warnings go to Job.Log.
	CheckTarget(ctx context.Context) error
}

// Completer is a MultiTableSink with work that must follow all rows, such as adding constraints.
type Completer interface {
	// Complete is called when all rows of a pipeline are committed. It may take long. After an error the pipeline restarts, so it
	// must be idempotent. The engine reports the skipped objects to the user, also after an error.
	Complete(ctx context.Context, task Task) (SkippedObjects, error)
}

// SkippedObjects lists the objects that were not copied, such as views.
type SkippedObjects []string

// String separates the items by semicolons.
func (l SkippedObjects) String() string { return strings.Join(l, "; ") }

// SinkReleaser is a MultiTableSink that keeps uncommitted rows in its target for a restore.
type SinkReleaser interface {
	// Release removes them. It is called when the job was canceled without a savepoint, or a new one has taken its place; an error is only logged.
	Release(ctx context.Context, task Task) error
}

// AllTables stands for the number of a table if no single one is meant.
const AllTables = -1

// MultiTableWriter gets the batches of all its tables in the order of the stream. The cost of a batch must not depend on the number of
// tables, so it opens what a table needs when its first row arrives. Its methods are called from one goroutine, and its errors name
// their table. It may be a Flusher, an Interrupter, a MultiTableResumer, a MultiTableBuffered and a MultiTableSchemaChanger.
type MultiTableWriter interface {
	// Write writes the rows of b to a table. With AllTables, b has no schema and no rows, only a new position of its split. Call
	// b.Retain to use b after the call.
	Write(ctx context.Context, table int, b *record.Batch) error
	// Prepare makes everything written so far durable, and returns one entry for each table.
	Prepare(ctx context.Context, barrier record.Barrier) ([]Prepared, error)
	// Close frees what the writer holds. Rows not prepared are dropped.
	Close() error
}

// MultiTableResumer is a MultiTableWriter whose target stores positions. See Resumer.
type MultiTableResumer interface {
	// Resume returns the position up to which all tables have the rows of a split. table is the only one that gets rows of it, or AllTables.
	Resume(ctx context.Context, table int, split string) (record.Position, bool, error)
	// StoredRows returns, by table, how many rows of a resumed split the target has. It may omit tables that have none.
	StoredRows(split string) map[int]int64
	// NewRows returns how many rows this writer was given that the target did not have.
	NewRows() int64
}

// MultiTableBuffered is BufferedWriter for a MultiTableWriter.
type MultiTableBuffered interface{ Buffered(table int) int64 }

// MultiTableSchemaChanger is SchemaChanger for a MultiTableWriter.
type MultiTableSchemaChanger interface {
	ChangeSchema(ctx context.Context, table int, change *record.SchemaChange) error
}
