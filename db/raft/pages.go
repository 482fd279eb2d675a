package raft

import (
	"bufio"
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"sync"

	"github.com/rqlite/rqlite/v8/db/wal"
	"github.com/rqlite/rqlite/v8/store"
)

var errNoPool = errors.New("unsupported version of rqlite: its database lacks a pool of connections")

// useSmallPages gives an empty database pages of 1 KiB. A write changes a few bytes in each of many tables and indexes, and SQLite
// writes a whole page for each. A snapshot brings its own page size.
func useSmallPages(st *store.Store) error {
	ctx := context.Background()
	pool, release := poolOf(st, "rwDB")
	if pool == nil {
		return errNoPool
	}
	defer release()
	conn, err := pool.Conn(ctx) // the only one, so no entry is applied meanwhile
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	var pages int
	if err := conn.QueryRowContext(ctx, "PRAGMA page_count").Scan(&pages); err != nil || pages > 1 {
		return nil // quickCheck reports damage
	}
	// The last transaction creates the write-ahead log, which read-only connections need.
	_, err = conn.ExecContext(ctx, "PRAGMA journal_mode = DELETE; PRAGMA page_size = 1024; VACUUM; PRAGMA journal_mode = WAL; BEGIN IMMEDIATE; ROLLBACK")
	if err != nil {
		return fmt.Errorf("set the page size of the database: %w", err)
	}
	return nil
}

// pageReader copies the database from its file and its write-ahead log. rqlite's backups either write a temporary copy, or omit the
// newest writes when raft refuses a snapshot. The zero value is ready for use.
type pageReader struct {
	mu   sync.Mutex
	pool *sql.DB  // of the database that file belongs to
	file *os.File // stays open, because closing it would release SQLite's locks against other processes
}

// copy writes the database of a store, which is at path, as a file that needs no write-ahead log.
func (p *pageReader) copy(w io.Writer, st *store.Store, path string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	pool, release := readPool(st)
	if pool == nil {
		return errNoPool
	}
	defer release()
	// While a transaction reads, a checkpoint changes only those pages of the file that the log had at its start.
	reading, err := pool.Begin()
	if err != nil {
		return err
	}
	defer func() { _ = reading.Rollback() }()
	var pageSize, pages int64
	if err := reading.QueryRow("SELECT page_size, page_count FROM pragma_page_size(), pragma_page_count()").Scan(&pageSize, &pages); err != nil {
		return err
	}
	if p.pool != pool {
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		_ = p.file.Close() // of a database that was replaced, or nil
		p.pool, p.file = pool, file
	}
	logged, err := readLog(path + "-wal")
	if err != nil {
		return fmt.Errorf("read the write-ahead log: %w", err)
	}
	if logged.total == 0 {
		logged.total = pages
	}
	return logged.overlay(w, p.file, pageSize)
}

func (p *pageReader) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	_ = p.file.Close() // it was only read, or is nil
}

// loggedPages is the result of the committed transactions in a write-ahead log.
type loggedPages struct {
	byNumber map[int64][]byte // the first page is 0
	total    int64            // pages of the database; 0 without a transaction
}

// readLog reads a write-ahead log that is in use. SQLite may start a log over if the database file has all of it. That changes its
// header first, and happens at most once during a read transaction, apart from the truncation before.
func readLog(path string) (loggedPages, error) {
	f, err := os.Open(path)
	if err != nil {
		return loggedPages{}, err
	}
	defer f.Close()
	for {
		before, err := logHeader(f)
		if err != nil || len(before) < wal.WALHeaderSize {
			return loggedPages{}, err
		}
		logged, scanErr := scanLog(f)
		after, err := logHeader(f)
		if err != nil || bytes.Equal(before, after) {
			return logged, errors.Join(err, scanErr)
		}
	}
}

func logHeader(f *os.File) ([]byte, error) {
	return io.ReadAll(io.NewSectionReader(f, 0, wal.WALHeaderSize))
}

// scanLog reads frames until one is incomplete or has the wrong checksum.
func scanLog(f *os.File) (loggedPages, error) {
	logged := loggedPages{byNumber: map[int64][]byte{}}
	if _, err := f.Seek(0, io.SeekStart); err != nil {
		return logged, err
	}
	frames := wal.NewReader(struct {
		io.Reader
		io.Seeker // it seeks only to skip a page
	}{bufio.NewReaderSize(f, 1<<16), f})
	if err := frames.ReadHeader(); err != nil {
		return logged, err
	}
	uncommitted := map[int64][]byte{}
	page := make([]byte, frames.PageSize())
	for {
		number, total, err := frames.ReadFrame(page)
		if errors.Is(err, io.EOF) {
			return logged, nil
		}
		if err != nil {
			return logged, err
		}
		uncommitted[int64(number)-1] = bytes.Clone(page)
		if total != 0 {
			maps.Copy(logged.byNumber, uncommitted)
			clear(uncommitted)
			logged.total = int64(total)
		}
	}
}

// overlay writes the database file with the logged pages in their places.
func (l loggedPages) overlay(w io.Writer, file io.ReaderAt, pageSize int64) error {
	const pagesAtOnce = 64
	buffer := make([]byte, pagesAtOnce*pageSize)
	for first := int64(0); first < l.total; first += pagesAtOnce {
		count := min(pagesAtOnce, l.total-first)
		part := buffer[:count*pageSize]
		read, err := file.ReadAt(part, first*pageSize)
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		clear(part[read:]) // as SQLite does; a new page that was freed again is in neither file
		for i := range count {
			copy(part[i*pageSize:], l.byNumber[first+i])
		}
		if first == 0 {
			const formatVersions = 18 // for writing and reading: 1 means a rollback journal
			copy(part[formatVersions:], []byte{1, 1})
		}
		if _, err := w.Write(part); err != nil {
			return err
		}
	}
	return nil
}
