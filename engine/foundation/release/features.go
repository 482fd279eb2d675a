package release

// Feature is behavior that a cluster uses only once all of its nodes have it. Its value is the release that added it.
type Feature string

// In reports whether a release has the feature. "" has none.
func (f Feature) In(release string) bool { return Includes(release, string(f)) }

// The features in this file decide how a run reads or writes, so no release can delete them. A run keeps the features that it was
// planned with until it is restored, and every release continues the runs of all earlier ones. rolling.go has the features that expire.

// The features of 0.6.0.
const (
	// Feeds stores the feed of each job with a position, and its records in SQL targets. An older node would not keep them current.
	Feeds Feature = "0.6.0"
	// SettledCursors lets a Jdbc cursor remember the delivered rows above it. An older node cannot read such a cursor.
	SettledCursors Feature = "0.6.0"
	// ShortFloats writes a float to a column of doubles in its shortest form. An older node would add the other form.
	ShortFloats Feature = "0.6.0"
	// FileDigests stores the digests of delivered files, and judges changes by them. An older node would take these files for changed.
	FileDigests Feature = "0.6.0"
	// SkippedComments skips the comments below the header of a CSV file. A job that has read such lines as rows must keep them.
	SkippedComments Feature = "0.6.0"
	// KeptColumns merges or refuses an upsert that would erase the columns which its rows lack. An older node would erase them.
	KeptColumns Feature = "0.6.0"
	// Origins passes on the differences that a strict job tolerates. An older node would fail the job for them.
	Origins Feature = "0.6.0"
	// SeaTunnelTargets lets a Jdbc sink write to the table that SeaTunnel writes to.
	SeaTunnelTargets Feature = "0.6.0"
	// LaterOptions honors or refuses the options of SeaTunnel that earlier releases ignored.
	LaterOptions Feature = "0.6.0"
	// SeaTunnelBehavior extends compatibility = seatunnel to rounding, compression, start offsets and save modes.
	SeaTunnelBehavior Feature = "0.6.0"
)

// The features of 0.5.0.
const (
	// TargetRecords keeps a record of cutovers and loads in SQL targets.
	TargetRecords Feature = "0.5.0"
	// ProvisionalCheckpoints saves the progress of batch jobs without checkpoint.interval.
	ProvisionalCheckpoints Feature = "0.5.0"
	// CopiedCursors keeps a copy of cursors and lists of delivered files in the state. An older node would not forget the copy.
	CopiedCursors Feature = "0.5.0"
	// WholeSplits postpones checkpoints at positions from which a source cannot resume.
	WholeSplits Feature = "0.5.0"
	// SurveyedTargets matches existing tables as their database folds names, and empties linked tables before a mirror replaces them.
	SurveyedTargets Feature = "0.5.0"
	// QueryTableNames names the rows of a query after the table that it reads.
	QueryTableNames Feature = "0.5.0"
	// StampedFiles records in each position the version of the file, and saves the pieces of large files before a ledger names them.
	StampedFiles Feature = "0.5.0"
	// TableFolders refuses to use the folder of a Delta, Hudi, Iceberg or Paimon table as a plain one.
	TableFolders Feature = "0.5.0"
	// WatchedMirrors verifies a table of a new mirror after a change has found no row.
	WatchedMirrors Feature = "0.5.0"
	// SeaTunnelForms lets an installation choose SeaTunnel's forms of values. Empty targets get Debezium's spellings, and the file
	// options that SeaTunnel honors without their switch.
	SeaTunnelForms Feature = "0.5.0"
	// ExclusiveCopies publishes a large file with a fixed name by a copy inside the store. An older node would publish it again.
	ExclusiveCopies Feature = "0.5.0"
	// ReportedGaps reports what a new run skips by starting at the end. An older node would fail a strict job for that.
	ReportedGaps Feature = "0.5.0"
)

// The features of 0.4.0.
const (
	// Swaps lets a mirror load a table into a staging target, and gives new search mirrors an alias for that.
	Swaps Feature = "0.4.0"
	// SnapshotLimits limits the number of snapshots in new Iceberg tables.
	SnapshotLimits Feature = "0.4.0"
	// WholeCaptures lets a PostgreSQL capture take unlogged tables, generated columns, and numbers that exceed a DECIMAL.
	WholeCaptures Feature = "0.4.0"
	// SealedState encrypts the state of jobs with masks.
	SealedState Feature = "0.4.0"
	// DeferredKeys builds the primary key of a new table after its load.
	DeferredKeys Feature = "0.4.0"
	// Pushdown lets sources leave out the columns and rows that a job does not need.
	Pushdown Feature = "0.4.0"
	// UTCInstants marks the instants that a source shows as local times of UTC.
	UTCInstants Feature = "0.4.0"
	// SkippedCheckpoints stores nothing for an unchanged checkpoint, and stores table definitions once.
	SkippedCheckpoints Feature = "0.4.0"
)

// The features of 0.3.0.
const (
	// BulkUploads lets ClickHouse sinks stage rows in uploads.
	BulkUploads Feature = "0.3.0"
	// DocumentForms keeps the types and the nesting of MongoDB documents.
	DocumentForms Feature = "0.3.0"
	// MappedDates writes dates in the format of an Elasticsearch mapping.
	MappedDates Feature = "0.3.0"
	// KeylessCapture follows the changes of tables without a primary key.
	KeylessCapture Feature = "0.3.0"
	// FileForms lets file sinks choose the forms of values and of partition directories.
	FileForms Feature = "0.3.0"
	// ZonedInstants converts instants between the time zones of source and target.
	ZonedInstants Feature = "0.3.0"
	// HiveNulls reads invalid text as null, as Hive does.
	HiveNulls Feature = "0.3.0"
	// HTTPVerdicts obeys what an HTTP response says about failures and further pages.
	HTTPVerdicts Feature = "0.3.0"
	// DefaultKeys gives sinks the source's key, and upserts by it.
	DefaultKeys Feature = "0.3.0"
	// StagedLoads replaces a target only when its new rows are complete.
	StagedLoads Feature = "0.3.0"
	// MirroredRenames follows renames in the targets of a mirror.
	MirroredRenames Feature = "0.3.0"
	// IntegerTimes reads times that are stored as integers.
	IntegerTimes Feature = "0.3.0"
	// OpaqueColumns handles columns whose values a source cannot read as they are stored.
	OpaqueColumns Feature = "0.3.0"
	// FollowedReads extends the resume tokens of MongoDB snapshots.
	FollowedReads Feature = "0.3.0"
	// ServerIDLocks locks the server ID of a MySQL capture.
	ServerIDLocks Feature = "0.3.0"
	// Cascades applies the foreign key cascades that MySQL does not log.
	Cascades Feature = "0.3.0"
	// MessageProperties keeps the properties of RabbitMQ messages.
	MessageProperties Feature = "0.3.0"
	// ComparedLoads compares the rows of a batch pipeline with its targets.
	ComparedLoads Feature = "0.3.0"
	// MemoryLimits limits the memory of readers and writers.
	MemoryLimits Feature = "0.3.0"
	// JobChanges brings the targets of a changed job up to date.
	JobChanges Feature = "0.3.0"
)
