package cdc

import (
	"context"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Capture reads the tables before their changes are followed. jdbc.Capture does so for databases with SQL.
type Capture interface {
	plugin.Source
	// Order returns the columns by which a table is read, or nothing if it is read without an order.
	Order(table string) []string
	// Pieces returns the snapshots from which a finished split was read.
	Pieces(split plugin.Split) ([]Piece, error)
	// Only returns an enumerator for some of the tables.
	Only(ctx context.Context, tables []string, task plugin.Task, state *plugin.State) (plugin.Enumerator, error)
	// Current returns the definition that a table has now.
	Current(ctx context.Context, table string) (*record.Schema, error)
	// Visible returns a table without its excluded columns, as in batches. It returns t if no column is excluded.
	Visible(t *record.Schema) *record.Schema
	// NamedKey reports whether the job names the key of a table, so that it does not follow the primary key.
	NamedKey(table string) bool
	// Page reads the next rows of a table with the columns of t. after is the Next of the previous page, or nil for the first.
	Page(ctx context.Context, t *record.Schema, after []byte) (*Page, error)
}

// CapturedTable is a table to read.
type CapturedTable struct {
	Path record.TablePath
	Key  []string // replaces the primary key; may be empty
	// Whole indicates that the table is read as one split.
	Whole bool
}

// Piece is a part of a table that was read from one snapshot. It ends where the next one begins.
type Piece struct {
	// From is the lower bound: values for a prefix of the columns in Capture.Order, or none for the start of the table.
	// The bound is exclusive if After is set.
	From     []any
	After    bool
	Snapshot string
}

// Page is a run of rows of a table in the order of its key, from one snapshot.
type Page struct {
	Batches  []*record.Batch // each has rows
	Rejected []plugin.DirtyRow
	Misfit   string // see MisfitDecoder
	Snapshot string // see Database.Contains
	Next     []byte // where the next page begins; nil after the last row
	// Grown is the definition that the rows need, if that is another one. The page is then read again. See GrowingCapture.
	Grown *record.Schema
}

// Release drops the page's references to its batches.
func (p *Page) Release() {
	for _, b := range p.Batches {
		b.Release()
	}
}

// ErrGone is in the error of Capture.Current if the table does not exist.
var ErrGone = advice.Errorf("no longer exists")

// ChangedError indicates that a table no longer has the columns with which Capture.Page was called.
type ChangedError struct {
	Now *record.Schema // nil if the table does not exist
}

// Error implements error.
func (*ChangedError) Error() string { return "the columns of the table have changed" }

// CaptureOf returns the Capture of a result of NewSource, and nil for any other source.
func CaptureOf(s plugin.Source) Capture {
	if s, ok := s.(*source); ok {
		return s.capture
	}
	return nil
}

// CopiesFirst reports whether a source is a result of NewSource that begins with a snapshot.
func CopiesFirst(s plugin.Source) bool {
	captured, ok := s.(*source)
	return ok && captured.start == nil
}
