package sink

import (
	"database/sql"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"modernc.org/sqlite"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/connector/jdbc/source"
	sqlitefile "seikan/engine/connector/jdbc/sqlite"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// opened has the data source names of the connections that the driver has opened.
var opened sync.Map

func init() {
	sqlite.RegisterConnectionHook(func(_ sqlite.ExecQuerierContext, dsn string) error {
		opened.Store(new(int), dsn)
		return nil
	})
}

// connections returns how many connections jobs have opened to a file, which must be alone in its directory.
func connections(path string, write bool) (n int) {
	opened.Range(func(_, dsn any) bool {
		text := dsn.(string)
		if strings.Contains(text, filepath.Dir(path)+"/") && strings.Contains(text, "query_only") != write && strings.Contains(text, "cache_size%28-77") {
			n++
		}
		return true
	})
	return n
}

// marked is a property that distinguishes the jobs' connections from those of the test.
const marked = "\nproperties { cache_size = \"-77\" }"

// pipe is a job that reads a table of one file and writes to a table of another, in separate tasks.
func pipe(t *testing.T, j plugin.Job, from, to, sourceOptions, sinkOptions string) {
	t.Helper()
	s, err := source.New(t.Context(), j, jdbctest.Options(t, source.Spec(), from, sourceOptions+marked))
	if err != nil {
		t.Fatal(err)
	}
	splits := jdbctest.SplitsOf(t, s)
	out, err := factory.New(t.Context(), j, s.Tables()[0], jdbctest.Options(t, Spec(), to, sinkOptions+marked))
	if err != nil {
		t.Fatal(err)
	}
	task := plugintest.Task(t, 1)
	if err := out.(plugin.TablePreparer).PrepareTable(t.Context(), task); err != nil {
		t.Fatal(err)
	}
	r, err := s.Reader(t.Context(), task)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	w, err := plugin.OpenWriter(t.Context(), out, task, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, split := range splits {
		if err := r.Add(t.Context(), split); err != nil {
			t.Fatal(err)
		}
		for done := false; !done; {
			e, err := r.Poll(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if e.Batch != nil {
				if err := w.Write(t.Context(), 0, e.Batch); err != nil {
					t.Fatal(err)
				}
				done = e.Batch.To.Done
				e.Batch.Release()
			}
		}
	}
	if _, err := w.Prepare(t.Context(), record.Barrier{}); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Error(err)
	}
}

// rollback creates a file without a write-ahead log.
func rollback(t *testing.T, statements ...string) string {
	return jdbctest.SQLiteFile(t, append([]string{"PRAGMA journal_mode = DELETE"}, statements...)...)
}

const (
	readT  = `table_path = t`
	writeT = generated + "\ntable = t\nprimary_keys = [id]"
	makeT  = "CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT)"
)

func TestSecondJobOpensNoConnection(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name          string
		job           plugin.Job
		reads, writes int // number of connections for two jobs
	}{
		// One task each for the schema, the splits and reading, and for the save modes and writing.
		{"kept", jdbctest.PoolingJob(t), 1, 1},
		{"not kept", jdbctest.Job(t), 6, 4},
	} {
		from := rollback(t, makeT, "INSERT INTO t VALUES (1, 'a'), (2, 'b')")
		to := rollback(t, makeT)
		for range 2 {
			pipe(t, c.job, from, to, readT, writeT)
		}
		if reads, writes := connections(from, false), connections(to, true); reads != c.reads || writes != c.writes {
			t.Errorf("%s: two jobs have opened %d connections to read and %d to write; want %d and %d", c.name, reads, writes, c.reads, c.writes)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, to, "SELECT * FROM t ORDER BY id"), "1|a", "2|b")
	}
}

func TestOtherConnectionOptionsAreAnotherConnection(t *testing.T) {
	t.Parallel()
	j, from := jdbctest.PoolingJob(t), rollback(t, makeT)
	for _, more := range []string{"", "user = me", "password = one", "password = two"} {
		s, err := source.New(t.Context(), j, jdbctest.Options(t, source.Spec(), from, readT+marked+"\n"+more))
		if err != nil {
			t.Fatal(err)
		}
		jdbctest.SplitsOf(t, s)
	}
	if n := connections(from, false); n != 4 {
		t.Errorf("four ways to connect have opened %d connections", n)
	}
}

// A file that was replaced, deleted or moved between two jobs is opened again.
func TestReplacedFileIsNotWrittenThroughAnOldConnection(t *testing.T) {
	t.Parallel()
	j := jdbctest.PoolingJob(t)
	from := rollback(t, makeT, "INSERT INTO t VALUES (1, 'a')")
	for name, change := range map[string]func(t *testing.T, path string){
		"replaced": func(t *testing.T, path string) {
			if err := os.Rename(rollback(t, makeT, "INSERT INTO t VALUES (9, 'new')"), path); err != nil {
				t.Fatal(err)
			}
		},
		"deleted": func(t *testing.T, path string) {
			if err := os.Remove(path); err != nil {
				t.Fatal(err)
			}
		},
		"moved": func(t *testing.T, path string) {
			if err := os.Rename(path, path+".old"); err != nil {
				t.Fatal(err)
			}
		},
	} {
		to := rollback(t, makeT)
		pipe(t, j, from, to, readT, writeT)
		change(t, to)
		pipe(t, j, from, to, readT, writeT)
		want := []string{"1|a"}
		if name == "replaced" {
			want = []string{"1|a", "9|new"}
		}
		t.Log(name)
		jdbctest.WantRows(t, jdbctest.Rows(t, to, "SELECT * FROM t ORDER BY id"), want...)
	}
}

// After a job, there are no other files next to the database, so it can be copied, replaced or deleted.
func TestNoFileOfAWriteAheadLogIsLeft(t *testing.T) {
	t.Parallel()
	j := jdbctest.PoolingJob(t)
	from := t.TempDir() + "/from.db"
	to := t.TempDir() + "/new.db"
	db := jdbctest.Pool(t, from)
	for _, statement := range []string{makeT, "INSERT INTO t VALUES (1, 'a')"} {
		if _, err := db.Exec(statement); err != nil {
			t.Fatal(err)
		}
	}
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		pipe(t, j, from, to, readT, writeT)
		for _, path := range []string{from, to} {
			for _, suffix := range []string{"-wal", "-shm", "-journal"} {
				if _, err := os.Stat(path + suffix); err == nil {
					t.Errorf("%s is left", path+suffix)
				}
			}
		}
	}
	if n := connections(to, true); n < 2 {
		t.Errorf("%d connections to a file with a write-ahead log: one was kept", n)
	}
}

// Changes that a job's own SQL makes to a session do not affect the next job.
func TestSessionStateStaysWithItsJob(t *testing.T) {
	t.Parallel()
	j, to := jdbctest.PoolingJob(t), rollback(t, makeT)
	in := jdbctest.SchemaOf("id int", "v string")
	sink := func(text string) *sink {
		s, err := factory.New(t.Context(), j, in, jdbctest.Options(t, Spec(), to, text+marked))
		if err != nil {
			t.Fatal(err)
		}
		return s.(*sink)
	}
	state := func() (temporary int, foreignKeys string) {
		c := sink(writeT).c
		db, conn, err := connection.Open(t.Context(), sqlitefile.New(), c)
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		defer conn.Close()
		if err := conn.QueryRowContext(t.Context(), "SELECT count(*) FROM temp.sqlite_master").Scan(&temporary); err != nil {
			t.Fatal(err)
		}
		if err := conn.QueryRowContext(t.Context(), "PRAGMA foreign_keys").Scan(&foreignKeys); err != nil {
			t.Fatal(err)
		}
		if _, err := conn.ExecContext(t.Context(), "BEGIN IMMEDIATE"); err != nil {
			t.Error(err)
		}
		if _, err := conn.ExecContext(t.Context(), "ROLLBACK"); err != nil {
			t.Error(err)
		}
		return temporary, foreignKeys
	}
	const own = "data_save_mode = CUSTOM_PROCESSING\ncustom_sql = \"CREATE TEMP TABLE mine (id INT)\""
	if err := sink(writeT+"\n"+own).PrepareTable(t.Context(), plugintest.Task(t, 1)); err != nil {
		t.Fatal(err)
	}
	if n, _ := state(); n > 0 {
		t.Errorf("%d temporary tables of another job", n)
	}
	// A failed transaction: its rows violate a constraint, and the job allows no rejected rows.
	jdbctest.Exec(t, to, "CREATE TRIGGER no BEFORE INSERT ON t BEGIN SELECT RAISE(FAIL, 'no'); END")
	if err := write(t, sink(writeT), plugintest.Task(t, 1), batch(t, in, "+I|1|a")); err == nil {
		t.Fatal("the trigger did not fail")
	}
	state()
	jdbctest.Exec(t, to, "DROP TRIGGER no")
	// The job's own SQL, which may change the session.
	if err := write(t, sink(`query = "insert into t values (:id, :v)"`), plugintest.Task(t, 1), batch(t, in, "+I|1|a")); err != nil {
		t.Fatal(err)
	}
	before := connections(to, true)
	state()
	if connections(to, true) != before+1 {
		t.Error("the session of the job's own statement was given on")
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, to, "SELECT * FROM t"), "1|a")
}

// An idle connection that waits for the next job does not lock the file.
func TestConnectionThatWaitsHoldsNoLock(t *testing.T) {
	t.Parallel()
	j := jdbctest.PoolingJob(t)
	from := rollback(t, makeT, "INSERT INTO t VALUES (1, 'a')")
	to := rollback(t, makeT)
	for _, mode := range []string{"", "\nproperties { locking_mode = EXCLUSIVE, cache_size = \"-77\" }"} {
		s, err := factory.New(t.Context(), j, jdbctest.SchemaOf("id int", "v string"), jdbctest.Options(t, Spec(), to, writeT+mode))
		if err != nil {
			t.Fatal(err)
		}
		if err := write(t, s, plugintest.Task(t, 1), batch(t, jdbctest.SchemaOf("id int", "v string"), "+I|1|a")); err != nil {
			t.Fatal(err)
		}
	}
	pipe(t, j, from, to, readT, writeT)
	for _, path := range []string{from, to} {
		db, err := sql.Open("sqlite", "file:"+strings.NewReplacer("%", "%25", "#", "%23").Replace(path)+"?_pragma=busy_timeout(0)")
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		for _, statement := range []string{"BEGIN EXCLUSIVE", "ROLLBACK"} {
			if _, err := db.Exec(statement); err != nil {
				t.Errorf("%s: %v", path, err)
			}
		}
	}
}
