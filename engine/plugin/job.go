package plugin

import (
	"context"
	"log/slog"
	"time"

	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/schemachange"
	"seikan/engine/jobfile/conf"
	"seikan/engine/record"
)

// Job is what a plugin is created with. The node supplies Services and EarlierRuns; the other fields are facts of the run and its plan.
type Job struct {
	Services
	EarlierRuns

	// For all plugins.

	ID          string // empty while a file is only checked
	Streaming   bool
	Parallelism int        // of this plugin
	Env         *conf.Node // the env block, variables replaced
	Log         *slog.Logger
	// Differences collects what Report is given. With nil, differences are only logged.
	Differences *report.Set
	// Mirror indicates that the targets must equal the source, whatever that deletes (env.mirror).
	Mirror bool
	// SchemaChanges is env.schema-changes. A source with the trait Resyncs follows it by itself; for other batch sources, the
	// engine does.
	SchemaChanges schemachange.Policy
	// NativeTypes indicates that new targets get the types that keep the meaning of the values, and that no result
	// depends on the time zone of the process (env.types). A target that exists keeps its encoding regardless.
	NativeTypes bool
	// Compatibility is the choice of the installation, or of a run that has begun. Plugins read SeaTunnelZone instead.
	Compatibility Compatibility
	// SeaTunnelZone is nil unless the job reads and writes values in SeaTunnel's forms. It then stands for the time zone of the JVM.
	SeaTunnelZone *time.Location
	// KeepsTypes indicates that the job continues from a checkpoint, and that NativeTypes is that of its first run.
	KeepsTypes bool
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
	// OldForms indicates that the job continues what a release before 0.5.0 began. It does not look for drift; see also KeepsOldForms.
	OldForms bool
	// OldestRelease is the release of the cluster's oldest node when the run was planned; "" without a cluster. See
	// Has.
	OldestRelease string
	// File is the path of the job file on the host that submitted it, or "". No save mode may delete the file.
	File string

	// For a source: what its transforms and sinks accept.

	// Pipeline is the number of a source's pipeline, from 1.
	Pipeline int
	// RowLimit is the size of the largest row that a source may deliver on this node.
	RowLimit RowLimit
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
	// NotesAbsent indicates that a sink of the source has MergesDocuments, so that rows from JSON need record.RowNote.Absent.
	NotesAbsent bool
	// NotesPlaces indicates that a transform reads metadata columns such as record.FilePath and record.BinlogPos.
	NotesPlaces bool
	// Inherited is set for a source that reads back what a sink has written.
	Inherited InheritedRows
	// ReadsText, unless nil, reports whether a source that reads back should deliver a column as text, if its database lets
	// any column have any value.
	ReadsText func(column string) bool
	// Reserve claims for a source what it cannot share, such as a replication slot. It returns false if another source
	// of the job has done so. It may be nil.
	Reserve func(resource string) bool

	// For a transform or a sink: its input.

	Tables []string // sink, transform: paths of all tables of its input
	Inputs []string // transform: the plugin_output of each plugin that it reads
	// Source is, for a sink or transform, the source from which all its rows come, or nil. Only transforms with
	// KeepsRows are in between.
	Source Source

	// For a sink.

	// Origin is, for a sink, the source whose tables all reach it under their own names, or nil. Any transform may have
	// changed their rows and columns.
	Origin Source
	// Derivation is, for a sink, what transforms have made of the table of the source. It is nil if they merge tables.
	Derivation *Derivation
	// IsOnlySink indicates that no other sink gets the rows of the source.
	IsOnlySink bool
	// Key is, for a sink, the key of the rows of its table.
	Key Key
	// Captured indicates that the source of a sink is a ChangeSource.
	Captured bool
	// Unordered and HasCascades indicate that the source of a sink has these traits.
	Unordered, HasCascades bool
	// Consumed indicates that the source of a sink has the trait Consumes, so the sink must not postpone rows beyond
	// their checkpoint.
	Consumed bool
	// Replayable indicates that the source of a sink gives the same rows again from the same position, see SourceTraits.
	Replayable bool
	// History indicates that the rows of a sink have passed a transform with RecordsChanges, so that their primary key does not
	// identify them.
	History bool
	// Evolves indicates that a sink of a batch job may add the columns that its target lacks, and widen others.
	Evolves bool
	// AllowsRejected indicates that env.dirty or an error handler lets the job continue after the plugin has rejected a row.
	AllowsRejected bool
	// Previous is, for a sink, the one that was made for the preceding table of the same block, or nil. It may have
	// something to share.
	Previous Sink
	// SharesTarget reports, for a sink, whether another table of its block has the same values for the options that name
	// the target. The last of them stands for the name of the table if it is not set. SharesTarget may be nil.
	SharesTarget func(options ...string) bool
	// OnAppend takes, from a sink, a function to call if the save modes leave rows in the target that the source may read
	// again. It is called once per job, so rows of the run itself do not count. OnAppend may be nil.
	OnAppend func(func(context.Context, Task))
}

// Has reports whether all nodes had a feature when the run was planned. A default that the feature
// changes applies only then. The answer is the same for all tasks of a run, also after a failover, and always true
// without a cluster.
func (j Job) Has(f release.Feature) bool {
	return j.OldestRelease == "" || f.In(j.OldestRelease)
}

// Predates reports whether the job has run without a feature of 0.6.0, or runs without it now. Such a job keeps the behavior that its
// targets were written with. Predates may read the job's history, so call it only where the behavior differs.
func (j Job) Predates(ctx context.Context, f release.Feature) (bool, error) {
	if !j.Has(f) {
		return true, nil
	}
	if j.RanWithout == nil {
		return false, nil
	}
	return j.RanWithout(ctx, f)
}

// KeepsTableNames reports whether the job names its tables as releases before 0.5.0 did, because its targets and its state have
// those names. It may read the job's history, so call it only where the names differ.
func (j Job) KeepsTableNames(ctx context.Context) (bool, error) {
	if j.OldTableNames == nil {
		return !j.Has(release.QueryTableNames), nil
	}
	return j.OldTableNames(ctx)
}

// Swaps reports, for a sink, whether the job may replace its target by a new copy of the source's table while it runs.
func (j Job) Swaps() bool { return j.Mirror && j.Captured && !j.History && j.Has(release.Swaps) }

// InstantZone returns the record.Meaning.Zone for instants that a source has always shown as the local times of UTC. It
// is nil while the cluster has nodes that would write them as local times.
func (j Job) InstantZone() *time.Location {
	if !j.Has(release.UTCInstants) {
		return nil
	}
	return record.PlainUTC
}
