package sink

import (
	"context"
	"database/sql"
	"errors"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin/readiness"
	"seikan/engine/record"
)

var _ readiness.Examiner = (*sink)(nil)

// granter is a dialect that can tell whether the user may create or write a table.
type granter interface {
	// MissingGrant returns the statement that adds a missing privilege, or "".
	MissingGrant(ctx context.Context, conn *sql.Conn, path record.TablePath) (string, error)
}

// countedBelow is the estimate below which rows are counted, because the statistics of small tables are often far off.
const countedBelow = 100_000

// Examine implements readiness.Examiner.
func (s *sink) Examine(ctx context.Context) (found readiness.Target, err error) {
	if s.own != nil {
		return found, nil
	}
	if s.c.FileIsMissing(s.Dialect) {
		return readiness.Target{State: readiness.Missing}, nil
	}
	db, conn, err := connection.Open(ctx, s.Dialect, s.c.ForProbe())
	if err != nil {
		return found, err
	}
	defer func() { err = errors.Join(err, connection.Release(conn, false), db.Close()) }()
	if d, ok := s.Dialect.(granter); ok {
		if found.Grant, err = d.MissingGrant(ctx, conn, s.Path); err != nil {
			return found, err
		}
	}
	info, err := s.Dialect.Describe(ctx, conn, s.Path)
	if err != nil {
		return found, err
	}
	if info == nil {
		found.State = readiness.Missing
		return found, nil
	}
	found.Stricter = s.Stricter(info)
	hasRows, err := s.hasRows(ctx, conn)
	if err != nil {
		return found, err
	}
	if !hasRows {
		found.State = readiness.Empty
		return found, nil
	}
	found.State = readiness.HasRows
	found.Rows, err = s.estimateRows(ctx, conn)
	return found, err
}

// estimateRows returns about how many rows the target has, or 0 if the database has no statistics.
func (s *sink) estimateRows(ctx context.Context, conn *sql.Conn) (int64, error) {
	rows, known, err := s.Dialect.Estimate(ctx, conn, s.Path)
	if err != nil || !known {
		return 0, err
	}
	if rows >= countedBelow {
		return rows, nil
	}
	count := "SELECT COUNT(*) FROM " + s.Dialect.Table(s.Path)
	if err := conn.QueryRowContext(ctx, count).Scan(&rows); err != nil {
		return 0, dialect.Failed(s.Dialect, err, count)
	}
	return rows, nil
}
