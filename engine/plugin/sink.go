package plugin

import (
	"context"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin/readiness"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// SinkFactory describes a sink plugin to the registry.
type SinkFactory struct {
	Spec *option.Spec // name and options, for job files, checks, reference pages and forms
	// Hosted is nil for a native sink.
	Hosted *Hosted
	// Guarantee tells from the options what the sink can guarantee. nil stands for AtLeastOnce.
	Guarantee func(opts *option.Values) Guarantee
	// Promises says for every Promise whether the sink keeps it. The manual's table and the connector contract follow it.
	Promises Promises
	// Upserts must be declared by a sink that keeps the promise AppliesKeys. The connector contract follows it.
	Upserts UpsertKind
	// Prototype is a nil or zero value of the most capable type that New returns. CheckPromises examines its methods.
	Prototype Sink
	// Types has the types of each system or format that the sink writes. The manual's page of types follows it.
	Types []*typemap.Table
	// ExactlyOnceOption is the key of the Bool option with which a job file demands exactly-once delivery, or "". The
	// plan points to it if the source cannot keep that guarantee.
	ExactlyOnceOption string
	// Rounds indicates that the sink applies RoundingOption itself, and leaves the rounding to its server.
	Rounds bool
	// StoresNothing indicates that the sink has no target in which a row could be repeated.
	StoresNothing bool
	// MultiTable indicates that SeaTunnel runs the plugin as a MultiTableSink.
	MultiTable bool
	// Committer indicates that the plugin has an aggregated committer, which takes a slot.
	Committer bool
	// System returns the kind of system to which the sink passes values on in that system's own text form, or "". See
	// Job.TargetSystem. The options may have placeholders. It may be nil.
	System func(opts *option.Values) string
	// TakesInstants reports whether the sink stores a TimestampTZ as SeaTunnel stores its local time in Job.SeaTunnelZone. It may be nil.
	TakesInstants func(opts *option.Values) bool
	// LocalData is nil if the options never name data on the file system of a node.
	LocalData LocalDataFunc
	// DecimalDigits is the greatest precision of the decimals that the sink creates with env.types = native, if that exceeds
	// a DECIMAL and the sink has no System. See Job.TargetDigits.
	DecimalDigits int
	// Numerals indicates that the sink keeps all digits of any record.Numeral. See Job.ReadsNumeral.
	Numerals bool
	// History says, in sentences, where a target keeps the values that were overwritten and how to delete them. It is nil if no
	// query can read such values.
	History func(target string) *advice.Message
	// New makes the sink of one table. Placeholders in opts are already replaced.
	New func(ctx context.Context, job Job, table *record.Schema, opts *option.Values) (Sink, error)
	// Connect is nil if there is nothing to connect to.
	Connect ConnectFunc
	// Held is nil if the sink cannot tell what its target keeps for a run.
	Held HeldFunc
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
	// Guarantee may ask the target. A plan calls it for the first table of each sink. An error means that the job
	// cannot write to the target.
	Guarantee(ctx context.Context) (Guarantee, error)
	// Overwrites reports whether a row that is written again replaces itself by its key.
	Overwrites() bool
}

// Sink is the target of one table. Its rows are written by a Writer of the JoinedSink that Join returns.
type Sink interface {
	// Join returns the sink of tables that share a writer, of which this one is the first. Only a JoinableSink is
	// given other tables than its own. Join does not connect, and may be called repeatedly.
	Join(tables []Sink) JoinedSink
	// Committer is called once per job. It returns nil if the sink has nothing to commit.
	Committer(ctx context.Context, task Task) (Committer, error)
}

// JoinableSink is a Sink that shares one writer with the sinks of other tables, and so connections, transactions,
// buffers and open files. Each table keeps its own Committer.
type JoinableSink interface {
	Sink
	// JoinKey is equal for the tables of a sink block that can share a writer. Placeholders may send tables to
	// different servers.
	JoinKey() string
}

// NodeBound is a Sink whose target may be seen by one node only.
type NodeBound interface {
	// NodeBound returns the zero value if all nodes reach the target.
	NodeBound() NodeAffinity
}

// TablePreparer is a Sink with save modes. See JoinedPreparer for sinks that prepare many tables at once.
type TablePreparer interface {
	// PrepareTable creates, empties or checks the target once, before any reader starts. It must be idempotent.
	PrepareTable(ctx context.Context, task Task) error
}

// DryPreparer is a TablePreparer that obeys Task.DryRun, also in its JoinedPreparer. A check prepares no other sinks.
type DryPreparer interface {
	TablePreparer
	// CheckNeedsTarget reports whether a target that does not answer fails a check. Otherwise, the check warns of the target.
	CheckNeedsTarget() bool
}

// TargetImpact lists what a job would create or delete in the target of a sink.
type TargetImpact struct {
	Creates []string // names of what does not exist yet: tables, directories
	Deletes []string // names of what has data that the job deletes
}

// SharedTargetSink is a Sink that must know which other sinks of the job write to the same target.
type SharedTargetSink interface {
	// TargetKey is equal for sinks that may write to the same target.
	TargetKey() string
	// ShareTarget is called once, before anything else, with one entry for each committer of the job that has the same
	// key, including its own.
	ShareTarget(sinks []Sink)
}

// Committer makes prepared rows visible. Its methods must be idempotent: they are repeated with the
// same or overlapping lists.
type Committer interface {
	// Commit publishes the Prepared.Commits of completed checkpoints, oldest first. It has no time limit. After an
	// error it is called again, unless the error is permanent (retry.Permanent).
	Commit(ctx context.Context, commits []State) error
	// Recover runs before the writers of a new attempt start. It commits pending and removes everything
	// else that earlier attempts of this run left behind.
	Recover(ctx context.Context, pending []State) error
	Close() error
}

// WholeSplitSink is a Sink that may be unable to continue the rows of a split after a checkpoint.
type WholeSplitSink interface {
	// NeedsWholeSplits reports whether checkpoints must wait for the end of each split, given the sink's options.
	NeedsWholeSplits() bool
}

// WithholdingSink is a Sink that can keep its rows staged across checkpoints. The commits that its writers return for a
// provisional record.Barrier publish nothing, and make Committer.Recover keep the rows. The next other barrier publishes them.
type WithholdingSink interface {
	// Withholds reports whether the sink can do so with its options.
	Withholds() bool
	// StillStaged reports whether all rows of the commits of a provisional checkpoint are still there.
	StillStaged(ctx context.Context, task Task, commits []State) (bool, error)
}

// OrphanCommitter is a Sink that can commit the work of another table of its block, which the job has lost since the checkpoint.
type OrphanCommitter interface {
	// CommitOrphans is Committer.Commit for that table. It returns false if it cannot find the target of the commits, which may be
	// those of another plugin.
	CommitOrphans(ctx context.Context, task Task, table string, commits []State) (bool, error)
}

// Examiner is a Sink that describes its target without changing it.
type Examiner interface {
	// Examine returns what it has found so far if it fails.
	Examine(ctx context.Context) (readiness.Target, error)
}

// LedgerSink is a Sink that keeps its ledger in a table, which an administrator may have to create.
type LedgerSink interface {
	// LedgerDDL returns the statement that creates the table, or "" unless the job requires the ledger.
	LedgerDDL() string
}
