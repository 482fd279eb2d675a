package plugin

import (
	"context"

	"seikan/engine/record"
)

// AllTables stands for the number of a table if no single one is meant.
const AllTables = -1

// Writer gets the batches of all tables of a JoinedSink, in the order of the stream. The cost of a batch must not
// depend on the number of tables, so a writer opens what a table needs when its first row arrives. Its methods are
// called from one goroutine. If it has several tables, its errors name their table.
type Writer interface {
	// Write writes the rows of b to a table. With AllTables, b has no rows and may have no schema: it only carries a
	// new position of its split. Call b.Retain to use b after the call.
	Write(ctx context.Context, table int, b *record.Batch) error
	// Prepare makes everything written so far durable: ready to commit, or committed. It returns one entry for each
	// table.
	Prepare(ctx context.Context, barrier record.Barrier) ([]Prepared, error)
	// Close frees what the writer holds. Rows not prepared are dropped.
	Close() error
}

// OpenWriter opens a writer for the table of one sink, whose number is 0. states are those of its predecessors, oldest
// first. It is for writing outside a pipeline, as a repair does.
func OpenWriter(ctx context.Context, s Sink, task Task, states []State) (Writer, error) {
	return s.Join([]Sink{s}).Writer(ctx, task, [][]State{states})
}

// Prepared is what a writer returns for one table at a barrier.
type Prepared struct {
	Commits []State // for the table's committer, once the checkpoint is complete
	Writer  State   // for the writer that replaces this one after a restart
}

// Resumer is a Writer whose target stores positions in a ledger. It drops rows that the target already has.
type Resumer interface {
	// Resume is called before a split's rows. It fences older attempts, and returns the position up to which all
	// tables have the rows of the split. table is the only one that gets rows of the split, or AllTables.
	Resume(ctx context.Context, table int, split string) (record.Position, bool, error)
	// TablePositions returns the positions of single tables in a resumed split. It may omit those that Resume has returned.
	TablePositions(split string) []record.Position
	// StoredRows returns, by table, how many rows of a resumed split the target has, including those of earlier
	// attempts. It may omit tables that have none. It is called after Resume and Prepare, until the split's last batch
	// is written.
	StoredRows(split string) map[int]int64
	// NewRows returns how many rows this writer was given that the target did not have.
	NewRows() int64
}

// BufferedWriter is a Writer that writes to the target before a checkpoint.
type BufferedWriter interface {
	// Buffered returns how many rows of a table the writer was given that are not in the target yet. They do not count
	// as written if the writer is closed.
	Buffered(table int) int64
}

// PausableWriter is a Writer that lets its task pause between two checkpoints when the node's lease expires. Any other writer counts
// as working from its first row, schema change or action until Prepare returns.
//
// No writer may work in the background outside that time, or change its target when it prepares a second checkpoint in a row.
type PausableWriter interface {
	// Quiescent reports whether the target stays as it is until the writer's next call: there is no request in flight, no retry, no
	// timer and no open transaction. Rows may be buffered, or staged where only this attempt writes. Close may then be called while
	// the next attempt runs. Quiescent is called after each batch.
	Quiescent() bool
}

// Flusher is a Writer that collects rows before it writes them to the target.
type Flusher interface {
	// Flush writes the collected rows. It is called when an unbounded source has no more rows for the moment, so that
	// changes arrive soon.
	Flush(ctx context.Context) error
}

// PacedFlusher is a Flusher that may postpone rows, to spare its target frequent writes.
type PacedFlusher interface {
	Flusher
	// Postponed reports whether the last Flush has left rows. Flush is then called again soon.
	Postponed() bool
}

// SchemaChanger is a Writer that can follow the schemas of its tables.
type SchemaChanger interface {
	// ChangeSchema is called between the last batch of a table with the old schema and the first with the new one.
	ChangeSchema(ctx context.Context, table int, change *record.SchemaChange) error
}

// DeferringWriter is a Writer that leaves work for a later Prepare, even if no rows follow.
type DeferringWriter interface {
	// PrepareDue reports whether it is time for that Prepare. It does not block.
	PrepareDue() bool
}
