package dialect

import (
	"context"
	"database/sql"

	"seikan/engine/record"
)

// Layout is the columns and indexes of a table that is about to be created.
type Layout struct {
	Columns []LayoutColumn
	Key     []int // columns by which rows are upserted
	Indexes []LayoutIndex
	// LongKeys are further lines of CREATE TABLE, see LongKeyer.
	LongKeys []string
}

// LayoutColumn is a column of a Layout.
type LayoutColumn struct {
	Type      string
	Collation string // "" for the default of the table
	Fixed     bool   // the job has chosen the type
}

// LayoutIndex is an index of a Layout.
type LayoutIndex struct {
	Name   string
	Unique bool
	Parts  []IndexPart
	// TooLongForUnique indicates that Fit has cleared Unique, because a key cannot have the whole values.
	TooLongForUnique bool
}

// IndexPart is a column of a LayoutIndex.
type IndexPart struct {
	Column int
	Prefix int // number of characters or bytes that are indexed; 0 for all
	Desc   bool
}

// TableFitter is a dialect that limits the size of rows and keys, so that the type of a column depends on the others.
type TableFitter interface {
	// Fit changes types and indexes until the table is within the limits. It returns a warning for each index that it drops.
	Fit(t *Layout) (warnings []string)
}

// LongKeyer is a TableFitter that may keep values unique although they exceed a key.
type LongKeyer interface {
	// LongKey returns the parts of a unique key on the whole values of an index that is TooLongForUnique, or "" if the server has
	// no such key. columns are the names of the table's.
	LongKey(ctx context.Context, conn *sql.Conn, index LayoutIndex, columns []string) (string, error)
}

// TypeSubstituter is a dialect whose servers do not all have the same types.
type TypeSubstituter interface {
	// Substitute returns c, with another Source that holds all its values if this server lacks the type. path is the table to create.
	Substitute(ctx context.Context, conn *sql.Conn, path record.TablePath, c record.Column) (record.Column, error)
}
