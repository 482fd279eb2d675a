package local

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"seikan/db"
)

// Write implements db.Store. All errors before COMMIT are Refused, since SQLite rolls back, except
// those of a failing disk. An error of COMMIT itself is Unknown.
func (s *Store) Write(ctx context.Context, statements ...db.Statement) (db.Result, error) {
	refused := db.Result{Outcome: db.Refused}
	if err := db.CheckWrite(statements); err != nil {
		return refused, err
	}
	if err := ctx.Err(); err != nil { // select picks at random when both are ready
		return refused, fmt.Errorf("write to %s: %w", s.path, err)
	}
	select {
	case _, open := <-s.turn:
		if !open {
			return refused, fmt.Errorf("write to %s: %w", s.path, errClosed)
		}
	case <-ctx.Done():
		return refused, fmt.Errorf("write to %s: %w", s.path, ctx.Err())
	}
	affected, err := s.run(ctx, statements)
	if err != nil {
		res := db.Result{Outcome: db.Refused}
		s.rollback()
		if isDisk(err) {
			res.Outcome = db.Unknown
		}
		s.turn <- struct{}{}
		return res, fmt.Errorf("write to %s: %w", s.path, hint(err))
	}
	return s.commit(ctx, affected)
}

// run starts the transaction and executes the statements.
func (s *Store) run(ctx context.Context, statements []db.Statement) ([]int64, error) {
	if s.conn == nil {
		conn, err := s.writer.Conn(ctx)
		if err != nil {
			return nil, err
		}
		s.conn, s.cached = conn, make(map[string]*sql.Stmt)
	}
	err := s.waitBusy(ctx, func() error {
		_, err := s.conn.ExecContext(ctx, "BEGIN IMMEDIATE")
		return err
	})
	if err != nil {
		return nil, err
	}
	affected := make([]int64, len(statements))
	for i, st := range statements {
		n, err := s.exec(ctx, st)
		if err != nil {
			if db.IsGuard(st.SQL) && code(err) == sqlite3.SQLITE_CONSTRAINT {
				err = db.ErrGuard
			}
			return nil, fmt.Errorf("statement %d of %d (%s): %w", i+1, len(statements), db.Excerpt(st.SQL), err)
		}
		affected[i] = n
	}
	return affected, nil
}

const maxCached = 128

// exec runs one statement. Statements are prepared once per connection.
func (s *Store) exec(ctx context.Context, st db.Statement) (int64, error) {
	stmt := s.cached[st.SQL]
	if stmt == nil {
		if len(s.cached) >= maxCached {
			for text, old := range s.cached {
				_ = old.Close()
				delete(s.cached, text)
			}
		}
		var err error
		if stmt, err = s.conn.PrepareContext(ctx, st.SQL); err != nil {
			return 0, err
		}
		s.cached[st.SQL] = stmt
	}
	res, err := stmt.ExecContext(ctx, st.Args...)
	if err != nil {
		return 0, err
	}
	return res.RowsAffected()
}

// commit ends the transaction and releases the turn afterwards, even if the caller has stopped
// waiting.
func (s *Store) commit(ctx context.Context, affected []int64) (db.Result, error) {
	done := make(chan error, 1)
	go func() {
		_, err := s.conn.ExecContext(context.Background(), "COMMIT")
		if err != nil {
			s.rollback()
		}
		s.turn <- struct{}{}
		done <- err
	}()
	var err error
	select {
	case err = <-done:
	case <-ctx.Done():
		select { // prefer a known result
		case err = <-done:
		default:
			err = ctx.Err()
		}
	}
	if err != nil {
		res := db.Result{Outcome: db.Unknown}
		if code(err) == sqlite3.SQLITE_CONSTRAINT { // a deferred foreign key: nothing was written
			res.Outcome = db.Refused
		}
		return res, fmt.Errorf("commit to %s: %w", s.path, hint(err))
	}
	return db.Result{Outcome: db.Done, Affected: affected}, nil
}

// rollback ends any open transaction, if necessary by closing the connection.
func (s *Store) rollback() {
	if s.conn == nil {
		return
	}
	_, err := s.conn.ExecContext(context.Background(), "ROLLBACK")
	// SQLITE_ERROR means that no transaction is open: SQLite has already rolled back, or BEGIN
	// never succeeded.
	if err != nil && code(err) != sqlite3.SQLITE_ERROR {
		s.dropConn()
	}
}

func (s *Store) dropConn() {
	if s.conn == nil {
		return
	}
	for _, stmt := range s.cached {
		_ = stmt.Close()
	}
	// ErrBadConn makes database/sql close the connection instead of pooling it.
	_ = s.conn.Raw(func(any) error { return driver.ErrBadConn })
	_ = s.conn.Close()
	s.conn, s.cached = nil, nil
}

// code is the primary result code of an SQLite error, 0 for other errors.
func code(err error) int {
	if e, ok := errors.AsType[*sqlite.Error](err); ok {
		return e.Code() & 0xff
	}
	return 0
}

func isBusy(err error) bool {
	return code(err) == sqlite3.SQLITE_BUSY || code(err) == sqlite3.SQLITE_LOCKED
}

// isDisk reports whether the disk failed, not the statement.
func isDisk(err error) bool {
	switch code(err) {
	case sqlite3.SQLITE_FULL, sqlite3.SQLITE_IOERR, sqlite3.SQLITE_CORRUPT, sqlite3.SQLITE_NOTADB:
		return true
	}
	return false
}

// hint adds to an error of the file what the user can do.
func hint(err error) error {
	switch code(err) {
	case sqlite3.SQLITE_FULL:
		return fmt.Errorf("%w: the disk is full; free up space and retry", err)
	case sqlite3.SQLITE_IOERR:
		return fmt.Errorf("%w: the disk failed; check the system log", err)
	case sqlite3.SQLITE_CORRUPT:
		return fmt.Errorf("%w: the file is damaged; restore it from a backup", err)
	case sqlite3.SQLITE_NOTADB:
		return fmt.Errorf("%w: the file is not a Seikan state file; choose another path", err)
	case sqlite3.SQLITE_READONLY, sqlite3.SQLITE_CANTOPEN, sqlite3.SQLITE_PERM:
		return fmt.Errorf("%w: this user needs write access to the file and its directory", err)
	}
	return err
}
