package plugin

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// Task identifies the subtask that runs a reader, transform or writer, and has the services it may use.
type Task struct {
	JobID       string
	RunID       string // globally unique, new at each submit, kept by failover and by -r
	Pipeline    int    // from 1
	Action      string // "Source[0]-FakeSource"
	Subtask     int    // from 0
	Parallelism int
	Replica     int   // writer copy of a multi-table sink, from 0
	Attempt     int64 // grows with each placement of the task
	BatchRows   int   // most rows a reader puts into a batch; 0 means the BatchRows constant
	ReadAhead   int64 // most bytes a reader may fetch before they are asked for; 0 means the ReadAhead constant
	First       int   // a preview needs about this many rows, whichever are read fastest; 0 means all
	// RowLimit is that of the Job, for a reader.
	RowLimit RowLimit
	// ReadBudget is nil unless the task is the reader of a job. See Reserve.
	ReadBudget ReadBudget
	// Pushdown has what a PushdownSource has accepted, by table. Only a run passes it to a source.
	Pushdown map[string]Pushdown
	// NotesAbsent is that of the source's Job, for a reader.
	NotesAbsent bool
	// SkipsByCount indicates, for a reader, that a ledger may be ahead of the position from which a split continues, because another
	// writer or table is behind. The ledger then skips a number of rows.
	SkipsByCount bool
	// RoutesByCount indicates, for a reader, that the number of a row decides which writer gets it. See Split.Ahead.
	RoutesByCount bool
	// ExactlyOnce indicates that the targets have no rows beyond the position from which a source continues.
	ExactlyOnce bool
	// CleanStop indicates, for an enumerator and a reader, that the earlier attempts are known to have left no rows beyond the restored
	// checkpoint. The engine finds that out only if the targets may get rows twice. See Interrupted.
	CleanStop bool
	// Overwrites indicates that the targets replace a row that is written again, by its key.
	Overwrites bool
	// DeletedCheckpoint is, for an enumerator, the number of the last checkpoint that a cancel has deleted, if the job is restored
	// from an earlier point. The targets and their ledgers still have what the canceled run wrote. It is 0 for all other jobs.
	DeletedCheckpoint int64
	// Committed indicates, for a Committer, that the commits which Recover gets are known to be done.
	Committed bool
	// Completes indicates that a Completer is called whichever node ends the job. Earlier releases do not call it.
	Completes bool
	// Cutover indicates that the source is to catch up and pause, see ChangeEnumerator.
	Cutover bool
	// FixedColumns indicates that the rows of a reader must have the columns of Source.Tables: transforms or sinks
	// cannot follow others.
	FixedColumns bool
	// Transformed indicates that the rows of a reader pass through transforms, which are made again for each SchemaChange.
	Transformed bool
	// DryRun indicates that a DryPreparer must leave out every write, and must not wait for a server. It returns the permanent
	// error at which the save modes or the first write would certainly fail. Notes is nil.
	DryRun bool
	// Doubts gets, in a dry run, the problems that a run survives if it has no rows, or if a trigger steps in. See Doubt.
	Doubts func(error)
	// Redefined indicates, for the save modes, that an interrupted attempt may have created the tables with other
	// columns or keys. Schema changes precede the rows then.
	Redefined bool
	// Revision identifies a change of the job file, for the save modes of its new targets and for a writer that only adapts a
	// target to it by ChangeSchema. It is "" for all other tasks.
	Revision string
	Log      *slog.Logger
	Now      func() time.Time
	// Differences collects what Report is given. With nil, differences are only logged.
	Differences *report.Set
	// Dirty rejects a row that cannot be read, converted or written. It returns nil if the job's limits
	// (env.dirty) allow one more rejected row, else the error to fail with.
	Dirty func(ctx context.Context, row DirtyRow) error
	// Requests returns the requests for the tables of a source with the trait Resyncs, oldest first; it may include
	// handled ones. It is cheap, safe for concurrent use, and complete when a reader is opened. It is nil if nobody can
	// make requests.
	Requests func() []TableRequest
	// OutOfSync tells a source with the trait Resyncs that the target of a writer's input table differs from the source
	// until a resync. Its effect outlasts a restart once it has returned. It may be nil.
	// renew is for the result of a record.TableAction: the table may still be listed as out of sync, but no longer is for the source.
	OutOfSync func(ctx context.Context, table, reason string, renew bool) error
	// Suspect tells the engine that a change of a table may have missed rows of the target, so that it compares the table later. It does
	// not block. It is nil unless the job is watched for drift.
	Suspect func(table string)
	// Conceal is nil unless the plugin sees values that a Masker hides. The engine then removes them from its rejected rows, errors,
	// differences and log records. See Reason for an error that the plugin keeps.
	Conceal func(error) error
	// Prepared returns, by table, the definitions of a source with the trait Evolves with which the job has begun to
	// prepare targets. It may be nil.
	Prepared func(ctx context.Context) (map[string][]*record.Schema, error)
	// Emptied tells the engine, during the save modes, that the target of a table starts without rows. That saves
	// CountedSink.CountTarget before the run. It is safe for concurrent use, and may be nil.
	Emptied func(table string)
	// Created tells the engine that TablePreparer.PrepareTable has created a target that was missing. It may be nil.
	Created func()
	// LoadNote describes a run that appends rows, for the save modes of a Surveyor. They record it in the target until the run
	// finishes. It may be nil.
	LoadNote []byte
	// Notes is nil outside the tasks of a job.
	Notes Notes
	// History is for the enumerator of a source with the trait OnlyNew. It is nil if there are no earlier runs to consider.
	History DeliveryHistory

	targets Targets
}

// DeliveryHistory records what earlier runs of the same job have delivered: items with a key, such as the path of a
// file, and a version.
type DeliveryHistory interface {
	// Scope returns a text, which may be empty, that the keys of all items of a table must contain. The engine has a table read
	// in full by changing its scope.
	Scope(table string) string
	// Place returns the address that the keys of a table's items must have in place of a feed.Witness.Place. That is an earlier
	// address if the source is the same.
	Place(table, now string) string
	// Known returns a function that tells the version in which an item was delivered, and false if it was not.
	Known(ctx context.Context) (func(key string) (version string, known bool), error)
	// Claim reserves items for this run, in place of its earlier claim. It returns those that no other run has reserved.
	// They count as delivered when this run has committed all of its rows.
	Claim(ctx context.Context, items map[string]string) (map[string]string, error)
	// Claimed returns the items that this run has reserved.
	Claimed(ctx context.Context) (map[string]string, error)
}

// Interrupted reports whether an earlier attempt may have written rows that this one reads again.
func (t Task) Interrupted() bool { return t.Attempt > 1 && !t.CleanStop }

// AttemptID identifies the attempt in stored state. A restore from an older checkpoint begins another run, and so has other IDs.
func (t Task) AttemptID() string { return fmt.Sprint(t.RunID, " ", t.Attempt) }

// PreviousAttemptID is the AttemptID of the attempt before this one, if that belongs to the same run.
func (t Task) PreviousAttemptID() string {
	t.Attempt--
	return t.AttemptID()
}

// Doubt passes a problem to Doubts, unless that is nil.
func (t Task) Doubt(problem error) {
	if t.Doubts != nil {
		t.Doubts(problem)
	}
}

// Outage returns the policy by which the task waits for a server. A dry run makes one attempt.
func (t Task) Outage() retry.Policy {
	if t.DryRun {
		return retry.Policy{Attempts: 1}
	}
	return retry.Outage(t.Log)
}

// MaxRows is the number of rows at which a reader closes its batch.
func (t Task) MaxRows() int {
	if t.BatchRows > 0 {
		return min(t.BatchRows, BatchRows)
	}
	return BatchRows
}

// ReadAhead is how many bytes a reader may fetch ahead if its task does not say.
const ReadAhead = 8 << 20

// DirtyRow is a rejected row.
type DirtyRow struct {
	Raw    []byte // the row's bytes as found, as far as known
	Values []byte // from record.Batch.EncodeRow, if a sink has rejected the row and can retry it
	Cells  Cells  // the row by column, if known; without them, a job with masks withholds all of Raw
	Err    error  // what is wrong, naming file and line or column where known
	Table  string
	Split  string
	At     record.Position
	// Ordinal is the row's record.Batch.Ordinal if a sink has no key by which Err could name it, and otherwise 0. The engine then
	// adds the row's location to the error, if the source knows it.
	Ordinal int64
	// Locate finds the row in the source, if Err does not name its location: "orders.csv, line 4", or "" if it is not
	// known. It may read data again. The engine sets it for transforms.
	Locate func(ctx context.Context) string
	// KeyRecorded indicates that a Pruner records the key of the row in spite of that, so a pass does not delete its old version.
	KeyRecorded bool
	// Action is the source, transform or sink that has rejected the row. The engine sets it.
	Action string
}

// Interrupter is a Reader, Enumerator, Writer or Committer that can be forced to stop. Calls should end
// with their context. Interrupt is for those that hang on a peer or a file system: it closes the
// connections and files they wait for, so that they return an error. It is called at most once, from
// another goroutine, when a stop takes longer than 10 s, possibly during or after Close. It must not
// block. Only Close is called after it.
type Interrupter interface{ Interrupt() }
