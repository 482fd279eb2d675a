// Package columnar reads and writes formats that store columns in blocks. A format provides a File for reading and a
// Writer for writing. Start with File (file.go); reader.go follows a block from there to the job's batches.
//
// The package matches the columns of a file with the job's schema, and leaves their conversion to package fit. It never
// passes on a row with a value that fit has rejected.
package columnar

import (
	"context"
	"time"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/format/codec/dictionary"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// File is an open file. Its rows are in blocks that can be read independently: the row groups of Parquet, the stripes
// of ORC.
type File interface {
	// Fields returns the columns of the file.
	Fields() []arrow.Field
	// Type returns the type of a column if the job declares no schema.
	Type(column int) (record.Type, error)
	// ReadType returns the type of the arrays that a BlockReader returns for a column that the job reads as t.
	ReadType(column int, t record.Type) arrow.DataType
	// Blocks returns the blocks of the file, in order.
	Blocks() []Block
	// OpenBlock opens a block to read some of its columns, which all have an index.
	OpenBlock(ctx context.Context, block int, columns []Column) (BlockReader, error)
}

// Paged is a File whose values are loaded in pages of any size.
type Paged interface {
	// LargePages returns the pages of some columns of a block that take more than a number of bytes to load, without loading them.
	LargePages(block int, columns []Column, above int64) ([]Page, error)
}

// Page describes values of one column that are loaded together.
type Page struct {
	Column        string
	Values, Bytes int64 // without compression
	Memory        int64 // that loading takes
}

// Annotated is a File whose format can say what the texts of a column are.
type Annotated interface {
	// Content returns what the file declares for a STRING, or for the strings in an ARRAY.
	Content(column int) record.Content
}

// WallClocked is a File that shows instants as the local times of UTC.
type WallClocked interface {
	// StoresInstants reports whether the file declares a column that is not nested as instants.
	StoresInstants(column int) bool
	// IsNormalized reports whether a column has timestamps, at any depth, and its writer has converted all of them to UTC.
	IsNormalized(column int) bool
}

// Truncator is a File whose timestamps may have more digits than their ReadType.
type Truncator interface {
	// Truncated reports whether any value that was read so far has lost its nanoseconds.
	Truncated() bool
}

// CalendarGuesser is a File that may not state how it counts the days before 1582-10-15.
type CalendarGuesser interface {
	// GuessedCalendar reports whether such a day has been read in an assumed calendar.
	GuessedCalendar() bool
}

// Marked is a File that says more about its values than their types do.
type Marked interface {
	// Mark names what the file declares for a column, or a part of it, and the reader does not apply. It is "" for most columns.
	Mark(column int) string
}

// Timed is a File that declares columns of integers as durations.
type Timed interface {
	// Unit returns record.Meaning.Unit.
	Unit(column int) time.Duration
}

// Indexed is a File whose footer may describe a column that the file does not store.
type Indexed interface {
	// RangeIndex returns the name of that column, or "".
	RangeIndex() string
}

// Zoned is a File whose writer may have converted timestamps by the rules of a time zone.
type Zoned interface {
	// ShiftedFrom returns that zone if a timestamp that was read so far depends on it, and otherwise "".
	ShiftedFrom() string
}

// Block describes a block of a file.
type Block struct {
	Rows   int64
	Bytes  int64 // size in memory
	Stored int64 // size in the file
}

// BlockReader reads the rows of one block in order.
type BlockReader interface {
	// Skip skips the next n rows.
	Skip(ctx context.Context, n int64) error
	// Next returns an array with the next n rows for each column. The caller releases them. The block must have at
	// least n more rows.
	Next(ctx context.Context, n int64) ([]arrow.Array, error)
	Close()
}

// Column is a column to read from a file.
type Column struct {
	Index   int         // index in the file, or -1 if the file lacks the column
	Type    record.Type // type of the values that Convert returns
	Convert fit.Converter
}

// Coded is a BlockReader that decodes dictionaries.
type Coded interface {
	// Codes returns those of one of the arrays that Next has last returned.
	Codes(column int) dictionary.Codes
	// Reuser returns a function that frees the memory of those arrays and codes for later ones. It may be called after Close.
	Reuser() func()
}
