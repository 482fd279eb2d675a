// Package db defines the interface to the state store: SQL tables that are changed by deterministic
// batches of statements. Package local stores them in one file, package raft on every node of a
// cluster.
package db

import (
	"context"
	"errors"
)

// Statement is an SQL statement with its positional arguments: nil, bool, int64, float64, string or
// []byte.
type Statement struct {
	SQL  string
	Args []any
}

// S returns a Statement.
func S(sql string, args ...any) Statement { return Statement{SQL: sql, Args: args} }

// Outcome is what is known about a write.
type Outcome uint8

const (
	// Unknown: the write may have taken effect, or may still do so. Read again and look for the
	// operation ID before deciding anything.
	Unknown Outcome = iota
	// Done: all statements took effect, durably.
	Done
	// Refused: nothing took effect, and nothing will. A guard or constraint failed, or a statement is
	// not allowed.
	Refused
)

// String is the name of the outcome.
func (o Outcome) String() string { return [...]string{"unknown", "done", "refused"}[o] }

// ErrGuard is inside the error of a Write that a Guard refused.
var ErrGuard = errors.New("guard does not hold")

// Result is the result of a Write.
type Result struct {
	Outcome  Outcome
	Affected []int64 // rows changed by each statement, if Done
}

// Unavailable is inside the error of a call that found no leader for as long as the store waits for
// one. Another call may wait as long again. A Write with this error is Refused.
type Unavailable struct{ Err error }

// Error is the text of Err.
func (u *Unavailable) Error() string { return u.Err.Error() }

// Unwrap returns Err.
func (u *Unavailable) Unwrap() error { return u.Err }

// Store runs statements. A Write is one transaction; there are no interactive transactions. Every
// replica runs the statements, so they must be deterministic: no clock, no random, no RETURNING, no
// BEGIN/COMMIT/SAVEPOINT/ATTACH/PRAGMA. IDs and times are arguments. Other statements are Refused
// before they run.
type Store interface {
	// Write returns a non-nil error exactly if the outcome is not Done.
	Write(ctx context.Context, statements ...Statement) (Result, error)
	// Query sees at least every Write that was Done before the call.
	Query(ctx context.Context, s Statement) (*Rows, error)
	Close() error
}

// Rows is a complete result. Values are nil, int64, float64, string or []byte. A BLOB from a column
// that is declared BLOB or ANY is []byte; one from an expression may be a string.
type Rows struct {
	Columns []string
	Values  [][]any
}

// Guard makes the rest of the Write conditional on an SQL expression, which must be true. Otherwise
// the whole Write is refused with ErrGuard inside the error. Put guards first. It needs the table
// guard(ok INTEGER NOT NULL CHECK(ok = 1)) of the first migration, which stays empty.
func Guard(condition string, args ...any) []Statement {
	return []Statement{{SQL: "INSERT INTO guard(ok) SELECT 0 WHERE (" + condition + ") IS NOT 1", Args: args}}
}
