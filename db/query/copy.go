package query

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"time"

	"modernc.org/sqlite"

	"seikan/db/views"
	"seikan/engine/foundation/platform"
)

// Copy is a copy of the whole history, which other programs can open. It vanishes when everybody has closed it.
type Copy struct {
	AsOf  time.Time // of the data
	Size  int64
	of    *copying
	close func()
}

// Reader returns a reader of the copy from its beginning.
func (c *Copy) Reader() io.Reader { return io.NewSectionReader(c.of.file, 0, c.Size) }

// Close ends the use of the copy.
func (c *Copy) Close() { c.close() }

// copies are those that somebody uses. Who asks at the same time gets the same one.
type copies struct {
	mu     sync.Mutex
	newest *copying
	count  int

	open   context.Context // ends with the gateway
	close  context.CancelFunc
	making sync.WaitGroup
}

// copying is a copy that is made or used.
type copying struct {
	began  time.Time
	cancel context.CancelFunc
	users  int
	done   chan struct{} // closed when it is made, or err is why not
	err    error
	file   *os.File
	asOf   time.Time
	size   int64

	withoutRows bool // see Asker
}

const (
	// maxCopies is how many copies take up disk space, while slow clients read them.
	maxCopies = 2
	// sharedFor is how long others get the same copy.
	sharedFor = time.Minute
)

// CopyStatement is the SQL in the record of a copy.
const CopyStatement = "-- download of the history file"

// Copy makes a copy of the history for a user, without keeping anybody from reading or writing it.
func (g *Gateway) Copy(ctx context.Context, by Asker) (_ *Copy, err error) {
	record := Record{Query: Query{SQL: CopyStatement, By: by}, Began: time.Now()}
	defer func() {
		record.Took, record.Err = time.Since(record.Began), err
		g.ended(record)
	}()
	c, err := g.join(by.WithoutRows)
	if err != nil {
		return nil, err
	}
	select {
	case <-c.done:
		err = c.err
	case <-ctx.Done():
		err = ctx.Err()
	}
	if err != nil {
		g.copies.leave(c)
		return nil, err
	}
	return &Copy{AsOf: c.asOf, Size: c.size, of: c, close: sync.OnceFunc(func() { g.copies.leave(c) })}, nil
}

// join returns a copy that has just been begun, or begins one.
func (g *Gateway) join(withoutRows bool) (*copying, error) {
	s := &g.copies
	s.mu.Lock()
	defer s.mu.Unlock()
	if c := s.newest; c != nil && c.withoutRows == withoutRows && time.Since(c.began) < sharedFor {
		c.users++
		return c, nil
	}
	if s.count >= maxCopies {
		return nil, &Error{Code: TooMany, Message: fmt.Sprintf("%d older copies of the history are still being downloaded. Try again when they have ended.", s.count), Offset: -1}
	}
	needs := int64(0)
	for _, end := range []string{"", "-wal"} {
		if info, err := os.Stat(g.cfg.File + end); err == nil {
			needs += info.Size()
		} else if end == "" {
			return nil, errNotReady
		}
	}
	if withoutRows {
		needs *= 2 // the copy is rewritten
	}
	if g.cfg.Room != nil {
		if err := g.cfg.Room(needs); err != nil {
			return nil, &Error{Code: NoRoom, Message: "There is too little disk space for a copy of the history: " + err.Error(), Offset: -1}
		}
	}
	ctx, cancel := context.WithCancel(s.open)
	c := &copying{began: time.Now(), cancel: cancel, users: 1, done: make(chan struct{}), withoutRows: withoutRows}
	s.newest, s.count = c, s.count+1
	s.making.Go(func() {
		c.err = c.make(ctx, g.cfg.File)
		s.mu.Lock()
		defer s.mu.Unlock()
		close(c.done)
		c.end()
	})
	return c, nil
}

// leave ends the use of a copy. The last user deletes it, or ends its making.
func (s *copies) leave(c *copying) {
	s.mu.Lock()
	defer s.mu.Unlock()
	c.users--
	if c.users > 0 {
		return
	}
	c.cancel()
	s.count--
	if s.newest == c {
		s.newest = nil
	}
	c.end()
}

// end closes the file, which has no name any more, once nobody writes or reads it.
func (c *copying) end() {
	select {
	case <-c.done:
	default:
		return
	}
	if c.users == 0 && c.file != nil {
		_ = c.file.Close()
		c.file = nil
	}
}

// pagesAtOnce is how much is copied before looking whether somebody still waits: 1 MiB.
const pagesAtOnce = 256

// make copies the file at the lowest CPU priority.
func (c *copying) make(ctx context.Context, from string) (err error) {
	runtime.LockOSThread() // and never unlock: the thread ends with the goroutine
	if err := platform.LowerThreadPriority(); err != nil {
		return fmt.Errorf("copy the history: %w", err)
	}
	if c.file, err = os.CreateTemp(filepath.Dir(from), "history-part-*.db"); err != nil { // mode 0600
		return fmt.Errorf("copy the history: %w", err)
	}
	defer func() { _ = os.Remove(c.file.Name()) }() // the next start of a node removes what is left
	pool, err := views.Open(from)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, pool.Close()) }()
	conn, err := pool.Conn(ctx)
	if err != nil {
		return fmt.Errorf("copy the history: %w", err)
	}
	defer func() { err = errors.Join(err, conn.Close()) }()
	// Within a transaction, the history stays as it is for this reader, and the copy need not begin again with every write.
	tx, err := conn.BeginTx(ctx, &sql.TxOptions{ReadOnly: true})
	if err != nil {
		return fmt.Errorf("copy the history: %w", err)
	}
	defer func() { _ = tx.Rollback() }()
	var asOf int64
	if err := tx.QueryRowContext(ctx, "SELECT snapshot_ms FROM schema_info").Scan(&asOf); err != nil {
		return fmt.Errorf("copy the history: %w", err)
	}
	if err := conn.Raw(func(driver any) error { return copyPages(ctx, driver, c.file.Name()) }); err != nil {
		return fmt.Errorf("copy the history: %w", err)
	}
	// Programs that open a file in WAL mode need files beside it. These bytes of the header say which mode it has.
	if _, err := c.file.WriteAt([]byte{1, 1}, 18); err != nil {
		return fmt.Errorf("copy the history: %w", err)
	}
	if err := views.Freeze(ctx, c.file.Name(), c.withoutRows); err != nil {
		return err
	}
	info, err := c.file.Stat()
	if err != nil {
		return fmt.Errorf("copy the history: %w", err)
	}
	c.asOf, c.size = time.UnixMilli(asOf), info.Size()
	return nil
}

func copyPages(ctx context.Context, driver any, to string) error {
	address := url.URL{Scheme: "file", Path: to, RawQuery: "_pragma=journal_mode(OFF)&_pragma=synchronous(OFF)"}
	b, err := driver.(interface {
		NewBackup(string) (*sqlite.Backup, error)
	}).NewBackup(address.String())
	if err != nil {
		return err
	}
	for more := true; more && err == nil; {
		if err = ctx.Err(); err == nil {
			more, err = b.Step(pagesAtOnce)
		}
	}
	return errors.Join(err, b.Finish())
}
