//go:build databases

package sink

import (
	"bytes"
	"net"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed/wait"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// line is a connection to a server that can break.
type line struct {
	connections atomic.Int64
	cut         atomic.Bool // at the next COMMIT, before the client hears of it
}

// through returns the URL of a server behind a line.
func (l *line) through(t testing.TB, db string) string {
	t.Helper()
	server := regexp.MustCompile(`//([^/]+)/`).FindStringSubmatch(db)[1]
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			l.connections.Add(1)
			go l.serve(client, server)
		}
	}()
	plain := "sslmode=disable&"
	if strings.HasPrefix(db, "jdbc:mysql:") {
		plain = "sslMode=DISABLED&"
	}
	return strings.Replace(strings.Replace(db, server, listener.Addr().String(), 1), "?", "?"+plain, 1)
}

func (l *line) serve(client net.Conn, address string) {
	defer client.Close()
	server, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	defer server.Close()
	var deaf atomic.Bool
	done := make(chan struct{})
	go func() {
		defer close(done)
		buf := make([]byte, 64<<10)
		for {
			n, err := server.Read(buf)
			if err != nil || deaf.Load() { // the server has answered the COMMIT
				client.Close()
				return
			}
			if _, err := client.Write(buf[:n]); err != nil {
				return
			}
		}
	}()
	buf := make([]byte, 64<<10)
	for {
		n, err := client.Read(buf)
		if err != nil {
			return
		}
		if commits := bytes.HasSuffix(buf[:n], []byte("COMMIT")) || bytes.Contains(buf[:n], []byte("COMMIT\x00")); commits && l.cut.CompareAndSwap(true, false) {
			deaf.Store(true)
		}
		if _, err := server.Write(buf[:n]); err != nil {
			return
		}
		if deaf.Load() {
			<-done
			return
		}
	}
}

// onServers runs a test with a new database on each kind of server.
func onServers(t *testing.T, test func(t *testing.T, db string)) {
	t.Run("postgres", func(t *testing.T) {
		t.Parallel()
		test(t, jdbctest.PostgresDB(t))
	})
	jdbctest.OnMySQL(t, test)
}

// TestACommitWithoutAnAnswerIsNotRepeated: the rows are there, and the writer cannot know.
func TestACommitWithoutAnAnswerIsNotRepeated(t *testing.T) {
	t.Parallel()
	in := jdbctest.SchemaOf("id int", "name string")
	onServers(t, func(t *testing.T, db string) {
		var l line
		s := defaultSink(t, l.through(t, db), in, generated+"max_retries = 3")
		if err := s.(plugin.TablePreparer).PrepareTable(t.Context(), plugintest.Task(t, 1)); err != nil {
			t.Fatal(err)
		}
		attempt := func(n int64) (record.Position, error) {
			w, err := plugin.OpenWriter(t.Context(), s, plugintest.Task(t, n), nil)
			if err != nil {
				t.Fatal(err)
			}
			defer w.Close()
			at, _, err := w.(plugin.Resumer).Resume(t.Context(), 0, "s")
			if err != nil {
				t.Fatal(err)
			}
			l.cut.Store(n == 1)
			b := batch(t, in, "+I|1|a", "+I|2|b")
			defer b.Release()
			if err := w.Write(t.Context(), 0, b); err != nil {
				t.Fatal(err)
			}
			_, err = w.Prepare(t.Context(), record.Barrier{Kind: record.CompletedPoint})
			return at, err
		}
		if _, err := attempt(1); err == nil || retry.IsPermanent(err) {
			t.Fatalf("the job does not try again: %v", err)
		}
		if at, err := attempt(2); err != nil || at.Rows != 2 {
			t.Fatalf("at %d: %v", at.Rows, err)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id, name FROM t ORDER BY id"), "1|a", "2|b")
	})
}

// TestADeadlockIsRepeated locks rows 1 and 3 in the other order than the writer. PostgreSQL looks for a deadlock once, soon after
// a session begins to wait. A lock on row 2 therefore delays the writer until its wait for row 3 is the one that closes the cycle.
func TestADeadlockIsRepeated(t *testing.T) {
	t.Parallel()
	in := jdbctest.SchemaOf("id int", "name string")
	onServers(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, "CREATE TABLE t (id int PRIMARY KEY, name varchar(20))", "CREATE TABLE ballast (id int)")
		jdbctest.Exec(t, db, "INSERT INTO t VALUES (1, 'old'), (2, 'old'), (3, 'old')")
		session := func() func(statements ...string) {
			conn, err := jdbctest.Pool(t, db).Conn(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { conn.Close() })
			return func(statements ...string) {
				for _, s := range statements {
					if _, err := conn.ExecContext(t.Context(), s); err != nil {
						t.Errorf("%s: %v", s, err)
					}
				}
			}
		}
		other, delay := session(), session()
		waiting := "SELECT count(*) FROM pg_locks l WHERE NOT l.granted AND " +
			"EXISTS (SELECT 1 FROM pg_locks k WHERE k.pid = l.pid AND k.relation = 't'::regclass)"
		if strings.HasPrefix(db, "jdbc:mysql:") { // the transaction that has written less is rolled back
			waiting = "SELECT count(*) FROM information_schema.innodb_trx WHERE trx_state = 'LOCK WAIT' AND " +
				"trx_mysql_thread_id IN (SELECT id FROM information_schema.processlist WHERE db = DATABASE())"
			other("START TRANSACTION", "INSERT INTO ballast WITH RECURSIVE s (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < 500) SELECT i FROM s")
		} else {
			other("SET deadlock_timeout = '60s'", "BEGIN")
		}
		watcher := jdbctest.Pool(t, db)
		awaitBlocked := func(what string, sessions int) {
			wait.For(t, what, func() bool {
				var n int
				if err := watcher.QueryRow(waiting).Scan(&n); err != nil {
					t.Fatal(err)
				}
				return n >= sessions
			})
		}
		delay("BEGIN", "UPDATE t SET name = 'delay' WHERE id = 2")
		other("UPDATE t SET name = 'other' WHERE id = 3")
		var running sync.WaitGroup
		t.Cleanup(running.Wait)
		running.Go(func() {
			rows := batch(t, in, "+I|1|new", "+I|2|new", "+I|3|new", "+I|4|new")
			if err := write(t, defaultSink(t, db, in, generated+"primary_keys = [id]"), plugintest.Task(t, 1), rows); err != nil {
				t.Error(err)
			}
		})
		awaitBlocked("the writer waits for row 2", 1)
		running.Go(func() { other("UPDATE t SET name = 'other' WHERE id = 1", "COMMIT") })
		awaitBlocked("the other session waits for row 1", 2)
		delay("ROLLBACK")
		running.Wait()
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id, name FROM t ORDER BY id"), "1|new", "2|new", "3|new", "4|new")
	})
}

func TestAWrongPasswordIsTriedOnce(t *testing.T) {
	t.Parallel()
	onServers(t, func(t *testing.T, db string) {
		var l line
		wrong := regexp.MustCompile("password=[^&]*").ReplaceAllLiteralString(l.through(t, db), "password=s3cret")
		_, err := defaultSink(t, wrong, plugintest.Schema(), generated).(plugin.GuaranteeReporter).Guarantee(t.Context())
		jdbctest.WantError(t, err, "check the options user and password")
		if !retry.IsPermanent(err) || strings.Contains(err.Error(), "s3cret") || l.connections.Load() != 1 {
			t.Errorf("%d tries: %v", l.connections.Load(), err)
		}
	})
}

func TestMySQLSinkErrorsSayWhatToDo(t *testing.T) {
	t.Parallel()
	in := jdbctest.SchemaOf("id int", "name string")
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, "CREATE TABLE t (id int, name varchar(5))")
		reader := mysqlAs(t, db, "SELECT")
		for text, want := range map[string][]string{
			generated + "enable_upsert = false":                                                     {"INSERT command denied", "GRANT INSERT ON TABLE"},
			"generate_sink_sql = true\n table = created":                                            {"CREATE command denied", "GRANT CREATE ON TABLE"},
			"generate_sink_sql = true\n table = a\n schema_save_mode = ERROR_WHEN_SCHEMA_NOT_EXIST": {"not exist", "schema_save_mode"},
			generated + "primary_keys = [id]":                                                       {"no primary key or unique index on (id)", "primary_keys", "enable_upsert"},
		} {
			err := write(t, defaultSink(t, reader, in, text), plugintest.Task(t, 1), batch(t, in, "+I|1|a"))
			jdbctest.WantError(t, err, want...)
			if !retry.IsPermanent(err) {
				t.Errorf("the job would try again: %v", err)
			}
		}
	})
}

// TestABadRowHasItsPlace has values that do not fit, in a transaction with a ledger.
func TestABadRowHasItsPlace(t *testing.T) {
	t.Parallel()
	in := jdbctest.SchemaOf("id int", "name string")
	onServers(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, "CREATE TABLE t (id int, name varchar(5))")
		task, bad := jdbctest.Tolerant(t)
		b := batch(t, in, many(40, map[int]string{30: "+I|30|far too long"})...)
		if err := write(t, defaultSink(t, db, in, generated), task, b); err != nil {
			t.Fatal(err)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT count(*) FROM t"), "39")
		if len(*bad) != 1 || (*bad)[0].Split != "s" || (*bad)[0].At.Rows != 31 || !strings.Contains(string((*bad)[0].Raw), "far too long") {
			t.Errorf("%+v", *bad)
		}
	})
}
