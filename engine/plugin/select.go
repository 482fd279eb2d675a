package plugin

import (
	"context"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/record"
)

// SnapshotSource is a Source that streams changes and can also read a snapshot of its tables.
type SnapshotSource interface {
	// Snapshot returns a bounded source of the same tables.
	Snapshot(ctx context.Context) (Source, error)
}

// TableCounter is a Source whose server can count the rows of a table, and keeps statistics about them.
type TableCounter interface {
	// CountTable returns the exact number of rows that the source would read from a table.
	CountTable(ctx context.Context, table string) (int64, error)
	// EstimateRows returns about how many rows some tables have, without reading them. It omits those for which that is unknown.
	// After an error, it returns the estimates so far.
	EstimateRows(ctx context.Context, tables []string) (map[string]int64, error)
}

// VerbatimSource is a Source that may deliver values as their text, see Job.TargetSystem.
type VerbatimSource interface {
	// Logical returns a table with the types that it has for other targets, and the TargetSystem for which it is read.
	// The schema is nil if the table is not read verbatim.
	Logical(table string) (s *record.Schema, system string)
	// Printer returns the function that appends the values of a column of Tables as text, or nil if textvalue.Printer
	// does. A column may have values that its type lacks, which are printed as NaN, infinity and -infinity.
	Printer(c record.Column) func(dst []byte, values arrow.Array, row int) []byte
	// Literals returns how to interpret a column of Tables whose values have any type, or nil for other columns.
	Literals(c record.Column) Literals
}

// Literals interprets a STRING column of a VerbatimSource in which each text also tells the type of its value.
type Literals interface {
	// Convert returns the values in a type. Those that it cannot hold are null.
	Convert(values arrow.Array, t record.Type) arrow.Array
	// Keeps reports whether the texts that are written from one verbatim column to another are read from there unchanged.
	Keeps(from, to record.Column) bool
}

// Selector is a Source that can read a part of a table, to compare it with a copy in another database.
type Selector interface {
	Source
	// Divide returns a source of one table, with splits of about this many rows.
	Divide(table string, rows int64) Selector
	// PartOf returns which rows a split has. ok is false if another database could not tell that in the same way.
	PartOf(split Split) (p RowSubset, ok bool)
	// Select returns a source of a part of a table. ok is false if the column does not allow it.
	Select(table string, p RowSubset) (s Source, ok bool)
	// CheckAllRowsVisible returns an error if a row that the source does not return from a table may still exist.
	CheckAllRowsVisible(ctx context.Context, table string) error
	// ViewQueries returns the SQL of the views and stored routines that the source reads, also through others. It has "" for SQL
	// that is not known.
	ViewQueries(ctx context.Context) ([]string, error)
	// UndecodableColumns returns those of some columns of a table that have bytes for which the source returns a placeholder.
	UndecodableColumns(ctx context.Context, table string, columns []string) ([]string, error)
	// ChecksumForm returns a text that two columns share only if their equal checksums prove equal values, or "" if a checksum
	// would not cover what the source reads from the column.
	ChecksumForm(table, column string) string
	// Checksum returns the number of rows in a range of a table, and a checksum of their values in some columns that depends on
	// salt but not on the order of the rows. The sum is "" if there are no rows, or if it would not cover all of them.
	Checksum(ctx context.Context, table string, columns []string, p RowSubset, salt uint32) (rows int64, sum string, err error)
}

// RowSubset is a subset of the rows of a table: those with certain values in a column. The zero RowSubset has all rows.
type RowSubset struct {
	Column   string
	Null     bool     // the rows without a value
	Values   []string // nil: the range
	From, To string   // From <= value < To, for whole numbers and dates such as 2024-12-31; an empty one is open
}

// CorrectedSource is a Source that may return other values than an earlier release did. In a key, they would put each
// row next to its old copy.
type CorrectedSource interface {
	// UsedAsKey says that a sink finds the rows of an earlier run by some columns of a table. It is called before the
	// source is read.
	UsedAsKey(table string, columns []string, by Sink)
}

// DocumentSource is a Source whose rows have no schema, so that the values of a column may have several types.
type DocumentSource interface {
	// UsualColumns returns the columns of a table that get another form with mixed-types = usual.
	UsualColumns(table string) []record.Column
	// HasJSONForm reports whether the target of such a column has the default form, given some of its values.
	HasJSONForm(usual, stored record.Column, texts []string) bool
	// ReadAs prepares the source to read back what a sink has made of an input, for which the types of the input do not suffice.
	ReadAs(ctx context.Context, input *record.Schema, key []string) error
}

// GrowingSource is a Source whose columns follow its rows, so that a new plan may have other columns than the job that wrote the targets.
type GrowingSource interface {
	// StateForTargets returns a state for Job.Saved with which a new source has the columns of the targets, or nil if this one has
	// them. target returns the definition of a table's target, or nil if its columns are not known.
	StateForTargets(ctx context.Context, target func(table string) *record.Schema) (*State, error)
}
