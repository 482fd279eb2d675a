package sqlite

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"hash/fnv"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/location"
	"seikan/engine/record"
)

func init() {
	// Splits by text hash require the same hash on every node and in every version.
	err := sqlite.RegisterDeterministicScalarFunction("seikan_hash", 2, func(_ *sqlite.FunctionContext, args []driver.Value) (driver.Value, error) {
		parts, ok := args[1].(int64)
		if args[0] == nil || !ok || parts < 1 {
			return nil, nil
		}
		h := fnv.New64a()
		fmt.Fprint(h, args[0])
		return int64(h.Sum64() % uint64(parts)), nil
	})
	if err != nil {
		panic(err)
	}
}

// New returns the dialect of SQLite files.
func New() dialect.Dialect { return files{} }

// files accesses SQLite files through modernc.org/sqlite.
type files struct{ dialect.ANSI }

var _ dialect.Native = files{}

var abilities = dialect.Resolve(files{})

func (files) Abilities() *dialect.Abilities { return &abilities }

func (files) Name() string { return "SQLite" }

func (d files) Traits() dialect.Traits {
	t := d.ANSI.Traits()
	t.System = d.Name()
	t.Flavor = sqltext.SQLite
	// Dropping a table, as a job does with its ledger, leaves this sum as it is.
	t.DefinitionStamp = "SELECT schema_version + (SELECT COUNT(*) FROM sqlite_schema WHERE type = 'table') FROM pragma_schema_version"
	t.SchemaFirst = false
	t.MaxParameters = 32766 // SQLITE_MAX_VARIABLE_NUMBER
	t.TransactionalDDL = true
	t.OptionalForeignKeys = true
	t.Typed = false
	t.NumberDigits = exactDigits
	t.SnapshotSetting = "PRAGMA journal_mode = WAL"
	t.DDL = ddlTraits
	return t
}

// sqlitePragmas are the properties that are set as pragmas on each connection, as in sqlite-jdbc.
var sqlitePragmas = []string{"application_id", "auto_vacuum", "busy_timeout", "cache_size", "case_sensitive_like", "defer_foreign_keys",
	"encoding", "foreign_keys", "journal_mode", "journal_size_limit", "locking_mode", "mmap_size", "page_size", "query_only",
	"read_uncommitted", "recursive_triggers", "secure_delete", "synchronous", "temp_store", "wal_autocheckpoint"}

var pragmaValue = lazyregexp.New(`^-?[A-Za-z0-9_]+$`)

// sqliteFile returns the file of a URL, or "" for an in-memory database.
func sqliteFile(c dialect.Endpoint) string {
	path, _, _ := strings.Cut(c.URL[len(Scheme):], "?")
	path = strings.TrimPrefix(path, "file:")
	if path == ":memory:" {
		return ""
	}
	return path
}

func (files) Unreachable(c dialect.Endpoint) *advice.Message {
	file := sqliteFile(c)
	if info, err := os.Stat(file); err == nil && info.IsDir() {
		return advice.New("%s is a directory; name a file in it", advice.Plain(file))
	}
	if dir := filepath.Dir(file); file != "" {
		if _, err := os.Stat(dir); errors.Is(err, os.ErrNotExist) {
			if abs, err := filepath.Abs(dir); err == nil {
				dir = abs
			}
			return advice.New("directory %s not found; create it", advice.Plain(dir))
		}
	}
	return nil
}

func (files) NodeBound(c dialect.Endpoint) string {
	if file := sqliteFile(c); file != "" {
		return "the SQLite file " + file + " is on that node"
	}
	return ""
}

func (files) File(c dialect.Endpoint) string { return sqliteFile(c) }

// Rest keeps one connection, without its cache. If the file has a write-ahead log, it keeps none, so that no -wal and
// -shm files are left when users copy, replace or delete the database after the job.
func (files) Rest(ctx context.Context, db *sql.DB) error {
	db.SetMaxIdleConns(1)
	var journal, locking string
	if err := db.QueryRowContext(ctx, "PRAGMA journal_mode").Scan(&journal); err != nil {
		return err
	}
	if err := db.QueryRowContext(ctx, "PRAGMA locking_mode").Scan(&locking); err != nil {
		return err
	}
	if strings.EqualFold(journal, "wal") || !strings.EqualFold(locking, "normal") {
		return fmt.Errorf("journal_mode %s and locking_mode %s keep files or locks", journal, locking)
	}
	_, err := db.ExecContext(ctx, "PRAGMA shrink_memory")
	return err
}

func (files) Open(c dialect.Endpoint) (*sql.DB, error) {
	file := sqliteFile(c)
	pragmas := map[string]string{"busy_timeout": "60000"}
	if c.Waits {
		pragmas["busy_timeout"] = strconv.FormatInt(c.Timeout.Milliseconds(), 10)
	}
	if c.Write {
		pragmas["cache_size"] = "-32768" // KiB: upserts with random keys touch many pages
	}
	uri, mode := "file::memory:", "memory"
	switch {
	case file == "" && !strings.Contains(c.URL, ":memory:"):
		return nil, retry.Permanent(fmt.Errorf("%s names no file; write jdbc:sqlite:/data/shop.db", c.Shown()))
	case file == "" && c.Write:
		return nil, retry.Permanent(fmt.Errorf("%s is an in-memory database: its rows are lost when the writer closes; name a file, as in jdbc:sqlite:/data/shop.db", c.Shown()))
	case file != "":
		info, err := os.Stat(file)
		if !c.Write {
			if err != nil {
				return nil, retry.Permanent(advice.Errorf("opening the SQLite database %s: %w",
					advice.Plain(c.Shown()), location.ExplainRelative(err)))
			}
			pragmas["query_only"] = "1"
		} else if errors.Is(err, os.ErrNotExist) || (err == nil && info.Size() == 0) {
			// In a new file, use a write-ahead log, so that readers and writers do not block each other.
			pragmas["journal_mode"] = "WAL"
		}
		abs, err := filepath.Abs(file)
		if err != nil {
			return nil, err
		}
		uri = "file:" + strings.NewReplacer("%", "%25", "?", "%3f", "#", "%23").Replace(abs)
		mode = "rw"
		if c.Write {
			mode = "rwc"
		}
	}
	properties, err := c.Parameters()
	if err != nil {
		return nil, retry.Permanent(err)
	}
	for k, v := range properties {
		switch {
		case !slices.Contains(sqlitePragmas, k):
			if c.Log != nil {
				c.Log.Warn("a property of the SQLite connection is not used", "property", k, "known", sqlitePragmas)
			}
		case !pragmaValue.MatchString(v):
			return nil, retry.Permanent(fmt.Errorf("property %s of %s: %q is not a word or a number", k, c.Shown(), v))
		case !c.Probe || k == "foreign_keys": // some of the others, such as journal_mode, change the file
			pragmas[k] = v
		}
	}
	query := url.Values{"mode": {mode}}
	for k, v := range pragmas {
		query.Add("_pragma", k+"("+v+")")
	}
	return openGuarded(uri+"?"+query.Encode(), c.Guard)
}

// Table omits the name of the database, because a SQLite file is a single database.
func (d files) Table(path record.TablePath) string { return d.Quote(path.Table) }

func (files) SameName(a, b string) bool { return strings.EqualFold(a, b) }

// Selected hides declared date types from the driver, which would convert texts to time.Time.
func (files) Selected(expr string, c record.Column) string {
	declared, _ := sqliteType(c.Source)
	timeAsText := c.Type.Kind == record.String && declared.Kind.Temporal()
	if c.Type.Kind.Temporal() || timeAsText || hasLiterals(c) {
		return "+" + expr
	}
	return expr
}

// Compared orders the values of a column whose collation is unknown as Ascending does.
func (d files) Compared(n int, c record.Column) string {
	if c.Native.OwnCollation {
		return d.Parameter(n) + " COLLATE BINARY"
	}
	return d.Parameter(n)
}

func (files) Ascending(expr string, c record.Column, exact bool) string {
	if exact || c.Native.OwnCollation {
		return expr + " COLLATE BINARY"
	}
	return expr
}

func (files) Hash(expr string, parts int) string {
	return fmt.Sprintf("seikan_hash(%s, %d)", expr, parts)
}

func (files) Begin() string { return "BEGIN IMMEDIATE" }

// Running returns a context that cannot be canceled. With any other, the driver starts a goroutine for each
// statement, which takes longer than the statement. InterruptOn watches the whole transaction instead.
func (files) Running(ctx context.Context) context.Context { return context.WithoutCancel(ctx) }

func (d files) Upsert(keys, others []string) string { return dialect.OnConflict(d, keys, others) }

// Retype needs no statement, because any column can store any value.
func (files) Retype(string, record.Column, record.Column, string) string { return "" }

func (files) Truncate(table string) string { return "DELETE FROM " + table }

// Session identifies the process, because that is what holds the locks on a SQLite file.
func (files) Session(context.Context, *sql.Conn) (string, error) {
	host, err := os.Hostname()
	return fmt.Sprintf("%s:%d", host, os.Getpid()), err
}

func (d files) LedgerDDL(table string) string {
	return "CREATE TABLE IF NOT EXISTS " + d.Quote(table) + ` (
  run_id TEXT NOT NULL,
  pipeline INTEGER NOT NULL,
  sink TEXT NOT NULL,
  table_name TEXT NOT NULL,
  replica INTEGER NOT NULL,
  split_id TEXT NOT NULL,
  position_rows INTEGER NOT NULL,
  token BLOB,
  done INTEGER NOT NULL,
  attempt INTEGER NOT NULL,
  session TEXT,
  written_rows INTEGER NOT NULL DEFAULT 0,
  PRIMARY KEY (run_id, pipeline, sink, table_name, replica, split_id)
)`
}

func (files) Duplicate(err error) bool {
	var e *sqlite.Error
	return errors.As(err, &e) && e.Code() == sqlite3.SQLITE_CONSTRAINT_UNIQUE
}

// Classify uses SQLite's result codes, see https://sqlite.org/rescode.html.
func (files) Classify(err error) dialect.Failure {
	var e *sqlite.Error
	if !errors.As(err, &e) {
		return dialect.Transient
	}
	switch e.Code() & 0xff {
	case sqlite3.SQLITE_BUSY, sqlite3.SQLITE_LOCKED:
		return dialect.Locked
	case sqlite3.SQLITE_CONSTRAINT, sqlite3.SQLITE_MISMATCH, sqlite3.SQLITE_TOOBIG:
		return dialect.RejectedRow
	case sqlite3.SQLITE_IOERR, sqlite3.SQLITE_FULL, sqlite3.SQLITE_NOMEM, sqlite3.SQLITE_INTERRUPT, sqlite3.SQLITE_PROTOCOL:
		return dialect.Transient
	}
	return dialect.Permanent
}

// Scheme begins the URL of a SQLite file.
const Scheme = "jdbc:sqlite:"
