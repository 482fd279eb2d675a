package plugin

import (
	"context"
	"log/slog"
	"time"

	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/schemachange"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin/connpool"
	"seikan/engine/plugin/pathguard"
	"seikan/engine/record"
)

// Job describes the job for which a plugin is created, and holds the node's services.
type Job struct {
	ID          string // empty while a file is only checked
	Streaming   bool
	Parallelism int        // of this plugin
	Tables      []string   // sink, transform: paths of all tables of its input
	Inputs      []string   // transform: the plugin_output of each plugin that it reads
	ConfigDir   string     // directory of the job file, for relative paths of included files
	Env         *conf.Node // the env block, variables replaced
	Log         *slog.Logger
	// Differences collects what Report is given. With nil, differences are only logged.
	Differences *report.Set
	// Previous is, for a sink, the one that was made for the preceding table of the same block, or nil. It may have
	// something to share.
	Previous Sink
	// Source is, for a sink or transform, the source from which all its rows come, or nil. Only transforms with
	// KeepsRows are in between.
	Source Source
	// Origin is, for a sink, the source whose tables all reach it under their own names, or nil. Any transform may have
	// changed their rows and columns.
	Origin Source
	// Derivation is, for a sink, what transforms have made of the table of the source. It is nil if they merge tables.
	Derivation *Derivation
	// Mirror indicates that the targets must equal the source, whatever that deletes (env.mirror).
	Mirror bool
	// RowLimit is the size of the largest row that a source may deliver on this node.
	RowLimit RowLimit
	// SchemaChanges is env.schema-changes. A source with the trait Resyncs follows it by itself; for other batch sources, the
	// engine does.
	SchemaChanges schemachange.Policy
	// Evolves indicates that a sink of a batch job may add the columns that its target lacks, and widen others.
	Evolves bool
	// AcceptedSchemas returns what earlier runs of a batch job have written, for a pipeline. It is nil unless the plan is for a run.
	AcceptedSchemas func(ctx context.Context, pipeline int) (AcceptedSchemas, error)
	// NativeTypes indicates that new targets get the types that keep the meaning of the values, and that no result
	// depends on the time zone of the process (env.types). A target that exists keeps its encoding regardless.
	NativeTypes bool
	// KeepsTypes indicates that the job continues from a checkpoint, and that NativeTypes is that of its first run.
	KeepsTypes bool
	// Surveys indicates that a source may read its tables once in advance, to choose types by their values. A cluster does not
	// allow that, because each node plans the job, and all must find the same types.
	Surveys bool
	// Captured indicates that the source of a sink is a ChangeSource.
	Captured bool
	// History indicates that the rows of a sink have passed a transform with RecordsChanges, so that their primary key does not
	// identify them.
	History bool
	// Key is, for a sink, the key of the rows of its table.
	Key Key
	// SharesTarget reports, for a sink, whether another table of its block has the same values for the options that name
	// the target. The last of them stands for the name of the table if it is not set. SharesTarget may be nil.
	SharesTarget func(options ...string) bool
	// OnAppend takes, from a sink, a function to call if the save modes leave rows in the target that the source may read
	// again. It is called once per job, so rows of the run itself do not count. OnAppend may be nil.
	OnAppend func(func(context.Context, Task))
	// Consumed indicates that the source of a sink has the trait Consumes, so the sink must not postpone rows beyond
	// their checkpoint.
	Consumed bool
	// AllowsRejected indicates that env.dirty lets the job continue after a rejected row.
	AllowsRejected bool
	// Replayable indicates that the source of a sink gives the same rows again from the same position, see SourceTraits.
	Replayable bool
	// TargetSystem is the SinkFactory.System of all sinks of a source, if they have the same and only transforms with
	// KeepsRows or PicksColumns are in between. A source of that kind may deliver values that no column type can hold
	// as their text.
	TargetSystem string
	// TargetDigits is the least SinkFactory.DecimalDigits of the sinks of a source, with NativeTypes and no transform in
	// between. The source may deliver decimals of up to that precision as a record.Numeral.
	TargetDigits int
	// ReadsNumeral, unless nil, reports whether the source may deliver a column as a record.Numeral. The plan sets it if the
	// job has NativeTypes and all sinks have SinkFactory.Numerals.
	ReadsNumeral func(table record.TablePath, column string) bool
	// Conversions is nil unless the only consumer of a source is a transform that converts columns. The source may deliver
	// those in a type that holds more of their values than the usual one.
	Conversions Conversions
	// Rounds indicates that all sinks of a source have rounding = ALLOW. The source may then round a value outside its keys
	// that has more digits than the column's type, and reports that.
	Rounds bool
	// Sentinels indicates that a source should deliver infinity and its like as a record.Sentinel instead of rejecting
	// the row, except in a column that is Verbatim. The plan sets it if a sink has out_of_range = CLAMP or NULL or a
	// transform has PrintsSentinels, and no transform on the way has RefusesSentinels. record.SentinelAt recognizes the
	// values. The engine replaces or rejects them before any writer gets them.
	Sentinels bool
	// Started indicates that the job is running or starts again. Its plugins wait for a server that does not answer,
	// because it may be restarting. The person who submits a job learns of that at once.
	Started bool
	// NeedsTargets indicates that a check fails if a sink cannot reach its target. Otherwise, the job waits for it when
	// it runs.
	NeedsTargets bool
	// Checked indicates that the plan is for a check or a review. A source then tests what only its readers would find out, and the
	// plan tests the connections of the sinks if a source fails.
	Checked bool
	// OldTypes indicates that the job continues what a release with format 1 began to write: computed columns keep
	// their types.
	OldTypes bool
	// OldDefaults indicates that the job continues what a release before 0.3.0 began to write: sinks keep their default
	// keys and upserts.
	OldDefaults bool
	// OldestRelease is the release of the cluster's oldest node when the run was planned; "" without a cluster. See
	// Has.
	OldestRelease string
	// Pipeline is the number of a source's pipeline, from 1.
	Pipeline int
	// Saved returns the state of a pipeline's enumerator in the checkpoint from which the job continues, or nil if
	// there is none. Saved is nil while a file is only checked.
	Saved func(ctx context.Context, pipeline int) (*State, error)
	// Identity returns what all submits of the same job have in common: its name, or else the path of its file. It
	// returns "" for a job with neither. Identity is nil while a file is only checked.
	Identity func(ctx context.Context) (string, error)
	// Reserve claims for a source what it cannot share, such as a replication slot. It returns false if another source
	// of the job has done so. It may be nil.
	Reserve func(resource string) bool

	// FindConnection returns the plugin and the options of a named connection. nil finds none.
	FindConnection func(ctx context.Context, name string) (*option.Spec, *conf.Node, error)
	// HashKey returns the secret with which a Masker hashes values, and creates it at the first call in a cluster or a local
	// state. It may be nil.
	HashKey func(ctx context.Context) ([]byte, error)
	// ReadUpload returns a file that was uploaded to the cluster, by its path in the job. It is nil without a cluster.
	ReadUpload func(ctx context.Context, path string) ([]byte, error)
	// Guard refuses the node's own configuration, keys and state. A plugin that opens local files
	// asks it about each path first. The zero Guard allows every path: on the command line a job
	// has the rights of the person who runs it.
	Guard pathguard.Paths
	// File is the path of the job file on the host that submitted it, or "". StateDirs hold the state of local mode. No save
	// mode may delete them.
	File      string
	StateDirs []string
	// Connections shares connections between tasks and keeps them open for the next job. A plugin
	// with connections that are slow to open takes them from here. nil shares and keeps none.
	Connections *connpool.Pool
}

// Has reports whether all nodes had a feature when the run was planned. A default that the feature
// changes applies only then. The answer is the same for all tasks of a run, also after a failover, and always true
// without a cluster.
func (j Job) Has(f release.Feature) bool {
	return j.OldestRelease == "" || f.In(j.OldestRelease)
}

// InstantZone returns the record.Meaning.Zone for instants that a source has always shown as the local times of UTC. It
// is nil while the cluster has nodes that would write them as local times.
func (j Job) InstantZone() *time.Location {
	if !j.Has(release.UTCInstants) {
		return nil
	}
	return record.PlainUTC
}

// UploadPrefix begins the paths of Job.ReadUpload.
const UploadPrefix = "upload:"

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
	// ExactlyOnce indicates that the targets have no rows beyond the position from which a source continues.
	ExactlyOnce bool
	// Overwrites indicates that the targets replace a row that is written again, by its key.
	Overwrites bool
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
	OutOfSync func(ctx context.Context, table, reason string) error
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
	// Known returns a function that tells the version in which an item was delivered, and false if it was not.
	Known(ctx context.Context) (func(key string) (version string, known bool), error)
	// Claim reserves items for this run, in place of its earlier claim. It returns those that no other run has reserved.
	// They count as delivered when this run has committed all of its rows.
	Claim(ctx context.Context, items map[string]string) (map[string]string, error)
	// Claimed returns the items that this run has reserved.
	Claimed(ctx context.Context) (map[string]string, error)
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
}

// Interrupter is a Reader, Enumerator, Writer or Committer that can be forced to stop. Calls should end
// with their context. Interrupt is for those that hang on a peer or a file system: it closes the
// connections and files they wait for, so that they return an error. It is called at most once, from
// another goroutine, when a stop takes longer than 10 s, possibly during or after Close. It must not
// block. Only Close is called after it.
type Interrupter interface{ Interrupt() }
