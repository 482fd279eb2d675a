package plugin

import (
	"context"

	"seikan/engine/jobfile/option"
	"seikan/engine/record"
)

// SinkFactory describes a sink plugin to the registry.
type SinkFactory struct {
	Spec *option.Spec // name and options, for job files, checks, reference pages and forms
	// Guarantee tells from the options what the sink can guarantee. The plan prints it.
	Guarantee func(opts *option.Values) Guarantee
	// MultiTable indicates that SeaTunnel runs the plugin as a MultiTableSink.
	MultiTable bool
	// Committer indicates that the plugin has an aggregated committer, which takes a slot.
	Committer bool
	// System returns the kind of system to which the sink passes values on in that system's own text form, or "". See Job.TargetSystem.
	// The options may have placeholders. It may be nil.
	System func(opts *option.Values) string
	// New makes the sink of one table. Placeholders in opts are already replaced.
	New func(ctx context.Context, job Job, table *record.Schema, opts *option.Values) (Sink, error)
	// Connect is nil if there is nothing to connect to.
	Connect ConnectFunc
}

// Guarantee is what a sink can promise about rows that are read again after a failure.
type Guarantee uint8

const (
	// AtLeastOnce repeats rows written since the last checkpoint.
	AtLeastOnce Guarantee = iota
	// Idempotent repeats rows too, but they overwrite themselves (keyed upserts).
	Idempotent
	// TwoPhaseCommit makes rows visible once, when the checkpoint is committed.
	TwoPhaseCommit
	// Ledger stores each split's position in the target, in the same transaction as its rows.
	Ledger
)

// String returns the name shown in plans.
func (g Guarantee) String() string {
	return [...]string{"at-least-once", "at-least-once, idempotent", "exactly-once (staged)", "exactly-once (ledger)"}[g]
}

// GuaranteeReporter is a Sink whose target decides, together with its options, what it can guarantee.
type GuaranteeReporter interface {
	// Guarantee may ask the target. A plan calls it for the first table of each sink. An error means that the job cannot write
	// to the target.
	Guarantee(ctx context.Context) (Guarantee, error)
	// Overwrites reports whether a row that is written again replaces itself by its key.
	Overwrites() bool
}

// Sink writes one table.
type Sink interface {
	// Writer is called once per subtask and replica. states are those of its predecessors, oldest
	// first; a fresh start has none.
	Writer(ctx context.Context, task Task, states []State) (Writer, error)
	// Committer is called once per job. It returns nil if the sink has nothing to commit.
	Committer(ctx context.Context, task Task) (Committer, error)
}

// NodeBound is a Sink whose target may be seen by one node only.
type NodeBound interface{ NodeBound() NodeAffinity }

// TablePreparer is a Sink with save modes: PrepareTable creates, empties or checks the target
// once, before any reader starts. It must be idempotent.
type TablePreparer interface {
	PrepareTable(ctx context.Context, task Task) error
}

// Finisher is a Sink that keeps bookkeeping data in its target while a job runs.
type Finisher interface {
	// Finished removes them. It is called when all rows of a pipeline are written and committed; an error is only logged.
	Finished(ctx context.Context, task Task) error
}

// DataReplacer is a Sink that deletes what its target holds, such as by a save mode. It returns nothing if the options
// keep the old data.
type DataReplacer interface {
	Replaces(ctx context.Context) []Dataset
}

// TargetImpact lists what a job would create or delete in the target of a sink.
type TargetImpact struct {
	Creates []string // names of what does not exist yet: tables, directories
	Deletes []string // names of what has data that the job deletes
}

// ImpactReporter is a Sink that examines its target, without changing it, to show what a job would do.
type ImpactReporter interface {
	Impact(ctx context.Context) TargetImpact
}

// SharedTargetSink is a Sink that must know which other sinks of the job write to the same target.
type SharedTargetSink interface {
	// TargetKey is equal for sinks that may write to the same target.
	TargetKey() string
	// ShareTarget is called once, before anything else, with one entry for each committer of the job that has the same key, including its own.
	ShareTarget(sinks []Sink)
}

// Prepared is what a writer returns for a barrier.
type Prepared struct {
	Commits []State // for the committer, once the checkpoint is complete
	Writer  State   // for the writer that replaces this one after a restart
}

// Writer writes batches of one table. Its methods are called from one goroutine.
type Writer interface {
	// Write writes the rows of b. Call b.Retain to use b after the call. If b only has a new position of its split, b.Data is nil.
	Write(ctx context.Context, b *record.Batch) error
	// Prepare makes everything written so far durable: ready to commit, or committed.
	Prepare(ctx context.Context, barrier record.Barrier) (Prepared, error)
	// Close frees what the writer holds. Rows not prepared are dropped.
	Close() error
}

// Resumer is a Writer whose target stores positions. It drops rows that the target already has.
type Resumer interface {
	// Resume is called before a split's rows. It fences older attempts and returns the position up to
	// which the target has this split.
	Resume(ctx context.Context, split string) (record.Position, bool, error)
	// StoredRows returns how many rows of a resumed split the target has, including those of earlier attempts.
	// It is called after Resume and Prepare, until the split's last batch is written.
	StoredRows(split string) int64
	// NewRows returns how many rows this writer was given that the target did not have.
	NewRows() int64
}

// BufferedWriter is a Writer that writes to the target before a checkpoint. It returns how many rows it was given that are not
// in the target yet. They are no longer counted as written when the writer is closed.
type BufferedWriter interface{ Buffered() int64 }

// Flusher is a Writer that collects rows before it writes them to the target.
type Flusher interface {
	// Flush writes them. It is called when an unbounded source has no more rows for the moment, so that changes arrive soon.
	Flush(ctx context.Context) error
}

// PacedFlusher is a Flusher that may postpone rows, to spare its target frequent writes.
type PacedFlusher interface {
	Flusher
	// Postponed reports whether the last Flush has left rows. Flush is then called again soon.
	Postponed() bool
}

// SchemaChanger is a Writer that can follow its table's schema.
type SchemaChanger interface {
	ChangeSchema(ctx context.Context, change *record.SchemaChange) error
}

// Committer makes prepared rows visible. Its methods must be idempotent: they are repeated with the
// same or overlapping lists.
type Committer interface {
	Commit(ctx context.Context, commits []State) error
	// Recover runs before the writers of a new attempt start. It commits pending and removes everything
	// else that earlier attempts of this run left behind.
	Recover(ctx context.Context, pending []State) error
	Close() error
}
