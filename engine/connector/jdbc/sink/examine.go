package sink

import (
	"context"
	"database/sql"
	"errors"
	"strings"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
	"seikan/engine/plugin/readiness"
	"seikan/engine/plugin/savemode"
	"seikan/engine/record"
)

var _ plugin.Examiner = (*sink)(nil)

// countedBelow is the estimate below which rows are counted, because the statistics of small tables are often far off.
const countedBelow = 100_000

// Examine implements plugin.Examiner.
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
	info, describeErr := s.Dialect.Describe(ctx, conn, s.Path) // a missing privilege may be why this fails
	found.Grants, err = s.missingGrants(ctx, conn, s.needs(info != nil || describeErr != nil))
	if err = errors.Join(describeErr, err); err != nil {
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

// missingGrants returns the statements without which the job would fail.
func (s *sink) missingGrants(ctx context.Context, conn *sql.Conn, needs dialect.Needs) ([]string, error) {
	d := s.Dialect.Abilities().Granter
	if d == nil {
		return nil, nil
	}
	if s.required && !strings.Contains(s.ledger, ".") { // a job does without a ledger that it does not require
		ledger, err := s.Dialect.Describe(ctx, conn, record.TablePath{Table: s.ledger})
		if err != nil {
			return nil, err
		}
		needs.DefaultSchema = needs.DefaultSchema || ledger == nil
	}
	return d.MissingGrants(ctx, conn, s.Path, needs)
}

// needs returns what the job does to its target. exists says whether the target does.
func (s *sink) needs(exists bool) dialect.Needs {
	return dialect.Needs{
		Creating:      !exists && s.modes.Creates(),
		Reading:       s.modes.DataStep() == savemode.RequireEmpty,
		Staging:       s.stages(),
		Dropping:      s.modes.Recreates(),
		Upserting:     s.Upserts() && len(s.Others()) > 0,
		DefaultSchema: s.constraints && !exists,
		Insert:        s.insertStatement(1),
	}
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
