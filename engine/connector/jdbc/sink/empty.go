package sink

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
)

// EmptyTargets implements plugin.FillingSink.
func (s *sink) EmptyTargets(ctx context.Context, log *slog.Logger) (err error) {
	db, conn, err := connection.Await(ctx, s.Dialect, s.c)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, connection.Release(conn, false), db.Close()) }()
	sinks := s.siblings()
	moves := dialect.Moves{Dialect: s.Dialect, Replace: true, Log: log}
	if moves.ForeignKeys, err = foreignKeys(ctx, conn, sinks); err != nil {
		return err
	}
	for i, table := range sinks {
		m, err := table.emptyMove(ctx, conn, i)
		if err != nil {
			return errors.Join(err, moves.Drop(ctx, conn))
		}
		if m != nil {
			moves.Tables = append(moves.Tables, *m)
		}
	}
	if moves.Tables == nil {
		return nil
	}
	err = dialect.InTransaction(ctx, context.WithoutCancel(ctx), conn, s.Dialect, func(ctx context.Context) error {
		return applyMoves(ctx, conn, sinks, moves)
	})
	if err != nil {
		return errors.Join(err, moves.Drop(ctx, conn))
	}
	return nil
}

// emptyMove returns the move that replaces the rows of the table by those of an empty one, or nil if it has none.
func (s *sink) emptyMove(ctx context.Context, conn *sql.Conn, index int) (*dialect.Move, error) {
	const job = "empty"
	staging := s.staging(job)
	create, exists, err := s.stagingStatements(ctx, conn, staging)
	if err != nil || !exists {
		return nil, err
	}
	if found, err := s.hasRows(ctx, conn); !found {
		return nil, err
	}
	drop := "DROP TABLE IF EXISTS " + s.Dialect.Table(staging.Path) // of a process that was killed
	if err := dialect.ExecAll(ctx, conn, s.Dialect, append([]string{drop}, create...)...); err != nil {
		return nil, err
	}
	return replacingMove(ctx, conn, s.replacement(job), index)
}
