package plugin

import (
	"context"
	"iter"
	"time"

	"seikan/engine/plugin/feed"
)

// DataWriter is a Sink that knows what it writes.
type DataWriter interface {
	// Writes identifies the target by its address. It returns the zero Dataset if the options do not name one.
	Writes(ctx context.Context) Dataset
}

// ServerIdentifier is a DataReader or a DataWriter whose server can say who it is. On one server, Dataset.Name identifies a table.
type ServerIdentifier interface {
	// ServerID returns a text that is the same at all addresses of the server, or "" if the server does not tell.
	ServerID(ctx context.Context) string
}

// WitnessSource is a Source with a position that can be recognized at another address.
type WitnessSource interface {
	// Witness asks the server who it is. It leaves out what the user may not ask, and fails if the server does not answer.
	Witness(ctx context.Context) (feed.Witness, error)
	// Recognize compares a table with the items that were delivered from another feed.Witness.Place. delivered takes their keys
	// without the scope. The result is feed.None if the items prove nothing.
	Recognize(table, place string, delivered func(key string) (version string, known bool)) feed.Likeness
}

// VersionedSource is a Source that knows without reading whether its input has changed.
type VersionedSource interface {
	// Versions yields the name of each file, and a text that changes with its content, or "" if there is none.
	Versions() iter.Seq2[string, string]
	// CheckRestored reports the files that have changed since a checkpoint delivered them. state is that of its enumerator, and open
	// are its splits. It returns the state with which the attempt continues.
	CheckRestored(task Task, state State, open []Split) (State, error)
}

// AppendingSink is a Sink that knows more than its other abilities tell about what becomes of a row that it has got before.
type AppendingSink interface {
	// Appending asks the target after the save modes. It changes nothing. With errors.ErrUnsupported, the engine counts.
	Appending(ctx context.Context) (Appending, error)
}

// Appending describes the target of a sink that does not overwrite rows by its own key.
type Appending struct {
	// KeepsOne indicates that the target or the job's own SQL merges, refuses or first deletes a repeated row.
	KeepsOne bool
	HasRows  bool
	// Unreplaceable indicates that the other options of the sink rule out replacing the rows.
	Unreplaceable bool
	// Count is CountedSink.CountTarget, for a sink that cannot promise one row in the target for each that it gets. It may be nil.
	// The engine uses it only to notice that rows were deleted.
	Count func(ctx context.Context, task Task, limit int64) (int64, error)
	// CountsFiles indicates that Count returns the number of files.
	CountsFiles bool
	// HasFileOf reports whether the target has a file that a job has written. It may be nil.
	HasFileOf func(ctx context.Context, jobID string) (bool, error)
}

// Surveyor is a JoinedSink that tells what a run would meet in its target, and keeps a record there of feeds, cutovers and loads. It
// reports facts; the engine decides whether the run may start.
type Surveyor interface {
	// Survey changes nothing. It leaves out what the user may not read, and fails if a server does not answer.
	Survey(ctx context.Context, request SurveyRequest) (Survey, error)
	// BeforeSaveModes is called if the run may start. It notes the Linked tables for AfterSaveModes, which may be in a later attempt.
	BeforeSaveModes(ctx context.Context, task Task, survey Survey) error
	// AfterSaveModes precedes all rows. It empties the Linked tables once, and removes the records of the cutovers in the survey.
	AfterSaveModes(ctx context.Context, task Task, source Source, survey Survey) error
	// RecordCutover records that the tables were cut over from a source, and reports whether it could. It is idempotent.
	RecordCutover(ctx context.Context, task Task, source Source) (bool, error)
	// ReadFeeds returns the records of all feeds into the target's database. It changes nothing.
	ReadFeeds(ctx context.Context, request FeedRequest) (Feeds, error)
	// WriteFeeds changes those records. It is idempotent. The error is permanent if the user lacks a privilege.
	WriteFeeds(ctx context.Context, task Task, change FeedChange) error
	// CommittedRows returns UnfinishedLoad.Rows once the transaction that the load may still have open has ended.
	CommittedRows(ctx context.Context, load UnfinishedLoad) (int64, error)
	// UpdateLoad stores the Note of a load. Without a Note, later surveys leave the load out.
	UpdateLoad(ctx context.Context, load UnfinishedLoad) error
}

// FeedRequest says which facts Feeds must have, apart from the records.
type FeedRequest struct {
	Waits bool // see SurveyRequest
	Rows  bool
	// JobID is for Feeds.KnowsJob. It may be "".
	JobID string
	// Source is that of the pipeline, for Feeds.Upstream. It may be nil.
	Source Source
}

// Feeds is what a target has on record. It is the zero value if the target can keep no records.
type Feeds struct {
	Tables  []string // the feed.Record.Table of each table of the sink
	Records []feed.Record
	// Conclusive indicates that a missing record was never written there, rather than hidden from the user.
	Conclusive bool
	// KnowsJob indicates that a job has written a record, even if that is released.
	KnowsJob bool
	// Superseded has the ID of the job that has taken a table, by the ID of the job that has lost it.
	Superseded map[string]string
	// HasRows says for each table of the sink whether it has both a record and rows.
	HasRows []bool
	Witness feed.Witness
	// Upstream has the records that the source's database keeps for the source of each table of the sink.
	Upstream [][]feed.Record
}

// FeedChange is a change of the records in a target.
type FeedChange struct {
	Set     []feed.Record // the sink fills in JobID, RunID and Ledger
	Release []feed.Record
	// Fence has records of other streams. Their jobs commit nothing more, and lose all of their records.
	Fence []feed.Record
	// Revives lifts the fence of an earlier job with the same ID.
	Revives bool

	SetMasks, ReleaseMasks []MaskRecord
}

// MaskRecord says that a job masks a column of a target table. It outlasts the job, as the masked values do.
type MaskRecord struct {
	Table string // see Feeds.Tables
	Text  string // identifies the record within the table; only the engine understands it
	JobID string // of the last run that has set it; the sink fills it in
}

// SurveyRequest says which facts a Survey needs.
type SurveyRequest struct {
	JobID   string   // a cutover by this job does not count
	Source  Source   // of the pipeline
	Readers []Source // those for Survey.Read
	New     bool     // the run has prepared no table yet
	Mirrors bool     // look for cutovers from other sources too
	Lists   bool     // fill in the Listing; without New, only OnlySource and LooseSequences, and nothing else
	Loads   bool     // look for unfinished loads
	Waits   bool     // wait for a server that is restarting
}

// Survey is what the existing tables of a target mean for a run.
type Survey struct {
	Tables []SurveyedTable // one for each table of the sink
	// Read names the targets that a reader reads.
	Read []string
	// ReadIndirectly indicates that the reader uses those only in a stored routine or in a condition.
	ReadIndirectly bool
	// Deleted names the tables of the source whose rows the sink's own SQL would delete before they are read.
	Deleted []string
	// ComparedServers indicates that the servers have answered for Read.
	ComparedServers bool
	// ReadCutovers indicates that the user may read the record of cutovers, or that the target has none.
	ReadCutovers bool
	// RecordsLoads indicates that the save modes will record Task.LoadNote.
	RecordsLoads bool
	// Fills indicates that the job fills tables which an application has created in another engine.
	Fills      bool
	References []OutsideReference
	Loads      []UnfinishedLoad
	Listing
}

// SurveyedTable is the target of one table.
type SurveyedTable struct {
	Name    string
	CutOver time.Time // when the table was cut over from the same source; zero if it was not
	// Stale indicates that the table does not confirm that cutover: it has been created again, or has been cut back to its source.
	Stale bool
	// OtherCutOver is when the table was cut over from any other source, or zero. See SurveyRequest.Mirrors.
	OtherCutOver time.Time
	// HasRows is set only for a table that was cut over or is listed, and for the tables of a new mirror.
	HasRows bool
	// Linked indicates that foreign keys keep the table from being replaced at a checkpoint.
	Linked bool
	// Clash is nil unless the table is missing, and the job cannot use the table that has its folded name.
	Clash *NameClash
	// Masks are those on record. A run that is not new may get none.
	Masks []MaskRecord
}

// NameClash is an existing table whose name is that of a missing target, as the database folds names.
type NameClash struct {
	Folded  string
	Rival   string // another table of the job with the same folded name, or ""
	HasRows bool   // without rows and a Rival, the user may not record the match
}

// OutsideReference says that rows of a table outside the job refer to a table from which the job deletes rows.
type OutsideReference struct {
	Child, Parent string
	Dangles       bool // the source is known to lack a row that is referred to
}

// UnfinishedLoad is the record of a run that has begun to append rows and has not finished.
type UnfinishedLoad struct {
	RunID string
	Began time.Time
	Note  []byte // see Task.LoadNote
	Rows  int64  // that it has committed
}

// Listing says how the tables of a database meet those that an application has created in the target. It is empty if the job
// writes none of the latter. Tables of the source have the names that they have in the job's rows.
type Listing struct {
	WithRows   []string // tables of the target that have rows, such as those of an installer
	OnlySource []string // tables that the job would create or, without SurveyRequest.New, has created
	OnlyTarget []string // tables that the source's database lacks
	Inherited  []string // tables of the target from which others inherit, unlike in the source
	Unfit      []UnfitTable
	// LooseSequences are those of the target that match no column, so that the job cannot advance them.
	LooseSequences []string
}

// UnfitTable is a table of the source whose rows its target cannot take.
type UnfitTable struct {
	Table   string
	Columns []string // that the target lacks
	Key     []string // by which rows are written, if the target has no such key
}
