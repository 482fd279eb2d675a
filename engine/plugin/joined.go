package plugin

import (
	"context"

	"seikan/engine/foundation/report"
)

// JoinedSink is the target of one or more tables that share a writer. They are numbered from 0, in the order given to
// Sink.Join.
type JoinedSink interface {
	// Writer is called once per subtask and replica. states has, by table, the states of its predecessors, oldest
	// first. At a fresh start the tables have none.
	Writer(ctx context.Context, task Task, states [][]State) (Writer, error)
}

// JoinedPreparer is a JoinedSink that applies the save modes of its tables, which are TablePreparers, together.
type JoinedPreparer interface {
	// PrepareTables is TablePreparer.PrepareTable for some of the tables. It calls allowed before it changes each one,
	// and stops if that fails. Its errors name their table.
	PrepareTables(ctx context.Context, task Task, tables []int, allowed func() error) error
	// PreparesConcurrently reports whether PrepareTables may be called for other tables at the same time, after the
	// first call has returned.
	PreparesConcurrently() bool
}

// Completer is a JoinedSink that gives its tables the definitions of the source's tables after all rows, such as constraints. Its
// work for a cutover is provisional, because the job may follow changes again.
type Completer interface {
	// Complete is called when all rows of a pipeline are committed. It may take long. After an error the pipeline
	// restarts, so it must be idempotent. It reports what the target still lacks through task.Report.
	Complete(ctx context.Context, task Task) error
	// CompareDefinitions reads both catalogs, and changes nothing. With pending, it leaves out the differences that
	// Complete is going to remove. It returns errors.ErrUnsupported if it cannot compare the two systems.
	CompareDefinitions(ctx context.Context, pending bool) ([]report.Difference, error)
	// Reopen precedes the rows of an attempt that follows an unfinished cutover. It must be idempotent.
	Reopen(ctx context.Context, task Task) error
	// Conclude follows the release of the source. It must be idempotent.
	Conclude(ctx context.Context, task Task) error
	// DoubtsRows reports whether Complete has found a foreign key by which only the target changes rows.
	DoubtsRows() bool
}

// Finisher is a JoinedSink that keeps bookkeeping data in its target while a job runs.
type Finisher interface {
	// Finished removes that data. It is called when all rows of a pipeline are committed; an error is only logged.
	Finished(ctx context.Context, task Task) error
}

// SinkReleaser is a JoinedSink that keeps uncommitted rows in its target for a restore.
type SinkReleaser interface {
	// Release removes these rows. It is called when the job was canceled without a savepoint, or a new one has taken
	// its place; an error is only logged.
	Release(ctx context.Context, task Task) error
}
