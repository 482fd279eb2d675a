package dialect

import (
	"context"
	"database/sql"
	"errors"

	"seikan/engine/record"
)

// BulkWriter is a dialect that can write many rows faster than by statements with parameters.
type BulkWriter interface {
	// Bulk returns a writer for the target of s. It returns nil if this table can only be written by statements.
	Bulk(ctx context.Context, conn *sql.Conn, s *Target) (BulkTable, error)
}

// BulkTable writes many rows to a table, inside a transaction.
type BulkTable interface {
	// Put inserts the rows, or upserts them if the sink has a key. It leaves out rows that it cannot send, and
	// calls refuse for them. If the database refuses a row, Put returns its number among all rows, or -1 if that is not known.
	Put(ctx context.Context, rows []Piece, refuse func(b *record.Batch, row int, err error)) (bad int, err error)
	// Grows reports whether larger transactions are faster for the way in which the table is written at the moment.
	Grows() bool

	// ForChanges returns a better way for rows whose keys differ and probably exist, however few they are, or nil.
	ForChanges() BulkTable
	// ForKnownKeys returns a way that upserts at once if Put would first try to insert, and otherwise nil. It is for one
	// attempt, and may fail if a key occurs twice.
	ForKnownKeys() BulkTable

	// Required reports whether statements with parameters are no substitute, even for a single row.
	Required() bool

	// Keyed reports whether the keys of this table can be sent, as Remove and Left require. No part of a key may be null.
	Keyed() bool
	// Remove deletes the rows with the keys of these. It calls refuse for keys that it cannot send.
	Remove(ctx context.Context, rows []Piece, refuse func(b *record.Batch, row int, err error)) error
	// Left reports whether the table has a row with one of the keys of the last call of Remove.
	Left(ctx context.Context, rows []Piece) (bool, error)
}

// Piece is a part of a batch.
type Piece struct {
	Batch *record.Batch
	Rows  []int
}

// CountRows returns the number of rows in all pieces.
func CountRows(pieces []Piece) (n int) {
	for _, p := range pieces {
		n += len(p.Rows)
	}
	return n
}

// CutPieces divides pieces before row n.
func CutPieces(pieces []Piece, n int) (before, after []Piece) {
	for i, p := range pieces {
		if n < len(p.Rows) {
			if n > 0 {
				before = append(before, Piece{p.Batch, p.Rows[:n]})
			}
			return before, append([]Piece{{p.Batch, p.Rows[n:]}}, pieces[i+1:]...)
		}
		before = append(before, p)
		n -= len(p.Rows)
	}
	return before, nil
}

// ErrNoBulk means that the table can only be written by statements after all.
var ErrNoBulk = errors.New("the bulk path is closed")
