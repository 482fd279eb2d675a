package plugin

import (
	"context"
	"errors"
	"io"
	"io/fs"

	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/record"
)

// ErrNotSeekable indicates that a file's content comes as a stream only: it is compressed or lies
// in an archive.
var ErrNotSeekable = errors.New("the content is a stream")

// PiecesPerTask is about how many pieces of a source's files each of its readers gets, so that they end at about the
// same time.
const PiecesPerTask = 4

// File is one input file as a format sees it, decompressed.
type File interface {
	// Name is the full path, for messages.
	Name() string
	// Size in bytes, or -1 if unknown.
	Size() int64
	// Open reads from the start.
	Open(ctx context.Context) (io.ReadCloser, error)
	// OpenAt gives random access, or ErrNotSeekable.
	OpenAt(ctx context.Context) (ReaderAtCloser, error)
	// Partition returns the value of the directory key=value in the file's path. ok is false if the path has none, if
	// the value is null, or if the job does not read partitions from paths.
	Partition(key string) (value string, ok bool)
}

// ReaderAtCloser is random access to a file.
type ReaderAtCloser interface {
	io.ReaderAt
	io.Closer
}

// Prefetcher is a ReaderAtCloser that fetches data before it is read.
type Prefetcher interface {
	// PrefetchUntil indicates that the reads from now on will probably end at an offset, so that nothing after it is
	// fetched for them.
	PrefetchUntil(offset int64)
	// Prefetch indicates that these ranges, and no others, are about to be read concurrently, each from its start to
	// its end.
	Prefetch(ranges []Range)
}

// Prefetch calls the method of that name if r has it.
func Prefetch(r io.ReaderAt, ranges []Range) {
	if p, ok := r.(Prefetcher); ok {
		p.Prefetch(ranges)
	}
}

// PrefetchUntil calls the method of that name if r has it.
func PrefetchUntil(r io.ReaderAt, offset int64) {
	if p, ok := r.(Prefetcher); ok {
		p.PrefetchUntil(offset)
	}
}

// IsRemote reports whether r reads from a server, where reading a part twice costs about as much as parsing it.
func IsRemote(r io.ReaderAt) bool {
	file, ok := r.(interface{ Remote() bool })
	return ok && file.Remote()
}

// IsUnavailable reports whether a file could not be opened, rather than its content being wrong. If a format only looks
// at a file before the job starts, it leaves this to the job, which may retry.
func IsUnavailable(err error) bool {
	return !retry.IsPermanent(err) || errors.Is(err, fs.ErrPermission) || errors.Is(err, fs.ErrNotExist)
}

// Format reads and writes files of one file_format_type.
type Format interface {
	// Name is the value of file_format_type.
	Name() string
	// Suffix ends the names of written files: ".csv".
	Suffix() string
	// ReadOptions and WriteOptions are what the format adds to the options of file
	// connectors. Options that several formats share are the same option.Option.
	ReadOptions() []option.Option
	WriteOptions() []option.Option
	// Reading checks the options of a source. declared is the job's schema, nil without one;
	// columns are the ones to read, in output order, nil for all.
	Reading(opts *option.Values, declared *record.Schema, columns []string) (FileReading, error)
	// Writing checks the options of a sink and whether the format can hold the schema.
	Writing(opts *option.Values, schema *record.Schema) (FileWriting, error)
}

// Range is a piece of a file that can be read on its own: [From, To) in bytes, row groups or
// stripes, depending on the format. To < 0 means to the end.
type Range struct {
	From int64 `json:"from"`
	To   int64 `json:"to"`
}

// FileReading reads the files of one table. It is safe for concurrent use.
type FileReading interface {
	// Schema returns the schema of the rows. It is called before Cut and Open. files are all input files, in the
	// order in which they are read: formats look at as many as they need, since each costs a request. Of an archive,
	// only the first entry is among them, and it can only be read during the call.
	Schema(ctx context.Context, files []File) (*record.Schema, error)
	// Cut divides f at row boundaries into pieces of about target bytes. It returns one piece if f cannot
	// be divided. If cuts are costly, pieces may be up to PiecesPerTask times as large.
	Cut(ctx context.Context, f File, target int64) ([]Range, error)
	// Open reads one piece from at on. Batches have schema, From and To set; the reader ends
	// with ErrEnd. Rejected rows go to task.Dirty with file and line.
	Open(ctx context.Context, task Task, split Split, f File, piece Range, schema *record.Schema) (SplitReader, error)
}

// PrefixChecker is a FileReading whose positions have a checksum, so that it can continue in a file that has changed after them.
type PrefixChecker interface {
	// SamePrefix reports whether the piece is known to be the same before at as when at was reached. If at.Done, it must end there.
	SamePrefix(ctx context.Context, f File, piece Range, at record.Position) (bool, error)
}

// FileWriting makes encoders for the files of one table. It is safe for concurrent use.
type FileWriting interface {
	// Extension is codec suffix and format suffix: ".snappy.parquet".
	Extension() string
	// Create returns the encoder of a new file that is written to w.
	Create(w io.Writer) (FileEncoder, error)
}

// RowChecker is a FileWriting that cannot write all values, for example because of its character set.
type RowChecker interface {
	// Check returns an error for each row that cannot be written, and the differences of values that can be written,
	// but not read back as they were. The caller sets their Table.
	Check(b *record.Batch) (rejected map[int]error, losses []report.Difference)
}

// BufferingEncoder is a FileEncoder that collects many rows in memory, such as a row group.
type BufferingEncoder interface {
	// Buffered estimates how many bytes these rows take.
	Buffered() int64
	// Flush writes them early and frees their memory. More rows may follow.
	Flush() error
}

// FileEncoder writes one file. All batches have the schema given to Writing.
type FileEncoder interface {
	Write(b *record.Batch) error
	// Close writes what is buffered and the footer; it does not close the writer below.
	Close() error
}
