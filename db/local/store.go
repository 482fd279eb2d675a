// Package local is the state store in one SQLite file, for local mode. Several processes can use
// one file at the same time.
package local

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"sync"
	"time"

	_ "modernc.org/sqlite" // the driver named "sqlite"

	"seikan/db"
	"seikan/migrations"
)

// Options configures Open. The zero value has good defaults.
type Options struct {
	// BusyTimeout is how long a write waits while another process writes; 0 means 10 s.
	BusyTimeout time.Duration
	// Readers is the number of concurrent queries; 0 means 4.
	Readers int
	// Clock gives the time at which migrations are applied; nil means time.Now.
	Clock func() time.Time
	// Migrations is the schema; nil means migrations.All().
	Migrations []migrations.Migration
}

// Store implements db.Store in one file.
type Store struct {
	path   string
	busy   time.Duration
	turn   chan struct{} // holds one token, which protects conn
	writer *sql.DB
	reader *sql.DB
	conn   *sql.Conn // the only writing connection; nil after it failed
	cached map[string]*sql.Stmt
	mu     sync.Mutex
	reads  map[string]*sql.Stmt // prepared statements of reader
}

var errClosed = errors.New("state store is closed")

// Open opens or creates the file and migrates its schema. Only the owner can read it, since it
// contains job files.
func Open(path string, o Options) (*Store, error) {
	s, err := open(path, o)
	if err != nil {
		return nil, fmt.Errorf("open state file %s: %w", path, err)
	}
	return s, nil
}

func open(path string, o Options) (*Store, error) {
	if o.BusyTimeout == 0 {
		o.BusyTimeout = 10 * time.Second
	}
	if o.Readers == 0 {
		o.Readers = 4
	}
	if o.Clock == nil {
		o.Clock = time.Now
	}
	if o.Migrations == nil {
		o.Migrations = migrations.All()
	}
	path, err := filepath.Abs(path)
	if err != nil {
		return nil, err
	}
	if err := create(path); err != nil {
		return nil, err
	}
	s := &Store{path: path, busy: o.BusyTimeout, turn: make(chan struct{}, 1), reads: make(map[string]*sql.Stmt)}
	if s.writer, err = sql.Open("sqlite", dsn(path)); err != nil {
		return nil, err
	}
	if s.reader, err = sql.Open("sqlite", dsn(path, "query_only(1)")); err != nil {
		_ = s.writer.Close()
		return nil, err
	}
	s.reader.SetMaxOpenConns(o.Readers)
	s.reader.SetMaxIdleConns(o.Readers)
	s.turn <- struct{}{}

	ctx := context.Background()
	var connecting sync.WaitGroup
	if info, err := os.Stat(path); err == nil && info.Size() > 0 { // each connection parses the schema, which takes milliseconds
		connecting.Go(func() { _ = s.reader.PingContext(ctx) }) // the first query repeats an error
	}
	err = s.useWAL(ctx)
	connecting.Wait()
	if err == nil {
		err = db.Migrate(ctx, s, o.Clock().UnixMilli(), o.Migrations)
	}
	if err != nil {
		_ = s.Close()
		return nil, hint(err)
	}
	return s, nil
}

// busyStep is how long SQLite itself waits for a lock before the store checks the context.
const busyStep = 200 * time.Millisecond

func dsn(path string, pragmas ...string) string {
	q := url.Values{"_defensive": {"1"}, "_dqs": {"0"}}
	for _, p := range append([]string{
		fmt.Sprintf("busy_timeout(%d)", busyStep.Milliseconds()),
		"foreign_keys(1)", "synchronous(FULL)", "trusted_schema(0)", "cell_size_check(1)",
		"journal_size_limit(16777216)",
	}, pragmas...) {
		q.Add("_pragma", p)
	}
	return (&url.URL{Scheme: "file", Path: path, RawQuery: q.Encode()}).String()
}

// create creates the file with mode 0600, before SQLite would create it with the umask's mode. It
// uses a link, so that it never closes a descriptor of the file itself: that would release the
// locks of another Store in this process (POSIX advisory locks, fcntl(2)).
func create(path string) error {
	if _, err := os.Stat(path); err == nil {
		return nil
	}
	dir := filepath.Dir(path)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	f, err := os.CreateTemp(dir, ".new-*") // CreateTemp uses 0600
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(f.Name()) }()
	if err := f.Close(); err != nil {
		return err
	}
	if err := os.Link(f.Name(), path); err != nil && !errors.Is(err, os.ErrExist) {
		return err
	}
	return nil
}

// useWAL sets write-ahead logging, which the file remembers.
func (s *Store) useWAL(ctx context.Context) error {
	var mode string
	err := s.waitBusy(ctx, func() error {
		return s.writer.QueryRowContext(ctx, "PRAGMA journal_mode=WAL").Scan(&mode)
	})
	if err == nil && mode != "wal" {
		err = fmt.Errorf("the file system does not support write-ahead logging (journal mode stays %q); "+
			"use a local disk", mode)
	}
	return err
}

// waitBusy repeats do while another process holds the lock, until BusyTimeout or the end of the
// context.
func (s *Store) waitBusy(ctx context.Context, do func() error) error {
	deadline := time.Now().Add(s.busy)
	for {
		err := do()
		if !isBusy(err) {
			return err
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("%w: another process has been writing for %v: %w", db.ErrBusy, s.busy, err)
		}
	}
}

// Query implements db.Store. It uses read-only connections.
func (s *Store) Query(ctx context.Context, st db.Statement) (*db.Rows, error) {
	if err := db.CheckQuery(st); err != nil {
		return nil, err
	}
	var out *db.Rows
	err := s.waitBusy(ctx, func() (err error) {
		out, err = s.query(ctx, st)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("query (%s) on %s: %w", db.Excerpt(st.SQL), s.path, hint(err))
	}
	return out, nil
}

func (s *Store) query(ctx context.Context, st db.Statement) (*db.Rows, error) {
	stmt, err := s.prepare(ctx, st.SQL)
	if err != nil {
		return nil, err
	}
	rows, err := stmt.QueryContext(ctx, st.Args...)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()
	columns, err := rows.Columns()
	if err != nil {
		return nil, err
	}
	out := &db.Rows{Columns: columns}
	ptrs := make([]any, len(columns))
	for rows.Next() {
		values := make([]any, len(columns))
		for i := range values {
			ptrs[i] = &values[i]
		}
		if err := rows.Scan(ptrs...); err != nil {
			return nil, err
		}
		for i, v := range values {
			if t, ok := v.(time.Time); ok {
				return nil, fmt.Errorf("column %s has a date type (value %v); store times as INTEGER milliseconds",
					columns[i], t)
			}
		}
		out.Values = append(out.Values, values)
	}
	return out, rows.Err()
}

// prepare caches the first statements it sees, which are those of the program itself. It never
// evicts one, since another query may be using it.
func (s *Store) prepare(ctx context.Context, text string) (interface {
	QueryContext(ctx context.Context, args ...any) (*sql.Rows, error)
}, error) {
	s.mu.Lock()
	stmt, full := s.reads[text], len(s.reads) >= maxCached
	s.mu.Unlock()
	switch {
	case stmt != nil:
		return stmt, nil
	case full:
		return unprepared{s.reader, text}, nil
	}
	stmt, err := s.reader.PrepareContext(ctx, text)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if other := s.reads[text]; other != nil { // prepared at the same time
		_ = stmt.Close()
		return other, nil
	}
	s.reads[text] = stmt
	return stmt, nil
}

// unprepared is a statement that is prepared for a single use.
type unprepared struct {
	reader *sql.DB
	text   string
}

func (u unprepared) QueryContext(ctx context.Context, args ...any) (*sql.Rows, error) {
	return u.reader.QueryContext(ctx, u.text, args...)
}

// Close waits for the current write.
func (s *Store) Close() error {
	if _, ok := <-s.turn; !ok {
		return nil
	}
	s.dropConn()
	close(s.turn)
	return errors.Join(s.reader.Close(), s.writer.Close())
}

// String is the file's path, for messages.
func (s *Store) String() string { return s.path }
