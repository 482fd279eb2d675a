package views

import (
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"seikan/engine/foundation/secret"
)

//go:embed tables_v1.sql
var tablesV1 string

//go:embed tables_v2.sql
var tablesV2 string

//go:embed tables_v3.sql
var tablesV3 string

//go:embed statistics.sql
var statistics string

// steps create the tables, and change them from one version of the file to the next. Never edit a released step.
var steps = []string{tablesV1, tablesV2, tablesV3}

// Writer is the only writer of a history file. It is not safe for concurrent use.
type Writer struct {
	path     string
	db       *sql.DB
	conn     *sql.Conn // the only one
	prepared map[string]*sql.Stmt
	series   map[seriesKey]int64 // their numbers
	old      []string            // tables of an earlier version that Upgrade has yet to move
	changed  map[int64]bool      // days whose ended runs this transaction changes
	later    Batch               // see Left
	closed   int64               // until when all days are in the table day
}

// errNewer says that a later program has written the file.
var errNewer = errors.New("a newer version of Seikan has written it")

// Create opens the file for writing, and creates or upgrades it. A file that is damaged or newer is put aside with a
// warning, and a new one is begun. engine is the version of this program.
func Create(path, engine string, log *slog.Logger) (*Writer, error) {
	w, err := open(path, engine)
	if Damaged(err) || errors.Is(err, errNewer) {
		if err := PutAside(path, log, err); err != nil {
			return nil, err
		}
		w, err = open(path, engine)
	}
	if err != nil {
		return nil, fmt.Errorf("open the history %s: %w", path, err)
	}
	return w, nil
}

// Damaged reports whether an error means that the file is damaged.
func Damaged(err error) bool {
	code := codeOf(err)
	return code == sqlite3.SQLITE_CORRUPT || code == sqlite3.SQLITE_NOTADB
}

// PutAside renames a file that cannot be used, so that Create begins a new one. It keeps only the newest of these files.
func PutAside(path string, log *slog.Logger, why error) error {
	aside := path + ".damaged"
	log.Warn("the history of jobs cannot be read; putting it aside and collecting it again", "file", path, "now", aside, "error", why)
	if err := errors.Join(os.Rename(path, aside), dropLog(path)); err != nil {
		return fmt.Errorf("put the history aside: %w", err)
	}
	return nil
}

// Remove deletes a file that no Writer has open.
func Remove(path string) error { return errors.Join(dropLog(path), os.Remove(path)) }

// dropLog deletes what SQLite keeps beside the file.
func dropLog(path string) (err error) {
	for _, end := range []string{"-wal", "-shm"} {
		if e := os.Remove(path + end); e != nil && !errors.Is(e, os.ErrNotExist) {
			err = errors.Join(err, e)
		}
	}
	return err
}

func codeOf(err error) int {
	if e, ok := errors.AsType[*sqlite.Error](err); ok {
		return e.Code() & 0xff
	}
	return 0
}

func open(path, engine string) (*Writer, error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600) // job files are in it
	if err != nil {
		return nil, err
	}
	if err := f.Close(); err != nil {
		return nil, err
	}
	address, err := dsn(path, "rw", "synchronous(NORMAL)", "journal_size_limit(16777216)")
	if err != nil {
		return nil, err
	}
	w := &Writer{path: path, prepared: map[string]*sql.Stmt{}, series: map[seriesKey]int64{}, changed: map[int64]bool{}}
	if w.db, err = sql.Open("sqlite", address); err != nil {
		return nil, err
	}
	if w.conn, err = w.db.Conn(context.Background()); err == nil {
		err = w.useLog(context.Background())
	}
	if err == nil {
		err = w.migrate(engine)
	}
	if err == nil {
		err = w.findOld(context.Background())
	}
	if err == nil {
		err = w.scrub(context.Background())
	}
	if err != nil {
		_ = w.db.Close()
		return nil, err
	}
	return w, nil
}

// useLog turns on the write-ahead log. A commit adds a few bytes to each of many tables and indexes, and writes a whole page for
// each, so a new file gets small pages. A checkpoint writes the same pages again, and so waits for 8 MiB.
func (w *Writer) useLog(ctx context.Context) error {
	if _, err := w.conn.ExecContext(ctx, "PRAGMA page_size = 1024; PRAGMA journal_mode = WAL"); err != nil {
		return err
	}
	var pageSize int
	if err := w.conn.QueryRowContext(ctx, "PRAGMA page_size").Scan(&pageSize); err != nil {
		return err
	}
	_, err := w.conn.ExecContext(ctx, fmt.Sprint("PRAGMA wal_autocheckpoint = ", (8<<20)/pageSize))
	return err
}

// migrate brings the tables to this program's version and recreates the views.
func (w *Writer) migrate(engine string) error {
	ctx := context.Background()
	return w.write(ctx, func() error {
		var have int
		if err := w.conn.QueryRowContext(ctx, "PRAGMA user_version").Scan(&have); err != nil {
			return err
		}
		if have > len(steps) {
			return fmt.Errorf("%w: its tables have version %d, this program knows %d", errNewer, have, len(steps))
		}
		if _, err := w.conn.ExecContext(ctx, withheldTables+reportTables+startTables+settingTables+healthTable); err != nil {
			return err
		}
		if have == len(steps) {
			return w.describe(ctx, engine)
		}
		for _, step := range steps[have:] {
			if _, err := w.conn.ExecContext(ctx, step); err != nil {
				return err
			}
		}
		if _, err := w.conn.ExecContext(ctx, fmt.Sprintf("PRAGMA user_version = %d", len(steps))); err != nil {
			return err
		}
		return w.describe(ctx, engine)
	})
}

// describe creates the views and their descriptions, unless the file has the same.
func (w *Writer) describe(ctx context.Context, engine string) error {
	hash := hashOf(fmt.Sprintf("%v %s %s", all(), statistics, engine))
	var have string
	if err := w.conn.QueryRowContext(ctx, "SELECT hash FROM info").Scan(&have); err == nil && have == hash { // a new file has no such table
		return nil
	}
	rows, err := w.conn.QueryContext(ctx, "SELECT name FROM sqlite_schema WHERE type = 'view'")
	if err != nil {
		return err
	}
	var statements []string
	for rows.Next() {
		var name string
		if err := rows.Scan(&name); err != nil {
			return err
		}
		statements = append(statements, `DROP VIEW "`+name+`"`)
	}
	if err := errors.Join(rows.Err(), rows.Close()); err != nil {
		return err
	}
	statements = append(statements, "DROP TABLE IF EXISTS doc", "DROP TABLE IF EXISTS info",
		"CREATE TABLE doc (view TEXT, col TEXT, type TEXT, unit TEXT, description TEXT, since INTEGER) STRICT",
		"CREATE TABLE info (version INTEGER, engine_version TEXT, hash TEXT) STRICT")
	for _, v := range all() {
		statements = append(statements, v.create())
	}
	statements = append(statements, "ANALYZE sqlite_schema", "DELETE FROM sqlite_stat1", statistics, "ANALYZE sqlite_schema") // creates the table, then reads it
	for _, s := range statements {
		if _, err := w.conn.ExecContext(ctx, s); err != nil {
			return fmt.Errorf("%.60s: %w", s, err)
		}
	}
	const add = "INSERT INTO doc VALUES (?, ?, ?, ?, ?, ?)"
	for _, v := range all() {
		if _, err := w.conn.ExecContext(ctx, add, v.name, "", "", "", v.doc, 1); err != nil {
			return err
		}
		for _, c := range v.all() {
			if _, err := w.conn.ExecContext(ctx, add, v.name, c.name, c.kind, c.unit, c.doc, max(c.since, 1)); err != nil {
				return err
			}
		}
	}
	_, err = w.conn.ExecContext(ctx, "INSERT INTO info VALUES (?, ?, ?)", Version, engine, hash)
	return err
}

// write runs do in a transaction.
func (w *Writer) write(ctx context.Context, do func() error) error {
	if _, err := w.conn.ExecContext(ctx, "BEGIN IMMEDIATE"); err != nil {
		return err
	}
	err := do()
	if err == nil {
		err = w.reopenDays(ctx)
	}
	if err == nil {
		_, err = w.conn.ExecContext(ctx, "COMMIT")
	}
	if err != nil { // after some errors SQLite has rolled back itself
		_, _ = w.conn.ExecContext(context.WithoutCancel(ctx), "ROLLBACK")
		clear(w.series)
		clear(w.changed)
		w.later = Batch{}
	}
	return err
}

// prepare returns a statement, which is prepared once.
func (w *Writer) prepare(ctx context.Context, query string) (*sql.Stmt, error) {
	if s := w.prepared[query]; s != nil {
		return s, nil
	}
	s, err := w.conn.PrepareContext(ctx, query)
	if err == nil {
		w.prepared[query] = s
	}
	return s, err
}

// exec runs a statement. It masks passwords in all arguments, because nodes of earlier releases report them in clear.
func (w *Writer) exec(ctx context.Context, query string, args ...any) error {
	for i, a := range args {
		if text, ok := a.(string); ok && secret.Contains(text) {
			args[i] = secret.Mask(text)
		}
	}
	s, err := w.prepare(ctx, query)
	if err == nil {
		_, err = s.ExecContext(ctx, args...)
	}
	return err
}

// Close closes the file.
func (w *Writer) Close() (err error) {
	for _, s := range w.prepared {
		err = errors.Join(err, s.Close())
	}
	return errors.Join(err, w.conn.Close(), w.db.Close())
}
