package query

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"reflect"
	"sync"

	"modernc.org/libc"
	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"seikan/db/views"
)

// database is the history as a worker has it open: one connection, guarded. It uses SQLite's own functions, because the
// driver neither tells where in the SQL an error is nor rejects several statements.
type database struct {
	file   os.FileInfo // to notice that a damaged file was replaced
	pool   *sql.DB
	conn   *sql.Conn
	tls    *libc.TLS
	handle uintptr
	guard  *guard

	dialect Dialect
}

// Preparation is what a dialect adds to SQLite.
type Preparation struct {
	// Once registers functions with the driver: once in a process, before the first connection opens.
	Once func()
	// Rewrite returns the text to run for a statement, and may change its arguments. It may be nil.
	Rewrite func(text string, args []any) string
	// Connection prepares each connection before the guards are on. It may attach databases in memory, which users can read.
	Connection func(ctx context.Context, conn *sql.Conn) error
}

var dialects = map[Dialect]Preparation{}

// Register makes a dialect known. It is called by init functions.
func Register(d Dialect, p Preparation) {
	if p.Once != nil {
		p.Once = sync.OnceFunc(p.Once)
	}
	dialects[d] = p
}

// openDatabase opens the history for queries in a dialect.
func openDatabase(path string, dialect Dialect) (_ *database, err error) {
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, errNotReady
	} else if err != nil {
		return nil, err
	}
	d := &database{file: info, tls: libc.NewTLS(), guard: newGuard(), dialect: dialect}
	defer func() {
		if err != nil {
			_ = d.close()
		}
	}()
	registerDateTrunc()
	registerTimeChecks()
	if once := dialects[dialect].Once; once != nil {
		once()
	}
	ctx := context.Background()
	if d.pool, err = views.Open(path); err != nil {
		return nil, err
	}
	if d.conn, err = d.pool.Conn(ctx); err != nil {
		return nil, fmt.Errorf("open the history %s: %w", path, err)
	}
	// What a query sorts stays in memory, which is limited, so that it cannot fill the disk.
	if _, err = d.conn.ExecContext(ctx, "PRAGMA temp_store = MEMORY"); err != nil {
		return nil, err
	}
	if prepare := dialects[dialect].Connection; prepare != nil {
		if err = prepare(ctx, d.conn); err != nil {
			return nil, fmt.Errorf("prepare for the dialect %s: %w", dialect, err)
		}
	}
	if err = d.guard.learn(ctx, d.conn); err != nil {
		return nil, err
	}
	if err = d.conn.Raw(func(driver any) error {
		d.handle = handleOf(driver)
		if d.handle == 0 {
			return errors.New("the SQLite driver has no handle where it is expected")
		}
		return driver.(sqlite.AuthorizerRegisterer).RegisterAuthorizer(d.guard.check)
	}); err != nil {
		return nil, err
	}
	for id, n := range limits {
		sqlite3.Xsqlite3_limit(d.tls, d.handle, id, n)
	}
	return d, nil
}

// handleOf returns SQLite's handle, which the driver keeps to itself.
func handleOf(driver any) uintptr {
	v := reflect.ValueOf(driver)
	if v.Kind() != reflect.Pointer || v.Elem().Kind() != reflect.Struct {
		return 0
	}
	if db := v.Elem().FieldByName("db"); db.Kind() == reflect.Uintptr {
		return uintptr(db.Uint())
	}
	return 0
}

// stale reports whether another file has its name now.
func (d *database) stale(path string) bool {
	info, err := os.Stat(path)
	return err != nil || !os.SameFile(info, d.file)
}

func (d *database) close() (err error) {
	if d.conn != nil {
		err = d.conn.Close()
	}
	if d.pool != nil {
		err = errors.Join(err, d.pool.Close())
	}
	d.tls.Close()
	return err
}

// own runs a statement of the gateway, which is not a user's, and returns the integer in its first row.
func (d *database) own(text string) (out int64, err error) {
	defer d.guard.off()()
	s, err := d.prepare(text)
	if err != nil {
		return 0, err
	}
	defer s.close()
	if more, err := s.step(); err != nil || !more {
		return 0, err
	}
	return sqlite3.Xsqlite3_column_int64(d.tls, s.handle, 0), nil
}

// interrupt makes the running statement fail. It may be called at any time.
func (d *database) interrupt() {
	tls := libc.NewTLS()
	sqlite3.Xsqlite3_interrupt(tls, d.handle)
	tls.Close()
}
